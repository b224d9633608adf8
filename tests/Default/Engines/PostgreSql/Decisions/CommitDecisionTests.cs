using static System.TimeSpan;

namespace Paxtor.PostgreSql.Tests.Decisions;

public sealed class CommitDecisionTests
{
    private readonly ManualTime time = new();
    private readonly BatchDelay delay;

    public CommitDecisionTests() => delay = new BatchDelay(time);

    [Fact]
    public void Batch_WaitsForTheLastCaller_OnceCallersHaveReturnedInTime()
    {
        Answer(callers: 2);
        delay.OnRequest();
        Assert.Equal(Zero, delay.Remaining());
        delay.OnRequest();

        Answer(callers: 2);
        delay.OnRequest();
        Assert.Equal(FromMilliseconds(2), delay.Remaining());
        delay.OnRequest();
        Assert.Equal(Zero, delay.Remaining());
    }

    [Fact]
    public void LateCaller_DelaysOneBatchByFourMillisecondsAtMost_AndTheNextNotAtAll()
    {
        Answer(callers: 1);
        delay.OnRequest();
        Answer(callers: 2, roundTripMs: 1000);
        delay.OnRequest();
        Assert.Equal(FromMilliseconds(4), delay.Remaining());
        time.Advance(FromMilliseconds(5));
        Assert.Equal(Zero, delay.Remaining());
        delay.OnRequest();

        Answer(callers: 2);
        delay.OnRequest();
        Assert.Equal(Zero, delay.Remaining());
    }

    [Fact]
    public void BatchOfWaiters_IsNotWaitedFor_AndKeepsThePrediction()
    {
        Answer(callers: 1);
        delay.OnRequest();
        Answer(callers: 0);
        delay.OnRequest();
        Assert.Equal(Zero, delay.Remaining());

        Answer(callers: 2);
        delay.OnRequest();
        Assert.Equal(FromMilliseconds(2), delay.Remaining());
    }

    [Fact]
    public void FailedWrites_CountFromTheFirstToTheLast_WhileTheyAreRetried()
    {
        WriteFailures failures = FailForTenSeconds();
        Assert.True(failures.HaveLasted(FromSeconds(10), isWriteInFlight: false));
        time.Advance(FromSeconds(2));
        Assert.False(failures.HaveLasted(FromSeconds(10), isWriteInFlight: false));
        Assert.True(failures.HaveLasted(FromSeconds(10), isWriteInFlight: true));
        Assert.False(failures.HaveLasted(FromSeconds(11), isWriteInFlight: true));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FailedWrites_AreForgotten_AfterASuccessOrARejection(bool isRejected)
    {
        WriteFailures failures = FailForTenSeconds();
        failures.Record(isRejected ? FailureKind.Rejected : null);
        failures.Record(FailureKind.Unknown);
        Assert.False(failures.HaveLasted(FromSeconds(1), isWriteInFlight: true));
    }

    [Theory]
    [InlineData(40_000, 1, true)]
    [InlineData(40_000, 0, false)]
    [InlineData(40_004, 5, true)]
    [InlineData(40_005, 5, false)]
    public void Vacuum_FallsToTheBatchThatWritesARoundRevision(long revision, int writes, bool isDue) =>
        Assert.Equal(isDue, VacuumSchedule.IsDue(revision, writes));

    [Fact]
    public void Vacuum_TakesATwentiethOfTheTimeAtMost()
    {
        VacuumSchedule vacuums = new(time);
        Assert.False(vacuums.IsCoolingDown);
        long startedAt = time.GetTimestamp();
        time.Advance(FromSeconds(1));
        vacuums.OnVacuumed(startedAt);
        time.Advance(FromSeconds(18));
        Assert.True(vacuums.IsCoolingDown);
        time.Advance(FromSeconds(1));
        Assert.False(vacuums.IsCoolingDown);
    }

    private void Answer(int callers, int roundTripMs = 4)
    {
        long sentAt = time.GetTimestamp();
        time.Advance(FromMilliseconds(roundTripMs));
        delay.OnBatchAnswered(sentAt, time.GetTimestamp(), callers);
    }

    private WriteFailures FailForTenSeconds()
    {
        WriteFailures failures = new(time);
        failures.Record(FailureKind.Unknown);
        time.Advance(FromSeconds(10));
        failures.Record(FailureKind.Denied);
        return failures;
    }
}
