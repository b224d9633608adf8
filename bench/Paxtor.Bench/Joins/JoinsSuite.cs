using System.Diagnostics;
using System.Globalization;
using Paxtor.Bench.Locks;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Joins;

/// <summary>
/// Starts many client nodes in this process at once, and measures the time until all have joined. Then it measures locks
/// that are taken from all of them and from a few, and last the cost of the idle nodes.
/// </summary>
internal sealed class JoinsSuite : ISuite
{
    /// <summary>With equally many nodes in use, a cost that differs is due to the number of members.</summary>
    public const int FewNodes = 100;

    private static readonly TimeSpan JoinTimeout = TimeSpan.FromMinutes(3);

    /// <summary>Voters and nodes end their work before they count as idle.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    public string Name => "joins";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        List<JoinRow> rows = [];
        foreach (int count in options.Nodes)
        {
            await using NodeCluster cluster = new(options);
            await cluster.HealthyAsync();
            rows.Add(await MeasureAsync(cluster, count, options));
        }

        report.Add(Name, "Client nodes in one process", rows, JoinRow.Columns);
    }

    private static async Task<JoinRow> MeasureAsync(NodeCluster cluster, int count, BenchOptions options)
    {
        (TimeSpan clients, TimeSpan[] voters) = (Environment.CpuUsage.TotalTime, cluster.ProcessorTimes());
        long begun = Stopwatch.GetTimestamp();
        PaxtorNode[] nodes = await Task.WhenAll(
            Enumerable
                .Range(0, count)
                .Select(i =>
                    Task.Run(() =>
                        cluster.Target.StartNodeAsync(
                            $"client{i.ToString(CultureInfo.InvariantCulture)}",
                            options.Secret
                        )
                    )
                )
        );
        double joined = await WaitForAllAsync(nodes, static n => n.Status.SessionValid, "session", begun);
        (double clientJoin, double[] voterJoin) = Since(clients, voters);

        int callers = options.Callers?[0] ?? 64;
        // A node starts its witness with its first lock. That is no part of a pair, and takes seconds for all nodes.
        await Task.WhenAll(nodes.Select(static async n => await (await n.Locks.AcquireAsync(n.Name)).DisposeAsync()));
        if (OperatingSystem.IsLinux())
            await WaitForAllAsync(nodes, static n => n.IsWitnessed, "witness", Stopwatch.GetTimestamp());
        Pairs all = await MeasurePairsAsync(nodes, options.Warm);
        Pairs few = await MeasurePairsAsync(nodes[..Math.Min(count, FewNodes)], options.Duration);

        await Task.Delay(Settling);
        (clients, voters) = (Environment.CpuUsage.TotalTime, cluster.ProcessorTimes());
        begun = Stopwatch.GetTimestamp();
        await Task.Delay(options.Duration);
        (double clientIdle, double[] voterIdle) = Since(clients, voters);
        double idle = Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
        await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));
        double idleCores = (clientIdle + voterIdle.Sum()) / idle;
        return new JoinRow(
            count,
            joined,
            clientJoin / count,
            voterJoin.Sum() / count,
            voterIdle.Max() * 100 / idle,
            clientIdle * 100 / idle,
            callers,
            all.Count / all.Seconds,
            all.MicrosecondsAbove(idleCores: 0),
            all.MicrosecondsAbove(idleCores),
            few.MicrosecondsAbove(idleCores)
        );

        async Task<Pairs> MeasurePairsAsync(PaxtorNode[] used, TimeSpan warm)
        {
            await Measurement.RunAsync(callers, warm, PairsAsync);
            (TimeSpan clientsBefore, TimeSpan[] votersBefore) = (
                Environment.CpuUsage.TotalTime,
                cluster.ProcessorTimes()
            );
            (Latencies times, double seconds) = await Measurement.RunAsync(callers, options.Duration, PairsAsync);
            (double ofClients, double[] ofVoters) = Since(clientsBefore, votersBefore);
            return new Pairs(times.Count, seconds, (ofClients + ofVoters.Sum()) / 1000);

            async Task PairsAsync(int caller, long end, Latencies latencies)
            {
                LockKey key = caller;
                for (int i = caller; TimeProvider.System.GetTimestamp() is long begin && begin < end; i += callers)
                {
                    LockHandle handle = await used[i % used.Length].Locks.AcquireAsync(key);
                    await handle.DisposeAsync();
                    latencies.Add(TimeProvider.System.GetTimestamp() - begin);
                }
            }
        }

        (double Clients, double[] Voters) Since(TimeSpan clientsBefore, TimeSpan[] votersBefore) =>
            (
                (Environment.CpuUsage.TotalTime - clientsBefore).TotalMilliseconds,
                [.. cluster.ProcessorTimes().Zip(votersBefore, static (now, then) => (now - then).TotalMilliseconds)]
            );
    }

    /// <summary>Waits until all nodes have something, and returns the seconds since a timestamp.</summary>
    private static async Task<double> WaitForAllAsync(
        PaxtorNode[] nodes,
        Func<PaxtorNode, bool> has,
        string what,
        long begun
    )
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
        Queue<PaxtorNode> awaited = new(nodes);
        while (true)
        {
            // Asking all nodes each time would add a cost that grows with their number.
            while (awaited.TryPeek(out PaxtorNode? next) && has(next))
                awaited.Dequeue();
            TimeSpan elapsed = Stopwatch.GetElapsedTime(begun);
            if (awaited.Count == 0)
                return elapsed.TotalSeconds;
            if (elapsed > JoinTimeout)
                throw new TimeoutException($"{awaited.Peek().Name} has no {what} after {elapsed}.");
            await timer.WaitForNextTickAsync();
        }
    }

    private sealed record Pairs(long Count, double Seconds, double ProcessorSeconds)
    {
        public double MicrosecondsAbove(double idleCores) =>
            (ProcessorSeconds - (idleCores * Seconds)) * 1e6 / Math.Max(1, Count);
    }
}
