using System.Diagnostics;
using System.Globalization;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.State;

namespace Paxtor.Bench.Limits;

/// <summary>
/// A node whose memory is measured: <c>limited NAME QUORUM [DIRECTORY]</c>. It answers the lines <c>hold N</c>,
/// <c>wait N</c>, <c>actors N</c> and <c>memory</c> with its heap after a collection and its peak resident set, in MiB.
/// </summary>
internal static class LimitedNode
{
    public const string Verb = "limited";
    private static readonly ParallelOptions Callers = new() { MaxDegreeOfParallelism = 256 };
    private static readonly CallOptions Calls = new() { Timeout = TimeSpan.FromMinutes(5) };

    public static async Task<int> RunAsync(string[] args)
    {
        await using PaxtorNode node = await StartAsync(args[1], args[2], args.ElementAtOrDefault(3));
        List<Task<LockHandle>> locks = [];
        while (await Console.In.ReadLineAsync() is { } line)
        {
            string[] words = line.Split(' ');
            int count = words is [_, var number] ? int.Parse(number, CultureInfo.InvariantCulture) : 0;
            if (words[0] is "hold" or "wait")
                locks.AddRange(Enumerable.Range(0, count).Select(i => node.Locks.AcquireAsync($"order/{i}")));
            if (words[0] == "hold")
                await Task.WhenAll(locks);
            if (words[0] == "actors")
                await Parallel.ForAsync(0, count, Callers, async (i, _) =>
                    await node.Names.Get<ISaved>($"cart/{i}", Calls).SaveAsync()
                );
            if (locks.Find(static l => l.IsFaulted) is { } failed)
                await failed;
            using Process self = Process.GetCurrentProcess();
            Console.WriteLine($"{ProcessMemory.ManagedBytes() >> 20} {self.PeakWorkingSet64 >> 20}");
        }

        return 0;
    }

    /// <summary>Starts a node with time-outs that outlast the collections of the measurement.</summary>
    public static Task<PaxtorNode> StartAsync(string name, string voters, string? directory)
    {
        PaxtorOptions options = new()
        {
            Name = $"{name}@127.0.0.1",
            DataDirectory = directory,
            SessionTimeToLive = TimeSpan.FromMinutes(10),
            ElectionTimeout = TimeSpan.FromSeconds(5),
            RequestTimeout = TimeSpan.FromMinutes(1),
        };
        bool isAlone = directory is not null && !voters.Contains(',', StringComparison.Ordinal);
        options.Quorum.Add(isAlone ? PaxtorOptions.SingleQuorum : voters);
        options.Listen = isAlone ? voters.Split('@')[1] : null;
        if (name == "host")
            options.Processes.Add<Saved>(static o => o.StartTimeout = Calls.Timeout);
        return PaxtorNode.StartAsync(options);
    }
}
