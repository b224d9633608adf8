using static System.TimeSpan;

namespace Paxtor.PostgreSql.Tests.Decisions;

public sealed class PollDecisionTests
{
    private readonly ManualTime time = new();
    private readonly PollSchedule polls;

    public PollDecisionTests() => polls = new PollSchedule(time);

    [Theory]
    [InlineData(false, false, false, false, nameof(HeartbeatCall.None))]
    [InlineData(false, false, false, true, nameof(HeartbeatCall.Poll))]
    [InlineData(false, true, false, true, nameof(HeartbeatCall.Renewal))]
    [InlineData(false, true, true, true, nameof(HeartbeatCall.Renewal))]
    [InlineData(true, true, false, true, nameof(HeartbeatCall.None))]
    [InlineData(true, false, true, true, nameof(HeartbeatCall.None))]
    [InlineData(true, true, true, true, nameof(HeartbeatCall.HedgedRenewal))]
    public void Renewal_PrecedesAPoll_AndTakesASecondConnectionOnlyWhenLate(
        bool isCallInFlight,
        bool hasRenewal,
        bool isLate,
        bool isPollDue,
        string call
    ) => Assert.Equal(call, Heartbeat.Choose(isCallInFlight, hasRenewal, isLate, isPollDue).ToString());

    [Theory]
    [InlineData(32, 1, 1000, 6)]
    [InlineData(32, 0.2, 200, 6)]
    [InlineData(33, 1, 1150, 2)]
    public void IdleNode_PollsByTheTtlAndTheSizeOfTheCluster(int sessions, double scale, int intervalMs, int leaseReads)
    {
        polls.Sessions = sessions;
        polls.IntervalScale = scale;
        List<bool> withLeases = [];
        for (int i = 0; i < 6; i++)
        {
            withLeases.Add(polls.BeginPoll());
            Assert.Equal(FromMilliseconds(intervalMs), polls.OnPolled(hadEvents: false, watchesLocks: false));
            time.Advance(FromMilliseconds(intervalMs));
        }

        Assert.Equal(leaseReads, withLeases.Count(static read => read));
    }

    [Fact]
    public void EarlyPoll_ReadsTheLeases_OnlyOnRequest()
    {
        polls.BeginPoll();
        Assert.False(polls.BeginPoll());
        polls.PollLeasesNow();
        Assert.True(polls.IsDue);
        Assert.True(polls.BeginPoll());
    }

    [Fact]
    public void Waiter_BacksOffUntilAChange_UnlessItIsNotified()
    {
        foreach (int milliseconds in new[] { 4, 8, 16, 32, 64, 100, 100 })
            Assert.Equal(FromMilliseconds(milliseconds), polls.OnPolled(hadEvents: false, watchesLocks: true));
        Assert.Equal(FromMilliseconds(2), polls.OnPolled(hadEvents: true, watchesLocks: true));
        polls.SetListening(true);
        Assert.Equal(FromMilliseconds(250), polls.OnPolled(hadEvents: true, watchesLocks: true));
    }

    [Theory]
    [InlineData(true, true, 8, false)]
    [InlineData(true, true, 7, true)]
    [InlineData(true, false, 8, true)]
    [InlineData(false, true, 8, true)]
    public void NewWatch_PollsAtOnce_UnlessItsNotificationIsStillToCome(
        bool listens,
        bool isLock,
        long from,
        bool isDue
    )
    {
        polls.SetListening(listens);
        polls.BeginPoll();
        polls.OnHint(revision: 7);
        TimeSpan? delay = polls.OnWatchAdded(
            isLock ? KeyGroups.Locks : KeyGroups.Others,
            from,
            alreadyWatchesLocks: false
        );
        Assert.Equal(isDue, polls.IsDue);
        Assert.Equal(isDue ? null : FromMilliseconds(250), delay);
    }

    [Fact]
    public void Renewal_PostponesAnIdlePollInALargeCluster_ButNotForever()
    {
        polls.BeginPoll();
        Assert.Null(polls.DelayAfterRenewal(watchesLocks: false));
        polls.Sessions = 33;
        Assert.Null(polls.DelayAfterRenewal(watchesLocks: true));
        Assert.Equal(FromMilliseconds(1150), polls.DelayAfterRenewal(watchesLocks: false));
        time.Advance(FromSeconds(1.25));
        Assert.Null(polls.DelayAfterRenewal(watchesLocks: false));
    }

    [Fact]
    public void FailedPoll_IsRepeatedAtOnce_OnlyOnANewConnection()
    {
        Assert.Equal(Zero, polls.DelayAfter(new CallFailure("broken", FailureKind.Unknown)));
        Assert.Equal(FromSeconds(1), polls.DelayAfter(new CallFailure("blocked", FailureKind.Rejected)));
    }
}
