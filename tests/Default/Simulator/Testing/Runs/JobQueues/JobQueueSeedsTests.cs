using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Runs of a job queue, with the same variables as <see cref="SimulationSeedsTests"/>.</summary>
[Trait("Run", "Sampled")]
public sealed class JobQueueSeedsTests
{
    private const int FullTierSeeds = 8;

    /// <summary>Without these, some check would have had nothing to judge.</summary>
    private static readonly string[] Cases =
    [
        "answers lost",
        "attempts that outlived their session",
        "attempts timed out",
        "backups of mixed moments",
        "backups read",
        "claims at the limit of 1",
        "claims at the limit of 3",
        "claims before a later job of the key",
        "claims with the enqueue",
        "conflicts",
        "counters renamed",
        "duplicates",
        "floods overtaken",
        "graceful stops",
        "jobs completed",
        "jobs failed",
        "jobs of ended sessions",
        "late requests",
        "pauses",
        "recurring runs",
        "resends",
        "running jobs replaced",
        "running jobs stopped",
        "stamps renamed",
        "timed crashes of busy nodes",
    ];

    [Fact]
    public void Queued_jobs_are_never_lost_and_keep_their_limits()
    {
        ConcurrentBag<RunCounts> runs = [];
        SeedSweep.RunAsked("job queue ", 4 * FullTierSeeds, (seed, listener) =>
        {
            RunResult result = JobQueueRun.Execute(seed, listener);
            runs.Add(result.Counts);
            return result;
        });
        if (runs.Count >= FullTierSeeds)
            Assert.All(Cases, name => Assert.True(runs.Any(counts => counts[name] > 0), $"No run had {name}."));
    }

    [Fact]
    [Trait("Run", "Full")]
    public void The_same_seed_gives_the_same_run() =>
        Assert.Equal(JobQueueRun.Execute(2, null).TraceHash, JobQueueRun.Execute(2, null).TraceHash);
}
