using System.Globalization;
using Paxtor.Bench.Processes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Names;

/// <summary>
/// Kills a node while callers of another one use its temporary names, and measures when each name answers again.
/// </summary>
internal static class TakeOverMeasures
{
    private const int Names = 64;

    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeProvider Clock = TimeProvider.System;

    public static async IAsyncEnumerable<NameRow> RunAsync(BenchOptions options)
    {
        await using NameCluster cluster = await NameCluster.StartAsync(options, 3);
        int victim = (await cluster.HealthyAsync() + 1) % cluster.Children.Count;
        ICounter Name(int node, int number)
        {
            string host = string.Create(CultureInfo.InvariantCulture, $"n{node + 1}@127.0.0.1");
            NameOptions there = new() { Placement = all => all.FirstOrDefault(c => c.Member.Name == host) ?? all[0] };
            return cluster.Node.Processes.Get<ICounter>(
                cluster.Node.Names.Name((node, number), NameCallers.Spec, options: there)
            );
        }

        // All nodes have names, as usual. So the code for that is compiled.
        ICounter[][] all =
        [
            .. Enumerable
                .Range(0, cluster.Children.Count)
                .Select(node => Enumerable.Range(0, Names).Select(i => Name(node, i)).ToArray()),
        ];
        await Task.WhenAll(all.SelectMany(static n => n).Select(static n => n.AddAsync(1).AsTask()));
        using CancellationTokenSource limit = new(ReadyTimeout);
        Task<(long At, int Interrupted, int Failed)>[] callers =
        [
            .. all[victim].Select(n => Task.Run(() => CallAsync(n, limit.Token))),
        ];
        await Task.Delay(TimeSpan.FromSeconds(5), Clock);
        cluster.Children[victim].Kill();
        long killed = Clock.GetTimestamp();
        (long At, int Interrupted, int Failed)[] ends = await Task.WhenAll(callers);
        double[] times = [.. ends.Select(e => Clock.GetElapsedTime(killed, e.At).TotalMilliseconds).Order()];
        const string what = "temporary names of a killed node:";
        yield return new NameRow("Paxtor", $"{what} the next process answers, median", Statistics.Median(times), "ms");
        yield return new NameRow("Paxtor", $"{what} the next process answers, last", times[^1], "ms");
        yield return new NameRow(
            "Paxtor",
            $"{what} calls that may have been handled",
            ends.Sum(e => e.Interrupted),
            ""
        );
        yield return new NameRow("Paxtor", $"{what} calls that failed otherwise", ends.Sum(e => e.Failed), "");
    }

    /// <summary>Calls a name every few milliseconds, until a second process answers.</summary>
    /// <returns>The time of that answer, and the numbers of calls that failed.</returns>
    private static async Task<(long At, int Interrupted, int Failed)> CallAsync(ICounter name, CancellationToken limit)
    {
        int interrupted = 0,
            failed = 0;
        for (int last = 0; ; )
        {
            try
            {
                int sum = await name.AddAsync(1);
                if (sum < last)
                    return (Clock.GetTimestamp(), interrupted, failed);
                last = sum;
                await Task.Delay(TimeSpan.FromMilliseconds(5), Clock, limit);
            }
            catch (CallInterruptedException)
            {
                interrupted++;
            }
            catch (PaxtorException)
            {
                failed++;
            }
        }
    }
}
