using System.Globalization;

namespace Paxtor.Cli.Demo;

/// <summary>What all acts of the demo share. <c>Stop</c> is cancelled when the demo cannot go on.</summary>
internal sealed record DemoStage(Narrator Narrator, DemoCluster Cluster, EventStream Events, CancellationToken Stop);

/// <summary>A part of the demo. It follows the events of its processes in the order of their times.</summary>
internal abstract class DemoAct(DemoStage stage)
{
    protected Narrator Narrator => stage.Narrator;

    protected DemoCluster Cluster => stage.Cluster;

    protected EventStream Events => stage.Events;

    protected CancellationToken Stop => stage.Stop;

    protected abstract void Record(string from, DemoEvent e);

    protected async Task NextAsync()
    {
        (string from, DemoEvent e) = await Events.NextAsync(Stop).ConfigureAwait(false);
        Record(from, e);
    }

    protected async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
            await NextAsync().ConfigureAwait(false);
    }

    /// <summary>Records all events up to a moment, and returns it, so that the next line is in order.</summary>
    protected async Task<long> SettleAsync(long at)
    {
        await EventStream.SettleAsync(at, Stop).ConfigureAwait(false);
        Events.TakeUntil(at, Record);
        return at;
    }

    /// <summary>Stops processes gracefully, and passes their last events on.</summary>
    protected async Task StopAsync(IEnumerable<DemoChild> children, Action<string, DemoEvent> record)
    {
        await Task.WhenAll(children.Select(static c => c.SendLastAsync(DemoHost.Stop))).ConfigureAwait(false);
        await Task.WhenAll(children.Select(c => c.WaitForExitAsync(Stop))).ConfigureAwait(false);
        Events.TakeUntil(long.MaxValue, record);
    }
}

/// <summary>An act in which workers increment the count in a file under a lock.</summary>
internal abstract class CountingAct(DemoStage stage) : DemoAct(stage)
{
    protected DemoLockHistory History { get; } = new();

    protected override void Record(string from, DemoEvent e)
    {
        if (History.Add(from, e) is { } tenure)
            Narrator.HandOver(tenure, History.Before(tenure));
    }

    protected Task WorkAsync(int increments = DemoSettings.IncrementsEachAct)
    {
        int goal = History.Written + increments;
        return UntilAsync(() => History.Written >= goal);
    }

    protected async Task<string> LeaderAsync(PaxtorNode observer, string? except = null)
    {
        while (true)
        {
            string? leader = await Cluster.Engine.LeaderAsync(observer, Stop).ConfigureAwait(false);
            if (leader is { Length: > 0 } && leader != except)
                return leader;
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Stop).ConfigureAwait(false);
        }
    }

    protected DemoChecks CheckCount() =>
        DemoChecks.Of(History, long.Parse(File.ReadAllText(Cluster.CounterFile), CultureInfo.InvariantCulture));
}
