using Paxtor.Coordination;
using Paxtor.State;
using Paxtor.Testing;

namespace Paxtor.Tests.State;

/// <summary>Reminders that fail, are late, or compete with calls, in virtual time.</summary>
[Trait("Run", "Full")]
public sealed class ReminderFaultTests : IDisposable
{
    private static readonly Schedule Soon = Schedule.In(TimeSpan.FromSeconds(1));
    private static readonly Schedule EveryFive = Schedule.Every(TimeSpan.FromSeconds(5));

    /// <summary>Fixed, because it decides the node, and a seed must repeat.</summary>
    private readonly string key = "ada-of-the-errands";
    private readonly TestLog log = new();
    private ErrandsScript script = null!;
    private SimulatedCluster cluster = null!;

    /// <summary>More by the environment variable PAXTOR_SEEDS.</summary>
    private static int Seeds =>
        int.TryParse(Environment.GetEnvironmentVariable("PAXTOR_SEEDS"), out int seeds)
            ? seeds
            : TestOptions.Scale(3, 30);

    private SimulatedNode Caller => cluster["c1@sim"];

    private DateTimeOffset Now => Caller.Clock.GetUtcNow();

    public void Dispose() => ErrandsScript.All.TryRemove(key, out _);

    [Theory]
    [InlineData(1, NameRestart.Temporary)]
    [InlineData(5, NameRestart.Temporary)]
    [InlineData(2, NameRestart.Permanent)]
    public void RemindersThatThrow_AreRetriedWithPauses_AndTheOthersComeOnTime(int failing, NameRestart restart)
    {
        Start(1, restart);
        Set([("good", EveryFive), .. Enumerable.Range(0, failing).Select(static i => ($"bad{i}", Soon))]);
        RunFor(63);
        Assert.Equal(12, Got("good").Count);
        for (int i = 0; i < failing; i++)
        {
            Assert.InRange(Got($"bad{i}").Count, 4, 16);
            Assert.Single(Got($"bad{i}").Distinct());
        }

        Assert.Contains(log.Lines, l => Names(l, key, "'bad0'", "IOException: no mail"));
        script.OnReminder = static (_, _) => default;
        RunFor(31);
        Assert.Equal("good", Assert.Single(Stored().Value.Reminders).Name);
    }

    [Fact]
    public void ReminderThatSetsItselfAgainAndThrows_BacksOff()
    {
        Start(6);
        Set(("bad", Soon));
        script.OnReminder = static async (e, _) =>
        {
            await e.Context.RemindAsync("bad", Schedule.In(TimeSpan.Zero));
            throw new IOException("no mail");
        };
        RunFor(60);
        Assert.InRange(Got("bad").Count, 4, 20);
    }

    [Fact]
    public void ReminderWhoseSaveFails_DoesNotHoldUpTheOthers()
    {
        Start(2);
        script.OnReminder = static (e, r) => e.State.SaveAsync(r.Name == "large" ? new string('x', 70_000) : "", r);
        Set(("large", Soon), ("good", EveryFive));
        RunFor(33);
        Assert.Equal(6, Got("good").Count);
        Assert.Contains(log.Lines, l => Names(l, key, "'large'", nameof(LimitReachedException)));
    }

    [Fact]
    public void StartThatFails_IsRetriedWithPauses_AndLoggedWithTheReminder()
    {
        Start(3);
        Set(("good", Soon));
        script.OnStart = static _ => throw new IOException("no database");
        RunFor(20);
        Assert.InRange(script.Starts, 3, 30);
        Assert.Contains(log.Lines, l => Names(l, key, "'good'", "no database"));
        script.OnStart = static _ => default;
        RunFor(31);
        Assert.Single(Got("good"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    public void CallsThatEndTheProcess_DoNotStarveItsReminders(int pauseMs)
    {
        Start(4);
        Set(("bad", Soon), ("good", Schedule.In(TimeSpan.FromSeconds(2))));
        for (DateTimeOffset end = Now.AddSeconds(4); Now < end; RunFor(pauseMs / 1000.0))
            Call(Exit);
        Assert.Single(Got("good"));
    }

    [Fact]
    public void BacklogOfMessagesThatEndTheProcess_DoesNotStarveItsReminders()
    {
        Start(4);
        Set(("good", Soon), ("bad", Soon));
        int handled = 0;
        script.OnCall = async context =>
        {
            await WorkAsync(context, 0.1);
            handled++;
            context.Exit();
        };
        Run(async () =>
        {
            for (int i = 0; i < 100; i++)
                await Caller.Names.Get<IErrands>(key).SendAsync();
        });
        RunFor(4);
        Assert.Single(Got("good"));
        Assert.InRange(handled, 1, 99);
        RunFor(30);
        Assert.Equal(100, handled);
    }

    /// <summary>Together they take longer than the longest pause, so one of them is always ready.</summary>
    [Fact]
    public void SlowRemindersThatThrow_DoNotStarveCalls()
    {
        Start(5);
        script.OnStart = static c => new(WorkAsync(c, 1.5));
        script.OnReminder = static async (e, _) =>
        {
            await WorkAsync(e.Context, 3);
            throw new IOException("no mail");
        };
        Set([.. Enumerable.Range(0, 16).Select(static i => ($"bad{i}", Soon))]);
        for (int i = 0; i < 8; i++)
        {
            RunFor(3.7);
            DateTimeOffset begin = Now;
            Call(static _ => default);
            Assert.InRange(Now - begin, TimeSpan.Zero, TimeSpan.FromSeconds(10));
        }
    }

    [Theory]
    [InlineData(NameRestart.Temporary)]
    [InlineData(NameRestart.Permanent)]
    public void NameThatIsRemovedDuringAPause_IsNotStartedAgain(NameRestart restart)
    {
        Start(6, restart);
        Set(("bad", Soon));
        RunFor(20);
        if (restart == NameRestart.Permanent)
            Run(async () => await Caller.Names.RemoveAsync<IErrands>(key));
        else
            Store(static _ => null);
        int starts = script.Starts;
        RunFor(35);
        Assert.Equal(starts, script.Starts);
    }

    /// <summary>Nodes die, leave and come back, while calls end the process and some reminders throw.</summary>
    [Fact]
    public void RandomRuns_NoReminderAndNoCallIsStarved()
    {
        for (int seed = 1; seed <= Seeds; seed++)
        {
            Random random = new(seed);
            Start(seed, seed % 3 == 0 ? NameRestart.Permanent : NameRestart.Temporary);
            int failing = random.Next(1, 4);
            Set([("good", EveryFive), .. Enumerable.Range(0, failing).Select(static i => ($"bad{i}", EveryFive))]);
            for (int round = 0; round < 2; round++)
            {
                SimulatedNode node = cluster.Nodes.Where(n => n != Caller).ElementAt(random.Next(4));
                RunFor(random.NextDouble() * 8);
                if (random.Next(2) == 0)
                    node.Kill();
                else
                    node.Leave();
                RunFor(6);
                node.Start();
                RunFor(3);
            }

            script.Got.Clear();
            for (DateTimeOffset end = Now.AddSeconds(35); Now < end; RunFor(random.NextDouble() * 3))
                Call(random.Next(2) == 0 ? Exit : static _ => default);
            Assert.True(Got("good").Count >= 6, $"Seed {seed}: {Got("good").Count} runs.");
            for (int i = 0; i < failing; i++)
                Assert.True(Got($"bad{i}").Count is >= 1 and <= 15, $"Seed {seed}: {Got($"bad{i}").Count} tries.");
        }
    }

    [Fact]
    public void TimeThatHasPassed_IsDueAtOnce()
    {
        Start(7);
        DateTimeOffset past = DateTimeOffset.FromUnixTimeMilliseconds(Now.ToUnixTimeMilliseconds() - 5);
        Call(async c =>
        {
            await c.RemindAsync("just", Schedule.At(past));
            await c.RemindAsync("old", Schedule.At(DateTimeOffset.UnixEpoch.AddYears(-1)));
            await c.RemindAsync("oldest", Schedule.At(DateTimeOffset.MinValue));
            await c.RemindAsync("zero", Schedule.In(TimeSpan.Zero));
            await c.RemindAsync("negative", Schedule.In(TimeSpan.MinValue));
            await c.RemindAsync("short", Schedule.In(TimeSpan.FromMilliseconds(5)));
        });
        RunFor(0.5);
        Assert.Equal(6, script.Got.Count);
        Assert.Equal(past, Got("just").Single().Due);
        Assert.Empty(Stored().Value.Reminders);
    }

    [Fact]
    public void TimeWithinAMillisecond_HasComeWhenTheHandlerRuns()
    {
        Start(8);
        DateTimeOffset time = DateTimeOffset.FromUnixTimeSeconds(Now.ToUnixTimeSeconds() + 3).AddTicks(9_999);
        Call(c => c.RemindAsync("exact", Schedule.At(time)));
        RunFor(4);
        Assert.True(Assert.Single(script.Got).At >= time);
    }

    [Fact]
    public void HandlerThatSetsItsReminderToAnEarlierTime_GetsThatToo()
    {
        Start(9);
        script.OnReminder = async (e, r) =>
        {
            if (script.Got.Count < 3)
                await e.Context.RemindAsync(r.Name, Schedule.At(r.Due.AddHours(-1)));
            await e.State.SaveAsync("", r);
        };
        Set(("next", Soon));
        RunFor(5);
        Assert.Equal(3, Got("next").Distinct().Count());
    }

    [Fact]
    public void PastTimeThatEachStartSets_StarvesNoCall_AndStartsNoLoop()
    {
        Start(10);
        Schedule past = Schedule.At(Now.AddDays(-1));
        script.OnStart = c => c.RemindAsync("past", past);
        script.OnReminder = static (e, _) => Exit(e.Context);
        for (int i = 1; i <= 2; i++)
        {
            Call(static _ => default);
            RunFor(5);
            Assert.Equal((i, i), (script.Starts, script.Got.Count));
        }
    }

    [Fact]
    public void ReminderInAnUnknownZone_IsLoggedAndKept_AndHoldsUpNothing()
    {
        Start(11);
        script.OnReminder = static (e, _) => Exit(e.Context);
        Set(("good", EveryFive));
        RunFor(0.5);
        Schedule onMars = Schedule.Decode(CronTests.Stored("0 7 * * *", "Mars/Olympus"));
        ReminderRecord kept = new("mars", onMars, Now.ToUnixTimeMilliseconds());
        Store(r => r with { Reminders = r.Reminders.Add(kept) });
        RunFor(32);
        Call(static _ => default);
        Assert.Equal(6, Got("good").Count);
        Assert.Empty(Got("mars"));
        Assert.Contains(kept, Stored().Value.Reminders);
        Assert.InRange(log.Lines.Count(l => Names(l, key, "'mars'", "Mars/Olympus")), 1, cluster.Nodes.Count);
        Call(static c => c.RemindAsync("mars", Soon));
        RunFor(4);
        Assert.Single(Got("mars"));
    }

    private static bool Names(string line, params string[] parts) =>
        parts.All(p => line.Contains(p, StringComparison.Ordinal));

    /// <summary>Takes some of the simulator's virtual time.</summary>
    private static Task WorkAsync(ProcessContext context, double seconds)
    {
        TimeSpan span = TimeSpan.FromSeconds(seconds);
        return Task.Delay(span, context.Time);
    }

    private static ValueTask Exit(ProcessContext context)
    {
        context.Exit();
        return default;
    }

    private List<Reminder> Got(string name) =>
        [.. script.Got.Select(static g => g.Reminder).Where(r => r.Name == name)];

    private void Start(int seed, NameRestart restart = NameRestart.Temporary)
    {
        script = ErrandsScript.All[key] = new ErrandsScript
        {
            OnReminder = static (_, r) => r.Name is ['b', 'a', 'd', ..] ? throw new IOException("no mail") : default,
        };
        cluster = new SimulatedCluster(
            new Simulation(seed),
            new SimulatedClusterOptions { Processes = new ProcessOptions().Add<Errands>(o => o.Restart = restart) }
        )
        {
            Loggers = log,
        };
        cluster.Start();
        // Nodes look for due reminders only when all had time to join.
        RunFor(12);
    }

    /// <summary>Sets reminders, and ends the process.</summary>
    private void Set(params (string Name, Schedule Schedule)[] reminders) =>
        Call(async context =>
        {
            foreach ((string name, Schedule schedule) in reminders)
                await context.RemindAsync(name, schedule);
            context.Exit();
        });

    private void Call(Func<ProcessContext, ValueTask> body)
    {
        script.OnCall = body;
        Run(async () => await Caller.Names.Get<IErrands>(key, Deadlines.PatientCalls).CallAsync());
    }

    private (StoreKey Key, StateRecord Value) Stored()
    {
        List<(StoreKey, StateRecord)> all = [];
        cluster["v1@sim"]
            .Voter!.Machine.ForEach(KeyRange.Prefix(StateKeys.Names), r =>
                all.Add((StoreKey.Copy(r.Key), StateRecord.Decode(r.Value.ToArray())))
            );
        return Assert.Single(all);
    }

    /// <summary>Changes the record as an operator does.</summary>
    private void Store(Func<StateRecord, StateRecord?> change)
    {
        (StoreKey at, StateRecord old) = Stored();
        Operation[] write = StateWriter.Replace(at, StateKeys.ReadName(at, StateKeys.Names)!.Value, old, change(old));
        Run(async () => await Caller.Store!.CommitAsync(new Transaction([], write, [])));
    }

    private void RunFor(double seconds) => cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    private void Run(Func<Task> code)
    {
        Task done = Caller.Run(code);
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(2)));
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }
}
