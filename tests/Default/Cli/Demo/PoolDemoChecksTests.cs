using Paxtor.Cli.Demo;

namespace Paxtor.Cli.Tests.Demo;

/// <summary>Each fault of a pool fails a check of the <see cref="PoolDemo"/>.</summary>
public sealed class PoolDemoChecksTests
{
    private static readonly JobResult<int, int>[] Others =
    [
        .. Enumerable
            .Range(1, PoolDemo.Jobs)
            .Where(static job => job != PoolDemo.FatalJob)
            .Select(static job => Result(job, "a", attempts: 1)),
    ];

    [Fact]
    public void JobRerunOnAnotherWorker_Passes() => Assert.True(PoolDemo.Check([.. Others, Result()]).Holds);

    [Fact]
    public void MissingResult_Fails() => AssertFails("the total is exact");

    [Fact]
    public void DuplicateResult_Fails() => AssertFails("the total is exact", Result(), Result());

    [Fact]
    public void NoSecondAttempt_Fails() => AssertFails("the killed worker's job ran again", Result(attempts: 1));

    [Fact]
    public void AllJobsOnOneWorker_Fails() => AssertFails("the jobs were spread", Result(node: "a"));

    [Fact]
    public void FailedJob_FailsWithItsError() => AssertFails("job 10: lost", Result(error: new PoolException("lost")));

    private static JobResult<int, int> Result(
        int job = PoolDemo.FatalJob,
        string node = "b",
        int attempts = 2,
        Exception? error = null
    ) => new(job - 1, job, node, attempts, PoolDemo.CountPrimes(job), error);

    private static void AssertFails(string claim, params JobResult<int, int>[] results)
    {
        DemoChecks checks = PoolDemo.Check([.. Others, .. results]);
        Assert.False(checks.Holds);
        Assert.Contains($"FAILED: {claim}", string.Join('\n', checks.Lines), StringComparison.Ordinal);
    }
}
