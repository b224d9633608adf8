using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Tests.Time;

public sealed class RetryPolicyTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly RetryPolicy Unlimited = new(Backoff.FromSeconds(1, 30));
    private static readonly RetryPolicy Limited = Unlimited with { MaxRetries = 2 };

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(5, 16)]
    [InlineData(6, 30)]
    [InlineData(int.MaxValue + 100L, 30)]
    public void Failures_DoubleTheDelay_UpToTheLongest(long attempts, double seconds) =>
        Assert.Equal(seconds, Seconds(Unlimited, new(attempts), AttemptOutcome.Failed));

    [Fact]
    public void LostAttempt_IsRetriedAtOnce_OnlyIfItIsTheFirstAndThereIsNoLimit()
    {
        Assert.Equal(0, Seconds(Unlimited, new(1, EarlierFailures: 3), AttemptOutcome.Lost));
        Assert.Equal(2, Seconds(Unlimited, new(2), AttemptOutcome.Lost));
        Assert.Equal(1, Seconds(Limited, new(1), AttemptOutcome.Lost));
    }

    [Fact]
    public void LostAttempt_AfterOneThatIsKnownNotToBeLost_IsRetriedAtOnce_WithinTheLimit()
    {
        Assert.Equal(0, Seconds(Limited, new(2) { WasPreviousLost = false }, AttemptOutcome.Lost));
        Assert.Equal(2, Seconds(Limited, new(2) { WasPreviousLost = true }, AttemptOutcome.Lost));
        Assert.Equal(2, Seconds(Limited, new(2) { WasPreviousLost = false }, AttemptOutcome.Failed));
        Assert.Null(Seconds(Limited, new(3) { WasPreviousLost = false }, AttemptOutcome.Lost));
    }

    [Fact]
    public void EarlierFailures_LengthenTheDelay_OnlyWithoutALimit()
    {
        Assert.Equal(8, Seconds(Unlimited, new(1, EarlierFailures: 3), AttemptOutcome.Failed));
        Assert.Equal(1, Seconds(Limited, new(1, EarlierFailures: 3), AttemptOutcome.Failed));
    }

    [Fact]
    public void LastAttempt_IsGivenUp_UnlessItsNodeShutsDown()
    {
        Assert.Null(Seconds(Limited, new(3), AttemptOutcome.Failed));
        Assert.Null(Seconds(Limited, new(3), AttemptOutcome.Lost));
        Assert.Equal(0, Seconds(Limited, new(3), AttemptOutcome.ShutDown));
    }

    [Theory]
    [InlineData(-5, 1)]
    [InlineData(7, 7)]
    [InlineData(3600, 30)]
    public void OverdueWork_WaitsAsLongAsItIsLate_WithinTheBackoff(int overdue, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Unlimited.DelayWhenOverdueBy(TimeSpan.FromSeconds(overdue)));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void AnyPolicy_AllowsExactlyItsRetries_WithDelaysThatNeverShrink(int seed)
    {
        Random random = new(seed);
        for (int round = 0; round < 200; round++)
        {
            int retries = random.Next(70);
            RetryPolicy policy = new(AnyBackoff(random), retries);
            DateTimeOffset previous = Now + policy.Backoff.First;
            for (int count = 1; count <= retries; count++)
            {
                DateTimeOffset next = Assert.NotNull(After(count));
                Assert.InRange(next, previous, Now + policy.Backoff.Longest);
                previous = next;
            }

            Assert.Null(After(retries + 1));

            DateTimeOffset? After(int count)
            {
                AttemptOutcome outcome = random.Next(2) == 0 ? AttemptOutcome.Failed : AttemptOutcome.Lost;
                return policy.NextAttempt(new(count, random.Next(20)), outcome, Now, jitter: null);
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Jitter_RemovesUpToAQuarter_AndDependsOnlyOnItsSeed(int seed)
    {
        Random random = new(seed);
        List<double> shares = [];
        for (int round = 0; round < 1000; round++)
        {
            RetryPolicy policy = new(AnyBackoff(random), random.Next(2) == 0 ? null : 100);
            AttemptHistory attempts = new(random.Next(1, 30), random.Next(20));
            double Delay(Random? jitter) => Seconds(policy, attempts, AttemptOutcome.Failed, jitter)!.Value;

            Assert.Equal(Delay(new Random(round)), Delay(new Random(round)));
            shares.Add(Delay(random) / Delay(null));
        }

        Assert.InRange(shares.Min(), 0.75, 0.76);
        Assert.InRange(shares.Max(), 0.99, 1);
    }

    private static Backoff AnyBackoff(Random random)
    {
        TimeSpan first = TimeSpan.FromMilliseconds(random.Next(1, 100_000));
        return new Backoff(first, first * random.Next(1, 100_000));
    }

    private static double? Seconds(
        RetryPolicy policy,
        AttemptHistory attempts,
        AttemptOutcome outcome,
        Random? jitter = null
    ) => (policy.NextAttempt(attempts, outcome, Now, jitter) - Now)?.TotalSeconds;
}
