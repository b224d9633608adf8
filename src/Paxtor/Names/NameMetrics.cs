using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Names;

/// <summary>The metrics of a node's names. Thread-safe.</summary>
internal sealed class NameMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    private static readonly Metric FindDuration = Meter.Histogram(
        "paxtor.name.find.duration",
        "s",
        "Time to resolve the pid of a virtual actor that this node does not know yet, including any activation.",
        advice: PaxtorTelemetry.Seconds
    );

    private static readonly ConcurrentDictionary<NameService, KeyValuePair<string, object?>[]> Nodes = new();

    private long running;
    private long starts;
    private long startFailures;
    private long moved;
    private long methodMoves;
    private long deactivations;
    private long evictions;
    private long conflicts;
    private long reminderFailures;
    private long remindersAbandoned;

    static NameMetrics()
    {
        Meter.UpDownCounter(
            "paxtor.name.running",
            static () => Measure(static n => n.Metrics.Running),
            "{name}",
            "Virtual actors running on this node."
        );
        Meter.Gauge(
            "paxtor.name.failing",
            static () => Measure(static n => n.Permanents.Failing.Count),
            "{name}",
            "Permanent actors that repeatedly fail to start, as seen from this node."
        );
        Counter(
            "paxtor.name.starts",
            "{start}",
            "Activations of virtual actors on this node, including restarts and moves.",
            static m => m.starts
        );
        Counter(
            "paxtor.name.start.failures",
            "{start}",
            "Activations on this node that failed after the actor's key was claimed.",
            static m => m.startFailures
        );
        Counter("paxtor.name.moved", "{name}", "Actors that other nodes took over from this one.", static m => m.moved);
        Counter(
            "paxtor.name.incompatible",
            "{name}",
            "Actors that this node deactivated to move them to a node whose class has a method that they need.",
            static m => m.methodMoves
        );
        Counter(
            "paxtor.name.deactivations",
            "{name}",
            "Actors that this node deactivated after their idle timeout.",
            static m => m.deactivations
        );
        Counter(
            "paxtor.name.evictions",
            "{name}",
            "Idle actors that this node deactivated because the store was almost full.",
            static m => m.evictions
        );
        Counter(
            "paxtor.name.conflicts",
            "{request}",
            "Uses of an actor's key with a conflicting class or restart policy, as detected by this node.",
            static m => m.conflicts
        );
        Counter(
            "paxtor.name.reminder.failures",
            "{reminder}",
            "Reminders whose handler threw an exception on this node, including retries.",
            static m => m.reminderFailures
        );
        Counter(
            "paxtor.name.reminder.retries.exhausted",
            "{reminder}",
            "Due times of reminders that this node gave up after MaxReminderRetries.",
            static m => m.remindersAbandoned
        );
    }

    /// <summary>The number of names that are claimed for processes of this node.</summary>
    public long Running => Volatile.Read(ref running);

    /// <summary>The number of names that other nodes have taken over.</summary>
    public long Moves => Volatile.Read(ref moved);

    /// <summary>The number of processes that have ended after their idle time-out.</summary>
    public long Deactivations => Volatile.Read(ref deactivations);

    /// <summary>The number of processes that have ended to make room in the store.</summary>
    public long Evictions => Volatile.Read(ref evictions);

    /// <summary>Begins to measure a node.</summary>
    public static void Add(NameService node, string cluster) =>
        Nodes[node] = [new("paxtor.node.name", node.Node), new("paxtor.cluster.name", cluster)];

    /// <summary>Ends the measurement of a node that has stopped.</summary>
    public static void Remove(NameService node) => Nodes.TryRemove(node, out _);

    public static void Found(TimeSpan took) => FindDuration.Record(took.TotalSeconds);

    public void Claimed() => Interlocked.Increment(ref running);

    public void Released() => Interlocked.Decrement(ref running);

    public void Started() => Interlocked.Increment(ref starts);

    public void StartFailed() => Interlocked.Increment(ref startFailures);

    public void Moved() => Interlocked.Increment(ref moved);

    public void MovedForMethod() => Interlocked.Increment(ref methodMoves);

    public void Deactivated() => Interlocked.Increment(ref deactivations);

    public void Evicted() => Interlocked.Increment(ref evictions);

    public void Conflicted() => Interlocked.Increment(ref conflicts);

    public void ReminderFailed() => Interlocked.Increment(ref reminderFailures);

    public void ReminderAbandoned() => Interlocked.Increment(ref remindersAbandoned);

    private static void Counter(string name, string unit, string description, Func<NameMetrics, long> read) =>
        Meter.Counter(name, () => Measure(n => read(n.Metrics)), unit, description);

    private static IEnumerable<Measurement<long>> Measure(Func<NameService, long> read) =>
        Nodes.Select(n => new Measurement<long>(read(n.Key), n.Value));
}
