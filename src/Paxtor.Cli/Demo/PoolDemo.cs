using System.Diagnostics;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs the demo of the worker pool. Local workers count primes, one range per job. One worker is killed before it
/// returns its count, so the total is right only if the pool runs that job again.
/// </summary>
internal sealed class PoolDemo(Narrator narrator, string folder)
{
    public const int Jobs = 20;
    public const int FatalJob = 10;
    private const int NumbersEachJob = 100_000;
    private const int PrimesBelowTwoMillion = 148_933;

    private readonly string killFile = Path.Combine(folder, "killed");

    /// <returns>Whether all checks hold.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        narrator.Plain(string.Empty);
        narrator.Headline(
            $"Worker pool: {DemoSettings.PoolWorkers} worker processes count the primes below 2 million, in {Jobs} jobs"
        );
        // A pool keeps its cache and its workers' output in these, and the demo must leave nothing behind.
        Environment.SetEnvironmentVariable("HOME", folder);
        Environment.SetEnvironmentVariable("XDG_CACHE_HOME", folder);
        PoolOptions options = new()
        {
            Hosts = [new PoolHost("localhost", DemoSettings.PoolWorkers) { Workers = DemoSettings.PoolWorkers }],
            Environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                [DemoSettings.DiagnosticsVariable] = "0",
            },
            // The fatal job would kill the demo.
            MasterTakesJobs = false,
        };
        WorkerPool pool;
        try
        {
            pool = await WorkerPool.StartAsync(options, null, cancellationToken).ConfigureAwait(false);
        }
        catch (PoolException e)
        {
            // This paxtor is a single file. A worker that fails to start is in the report instead.
            narrator.Plain($"  Skipped. {e.Message}");
            return true;
        }

        await using (pool.ConfigureAwait(false))
        {
            // No worker got to run: the machine lacks something, as it may lack .NET for a self-contained paxtor.
            if (pool.Report.Failures.Count(static f => f.OutputFile is null) == DemoSettings.PoolWorkers)
            {
                narrator.Plain($"  Skipped. {pool.Report.Failures[0].Reason}");
                return true;
            }

            DemoChecks checks = new();
            foreach (PoolStartFailure failure in pool.Report.Failures)
            {
                string cause = string.Join(' ', [failure.Reason, .. failure.LastLines]);
                checks.Claim(holds: false, $"the start of {failure.Node}: {cause}");
            }

            if (checks.Holds)
                checks = Check(await MapAsync(pool, cancellationToken).ConfigureAwait(false));
            narrator.Report(checks);
            return checks.Holds;
        }
    }

    public static DemoChecks Check(IReadOnlyList<JobResult<int, int>> results)
    {
        DemoChecks checks = new();
        foreach (JobResult<int, int> failed in results.Where(static r => r.Error is not null))
            checks.Claim(holds: false, $"job {failed.Input}: {failed.Error!.Message}");
        JobResult<int, int>[] done = [.. results.Where(static r => r.Error is null)];
        int[] shares = [.. done.GroupBy(static r => r.Node, StringComparer.Ordinal).Select(static g => g.Count())];
        int total = done.Sum(static r => r.Result);
        checks.Claim(shares.Length > 1, $"the jobs were spread over the workers: {string.Join(" + ", shares)}");
        checks.MinorClaim(
            done.Any(static r => r is { Input: FatalJob, Attempts: > 1 }),
            "the killed worker's job ran again"
        );
        checks.Claim(total == PrimesBelowTwoMillion, $"the total is exact: {total} primes");
        return checks;
    }

    /// <summary>Runs on a worker. On its first attempt, the fatal job records the time and kills it.</summary>
    public static int RunJob(int job, string killFile)
    {
        int count = CountPrimes(job);
        if (job == FatalJob && !File.Exists(killFile))
        {
            DemoEvent kill = new(DemoEventKind.Killed, MachineClock.Micros, Text: JobContext.Current!.Pid.Node);
            File.WriteAllText(killFile, kill.Format());
            using Process worker = Process.GetCurrentProcess();
            worker.Kill();
        }

        return count;
    }

    public static int CountPrimes(int job) =>
        Enumerable.Range((job - 1) * NumbersEachJob, NumbersEachJob).Count(IsPrime);

    private async Task<List<JobResult<int, int>>> MapAsync(WorkerPool pool, CancellationToken cancellationToken)
    {
        narrator.Say(MachineClock.Micros, $"{string.Join(", ", pool.Report.Started)} joined the pool");
        List<JobResult<int, int>> results = [];
        IAsyncEnumerable<JobResult<int, int>> map = pool.MapAsync(
            Enumerable.Range(1, Jobs),
            job => RunJob(job, killFile),
            cancellationToken: cancellationToken
        );
        await foreach (JobResult<int, int> result in map.ConfigureAwait(false))
        {
            results.Add(result);
            if (result is not { Input: FatalJob, Error: null })
                continue;
            long now = MachineClock.Micros;
            DemoEvent kill = DemoEvent.Parse(
                await File.ReadAllTextAsync(killFile, cancellationToken).ConfigureAwait(false)
            );
            narrator.Blow(kill.At, $"{kill.Text} was killed while running job {FatalJob}");
            string after = DemoChecks.Millis((now - kill.At) / 1000.0);
            narrator.Say(now, $"{result.Node} ran job {FatalJob} again, and completed it {after} after the kill");
        }

        return results;
    }

    private static bool IsPrime(int number)
    {
        for (int divisor = 2; divisor * divisor <= number; divisor++)
        {
            if (number % divisor == 0)
                return false;
        }

        return number > 1;
    }
}
