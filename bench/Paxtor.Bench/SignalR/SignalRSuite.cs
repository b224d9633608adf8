using Paxtor.Bench.Headline;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.SignalR;

/// <summary>
/// Measures the SignalR backplane, and with <c>--peers</c> Microsoft's for Redis, in alternating rounds of
/// <c>--seconds</c> each. A lost, repeated, misdirected or reordered message fails the run.
/// </summary>
/// <remarks>
/// Paxtor's sends do not wait for anything, and Redis's wait for their <c>PUBLISH</c>. So both get the same closed loop
/// for throughput: <c>--callers</c> messages are in flight, each until its last recipient has it. Latency is measured
/// separately, at <c>--rate</c> messages a second.
/// </remarks>
internal sealed class SignalRSuite : ISuite
{
    private const string Peer = "Redis";
    private static readonly PeerProject PeerProgram = new("bench/SignalR", "SignalRPeer", "The Redis backplane");

    /// <summary>Redis gains nothing from larger windows. The rates take a fraction of the processors.</summary>
    private static readonly Part[] AllParts =
    [
        new("groups", IsBroadcast: false, Windows: [16_000], Rate: 500),
        new("broadcasts", IsBroadcast: true, Windows: [1_000], Rate: 50),
    ];

    public string Name => "signalr";

    public IReadOnlyList<string> Parts => [.. AllParts.Select(static p => p.Name)];

    public void Check(BenchOptions options) =>
        options.AllowOnly(
            Name,
            ["--callers", "--json", "--parts", "--peers", "--rate", "--rounds", "--seconds", "--warm"]
        );

    public async Task PrepareAsync(BenchOptions options)
    {
        if (!options.Peers)
            return;
        if (PeerPrograms.Redis is null)
            throw new PeerMissingException(PeerPrograms.NoRedis);
        await PeerProgram.BuildAsync();
    }

    public async Task RunAsync(BenchOptions options, Report report)
    {
        options = options with
        {
            Duration = options.Given.Contains("--seconds") ? options.Duration : TimeSpan.FromSeconds(2),
            Rounds = options.Given.Contains("--rounds") ? options.Rounds : 9,
            Warm = options.Given.Contains("--warm") ? options.Warm : TimeSpan.FromSeconds(24),
        };
        DirectoryInfo folder = Directory.CreateTempSubdirectory("paxtor-bench-");
        try
        {
            await using RedisServer? redis = options.Peers ? new(PeerPrograms.Redis!, isDurable: false) : null;
            await using ChatSystem ours = StartPaxtor(folder.FullName);
            await using ChatSystem? theirs = redis is null ? null : StartPeer(redis);
            List<HeadlineRow> rows = await MeasureAsync(theirs is null ? [ours] : [ours, theirs], options);
            report.AddTextWithOwnNetwork(
                Name,
                $"SignalR with {Layout.Clients} clients on {Layout.Instances} instances "
                    + "(loopback; TLS 1.3 only between Paxtor's nodes)",
                rows,
                HeadlineRow.Table(rows)
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<List<HeadlineRow>> MeasureAsync(ChatSystem[] systems, BenchOptions options)
    {
        Part[] parts = [.. AllParts.Where(p => options.IsChosen(p.Name)).Select(p => p.With(options))];
        foreach (ChatSystem system in systems)
        {
            await system.ConnectAsync();
            await WarmUp.RunAsync(options.Warm, time => WarmUpAsync(system, parts, time / parts.Length));
        }

        List<HeadlineRow> rows = [];
        foreach ((string name, bool isBroadcast, int[] windows, int rate) in parts)
        {
            foreach (int window in windows)
            {
                var full = await InTurnAsync(s => s.SaturateAsync(isBroadcast, window, options.Duration));
                Add($"{name}, {window} in flight, messages/s", full, static r => r.Rate);
                Add($"{name}, {window} in flight, servers' CPU, µs/message", full, static r => r.ServerCost);
                Add($"{name}, {window} in flight, clients' CPU, µs/message", full, static r => r.ClientCost);
            }

            Latencies[][] paced = await InTurnAsync(s => s.PaceAsync(isBroadcast, rate, options.Duration));
            Add($"{name}, {rate} a second, p50 latency, µs", paced, static r => r.At(0.5));
            Add($"{name}, {rate} a second, p99 latency, µs", paced, static r => r.At(0.99));
        }

        return rows;

        Task<T[][]> InTurnAsync<T>(Func<ChatSystem, Task<T>> measure) =>
            Rounds.InTurnAsync(options.Rounds, systems, measure);

        void Add<T>(string what, T[][] rounds, Func<T, double> value) =>
            rows.Add(new(what, [.. rounds[0].Select(value)], Peer, [.. rounds[1..].SelectMany(r => r.Select(value))]));
    }

    /// <summary>A moderate rate takes other paths than a full window does, on which connections go idle.</summary>
    private static async Task WarmUpAsync(ChatSystem system, Part[] parts, TimeSpan time)
    {
        foreach (Part part in parts)
        {
            await system.SaturateAsync(part.IsBroadcast, part.Windows[0], time * 0.75);
            await system.PaceAsync(part.IsBroadcast, part.Rate, time * 0.25);
        }
    }

    private static ChatSystem StartPaxtor(string folder)
    {
        string secret = Transport.ClusterSecret.New().Reveal();
        int[] ports = FreePorts.Find(Layout.Instances);
        string voters = string.Join(',', ports.Select(static (port, i) => $"n{i}@127.0.0.1:{port}"));
        return new ChatSystem(
            "Paxtor",
            StartInstances(i =>
                ChildProcess.StartSelf(secret, PaxtorInstance.Verb, $"n{i}@127.0.0.1", voters, $"{folder}/n{i}")
            )
        );
    }

    private static ChatSystem StartPeer(RedisServer redis) =>
        new(
            Peer,
            StartInstances(_ => ChildProcess.Start(PeerProgram.FindProgram(), redis.Target.Address)),
            redis.Process
        );

    private static ChildProcess[] StartInstances(Func<int, ChildProcess> start) =>
        [.. Enumerable.Range(0, Layout.Instances).Select(start)];

    private sealed record Part(string Name, bool IsBroadcast, int[] Windows, int Rate)
    {
        public Part With(BenchOptions options) =>
            this with
            {
                Windows = options.Callers ?? Windows,
                Rate = options.Given.Contains("--rate") ? options.Rate : Rate,
            };
    }
}
