using System.Diagnostics.Metrics;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Paxtor.Names;
using Paxtor.Testing;

namespace Paxtor.Tests.State;

/// <summary>The limit and the backoff for retries of reminders, in virtual time.</summary>
public sealed class ReminderRetryTests
{
    private const string Key = "retries reminders";
    private static readonly Schedule Soon = Schedule.In(TimeSpan.FromSeconds(1));

    [Fact]
    public void DueTime_IsGivenUpAfterItsRetries_AndTheNextOneHasAsMany()
    {
        using ErrandsCluster run = Failing(static o =>
            (o.MaxReminderRetries, o.ReminderBackOff, o.MaxReminderBackOff) = (3, Seconds(2), Seconds(5))
        );
        run.Call(static e => e.Context.RemindAsync("bad", Schedule.Every(Seconds(20))));
        run.RunFor(58);
        IGrouping<DateTimeOffset, DateTimeOffset>[] dues = [.. run.Script.Got.GroupBy(g => g.Reminder.Due, g => g.At)];
        Assert.Equal([dues[0].Key, dues[0].Key.AddSeconds(20)], dues.Select(static d => d.Key));
        Assert.All(dues, static d =>
            Assert.Equal([2, 4, 5], d.Zip(d.Skip(1), (a, b) => Math.Round((b - a).TotalSeconds)))
        );
        Assert.Equal(2, run.Log.Entries.Count(static e => e is { Event: "ReminderAbandoned", Level: LogLevel.Error }));
        Assert.Equal(dues[0].Key.AddSeconds(40), Assert.Single(run.Reminders()).Due);
    }

    [Fact]
    public void CountAndPause_SurviveTheNodesThatFailed()
    {
        using ErrandsCluster run = Failing(static o => (o.MaxReminderRetries, o.ReminderBackOff) = (2, Seconds(70)));
        run.Call(static e => e.Context.RemindAsync("bad", Soon));
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            run.RunUntil(() => run.Script.Got.Count == attempt);
            SimulatedNode host = run.Host;
            run.RunFor(1);
            host.Kill();
            host.Start();
        }

        run.RunUntil(() => run.Log.Has("is given up"));
        Assert.Equal(
            [(1, false), (2, false), (3, true)],
            run.Script.Got.Select(static g => (g.Reminder.Attempt, g.Reminder.IsLastAttempt))
        );
        Assert.All(run.Script.Got.Zip(run.Script.Got.Skip(1)), static p =>
            Assert.InRange((p.Second.At - p.First.At).TotalSeconds, 69, 72)
        );
        Assert.Empty(run.Reminders());
    }

    /// <summary>Otherwise each deactivation would be followed by a start for the overdue reminder.</summary>
    [Fact]
    public void ActorThatWaitsForARetry_StaysActive_DespiteItsIdleTimeout()
    {
        using ErrandsCluster run = Failing(static o =>
            (o.MaxReminderRetries, o.ReminderBackOff, o.IdleTimeout) = (1, Seconds(70), Seconds(1))
        );
        run.Call(static e => e.Context.RemindAsync("bad", Soon));
        run.RunUntil(() => run.Script.Got.Count == 1);
        int starts = run.Script.Starts;
        run.RunUntil(() => run.Log.Has("is given up"));
        Assert.Equal((2, starts + 1), (run.Script.Got.Count, run.Script.Starts));
        run.RunFor(3);
        Assert.Equal(0, run.Cluster.Nodes.Sum(static n => n.NameService!.Host.Count));
    }

    [Fact]
    public void Attempts_WithoutAPolicy_AreCountedAcrossNodes_UntilOneSucceeds()
    {
        using ErrandsCluster run = new(Key);
        run.Script.OnReminder = static (_, r) => r.Attempt < 4 ? throw new IOException("no mail") : default;
        run.Call(static e => e.Context.RemindAsync("flaky", Schedule.Every(Seconds(60))));
        run.RunUntil(() => run.Script.Got.Count == 2);
        run.RunFor(0.5);
        run.Host.Kill();
        run.RunUntil(() => run.Script.Got.Count == 5);
        Assert.Equal([1, 2, 3, 4, 1], run.Script.Got.Select(static g => g.Reminder.Attempt));
        Assert.DoesNotContain(run.Script.Got, static g => g.Reminder.IsLastAttempt);
    }

    [Fact]
    public async Task Attempt_IsNoPartOfARemindersIdentity()
    {
        Reminder first = new("bill", DateTimeOffset.UnixEpoch);
        Reminder last = first with { Attempt = 3, IsLastAttempt = true };
        Assert.Equal((first, first.GetHashCode(), $"{first}"), (last, last.GetHashCode(), $"{last}"));
        Assert.Equal(JsonSerializer.Serialize(new { first.Name, first.Due }), JsonSerializer.Serialize(last));
        await new DurableState<Reminder>(first).SaveAsync(last);
    }

    [Fact]
    public void Success_ResetsTheCount()
    {
        using ErrandsCluster run = Failing(static o => o.MaxReminderRetries = 1);
        run.Script.OnReminder = (_, _) => run.Script.Got.Count % 2 == 1 ? throw new IOException("no mail") : default;
        run.Call(static e => e.Context.RemindAsync("flaky", Schedule.Every(Seconds(5))));
        run.RunFor(18);
        Assert.Equal([2, 2, 2], run.Script.Got.CountBy(static g => g.Reminder.Due).Select(static c => c.Value));
        Assert.False(run.Log.Has("is given up"));
    }

    [Fact]
    public void HandlerThatAShutdownCancels_UsesNoRetry()
    {
        using ErrandsCluster run = Failing(static o => o.MaxReminderRetries = 0);
        run.Script.OnReminder = (e, _) =>
            run.Script.Got.Count == 1 ? new(new TaskCompletionSource().Task.WaitAsync(e.Context.Stopping)) : default;
        run.Call(static e => e.Context.RemindAsync("slow", Soon));
        run.RunUntil(() => run.Script.Got.Count == 1);
        run.Host.Leave();
        run.RunUntil(() => run.Script.Got.Count == 2);
        Assert.False(run.Log.Has("is given up"));
    }

    [Fact]
    public async Task DueTimeThatIsGivenUp_IsCounted_InATestCluster()
    {
        const string Node = "abandons";
        ErrandsScript script = ErrandsScript.All[Node] = new()
        {
            OnCall = static c => c.RemindAsync("bad", Schedule.In(TimeSpan.FromDays(1))),
            OnReminder = static (_, _) => throw new IOException("no mail"),
        };
        TestLog log = new();
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync(
            Node,
            static o => o.Processes.Add<Errands>(n => n.MaxReminderRetries = 0),
            log
        );
        await node.Names.Get<IErrands>(Node, Deadlines.PatientCalls).CallAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(1.1));
        await log.UntilAsync("is given up");
        Assert.Single(script.Got);
        Assert.Empty(await node.Names.GetRemindersAsync<IErrands>(Node));

        long counted = 0;
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, l) =>
        {
            if (instrument.Name == "paxtor.name.reminder.retries.exhausted")
                l.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, value, tags, _) => counted += node.Name.Equals(tags[0].Value) ? value : 0
        );
        listener.Start();
        listener.RecordObservableInstruments();
        Assert.Equal(1, counted);
    }

    [Fact]
    public void Options_AreValidated()
    {
        (string, NameOptions)[] invalid =
        [
            ("MaxReminderRetries", new() { MaxReminderRetries = -1 }),
            ("ReminderBackOff", new() { ReminderBackOff = TimeSpan.Zero }),
            ("ReminderBackOff", new() { ReminderBackOff = TimeSpan.MaxValue }),
            ("MaxReminderBackOff", new() { MaxReminderBackOff = Seconds(0.5) }),
            ("MaxReminderBackOff", new() { MaxReminderBackOff = TimeSpan.MaxValue }),
        ];
        foreach ((string name, NameOptions options) in invalid)
            Assert.StartsWith(
                $"NameOptions.{name} must",
                Assert.Throws<ArgumentOutOfRangeException>(options.Validate).Message,
                StringComparison.Ordinal
            );
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private static ErrandsCluster Failing(Action<NameOptions> configure) =>
        new(Key, configure) { Script = { OnReminder = static (_, _) => throw new IOException("no mail") } };
}
