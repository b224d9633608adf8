using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Keys;

/// <summary>
/// Uses <c>--keys</c> keys once each, from a client, on two hosts with an idle time-out of 1 s and three voters. After
/// each twentieth of the keys, it measures the memory of every node under load, and once more when all actors are
/// deactivated. Fails if a call fails, or if a heap is not flat.
/// </summary>
internal sealed class KeysSuite : ISuite
{
    private const int Rounds = 20;
    private const int Hosts = 2;
    private static readonly CallOptions Calls = new() { Timeout = TimeSpan.FromMinutes(1) };

    private static readonly Column<KeysRow>[] Columns =
    [
        new("keys", static r => r.Keys),
        new("s", static r => Text(r.Seconds)),
        new("keys/s", static r => Text(r.Keys / r.Seconds)),
        new("actors", static r => Text(r.Hosts.Sum(static h => h.Actors))),
        new("heap of hosts", static r => Text(r.Hosts, static n => n.Heap)),
        new("voters", static r => Text(r.Voters, static n => n.Heap)),
        new("caller", static r => Text(r.Caller.Heap)),
        new("private of hosts", static r => Text(r.Hosts, static n => n.Private)),
        new("voters", static r => Text(r.Voters, static n => n.Private)),
        new("caller", static r => Text(r.Caller.Private)),
    ];

    private readonly List<KeysRow> rows = [];
    private ChildProcess[] voters = [];
    private ChildProcess[] hosts = [];
    private long begun;
    private long taken;

    public string Name => "keys";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        string folder = Directory.CreateTempSubdirectory("paxtor-bench-").FullName;
        string quorum = string.Join(',', FreePorts.Find(3).Select(static (port, i) => $"n{i + 1}@127.0.0.1:{port}"));
        try
        {
            voters =
            [
                .. Enumerable
                    .Range(1, 3)
                    .Select(i => Start($"n{i}", options.Memory ? "memory" : Path.Combine(folder, $"n{i}"))),
            ];
            await Task.WhenAll(voters.Select(static c => c.ReadAsync()));
            hosts = [.. Enumerable.Range(1, Hosts).Select(i => Start($"host{i}"))];
            await Task.WhenAll(hosts.Select(static c => c.ReadAsync()));
            await UseKeysAsync(options, quorum);
        }
        finally
        {
            foreach (ChildProcess child in hosts.Concat(voters))
                await child.DisposeAsync();
            Directory.Delete(folder, recursive: true);
        }

        report.Add(Name, "Keys that are used once, memory in MiB", rows, Columns);
        HeapTrend[] trends =
        [
            Trend("hosts", static r => r.Hosts.Max(static n => n.Heap)),
            Trend("voters", static r => r.Voters.Max(static n => n.Heap)),
            Trend("caller", static r => r.Caller.Heap),
        ];
        report.Add($"{Name}-trend", "Largest heap of the first and of the second half", trends, HeapTrend.Columns);
        Environment.ExitCode = trends.All(static t => t.IsFlat) ? 0 : 1;

        ChildProcess Start(string name, params string[] directory) =>
            ChildProcess.StartSelf(options.Secret, [KeysNode.Verb, name, quorum, .. directory]);
    }

    private async Task UseKeysAsync(BenchOptions options, string quorum)
    {
        PaxtorOptions settings = KeysNode.Options("caller", quorum, options.Secret);
        settings.Processes.AddClient<IPasserby>("bench.passerby");
        using ILoggerFactory log = KeysNode.Log();
        await using PaxtorNode node = await PaxtorNode.StartAsync(settings, log);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        begun = TimeProvider.System.GetTimestamp();
        Task load = Task.WhenAll(
            Enumerable.Range(0, options.Callers?[0] ?? 1_024).Select(_ => Task.Run(() => CallAsync(node, options.Keys)))
        );
        for (int round = 1; round < Rounds && !load.IsFaulted; round++)
        {
            while (Volatile.Read(ref taken) < (long)options.Keys * round / Rounds && !load.IsCompleted)
                await timer.WaitForNextTickAsync();
            await MeasureAsync(node, Math.Min(Volatile.Read(ref taken), options.Keys));
        }

        await load;
        await MeasureAsync(node, options.Keys);
        using CancellationTokenSource limit = new(Calls.Timeout);
        while (await node.Names.ListAsync(limit.Token).AnyAsync(limit.Token))
            await timer.WaitForNextTickAsync(limit.Token);
        await MeasureAsync(node, options.Keys);
    }

    private async Task CallAsync(PaxtorNode node, int keys)
    {
        while (Interlocked.Increment(ref taken) is var key && key <= keys)
            await node.Names.Get<IPasserby>(key, Calls).ReadAsync();
    }

    private async Task MeasureAsync(PaxtorNode caller, long keys)
    {
        double seconds = TimeProvider.System.GetElapsedTime(begun).TotalSeconds;
        Task<NodeSize[]> ofHosts = AskAsync(hosts);
        Task<NodeSize[]> ofVoters = AskAsync(voters);
        NodeSize own = NodeSize.Of(caller);
        rows.Add(new KeysRow(keys, seconds, await ofHosts, await ofVoters, own));
        Console.Error.WriteLine(string.Join("  ", Columns.Select(c => $"{c.Heading} {c.Text(rows[^1])}")));
    }

    private static Task<NodeSize[]> AskAsync(ChildProcess[] nodes) =>
        Task.WhenAll(nodes.Select(static async n => JsonSerializer.Deserialize<NodeSize>(await n.AskAsync("size"))!));

    /// <summary>A voter's log grows until each snapshot, about every 100,000 keys. A short run is not flat.</summary>
    private HeapTrend Trend(string what, Func<KeysRow, double> heap) =>
        new($"{what} MiB", rows[..(Rounds / 2)].Max(heap), rows[(Rounds / 2)..].Max(heap));

    private static string Text(NodeSize[] nodes, Func<NodeSize, double> value) =>
        string.Join(' ', nodes.Select(n => Text(value(n))));

    private static string Text(double value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private sealed record KeysRow(long Keys, double Seconds, NodeSize[] Hosts, NodeSize[] Voters, NodeSize Caller);
}
