using Paxtor.Foundation.Time;
using Paxtor.Testing.Tracing;

namespace Paxtor.Testing.Network;

/// <summary>
/// Two hosts and the connection between them. It dials until the connection is made, and again when it is lost.
/// </summary>
internal sealed class HostPair(NetworkFabric fabric, SimulatedHost low, SimulatedHost high)
{
    private SimulatedEvent? attempt;

    /// <summary>The next attempt, while it waits for the end of a pause.</summary>
    private SimulatedEvent? paused;
    private int failures;

    /// <summary>The newest connection. Each end may have closed it.</summary>
    public SimulatedConnection? Connection { get; private set; }

    public SimulatedHost Low { get; } = low;

    public SimulatedHost High { get; } = high;

    private bool Wanted => (Low.Node?.Wants(High) ?? false) || (High.Node?.Wants(Low) ?? false);

    /// <summary>Dials soon, unless both ends have the connection or an attempt is running.</summary>
    public void Dial()
    {
        failures = 0;
        ScheduleAttempt(fabric.Random.NextInt64(1, fabric.Conditions.DialBackoffMin.Ticks + 1));
    }

    /// <summary>Ends the pause before the next attempt, if there is one.</summary>
    public void DialNow()
    {
        if (paused is not { Done: false } waiting)
            return;
        waiting.Cancel();
        ScheduleAttempt(1);
    }

    private void ScheduleAttempt(long delay)
    {
        if (attempt is { Done: false } || !Wanted || Connection is { BothOpen: true })
            return;
        attempt = fabric.Simulation.ScheduleIn(delay, static s => ((HostPair)s!).Attempt(), this);
    }

    private void Attempt()
    {
        if (!Wanted || Connection is { BothOpen: true })
            return;
        // A handshake takes three round trips. It times out when a direction is blocked or a host is silent.
        if (CanMeet())
            attempt = fabric.Simulation.ScheduleIn(3 * fabric.Latency(), static s => ((HostPair)s!).Establish(), this);
        else
            Retry();
    }

    private void Establish()
    {
        if (Connection is { BothOpen: true })
            return;
        if (!CanMeet())
        {
            Retry();
            return;
        }

        Connection?.Replace();
        failures = 0;
        Connection = new SimulatedConnection(fabric, this, Low.Node!, High.Node!);
        fabric.Simulation.Record(TraceKind.Connect, -1, Low.Index, High.Index);
        Connection.Open();
    }

    private void Retry()
    {
        Backoff backoff = new(fabric.Conditions.DialBackoffMin, fabric.Conditions.DialBackoffMax);
        long pause = backoff.Delay(failures++).Ticks;
        attempt = null;
        ScheduleAttempt((pause / 2) + fabric.Random.NextInt64(pause));
        paused = attempt;
    }

    private bool CanMeet() => Low.Answers && High.Answers && fabric.IsOpen(Low, High) && fabric.IsOpen(High, Low);
}

/// <summary>A name on the network, with the node that has it now.</summary>
internal sealed class SimulatedHost(string name, int index)
{
    public string Name { get; } = name;

    public int Index { get; } = index;

    /// <summary>The network of the newest incarnation. Null before the first.</summary>
    public SimulatedNetwork? Node { get; set; }

    /// <summary>
    /// The number of next requests whose connection breaks while they are on their way. They may arrive late.
    /// </summary>
    public int RequestsToBreak { get; set; }

    /// <summary>Whether the node answers now.</summary>
    public bool Answers => Node is { IsStarted: true, IsClosed: false, Loop: { IsAlive: true, IsPaused: false } };
}
