using Paxtor.Testing.Tracing;

namespace Paxtor.Testing;

/// <summary>
/// A single-threaded discrete-event simulation in virtual time. All randomness derives from one seed, so the same seed
/// produces the same run.
/// </summary>
/// <remarks>
/// Simultaneous events run in the order in which they were scheduled. Time does not pass during an event, but jumps
/// from one to the next, so an hour of waiting costs nothing. Use a simulation only on the thread that created it.
/// </remarks>
public sealed class Simulation
{
    private readonly PriorityQueue<SimulatedEvent, (long At, long Order)> events = new();
    private readonly List<SimulatedLoop> loops = [];
    private readonly int thread = Environment.CurrentManagedThreadId;
    private readonly Random random;
    private long order;
    private long now;
    private volatile Exception? strayFailure;

    /// <summary>Creates an empty simulation.</summary>
    /// <param name="seed">The seed for all random decisions.</param>
    public Simulation(int seed)
    {
        Seed = seed;
        random = new Random(seed);
    }

    /// <summary>The seed of the simulation.</summary>
    public int Seed { get; }

    /// <summary>
    /// The virtual time elapsed since the simulation was created. Each node's clock deviates from it.
    /// </summary>
    public TimeSpan Now => new(now);

    /// <summary>The number of events that have run.</summary>
    public long EventCount { get; private set; }

    /// <summary>A hash of everything that was traced so far. Equal runs have equal hashes.</summary>
    public ulong TraceHash => Trace.Hash;

    /// <summary>A callback that runs after every event, for checking invariants. An exception fails the run.</summary>
    public Action? AfterEachEvent { get; set; }

    internal SimulationTrace Trace { get; } = new();

    /// <summary>All loops, also those that have ended.</summary>
    internal IReadOnlyList<SimulatedLoop> Loops => loops;

    internal long NowTicks => now;

    /// <summary>
    /// Creates a random number generator that depends only on the seed and on how many generators and loops were
    /// created before it.
    /// </summary>
    public Random CreateRandom()
    {
        AssertThread();
        return new Random(random.Next());
    }

    /// <summary>Creates an event loop for a node, with its own clock.</summary>
    /// <param name="name">The name, for traces.</param>
    internal SimulatedLoop CreateLoop(string name)
    {
        AssertThread();
        var loop = new SimulatedLoop(this, loops.Count, name, random.Next());
        loops.Add(loop);
        return loop;
    }

    /// <summary>Runs an action later, outside all nodes.</summary>
    /// <param name="delay">The delay in virtual time.</param>
    /// <param name="action">The action.</param>
    public void After(TimeSpan delay, Action action)
    {
        ArgumentNullException.ThrowIfNull(action);
        Schedule(delay, static a => ((Action)a!)(), action);
    }

    /// <summary>Runs the next event.</summary>
    /// <returns>False when there are no more events.</returns>
    /// <exception cref="SimulationException">Code has left the simulation's thread, or a check failed.</exception>
    public bool Step()
    {
        AssertThread();
        while (events.TryDequeue(out SimulatedEvent? next, out (long At, long Order) when))
        {
            if (next.Done)
                continue;
            if (when.At < now)
                throw new SimulationException("Virtual time went backwards.");
            now = when.At;
            EventCount++;
            next.Run();
            ThrowIfStrayed();
            AfterEachEvent?.Invoke();
            return true;
        }

        return false;
    }

    /// <summary>Advances virtual time, running all events that become due.</summary>
    /// <param name="span">The time by which <see cref="Now"/> advances.</param>
    public void RunFor(TimeSpan span)
    {
        long end = now + span.Ticks;
        RunUntil(static () => false, span);
        now = end;
    }

    /// <summary>Runs events until a condition is true.</summary>
    /// <param name="condition">The condition. It is checked first, and after every event.</param>
    /// <param name="limit">The maximum virtual time to run for.</param>
    /// <returns>Whether the condition is true.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        ArgumentNullException.ThrowIfNull(condition);
        AssertThread();
        long end = now + limit.Ticks;
        while (!condition())
        {
            while (events.TryPeek(out SimulatedEvent? next, out _) && next.Done)
                events.Dequeue();
            if (!events.TryPeek(out _, out (long At, long Order) when) || when.At > end)
                return false;
            Step();
        }

        return true;
    }

    internal SimulatedEvent Schedule(TimeSpan delay, Action<object?> action, object? state) =>
        ScheduleAt(now + Math.Max(0, delay.Ticks), action, state);

    internal SimulatedEvent ScheduleIn(long ticks, Action<object?> action, object? state) =>
        ScheduleAt(now + ticks, action, state);

    internal SimulatedEvent ScheduleAt(long at, Action<object?> action, object? state)
    {
        AssertThread();
        var scheduled = new SimulatedEvent(action, state);
        events.Enqueue(scheduled, (Math.Max(at, now), ++order));
        return scheduled;
    }

    /// <summary>Adds a line to the trace, at the current time.</summary>
    internal void Record(TraceKind kind, int node, long a, long b, string? text = null) =>
        Trace.Add(now, kind, node, a, b, text);

    /// <summary>
    /// Ends the run after this event. For errors in places where an exception would not reach the caller of the run.
    /// </summary>
    internal void Fail(Exception error) => strayFailure ??= error;

    /// <summary>
    /// Returns whether the caller is on the simulation's thread. If not, the run fails at its next step.
    /// </summary>
    internal bool IsSimulationThread(string member)
    {
        if (Environment.CurrentManagedThreadId == thread)
            return true;
        strayFailure ??= new SimulationException(
            $"{member} was called from a foreign thread: code left the simulation, most likely by an await of something that completes on the thread pool.\n{Environment.StackTrace}"
        );
        return false;
    }

    internal void AssertThread()
    {
        if (!IsSimulationThread("The simulation"))
            throw strayFailure!;
    }

    private void ThrowIfStrayed()
    {
        if (strayFailure is { } failure)
            throw new SimulationException(failure.Message, failure);
    }
}
