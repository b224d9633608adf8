using Paxtor.Coordination;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Tests.Fakes;
using static Paxtor.ScheduledJobOutcome;

namespace Paxtor.Tests.Hosting;

/// <summary>Retries, requested runs, pauses and the history of a scheduled job, in virtual time.</summary>
public sealed class JobControlTests
{
    private const double Minute = 60;
    private static readonly TimeSpan Ten = TimeSpan.FromMinutes(10);
    private static readonly Schedule EveryTen = Schedule.Every(Ten);

    private readonly FakeWorld world = new FakeWorld(nodes: 3).Ready();
    private readonly TestLog log = new();

    /// <summary>The node of the operator, which runs no job.</summary>
    private FakeNode Operator => world.Nodes[2];

    [Fact]
    public void ACancellation_NeedsNoMoreRoomThanTheRun_SoAFullStoreKeepsIt()
    {
        DateTimeOffset due = DateTimeOffset.UnixEpoch.AddYears(50);
        JobRecord running = new()
        {
            Stop = RunStop.None,
            Runs =
            [
                new()
                {
                    Due = due,
                    Started = due,
                    Node = "a",
                    Outcome = ScheduledJobOutcome.Running,
                },
            ],
        };
        JobRecord kept = running.WithStop(RunStop.Cancelled).WithoutRunning(null).Within(running.Encode().Length);
        Assert.True(
            JobRecordFormat.Decode(kept.Encode()).IsCancelled(new ScheduledAttempt(due, ScheduledJobTrigger.Schedule))
        );
    }

    [Fact]
    public void MaxRetries_AndTheBackOff_HoldAcrossNodes_AndTheNextDueTimeRuns()
    {
        ClusterSingletonOptions options = new() { MaxRetries = 3, BackOff = TimeSpan.FromSeconds(4) };
        FakeWork[] works = [Start(world.A, options), Start(world.B, options)];
        works[0].Fails = works[1].Fails = new IOException("The disk is full.");
        world.Run(19 * Minute);
        (SingletonTenure Tenure, TimeSpan At)[] runs =
        [
            .. works.SelectMany(static w => w.Began).OrderBy(static b => b.At),
        ];
        Assert.Equal([1, 2, 3, 4], runs.Select(static r => r.Tenure.Attempt));
        Assert.All(works, static w => Assert.Equal(2, w.Began.Count));
        for (int i = 0; i < 3; i++)
            Assert.InRange((runs[i + 1].At - runs[i].At).TotalSeconds, 3 << i, (4 << i) + 1);
        ScheduledJobRun last = Info().Runs[0];
        Assert.Equal(
            (Failed, true, "IOException: The disk is full."),
            (last.Outcome, last.RetriesExhausted, last.Error)
        );
        Assert.Equal(1, log.CountOf("gave up its run"));
        Assert.Single(works, w => w.Elector.Status.Failure == last);
        // What a node of an older release reads.
        Assert.False(Read().Run!.IsOpen);

        works[0].Fails = works[1].Fails = null;
        world.Run(2 * Minute);
        Assert.Equal((last.Due + Ten, 1, Succeeded), Summary(Info().Runs[0]));
        Assert.All(works, static w => Assert.Null(w.Elector.Status.Failure));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LastAttempt_ThatKillsItsNode_IsAFailure_ButAShutdownDoesNotCount(bool crashes)
    {
        ClusterSingletonOptions options = new() { MaxRetries = 0 };
        FakeWork a = Start(world.A, options);
        a.Returns = false;
        world.Until(() => a.IsRunning, 11 * Minute);
        FakeWork b = Start(world.B, options);
        if (crashes)
            Crash(world.A);
        else
            a.StopElector();
        world.Run(Minute);
        Assert.Equal(crashes ? [] : [2], b.Began.Select(static r => r.Tenure.Attempt));
        Assert.Equal(crashes ? [Failed] : [Succeeded, Interrupted], Info().Runs.Select(static r => r.Outcome));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void WithoutMaxRetries_AnotherNodeRetriesAtOnce_OnlyAfterACrash(bool crashes)
    {
        ClusterSingletonOptions options = new() { BackOff = Ten, MaxBackOff = Ten };
        FakeWork a = Waiting(world.A, options);
        (a.Returns, a.Fails) = (false, crashes ? null : new IOException());
        FakeWork b = Start(world.B, options);
        world.Until(() => a.Began.Count == 1, 11 * Minute);
        if (crashes)
            Crash(world.A);
        world.Run(5);
        Assert.Equal(crashes ? a.Due : [], b.Due);
    }

    [Theory]
    [InlineData("throws")]
    [InlineData("times out")]
    [InlineData("is requested")]
    public void FailingRun_BacksOffAcrossNodesAndRestarts_AndKeepsALeader(string how)
    {
        ClusterSingletonOptions options = new() { RunTimeout = TimeSpan.FromMilliseconds(100) };
        List<FakeWork> works = [];
        void StartAll() =>
            works.AddRange(
                world.Nodes.Select(node => new FakeWork(node, options, EveryTen)
                {
                    Fails = how == "times out" ? null : new IOException(),
                })
            );
        StartAll();
        world.Run(how == "is requested" ? 5 : 10 * Minute);
        if (how == "is requested")
            RunNow();
        world.Until(() => works.Sum(static w => w.Began.Count) == 7, 2 * Minute);
        world.Run(5);
        ScheduledJobInfo job = Info();
        Assert.NotNull(job.Leader);
        Assert.InRange((job.NextRetry!.Value - job.Runs[0].Started).TotalSeconds, 22, 31);

        works.ForEach(static w => w.StopElector());
        world.Run(5);
        StartAll();
        world.Run(25);
        ScheduledJobRun retry = Info().Runs[0];
        Assert.Equal(8, retry.Attempt);
        Assert.True(retry.Started >= job.NextRetry);
    }

    [Fact]
    public void FrequentJobThatKeepsFailing_SettlesAtOneAttemptPerDueTime()
    {
        FakeWork a = new(world.A, new(), Schedule.Cron("*/10 * * * * *")) { Fails = new IOException() };
        world.Run(2 * Minute);
        int before = a.Began.Count;
        world.Run(Minute);
        Assert.InRange(a.Began.Count - before, 5, 7);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(25, 18)]
    public void Retries_ReplaceEachOtherInTheHistory(int earlier, int kept)
    {
        FakeWork a = Start(world.A, new() { MaxBackOff = TimeSpan.FromSeconds(5) });
        world.Until(() => a.Began.Count == earlier, 300 * Minute);
        a.Fails = new IOException();
        world.Until(() => a.Began.Count == earlier + 50, 20 * Minute);
        world.Run(1);
        Assert.Equal(kept, Info().Runs.Count(static r => r.Outcome == Succeeded));
        Assert.Equal([50, 49], Info().Runs.Take(2).Select(static r => r.Attempt));
    }

    [Fact]
    public void InterruptedRun_ThatIsSkipped_AnnouncesNoRetry()
    {
        FakeWork a = Waiting(world.A, new() { WhenInterrupted = LateRun.Skip });
        a.Returns = false;
        world.Until(() => a.IsRunning, 11 * Minute);
        a.StopElector();
        world.Run(5);
        Assert.Equal((Interrupted, null), (Info().Runs[0].Outcome, Info().NextRetry));
    }

    [Fact]
    public void LongRequestedRun_ThatThrows_DoesNotMakeADueTimeMissedOnTheNextNode()
    {
        FakeWork a = Waiting(world.A, new() { WhenMissed = LateRun.Skip });
        FakeWork b = Start(world.B, new() { WhenMissed = LateRun.Skip });
        DateTimeOffset due = Info().NextDue!.Value;
        a.Returns = false;
        RunNow();
        world.Run(15 * Minute);
        a.Fail(new IOException());
        world.Run(5);
        Assert.Equal([due], b.Due);
    }

    [Fact]
    public void RequestedRun_OfAnEarlierTenure_DoesNotExcuseAMissedDueTime()
    {
        FakeWork a = Waiting(world.A, new() { WhenMissed = LateRun.Skip, MaxRetries = 5 });
        FakeWork b = Start(world.B, new() { WhenMissed = LateRun.Skip, MaxRetries = 5 });
        (a.Fails, b.Returns) = (new IOException(), false);
        DateTimeOffset requested = RunNow();
        world.Until(() => b.IsRunning);
        a.Fails = null;
        world.Run(15 * Minute);
        Crash(world.B);
        world.Run(Minute);
        Assert.Equal([requested, requested], a.Due);
    }

    [Fact]
    public void BackOff_YieldsToTheNextDueTime_AndToARequest()
    {
        TimeSpan day = TimeSpan.FromDays(1);
        FakeWork a = Start(
            world.A,
            new()
            {
                MaxRetries = int.MaxValue,
                BackOff = day,
                MaxBackOff = day,
            }
        );
        a.Fails = new IOException();
        world.Until(() => a.Began.Count == 1, 11 * Minute);
        a.Fails = null;
        DateTimeOffset requested = RunNow();
        world.Run(10 * Minute + 1);
        Assert.Equal([a.Due.First(), requested, a.Due.First() + Ten], a.Due);
    }

    [Fact]
    public void RunNow_StartsAtOnce_AndRequestsDuringARunShareTheNext()
    {
        FakeWork a = Waiting(world.A);
        DateTimeOffset? due = Info().NextDue;
        a.Returns = false;
        DateTimeOffset first = RunNow();
        world.Until(() => a.IsRunning, 1);
        Assert.Equal(a.Began[0].Tenure.Pid.Node, Info().RunningOn);
        DateTimeOffset second = RunNow();
        Assert.Equal(second, RunNow());
        Assert.True(Info().IsRunRequested);
        a.Returns = true;
        a.Complete();
        world.Run(Minute);
        Assert.Equal([first, second], a.Due);
        Assert.All(a.Began, static b => Assert.Equal(ScheduledJobTrigger.Manual, b.Tenure.Trigger));
        Assert.Equal((due, null, false), (Info().NextDue, Info().RunningOn, Info().IsRunRequested));
    }

    [Fact]
    public void RequestedRun_IsRepeatedIfItsNodeDies()
    {
        FakeWork a = Waiting(world.A);
        a.Returns = false;
        DateTimeOffset due = RunNow();
        world.Until(() => a.IsRunning);
        Crash(world.A);
        Assert.Equal((Interrupted, null), (Info().Runs[0].Outcome, Info().RunningOn));
        Start(world.B);
        world.Run(Minute);
        Assert.Equal([(due, 2, Succeeded), (due, 1, Interrupted)], Info().Runs.Select(Summary));
    }

    [Fact]
    public void RequestedRun_ThatThrows_IsRetriedOnlyUntilTheNextDueTime()
    {
        FakeWork a = Waiting(world.A);
        a.Fails = new IOException();
        RunNow();
        world.Until(() => a.Began is [.., { Tenure.Trigger: ScheduledJobTrigger.Schedule }], 11 * Minute);
        int runs = a.Began.Count;
        Assert.True(runs > 10);
        a.Fails = null;
        world.Run(5 * Minute);
        Assert.Equal(runs + 1, a.Began.Count);
    }

    [Fact]
    public void LongRequestedRun_DelaysADueTime_ButDoesNotMakeItMissed()
    {
        FakeWork a = Waiting(world.A, new() { WhenMissed = LateRun.Skip });
        DateTimeOffset due = Info().NextDue!.Value;
        a.Returns = false;
        DateTimeOffset requested = RunNow();
        world.Run(15 * Minute);
        a.Complete();
        world.Run(1);
        Assert.Equal([requested, due], a.Due);
    }

    [Fact]
    public void Request_IsNotStarved_ByAJobThatAlwaysOverruns()
    {
        FakeWork a = Start(world.A, schedule: Schedule.Every(TimeSpan.FromSeconds(1)));
        a.Returns = false;
        world.Until(() => a.IsRunning);
        DateTimeOffset requested = RunNow();
        for (int i = 0; i < 2; i++)
        {
            world.Run(5);
            a.Complete();
        }

        world.Run(1);
        Assert.Contains(requested, a.Due);
    }

    [Theory]
    [InlineData((int)Fault.AnswerLost)]
    [InlineData((int)Fault.Dropped)]
    [InlineData((int)Fault.Late)]
    public void Request_WithoutAResponse_RunsOnce(int fault)
    {
        FakeWork a = Waiting(world.A);
        int writes = 0;
        Operator.Store.Faults = t => t?.Compares.Length > 0 && writes++ == 0 ? (Fault)fault : Fault.None;
        DateTimeOffset due = RunNow();
        world.Run(Minute);
        Assert.Equal([due], a.Due);
    }

    [Theory]
    [InlineData(LateRun.Run)]
    [InlineData(LateRun.Skip)]
    public void Pause_SurvivesAFailover_AllowsRunNow_AndItsDueTimesAreSkipped(LateRun whenMissed)
    {
        ClusterSingletonOptions options = new() { WhenMissed = whenMissed };
        FakeWork a = Start(world.A, options);
        a.Returns = false;
        world.Until(() => a.IsRunning, 11 * Minute);
        Pause();
        world.Run(1);
        a.Complete();
        world.Run(1);
        Crash(world.A);
        FakeWork b = Start(world.B, options);
        world.Run(25 * Minute);
        DateTimeOffset requested = RunNow();
        world.Run(1);
        Assert.Equal((true, null), (Info().IsPaused, Info().NextDue));
        Resume();
        DateTimeOffset next = a.Due.Single() + (3 * Ten);
        Assert.Equal(next, Info().NextDue);
        world.Run(6 * Minute);
        Assert.Equal([requested, next], b.Due);
        Assert.False(log.Has("Warning"), log.ToString());
    }

    [Fact]
    public void Pause_HoldsRetries_AndTheOnlyTimeOfASchedule()
    {
        FakeWork a = Waiting(world.A, schedule: Schedule.At(world.A.Loop.Time.GetUtcNow() + Ten));
        a.Fails = new IOException();
        Pause();
        DateTimeOffset requested = RunNow();
        world.Run(15 * Minute);
        Assert.Equal([requested], a.Due);
        a.Fails = null;
        Resume();
        world.Run(Minute);
        Assert.Equal(
            [(Info().Schedule.Once!.Value, 1, Succeeded), (requested, 2, Succeeded)],
            Info().Runs.Take(2).Select(Summary)
        );
    }

    [Fact]
    public void Orders_AreHeeded_EvenWithoutAWatch()
    {
        FakeWork a = Waiting(world.A);
        world.Run(9.5 * Minute);
        WriteWithoutSignal(job => job with { PausedAt = Info().NextDue });
        world.Run(2 * Minute);
        Assert.Empty(a.Began);
        WriteWithoutSignal(job => job.WithRequest(ScheduledJobTrigger.Manual, job.PausedAt!.Value, null));
        world.Until(() => a.Began.Count == 1, 2 * Minute);
    }

    [Fact]
    public void Resume_ByAClockFarAhead_SkipsNoLaterDueTime()
    {
        FakeWork a = Waiting(world.A);
        Pause();
        Operator.Loop.Clock.SetWallClock(TimeSpan.FromDays(1));
        Resume();
        world.Run(11 * Minute);
        Assert.Single(a.Began);
    }

    [Fact]
    public void RunAtStart_RunsOnceForNodesThatStartTogether_AndAgainOnceAllHaveStopped()
    {
        ClusterSingletonOptions options = new() { RunAtStart = true };
        FakeWork[] works = [Start(world.A, options), Start(world.B, options)];
        world.Run(5);
        works = [.. works, Start(Operator, options)];
        world.Run(5);
        while (works.FirstOrDefault(static w => w.Phase == SingletonPhase.Scheduled) is { } owner)
        {
            owner.StopElector();
            world.Run(5);
        }

        Assert.Equal(ScheduledJobTrigger.Startup, works.SelectMany(static w => w.Began).Single().Tenure.Trigger);
        Assert.Single(Waiting(world.A, options).Began);
    }

    [Fact]
    public void RunAtStart_RunsWhenANewBuildTakesOver()
    {
        ClusterSingletonOptions options = new() { RunAtStart = true };
        FakeWork old = Waiting(world.A, options);
        // A class of another assembly stands for the new build.
        FakeWork next = new(world.B, options, EveryTen, typeof(JobControlTests)) { Returns = true };
        world.Run(5);
        old.StopElector();
        world.Run(5);
        Assert.Equal((1, 1), (old.Began.Count, next.Began.Count));
    }

    [Fact]
    public void RunAtStart_AddsNoRun_ToOneThatIsDue_OrToAPausedJob()
    {
        ClusterSingletonOptions options = new() { RunAtStart = true };
        Waiting(world.A).StopElector();
        world.Run(11 * Minute);
        FakeWork late = Waiting(world.A, options);
        Assert.Equal(ScheduledJobTrigger.Schedule, late.Began.Single().Tenure.Trigger);
        Pause();
        late.StopElector();
        world.Run(5);
        FakeWork paused = Waiting(world.A, options);
        Resume();
        world.Run(5);
        Assert.Empty(paused.Began);
    }

    [Fact]
    public void History_KeepsTheLast20_WithShortErrorsOfOneLine()
    {
        FakeWork a = Start(world.A, new() { MaxRetries = 100 });
        a.Fails = new IOException("one\ntwo\ud800" + string.Concat(Enumerable.Repeat("😀", 100_000)));
        world.Until(() => a.Began.Count == 22, 30 * Minute);
        world.Run(1);
        ScheduledJobInfo job = Info();
        Assert.Equal(Enumerable.Range(3, 20).Reverse(), job.Runs.Select(static r => r.Attempt));
        Assert.Matches("^IOException: one two\ufffd(😀){139}…$", job.Runs[0].Error);
        Assert.InRange(job.NextRetry!.Value - job.Runs[0].Started, TimeSpan.FromSeconds(22), TimeSpan.FromSeconds(31));
    }

    [Fact]
    public void StoreThatDeniesTheHistory_RefusesACancel()
    {
        world.A.Store.Faults = static t =>
            t?.Then.Any(static o => o.Kind == OperationKind.Put && JobKeys.Read(o.Range.Start) is not null) == true
                ? Fault.Denied
                : Fault.None;
        FakeWork a = Hanging(new());
        Assert.Contains("cannot save", Assert.Throws<ContractException>(() => Cancel(a.Due.Single())).Message);
    }

    [Fact]
    public void StoreThatDeniesTheHistory_StillRunsTheJob_WithItsLimit()
    {
        world.A.Store.Faults = static t =>
            t?.Then.Any(static o => o.Kind == OperationKind.Put && JobKeys.Read(o.Range.Start) is not null) == true
                ? Fault.Denied
                : Fault.None;
        FakeWork a = Start(world.A, new() { MaxRetries = 2 });
        a.Fails = new IOException();
        world.Run(25 * Minute);
        Assert.Equal([1, 2, 3, 1, 2, 3], a.Began.Select(static b => b.Tenure.Attempt));
        Assert.Equal(1, log.CountOf("cannot be saved"));
    }

    [Fact]
    public void FullStore_ShortensTheHistory_ButTakesOrders()
    {
        FakeWork a = Start(world.A);
        world.Run(31 * Minute);
        int bytes = Read().Item!.Value.Length;
        // As the voters do: only a record that does not grow passes.
        Func<Transaction?, Fault> full = t =>
            t?.Then.Any(o =>
                o.Kind == OperationKind.Put
                && JobKeys.Read(o.Range.Start) is not null
                && (o.Range.Start == JobKeys.Signal("k") || o.Value.Length > bytes)
            ) == true
                ? Fault.Full
                : Fault.None;
        world.A.Store.Faults = Operator.Store.Faults = full;
        DateTimeOffset due = RunNow();
        world.Run(3 * Minute);
        Assert.Equal((due, 1, Succeeded), Summary(Info().Runs[0]));
        Assert.Equal((4, 3), (a.Began.Count, Info().Runs.Count));
    }

    [Fact]
    public void UnreadableHistory_IsAFailure_AndIsNotReplaced()
    {
        world.Data.Commit(Transaction.Of(Operation.Put(JobKeys.Record("k"), new byte[] { 1 })));
        FakeWork a = Start(world.A);
        world.Until(() => a.Phase == SingletonPhase.BackingOff);
        Assert.IsType<ForeignValueException>(a.Elector.Status.Error);
        Assert.Equal([1], world.Data.In(KeyRange.Single(JobKeys.Record("k"))).Single().Value.ToArray());
    }

    [Fact]
    public void RunTimeout_FailsEachAttempt_UpToMaxRetries()
    {
        FakeWork a = Hanging(new() { RunTimeout = TimeSpan.FromSeconds(90), MaxRetries = 1 });
        world.Run(2.75 * Minute);
        Assert.Equal((true, 1), (a.IsRunning, a.Elector.Status.Failure?.Attempt));
        world.Run(2.25 * Minute);
        Assert.Equal([true, false], Info().Runs.Select(static r => r.RetriesExhausted));
        Assert.All(Info().Runs, static r =>
            Assert.Equal(
                (Failed, 90, "TimeoutException: The run exceeded its RunTimeout of 00:01:30."),
                (r.Outcome, (int)r.Duration!.Value.TotalSeconds, r.Error)
            )
        );
        Assert.NotNull(a.Elector.Status.Failure);
    }

    [Theory]
    [InlineData("stops", false, null)]
    [InlineData("stops", true, 0)]
    [InlineData("throws", false, 0)]
    [InlineData("throws", true, null)]
    [InlineData("crash", false, 0)]
    [InlineData("crash", false, null)]
    [InlineData("crash", true, 2)]
    [InlineData("shutdown", false, 2)]
    public void CancelledRun_IsNotRetried_HoweverItEnds(string end, bool isRequested, int? maxRetries)
    {
        FakeWork a = Hanging(new() { MaxRetries = maxRetries }, isRequested);
        FakeWork b = Start(world.B, new() { MaxRetries = maxRetries });
        a.Heeds = false;
        Assert.True(Cancel(a.Due.Single()));
        world.Until(() => a.Began[0].Tenure.Interrupted.IsCancellationRequested);
        if (end == "shutdown")
            a.StopElector();
        if (end == "crash")
            Crash(world.A);
        else if (end == "throws")
            a.Fail(new IOException());
        else
            a.Heed();
        a.Returns = true;
        world.Run(11 * Minute);
        Assert.Equal(
            [(Succeeded, 1, false), (Cancelled, 1, false)],
            Info().Runs.Select(static r => (r.Outcome, r.Attempt, r.RetriesExhausted))
        );
        Assert.Equal(2, a.Began.Count + b.Began.Count);
        Assert.False(log.Has("gave up"));
    }

    [Theory]
    [InlineData(nameof(Fault.AnswerLost))]
    [InlineData(nameof(Fault.Late))]
    public void Cancel_ThatIsRepeatedOrLate_SparesTheNextRun(string fault)
    {
        FakeWork a = Hanging(new());
        RunNow();
        int writes = 0;
        Operator.Store.Faults = t =>
            t?.Then[0].Kind == OperationKind.Put && writes++ == 0 ? Enum.Parse<Fault>(fault) : Fault.None;
        Assert.True(Cancel(a.Due.First()));
        world.Run(Minute);
        Assert.False(Cancel(a.Due.First()));
        world.Run(Minute);
        Assert.Equal([Running, Cancelled], Info().Runs.Select(static r => r.Outcome));
    }

    [Fact]
    public void CancelledRetry_DoesNotClearTheFailure()
    {
        FakeWork a = Hanging(new());
        a.Fail(new IOException());
        world.Until(() => a.Began.Count == 2);
        Assert.True(Cancel(a.Due.First()));
        world.Run(Minute);
        Assert.Equal((1, null), (a.Elector.Status.Failure?.Attempt, Info().NextRetry));
    }

    [Fact]
    public void RecordThatBecomesUnreadable_DoesNotReleaseARunningJob()
    {
        FakeWork a = Hanging(new());
        world.Data.Commit(Transaction.Of(Operation.Put(JobKeys.Record("k"), new byte[] { 1 })));
        world.Run(2 * Minute);
        Assert.True(a.Began[0].Tenure.IsHeld && log.Has("cannot read its record"));
    }

    [Fact]
    public void RunPastItsNextDueTime_IsReported_AtDoublingIntervals()
    {
        FakeWork a = Hanging(new() { RunTimeout = TimeSpan.MaxValue });
        world.Run(10.5 * Minute);
        Assert.False(log.Has("is still in its run"));
        world.Run(25 * Minute);
        Assert.Equal((2, true), (log.CountOf("is still in its run"), a.IsRunning));
        Assert.Null(a.Elector.Status.Run!.Problem);
        world.Run(24 * 60 * Minute);
        Assert.Contains("over a day", a.Elector.Status.Run.Problem, StringComparison.Ordinal);
    }

    private FakeWork Hanging(ClusterSingletonOptions options, bool isRequested = false)
    {
        FakeWork work = Waiting(world.A, options);
        work.Returns = false;
        if (isRequested)
            RunNow();
        world.Until(() => work.IsRunning, 11 * Minute);
        return work;
    }

    private bool Cancel(DateTimeOffset due) => Operator.Run(() => JobOrders.CancelAsync(Operator.Store, "k", due));

    private static (DateTimeOffset, int, ScheduledJobOutcome) Summary(ScheduledJobRun run) =>
        (run.Due, run.Attempt, run.Outcome);

    private FakeWork Start(FakeNode node, ClusterSingletonOptions? options = null, Schedule? schedule = null) =>
        new(node, options, schedule ?? EveryTen, log: log) { Returns = true };

    private FakeWork Waiting(FakeNode node, ClusterSingletonOptions? options = null, Schedule? schedule = null)
    {
        FakeWork work = Start(node, options, schedule);
        world.Until(() => work.Phase == SingletonPhase.Scheduled);
        return work;
    }

    private StoredScheduledJob Read() => Operator.Run(() => JobOrders.ReadAsync(Operator.Store, "k"));

    private ScheduledJobInfo Info()
    {
        StoredScheduledJob stored = Read();
        return ScheduledJobInfo.Of("k", stored.Run!.Schedule, stored.Run, stored.Job, stored.Leader);
    }

    private DateTimeOffset RunNow() => Operator.Run(() => JobOrders.RunNowAsync(Operator.Store, "k"));

    private void Pause() => Operator.Run(() => JobOrders.PauseAsync(Operator.Store, "k"));

    private void Resume() => Operator.Run(() => JobOrders.ResumeAsync(Operator.Store, "k"));

    private void WriteWithoutSignal(Func<JobRecord, JobRecord> change) =>
        world.Data.Commit(Transaction.Of(Operation.Put(JobKeys.Record("k"), change(Read().Job).Encode())));

    private void Crash(FakeNode node)
    {
        LeaseId lease = node.Sessions.Valid!.Lease;
        node.Loop.Crash();
        Operator.Run(() => Operator.Store.RevokeLeaseAsync(lease));
    }
}
