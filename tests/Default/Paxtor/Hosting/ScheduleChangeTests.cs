using Paxtor.Coordination;
using Paxtor.Hosting;
using Paxtor.State;
using Paxtor.Tests.Fakes;
using Paxtor.Tests.State;

namespace Paxtor.Tests.Hosting;

/// <summary>Singletons whose schedule is new, or has a time that has passed, in virtual time.</summary>
public sealed class ScheduleChangeTests
{
    private readonly FakeWorld world = new FakeWorld().Ready();
    private readonly TestLog log = new();

    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeSeconds(world.A.Loop.Time.GetUtcNow().ToUnixTimeSeconds());

    public static MatrixTheoryData<LateRun, LateRun, bool> Changes =>
        new([LateRun.Run, LateRun.Skip], [LateRun.Run, LateRun.Skip], [false, true]);

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(100_000_000)]
    public void TimeThatHasPassed_HasOneRun_AndLaterStartsSaySo(int seconds)
    {
        DateTimeOffset time = Now.AddSeconds(-seconds);
        Assert.Equal([time], RunAndStop(Schedule.At(time)));
        log.Clear();
        Assert.Empty(RunAndStop(Schedule.At(time)));
        Assert.Equal(1, log.CountOf("will not run again"));
    }

    [Fact]
    public void TimeThatHasPassed_WithSkip_IsAWarning()
    {
        Assert.Empty(RunAndStop(Schedule.At(Now.AddHours(-1)), new() { WhenMissed = LateRun.Skip }));
        Assert.True(log.Has("missed the run due at"), log.ToString());
    }

    /// <summary>In a rolling upgrade, nodes with the old and the new program own the singleton in turn.</summary>
    [Fact]
    public void TwoTimesInTurn_HaveOneRunEach()
    {
        (DateTimeOffset first, DateTimeOffset second) = (Now.AddHours(-2), Now.AddHours(-1));
        Assert.Equal([first, second], [.. RunAndStop(Schedule.At(first)), .. RunAndStop(Schedule.At(second))]);
        Assert.Empty(RunAndStop(Schedule.At(first)));
        Assert.True(log.Has("Warning: The singleton \"k\" (BackgroundService) will not run for"), log.ToString());
        Assert.Empty(RunAndStop(Schedule.At(second)));
    }

    [Fact]
    public void RollbackFromARecurringSchedule_DoesNotRepeatTheOneRun()
    {
        DateTimeOffset time = Now.AddHours(-1);
        Assert.Equal([time], RunAndStop(Schedule.At(time)));
        Assert.NotEmpty(RunAndStop(Schedule.Every(TimeSpan.FromSeconds(4))));
        Assert.Empty(RunAndStop(Schedule.At(time)));
        Assert.True(log.Has("Warning: The singleton \"k\" (BackgroundService) will not run for"), log.ToString());
    }

    /// <summary>The new schedule has a time between the last run and the change.</summary>
    [Theory]
    [MemberData(nameof(Changes))]
    public void Change_RunsNothingAtOnce_ButARepeatOfAnInterruptedRun(LateRun interrupted, LateRun missed, bool isOpen)
    {
        DateTimeOffset due = Now.AddHours(-5).AddSeconds(-Now.Second);
        Store(new RunRecord(Daily(due), due) { Begun = due, Ended = isOpen ? null : due });
        ClusterSingletonOptions options = new() { WhenInterrupted = interrupted, WhenMissed = missed };
        FakeWork work = new(world.A, options, Daily(due.AddHours(1))) { Returns = true };
        world.Run(10);
        Assert.Equal(isOpen && interrupted == LateRun.Run ? [due] : [], work.Due);
        Assert.Equal(due.AddHours(25), work.Elector.Status.Due);
    }

    [Fact]
    public void RepeatThatKeepsFailing_GivesWayToTheNewSchedule()
    {
        DateTimeOffset due = Now.AddHours(-5);
        Store(new RunRecord(Schedule.At(due), due) { Begun = due });
        FakeWork work = new(world.A, null, Schedule.Every(TimeSpan.FromMinutes(1))) { Fails = new IOException() };
        world.Run(110);
        Assert.Equal(due, work.Due.First());
        Assert.InRange(work.Due.Last(), Now.AddMinutes(-1), Now);
    }

    [Fact]
    public void OtherSpelling_IsNoChange_SoAMissedRunIsMadeUp()
    {
        DateTimeOffset due = Now.AddHours(-25).AddSeconds(-Now.Second);
        Store(new RunRecord(Daily(due), due) { Begun = due, Ended = due });
        Assert.Equal([due.AddDays(1)], RunAndStop(Schedule.Cron($"{due.Minute} {due.Hour} ? 1-12 *", "Etc/UTC")));
    }

    [Fact]
    public void RecordWithAnUnknownZone_IsReplacedByTheNewSchedule()
    {
        Store(new RunRecord(Schedule.Decode(CronTests.Stored("0 7 * * *", "Mars/Olympus")), Now));
        Assert.NotEmpty(RunAndStop(Schedule.Every(TimeSpan.FromSeconds(4))));
    }

    private static Schedule Daily(DateTimeOffset time) => Schedule.Cron($"{time.Minute} {time.Hour} * * *");

    private DateTimeOffset[] RunAndStop(Schedule schedule, ClusterSingletonOptions? options = null)
    {
        FakeWork work = new(world.A, options, schedule, log: log) { Returns = true };
        world.Run(10);
        work.StopElector();
        world.Until(() => work.Phase == SingletonPhase.Stopped);
        return [.. work.Due];
    }

    private void Store(RunRecord run)
    {
        Operation put = Operation.Put(StateKeys.OfSingleton("k"), new StateRecord { Run = run.Encode() }.Encode());
        world.A.Run(async () => _ = await world.A.Store.CommitAsync(Transaction.Of(put)).ConfigureAwait(false));
    }
}
