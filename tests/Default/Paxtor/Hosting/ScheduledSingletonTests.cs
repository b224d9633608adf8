using Microsoft.Extensions.Hosting;
using Paxtor.Coordination;
using Paxtor.Hosting;
using Paxtor.State;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Hosting;

/// <summary>Singletons that run at due times, in virtual time.</summary>
public sealed class ScheduledSingletonTests
{
    private const double Minute = 60;
    private static readonly TimeSpan Ten = TimeSpan.FromMinutes(10);
    private static readonly Schedule EveryTen = Schedule.Every(Ten);

    private readonly FakeWorld world = new FakeWorld().Ready();

    [Fact]
    public void EachDueTime_HasOneRun_AlsoWhenTheOwnershipMovesInBetween()
    {
        FakeWork a = Start(world.A);
        world.Until(() => a.Phase == SingletonPhase.Scheduled);
        FakeWork b = Start(world.B);
        world.Run(25 * Minute);
        Assert.Equal(2, a.Began.Count);
        Assert.Equal(a.Due.Last() + Ten, a.Elector.Status.Due);
        a.StopElector();
        world.Run(10 * Minute);
        DateTimeOffset[] due = [.. a.Due, .. b.Due];
        Assert.Equal(3, due.Length);
        Assert.Equal([due[0], due[0] + Ten, due[0] + (2 * Ten)], due);
        Assert.Equal(due[2], Recorded().Due);
        Assert.False(Recorded().IsOpen);
    }

    [Theory]
    [InlineData(LateRun.Run)]
    [InlineData(LateRun.Skip)]
    public void NodeDiesDuringARun_TheNextNodeRepeatsIt_UnlessItMustNot(LateRun whenInterrupted)
    {
        ClusterSingletonOptions options = new() { WhenInterrupted = whenInterrupted };
        FakeWork a = Start(world.A, options);
        a.Returns = false;
        world.Until(() => a.IsRunning, 11 * Minute);
        FakeWork b = Start(world.B, options);
        Crash(world.A);
        world.Run(Minute);
        DateTimeOffset due = a.Due.Single();
        Assert.Equal(whenInterrupted == LateRun.Run ? [due] : [], b.Due);
        world.Run(10 * Minute);
        Assert.Equal(due + Ten, b.Due.Last());
        Assert.True(b.Began[0].Tenure.Token > a.Began[0].Tenure.Token);
    }

    [Theory]
    [InlineData(LateRun.Run)]
    [InlineData(LateRun.Skip)]
    public void NoNodeAtSeveralDueTimes_OneRunForTheLatest_OrNone(LateRun whenMissed)
    {
        ClusterSingletonOptions options = new() { WhenMissed = whenMissed };
        FakeWork a = Start(world.A, options);
        world.Until(() => a.Began.Count == 1, 11 * Minute);
        Crash(world.A);
        world.Run(35 * Minute);
        FakeWork b = Start(world.B, options);
        world.Run(Minute);
        DateTimeOffset due = a.Due.Single();
        Assert.Equal(whenMissed == LateRun.Run ? [due + (3 * Ten)] : [], b.Due);
        world.Run(5 * Minute);
        Assert.Equal(due + (4 * Ten), b.Due.Last());
    }

    [Fact]
    public void RunThatFails_IsRepeatedAfterAPause_UntilTheNextDueTime()
    {
        FakeWork a = Start(world.A);
        a.Fails = new IOException("The disk is full.");
        world.Until(() => a.Began.Count == 5, 12 * Minute);
        Assert.Single(a.Due.Distinct());
        Assert.True(a.Began[4].At - a.Began[0].At > TimeSpan.FromSeconds(10));
        world.Run(10 * Minute);
        Assert.Equal(2, a.Due.Distinct().Count());
        a.Fails = null;
        world.Until(() => a.Phase == SingletonPhase.Scheduled);
        int runs = a.Began.Count;
        world.Run(5 * Minute);
        Assert.Equal(runs, a.Began.Count);
    }

    [Fact]
    public void RunThatFails_WithSkip_WaitsForTheNextDueTime_AndTheFailureStaysVisible()
    {
        FakeWork a = Start(world.A, new ClusterSingletonOptions { WhenInterrupted = LateRun.Skip });
        a.Fails = new IOException("The disk is full.");
        world.Run(19 * Minute);
        Assert.Single(a.Began);
        Assert.Equal((SingletonPhase.Scheduled, 1), (a.Phase, a.Elector.Status.Faults));
        a.Fails = null;
        world.Run(5 * Minute);
        Assert.Equal((2, 0), (a.Began.Count, a.Elector.Status.Faults));
    }

    [Fact]
    public void ClockSetBack_RepeatsNothing_AndBeyondAnHourCountsFromNow()
    {
        FakeWork a = Start(world.A);
        world.Until(() => a.Began.Count == 3, 31 * Minute);
        world.A.Loop.Clock.SetWallClock(TimeSpan.FromMinutes(-50));
        world.Run(59 * Minute);
        Assert.Equal(3, a.Began.Count);
        world.Run(2 * Minute);
        Assert.Equal(4, a.Began.Count);
        Assert.Equal(a.Due.ElementAt(2) + Ten, a.Due.Last());
        world.A.Loop.Clock.SetWallClock(TimeSpan.FromHours(-3));
        world.Run(12 * Minute);
        Assert.Equal(5, a.Began.Count);
        Assert.True(a.Due.Last() < a.Due.First());
    }

    [Fact]
    public void NewSchedule_IsCountedFromItsFirstStart_ButAnInterruptedRunIsRepeated()
    {
        FakeWork a = Start(world.A);
        world.Until(() => a.Began.Count == 1, 11 * Minute);
        a.StopElector();
        world.Until(() => a.Phase == SingletonPhase.Stopped);
        FakeWork b = Start(world.B, schedule: Schedule.Every(TimeSpan.FromMinutes(4)));
        b.Returns = false;
        world.Run(3 * Minute);
        Assert.Empty(b.Began);
        world.Until(() => b.IsRunning, 2 * Minute);
        Crash(world.B);
        FakeWork third = Start(world.A, schedule: EveryTen);
        world.Run(Minute);
        Assert.Equal(b.Due, third.Due);
    }

    [Fact]
    public void ReturnAfterTheOwnershipIsLost_DoesNotChangeTheRecordOfTheNextOwner()
    {
        ClusterSingletonOptions options = new() { OnLost = OnLost.Fence };
        FakeWork a = Start(world.A, options);
        (a.Returns, a.Heeds) = (false, false);
        world.Until(() => a.IsRunning, 11 * Minute);
        FakeWork b = Start(world.B, options);
        b.Returns = false;
        world.A.Store.Disconnect(TimeSpan.FromSeconds(1));
        world.Until(() => b.IsRunning);
        world.A.Store.Connect();
        a.Complete();
        world.Run(30);
        Assert.True(Recorded().IsOpen);
        Assert.Equal(b.Began[0].Tenure.Token, Record().Token);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PauseBeyondTheSession_EndsTheNode_OnlyIfARunIsInProgress(bool runs)
    {
        FakeWork a = Start(world.A);
        a.Heeds = false;
        world.Until(() => a.Began.Count == 2, 21 * Minute);
        a.Returns = !runs;
        if (runs)
            world.Until(() => a.IsRunning, 11 * Minute);
        world.A.Loop.Pause(TimeSpan.FromSeconds(30));
        world.Run(40);
        Assert.Equal(runs ? 1 : 0, world.A.FailFasts.Count);
    }

    /// <summary>Otherwise, the host would wait until its shutdown time-out.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Stop_EndsWhileTheStoreRefusesTheRecord(int runs)
    {
        FakeWork a = Start(world.A);
        world.Until(() => a.Phase == SingletonPhase.Scheduled);
        if (runs == 0)
            RefuseStates();
        else
            a.Returns = false;
        world.Run(11 * Minute);
        Assert.Equal(runs, a.Began.Count);
        if (runs > 0)
        {
            RefuseStates();
            a.Complete();
        }

        world.Run(10);
        a.StopElector();
        world.Until(() => a.Phase == SingletonPhase.Stopped, 5);

        void RefuseStates() =>
            world.A.Store.Faults = static t =>
                t?.Then.Any(static o => o.Range.Start.Span.StartsWith(StateKeys.All.Span)) == true
                    ? Fault.Denied
                    : Fault.None;
    }

    /// <summary>Requests are refused, lost, or carried out late, and their responses are lost.</summary>
    [Fact]
    public void FaultsOfTheStore_NoReturnedRunIsRepeated_AndNoDueTimeIsLeftOut()
    {
        Fault[] faults = [Fault.NoQuorum, Fault.Dropped, Fault.AnswerLost, Fault.Late];
        for (int seed = 1; seed <= TestOptions.Scale(10, 40); seed++)
        {
            FakeWorld faulty = new FakeWorld(seed).Ready();
            Random random = faulty.Simulation.CreateRandom();
            foreach (FakeNode node in faulty.Nodes)
                node.Store.Faults = _ => random.Next(3) == 0 ? faults[random.Next(faults.Length)] : Fault.None;
            FakeWork[] works = [.. faulty.Nodes.Select(static n => Start(n))];
            faulty.Run(65 * Minute);
            (DateTimeOffset Due, TimeSpan At)[] runs =
            [
                .. works
                    .SelectMany(static w => w.Began)
                    .OrderBy(static b => b.At)
                    .Select(static b => (b.Tenure.Due, b.At)),
            ];
            Assert.True(runs.Length >= 5, $"Seed {seed}: only {runs.Length} runs.");
            Assert.All(runs.Zip(runs.Skip(1)), p => Assert.Equal(p.First.Due + Ten, p.Second.Due));
        }
    }

    [Fact]
    public void HandOver_GivesEachRunToTheNextNode()
    {
        ClusterSingletonOptions options = new() { WhenCompleted = SingletonCompletion.HandOver };
        FakeWork a = Start(world.A, options);
        world.Until(() => a.Phase == SingletonPhase.Scheduled);
        FakeWork b = Start(world.B, options);
        world.Run(41 * Minute);
        Assert.Equal((2, 2), (a.Began.Count, b.Began.Count));
    }

    [Fact]
    public void RecordThatCannotBeRead_IsAFailure_AndIsNotReplaced()
    {
        StoreKey key = StateKeys.OfSingleton("k");
        byte[] foreign = new StateRecord { Run = new byte[] { 1 } }.Encode();
        world.A.Run(async () =>
            _ = await world.A.Store.CommitAsync(Transaction.Of(Operation.Put(key, foreign))).ConfigureAwait(false)
        );
        FakeWork a = Start(world.A);
        world.Until(() => a.Phase == SingletonPhase.BackingOff);
        Assert.IsType<ForeignValueException>(a.Elector.Status.Error);
        Assert.Equal(foreign, world.Data.In(KeyRange.Single(key)).Single().Value.ToArray());
    }

    [Fact]
    public void StateOfANewerVersion_IsLeftToNodesThatKnowIt()
    {
        StoreKey key = StateKeys.OfSingleton("k");
        byte[] newer = new StateRecord { Version = 2, Value = new byte[] { 1 } }.Encode();
        world.A.Run(async () =>
            _ = await world.A.Store.CommitAsync(Transaction.Of(Operation.Put(key, newer))).ConfigureAwait(false)
        );
        FakeWork old = new(world.A, new ClusterSingletonOptions { StateVersion = 1 }, service: typeof(WithState));
        world.Until(() => old.Phase == SingletonPhase.BackingOff);
        Assert.Contains("StateVersion 1", old.Elector.Status.Error!.Message, StringComparison.Ordinal);
        FakeWork current = new(world.B, new ClusterSingletonOptions { StateVersion = 2 }, service: typeof(WithState));
        world.Until(() => current.IsRunning, 5 * Minute);
        Assert.Empty(old.Began);
    }

    [Fact]
    public void SaveThatTheCredentialDoesNotAllow_ThrowsThat_AndTheServiceGoesOn()
    {
        FakeWork a = new(world.A, service: typeof(WithState));
        world.Until(() => a.IsRunning);
        SingletonState state = a.Began[0].Tenure.State!;
        world.A.Store.Faults = static _ => Fault.Denied;
        Task refused = state.SaveAsync(new byte[] { 1 }, null).AsTask();
        world.Run(1);
        WaitFor(refused);
        AccessDeniedException error = Assert.IsType<AccessDeniedException>(refused.Exception!.InnerException);
        Assert.Contains("singleton \"k\" was not saved", error.Message, StringComparison.Ordinal);
        world.A.Store.Faults = null;
        Task saved = state.SaveAsync(new byte[] { 2 }, null).AsTask();
        world.Run(1);
        WaitFor(saved);
        Assert.Equal([2], Record().Value!.Value.ToArray());
    }

    /// <summary>Waits for what follows on the thread pool. This thread must stay that of the simulation.</summary>
    private static void WaitFor(Task task) => Assert.True(SpinWait.SpinUntil(() => task.IsCompleted, Wait.Limit));

    private abstract class WithState : BackgroundService
    {
        public WithState(DurableState<string> state) => Assert.NotNull(state);
    }

    private static FakeWork Start(FakeNode node, ClusterSingletonOptions? options = null, Schedule? schedule = null) =>
        new(node, options, schedule ?? EveryTen) { Returns = true };

    private void Crash(FakeNode node)
    {
        LeaseId lease = node.Sessions.Valid!.Lease;
        node.Loop.Crash();
        FakeNode other = world.Nodes.First(n => n != node);
        other.Run(() => other.Store.RevokeLeaseAsync(lease));
    }

    private StateRecord Record() =>
        StateRecord.Decode(world.Data.In(KeyRange.Single(StateKeys.OfSingleton("k"))).Single());

    private RunRecord Recorded() => RunRecord.Decode(Record().Run.Span);
}
