using System.Text;
using Paxtor.Coordination;
using Paxtor.State;
using Paxtor.Testing;
using Paxtor.Tests.States;

namespace Paxtor.Tests.State;

/// <summary>A state and its reminders in one commit, and as many reminders as the record holds.</summary>
public sealed class SaveWithRemindersTests
{
    private const string Key = "saves with reminders";
    private static readonly Schedule Daily = Schedule.Every(TimeSpan.FromDays(1));
    private static readonly Schedule Weekly = Schedule.Every(TimeSpan.FromDays(7));

    /// <summary>Each state names its one reminder. Separate commits show that these crashes can tear them.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void CrashesDuringSaves_NeverLeaveOnlyTheStateOrTheReminder(bool isOneCommit)
    {
        using ErrandsCluster run = new(Key);
        run.Call(static e => e.State.SaveWithRemindersAsync("first", ReminderChange.Set("first", Daily)));
        HashSet<bool> outcomes = [];
        bool isTorn = false;
        for (int round = 0; round < 12 && !isTorn; round++)
        {
            string next = $"{round}";
            bool hasBegun = false;
            Task call = run.Begin(async e =>
            {
                hasBegun = true;
                string last = e.State.Value!;
                if (isOneCommit)
                {
                    await e.State.SaveWithRemindersAsync(
                        next,
                        ReminderChange.Set(next, Daily),
                        ReminderChange.Forget(last)
                    );
                    return;
                }

                await e.State.SaveAsync(next);
                await e.Context.RemindAsync(next, Daily);
                await e.Context.ForgetAsync(last);
            });
            run.RunUntil(() => hasBegun);
            for (int step = 0; step < round * round; step++)
                run.Cluster.Simulation.Step();
            SimulatedNode host = run.Host;
            host.Kill();
            host.Start();
            run.RunUntil(() => call.IsCompleted);
            Assert.True(call.Exception is null or { InnerException: CallInterruptedException }, $"{call.Exception}");
            run.RunFor(3);
            List<StateRecord> records = run.Records();
            isTorn = records.Any(static r => r.Reminders is not [var one] || $"\"{one.Name}\"" != Text(r));
            outcomes.Add(Text(records[0]) == $"\"{next}\"");
        }

        Assert.Equal(!isOneCommit, isTorn);
        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public void RejectedSave_ChangesNeither()
    {
        using ErrandsCluster run = new(Key);
        run.Call(static e => e.State.SaveWithRemindersAsync("old", ReminderChange.Set("kept", Daily)));
        ReminderChange[] changes = [ReminderChange.Forget("kept"), ReminderChange.Set("new", Daily)];
        run.Call(async e =>
        {
            await Assert.ThrowsAsync<LimitReachedException>(async () =>
                await e.State.SaveWithRemindersAsync(new string('x', 70_000), changes)
            );
            await Assert.ThrowsAsync<LimitReachedException>(async () =>
                await e.State.SaveWithRemindersAsync("new", [.. changes, ReminderChange.Set(new('x', 1 << 20), Daily)])
            );
            Assert.Equal("old", e.State.Value);
            Assert.Equal(["kept"], e.State.GetReminderSchedules().Keys);
        });
        Assert.All(run.Records(), static r => Assert.Equal(("\"old\"", "kept"), (Text(r), r.Reminders.Single().Name)));
    }

    [Fact]
    public void Handler_MarksItsReminderAndSetsTheNext_EvenIfItThrowsAfterwards()
    {
        using ErrandsCluster run = new(Key);
        run.Script.OnReminder = static async (e, r) =>
        {
            await e.State.SaveWithRemindersAsync(
                "paying",
                ReminderChange.Set("bill", Daily),
                ReminderChange.Handled(r)
            );
            throw new IOException("after the save");
        };
        run.Call(static e =>
            e.State.SaveWithRemindersAsync("trial", ReminderChange.Set("trial", Schedule.In(TimeSpan.FromSeconds(1))))
        );
        run.RunFor(10);
        Assert.Single(run.Script.Got);
        Assert.Equal("bill", Assert.Single(run.Reminders()).Name);
    }

    [Fact]
    public void StateStore_GetsTheStateAfterRemindersAreSet_AndBeforeOthersAreRemoved()
    {
        MemoryStateStore store = new();
        using ErrandsCluster run = new(Key, o => o.StateStore = store);
        run.Call(static e =>
            e.State.SaveWithRemindersAsync("old", ReminderChange.Set("a", Daily), ReminderChange.Set("b", Daily))
        );
        IReadOnlyList<ReminderInfo> before = run.Reminders();
        ReminderChange[] changes =
        [
            ReminderChange.Forget("a"),
            ReminderChange.Set("b", Weekly),
            ReminderChange.Set("c", Daily),
        ];

        store.BeforeSave = static () => throw new StateStoreException("the disk is full");
        run.Call(async e =>
            await Assert.ThrowsAsync<StateStoreException>(async () =>
                await e.State.SaveWithRemindersAsync("new", changes)
            )
        );
        Assert.Equal(before, run.Reminders());

        string[] during = [];
        store.BeforeSave = () => during = [.. run.Script.Latest!.Context.GetReminders().Select(static r => r.Name)];
        run.Call(e => e.State.SaveWithRemindersAsync("new", changes));
        Assert.Equal(["a", "c", "b"], during);
        Assert.Equal([("c", Daily), ("b", Weekly)], run.Reminders().Select(static r => (r.Name, r.Schedule)));
    }

    [Fact]
    public async Task StateInMemory_KeepsTheSchedules()
    {
        DurableState<int> state = new();
        Schedule soon = Schedule.In(TimeSpan.FromHours(1));
        await state.SaveWithRemindersAsync(
            1,
            ReminderChange.Set("once", soon),
            ReminderChange.Set("daily", Daily),
            ReminderChange.Set("dropped", Daily),
            ReminderChange.Forget("dropped")
        );
        Assert.Equal(
            new Dictionary<string, Schedule> { ["once"] = soon, ["daily"] = Daily },
            state.GetReminderSchedules()
        );
        await state.SaveAsync(2, new Reminder("once", default));
        await state.SaveWithRemindersAsync(3, ReminderChange.Handled(new Reminder("daily", default)));
        Assert.Equal((3, "daily"), (state.Value, state.GetReminderSchedules().Single().Key));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await state.SaveWithRemindersAsync(4, [null!]));
        await state.DeleteAsync();
        Assert.Empty(state.GetReminderSchedules());
    }

    [Fact]
    public async Task FullRecord_RejectsOneMoreReminder_ButTakesTheLargestState_AndOtherChanges()
    {
        ErrandsScript script = ErrandsScript.All[Key] = new();
        script.OnCall = async context =>
        {
            DurableState<string> state = script.Latest!.State;
            await state.SaveWithRemindersAsync("", Many(20_000, Daily));
            LimitReachedException error = await Assert.ThrowsAsync<LimitReachedException>(async () =>
                await context.RemindAsync(new string('x', 200_000), Daily)
            );
            Assert.Contains("reminders of", error.Message, StringComparison.Ordinal);
            await state.SaveWithRemindersAsync(new string('x', 65_000), ReminderChange.Set("00007", Weekly));
        };
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync(null, static o => o.Processes.Add<Errands>());
        await node.Names.Get<IErrands>(Key, Deadlines.PatientCalls).CallAsync();
        IReadOnlyList<ReminderInfo> all = await node.Names.GetRemindersAsync<IErrands>(Key);
        Assert.Equal((20_000, "00007"), (all.Count, all[^1].Name));
    }

    [Fact]
    public void ManyDueReminders_AllComeOnce_InFewSaves_AndACallPassesThem()
    {
        const int Count = 1_000;
        using ErrandsCluster run = new(Key);
        run.Script.OnReminder = static (e, r) => r.Name == "00005" ? throw new IOException("no mail") : WorkAsync(e, 3);
        run.Call(static e => e.State.SaveWithRemindersAsync("", Many(Count, Schedule.In(TimeSpan.Zero))));
        run.RunUntil(() => run.Script.Got.Count > 10);
        run.Call(static _ => default);
        Assert.InRange(run.Script.Got.Count, 0, Count / 2);
        run.RunFor(10);
        Assert.Equal(Count - 1, run.Script.Got.Count(static g => g.Reminder.Name != "00005"));
        Assert.Equal("00005", Assert.Single(run.Reminders()).Name);
        Assert.InRange(run.Records()[0].Number, 4, 30);
    }

    [Fact]
    public void CrashAmongManyDueReminders_LosesNone_AndLeavesNoKeyThatWakes()
    {
        using ErrandsCluster run = new(Key);
        run.Script.OnReminder = static (e, _) => WorkAsync(e, 30);
        run.Call(static e =>
            e.State.SaveWithRemindersAsync(
                "",
                [
                    .. Enumerable
                        .Range(0, 100)
                        .Select(static i => ReminderChange.Set($"{i}", Schedule.In(TimeSpan.FromMilliseconds(i)))),
                ]
            )
        );
        run.RunUntil(() => run.Script.Got.Count == 50);
        SimulatedNode host = run.Host;
        host.Kill();
        host.Start();
        run.RunFor(30);
        Assert.Equal(100, run.Script.Got.DistinctBy(static g => g.Reminder.Name).Count());
        Assert.InRange(run.Script.Got.Count, 101, 135);
        run.Cluster["v1@sim"]
            .Voter!.Machine.ForEach(KeyRange.Prefix(StateKeys.Wakes), static _ => Assert.Fail("A key is left."));
    }

    /// <summary>Takes some of the simulator's virtual time.</summary>
    private static ValueTask WorkAsync(Errands errands, int milliseconds)
    {
        TimeSpan span = TimeSpan.FromMilliseconds(milliseconds);
        return new(Task.Delay(span, errands.Context.Time));
    }

    private static ReminderChange[] Many(int count, Schedule schedule) =>
        [.. Enumerable.Range(0, count).Select(i => ReminderChange.Set($"{i:D5}", schedule))];

    private static string Text(StateRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);
}
