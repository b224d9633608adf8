using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Paxtor.Bench.Nodes;

/// <summary>
/// A voter: <c>node NAME QUORUM DIRECTORY [LISTEN]</c>. Ends when its standard input closes, and so with the benchmark. The
/// reply to the line <c>memory</c> is the size of its managed heap after a collection and of its private memory, in
/// bytes. The reply to <c>snapshots</c> are the times that its snapshots took, in seconds. <c>replace VOTER [BY]</c> is
/// answered when the voter is replaced.
/// </summary>
internal static class NodeProcess
{
    public const string Verb = "node";

    /// <summary>The environment variable that asks for the election timeout of a TTL of 2 s.</summary>
    public const string ShortElections = "PAXTOR_BENCH_SHORT_ELECTIONS";

    public static async Task<int> RunAsync(string[] args)
    {
        PaxtorOptions options = new()
        {
            Name = args[1],
            Secret = Environment.GetEnvironmentVariable(Target.SecretVariable),
        };
        options.Quorum.Add(args[2]);
        if (args[3] == "memory")
            options.Durability = DurabilityMode.Memory;
        else
            options.DataDirectory = args[3];
        if (Environment.GetEnvironmentVariable(ShortElections) is not null)
            options.ElectionTimeout = TimeSpan.FromMilliseconds(500);
        if (args.Length > 4)
            options.Listen = args[4];
        ConcurrentQueue<double> snapshots = [];
        using MeterListener meter = new()
        {
            InstrumentPublished = static (i, l) =>
            {
                if (i.Name == "paxtor.quorum.snapshot.duration")
                    l.EnableMeasurementEvents(i);
            },
        };
        meter.SetMeasurementEventCallback<double>((_, seconds, _, _) => snapshots.Enqueue(seconds));
        meter.Start();
        using ILoggerFactory log = LoggerFactory.Create(static b =>
            b.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Error)
        );
        await using PaxtorNode node = await PaxtorNode.StartAsync(options, log);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            if (line == "memory")
                Console.WriteLine(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{ProcessMemory.ManagedBytes()} {ProcessMemory.PrivateBytes()}"
                    )
                );
            else if (line.Split(' ') is ["replace", var voter, .. var by])
                Console.WriteLine(
                    (await node.Quorum.ReplaceAsync(voter, by.FirstOrDefault())).IsReached ? "replaced" : "under way"
                );
            else if (line == "snapshots")
                Console.WriteLine(
                    string.Join(' ', snapshots.Select(static s => s.ToString(CultureInfo.InvariantCulture)))
                );
        }

        return 0;
    }
}
