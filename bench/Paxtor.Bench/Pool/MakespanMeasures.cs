using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;
using Paxtor.Placing;

namespace Paxtor.Bench.Pool;

/// <summary>
/// Measures jobs of given sizes, which compute, on three members on this machine. Ours run by <c>MapAsync</c>, Erlang's
/// by <c>pool:pspawn</c>, because it has no other way. The members share the machine's processors, so the bound is all
/// work on these processors.
/// </summary>
internal static class MakespanMeasures
{
    private const int Jobs = 400;
    private const double MeanMicroseconds = 15_000;
    private const int Workers = 3;

    public static async IAsyncEnumerable<MakespanRow> RunAsync(int rounds, TimeSpan warm)
    {
        using ILoggerFactory log = PoolMeasures.Log();
        await using WorkerPool pool = await WorkerPool.StartAsync(
            PoolMeasures.Options(Workers, masterTakesJobs: false),
            log
        );
        // Before the measurement, each worker gets the code, and all processes compile it.
        await WarmUp.RunAsync(warm, async time =>
        {
            long started = TimeProvider.System.GetTimestamp();
            while (TimeProvider.System.GetElapsedTime(started) < time)
                await MapAsync(pool, [.. Enumerable.Repeat(200, 300)]);
        });
        foreach (JobSizes sizes in JobSizes.All)
        {
            for (int round = 0; round < rounds; round++)
            {
                int[] jobs = Draw(sizes, round);
                long begun = TimeProvider.System.GetTimestamp();
                await MapAsync(pool, jobs);
                yield return new MakespanRow(
                    "Paxtor",
                    sizes.Name,
                    Jobs,
                    TimeProvider.System.GetElapsedTime(begun).TotalSeconds,
                    BoundOf(jobs)
                );
            }
        }
    }

    public static async IAsyncEnumerable<MakespanRow> RunErlangAsync(string erl, string compiler, int rounds)
    {
        string file = Path.GetTempFileName();
        foreach (JobSizes sizes in JobSizes.All)
        {
            for (int round = 0; round < rounds; round++)
            {
                int[] jobs = Draw(sizes, round);
                await File.WriteAllLinesAsync(file, jobs.Select(static j => j.ToString(CultureInfo.InvariantCulture)));
                await using ErlangHost host = await ErlangHost.StartAsync(erl, compiler, PoolSuite.Module);
                await foreach (
                    string line in host.RunAsync("makespan", file, host.StartNode("one"), host.StartNode("two"))
                )
                {
                    if (line.Split(' ') is ["makespan", var seconds])
                        yield return new MakespanRow(
                            "Erlang",
                            sizes.Name,
                            Jobs,
                            double.Parse(seconds, CultureInfo.InvariantCulture),
                            BoundOf(jobs)
                        );
                }
            }
        }

        File.Delete(file);
    }

    private static async Task MapAsync(WorkerPool pool, int[] jobs)
    {
        await foreach (JobResult<int, int> result in pool.MapAsync(jobs, size => PoolJobs.Work(size)))
            _ = result.Result;
    }

    private static int[] Draw(JobSizes sizes, int round)
    {
        Random random = new(1_000 + round);
        return [.. Enumerable.Range(0, Jobs).Select(_ => (int)(sizes.Draw(random) * MeanMicroseconds))];
    }

    private static double BoundOf(int[] jobs) => MakespanRow.BoundOf(jobs, Environment.ProcessorCount);
}
