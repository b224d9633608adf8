using Paxtor.Foundation.Loop;
using Paxtor.Testing.Tracing;

namespace Paxtor.Testing;

/// <summary>The event loop of a simulated node.</summary>
/// <remarks>
/// Work items run in turns, each at one instant of virtual time and usually a few microseconds apart. While the loop is
/// paused, its items wait and time passes. After a crash, none of them runs.
/// </remarks>
internal sealed class SimulatedLoop : EventLoop
{
    /// <summary>
    /// The end of the list of queued items. Because of it, an item's link is null only when the item is not queued.
    /// </summary>
    private static readonly LoopItem End = new EndItem();

    private readonly Simulation simulation;
    private readonly SimulatedTimeProvider time;
    private readonly Random random;
    private readonly Random pace;
    private readonly List<Action> hooks = [];
    private readonly SimulatedTimerQueue timers;
    private LoopItem first = End;
    private LoopItem? last;
    private SimulatedEvent? turn;
    private long pausedUntil;
    private long busyUntil;

    /// <summary>The value of <see cref="ProcessorTime"/> at the start of this turn.</summary>
    private TimeSpan processorTimeBefore;
    private bool running;

    internal SimulatedLoop(Simulation simulation, int index, string name, int seed)
    {
        this.simulation = simulation;
        Index = index;
        Name = name;
        random = new Random(seed);
        pace = new Random(unchecked(seed * 31) + 7);
        time = new SimulatedTimeProvider(simulation, this, pace.NextInt64(TimeSpan.TicksPerDay));
        timers = new SimulatedTimerQueue(simulation, this);
    }

    /// <summary>The name of the loop.</summary>
    public string Name { get; }

    /// <summary>Whether the loop is running. False after <see cref="Crash"/>, or once a work item has thrown.</summary>
    public bool IsAlive { get; private set; } = true;

    /// <summary>Whether the loop is paused.</summary>
    public bool IsPaused => simulation.NowTicks < pausedUntil;

    /// <summary>
    /// Called when a work item throws, after the loop has stopped. If null, the exception fails the run.
    /// </summary>
    public Action<Exception>? OnFatal { get; set; }

    /// <summary>The clocks of the node.</summary>
    public SimulatedTimeProvider Clock => time;

    /// <inheritdoc/>
    public override TimeProvider Time => time;

    /// <inheritdoc/>
    public override Random Random => random;

    /// <inheritdoc/>
    public override bool IsCurrent => simulation.IsSimulationThread("A loop's IsCurrent") && running;

    /// <summary>The number of the loop in the simulation, in the order in which they were made.</summary>
    internal int Index { get; }

    internal long PausedUntilTicks => pausedUntil;

    /// <summary>The number of long interruptions: pauses, and turns that took more than 10 ms.</summary>
    internal int Pauses { get; private set; }

    /// <summary>The number of turns that took more than 10 ms of <see cref="ProcessorTime"/>.</summary>
    internal int LongTurns { get; private set; }

    /// <summary>
    /// Returns the processor time that the node has used so far. When a turn uses some, the next turn starts later by
    /// that time, and the frames of the turn are sent at its end. Null: turns take no time.
    /// </summary>
    internal Func<TimeSpan>? ProcessorTime { get; set; }

    /// <summary>Whether the loop handles no events now, because it is paused or in a long turn.</summary>
    internal bool IsBusy => simulation.NowTicks < Math.Max(pausedUntil, busyUntil);

    /// <summary>When the work of this turn so far is done. Outside of turns the current moment.</summary>
    internal long TurnEndTicks =>
        running && ProcessorTime is { } taken
            ? simulation.NowTicks + (taken() - processorTimeBefore).Ticks
            : simulation.NowTicks;

    internal Simulation Simulation => simulation;

    /// <inheritdoc/>
    public override void Post(LoopItem item)
    {
        if (!simulation.IsSimulationThread("A loop's Post"))
            throw new InvalidOperationException("A simulated loop got a post from a foreign thread.");
        if (item.Next is not null)
            throw new SimulationException(
                $"An item of type {item.GetType()} was posted to {Name} while it was queued already."
            );
        if (!IsAlive)
            return;
        item.Next = End;
        if (last is null)
            first = item;
        else
            last.Next = item;
        last = item;
        RequestTurn();
    }

    /// <inheritdoc/>
    public override LoopTimer CreateTimer(Action<object?> callback, object? state) => timers.Create(callback, state);

    /// <inheritdoc/>
    public override void AtEndOfTurn(Action hook)
    {
        AssertCurrent();
        hooks.Add(hook);
    }

    /// <summary>Pauses the node, as a long garbage collection or SIGSTOP would. Its events wait.</summary>
    /// <param name="span">The duration of the pause, in simulation time rather than on the node's clock.</param>
    public void Pause(TimeSpan span)
    {
        simulation.AssertThread();
        Pauses++;
        pausedUntil = Math.Max(pausedUntil, simulation.NowTicks + span.Ticks);
        simulation.Record(TraceKind.Pause, Index, span.Ticks, 0);
        if (turn is { Done: false })
        {
            turn.Cancel();
            turn = null;
            RequestTurn();
        }
    }

    /// <summary>Resumes a paused loop.</summary>
    public void Resume()
    {
        simulation.AssertThread();
        pausedUntil = simulation.NowTicks;
        turn?.Cancel();
        turn = null;
        if (last is not null)
            RequestTurn();
    }

    /// <summary>Stops the loop immediately and permanently, as SIGKILL would.</summary>
    public void Crash()
    {
        simulation.AssertThread();
        if (running)
            throw new SimulationException("A loop cannot crash in the middle of its own turn.");
        if (!IsAlive)
            return;
        simulation.Record(TraceKind.Crash, Index, 0, 0);
        Die();
    }

    /// <summary>Runs code on the loop immediately, ahead of all queued work items. Use it to start a node.</summary>
    /// <param name="action">The code.</param>
    public void RunNow(Action action)
    {
        simulation.AssertThread();
        if (running)
            throw new SimulationException("A loop does not run inside itself.");
        Execute(static s => ((Action)s!)(), action);
    }

    internal void ClockChanged() => timers.ClockChanged();

    private void RequestTurn()
    {
        if (turn is { Done: false } || running)
            return;
        // A real loop needs a few microseconds from a wake-up to its work, sometimes a time slice.
        long pauseTicks = pace.Next(100) == 0 ? pace.Next(1, 20_000) : pace.Next(10, 200);
        long at = Math.Max(simulation.NowTicks, Math.Max(pausedUntil, busyUntil)) + pauseTicks;
        turn = simulation.ScheduleAt(at, static s => ((SimulatedLoop)s!).RunTurn(), this);
    }

    private void RunTurn()
    {
        turn = null;
        if (!IsAlive)
            return;
        Execute(static s => ((SimulatedLoop)s!).RunQueued(), this);
    }

    /// <summary>Under the scheduler of a test, .NET would resume the loop's async methods on other threads.</summary>
    private void ExecuteOnDefaultScheduler(Action<object?> work, object? state)
    {
        Task inline = new(() => Execute(work, state));
        inline.RunSynchronously(TaskScheduler.Default);
#pragma warning disable VSTHRD002 // It has completed.
        inline.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    private void Execute(Action<object?> work, object? state)
    {
        if (TaskScheduler.Current != TaskScheduler.Default)
        {
            ExecuteOnDefaultScheduler(work, state);
            return;
        }

        SynchronizationContext? outer = SynchronizationContext.Current;
        processorTimeBefore = ProcessorTime?.Invoke() ?? default;
        running = true;
        try
        {
            SynchronizationContext.SetSynchronizationContext(null);
            work(state);
            for (int i = 0; i < hooks.Count && IsAlive; i++)
                hooks[i]();
        }
        catch (Exception e) when (OnFatal is not null && e is not SimulationException)
        {
            Die();
            simulation.Record(TraceKind.Fatal, Index, 0, 0, e.Message);
            OnFatal(e);
        }
        finally
        {
            EndTurn();
            SynchronizationContext.SetSynchronizationContext(outer);
        }

        if (last is not null && IsAlive)
            RequestTurn();
    }

    private void EndTurn()
    {
        long end = TurnEndTicks;
        running = false;
        if (end == simulation.NowTicks)
            return;
        busyUntil = end;
        long span = end - simulation.NowTicks;
        if (span <= 10 * TimeSpan.TicksPerMillisecond)
            return;
        LongTurns++;
        Pauses++;
        simulation.Record(TraceKind.Busy, Index, span, 0);
    }

    private void RunQueued()
    {
        LoopItem item = first;
        first = End;
        last = null;
        while (!ReferenceEquals(item, End) && IsAlive)
        {
            LoopItem next = item.Next!;
            item.Next = null;
            item.Run();
            item = next;
        }
    }

    private void Die()
    {
        IsAlive = false;
        first = End;
        last = null;
        turn?.Cancel();
        timers.Stop();
    }

    private sealed class EndItem : LoopItem
    {
        public override void Run() => throw new SimulationException("The end of the queue was run.");
    }
}
