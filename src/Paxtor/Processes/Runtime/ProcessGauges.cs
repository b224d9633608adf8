using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// Metrics of the processes of all nodes in this program, with the meter <c>Paxtor</c>. They are computed when a
/// collector reads them, and cost nothing while a message is handled.
/// </summary>
internal static class ProcessGauges
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;
    private static readonly ConcurrentDictionary<ProcessRuntime, KeyValuePair<string, object?>[]> Nodes = new();

    /// <summary>Not observed, because a node loses messages also in its last moment.</summary>
    private static readonly Metric LostCounter = Meter.Counter(
        "paxtor.process.messages.lost",
        "{message}",
        "One-way messages that this node has dropped."
    );

    static ProcessGauges()
    {
        Meter.UpDownCounter(
            "paxtor.process.mailbox.size",
            static () => Measure(static r => r.Budget.Total),
            "By",
            "Estimated memory used by the calls and messages queued on this node."
        );
        Meter.UpDownCounter(
            "paxtor.process.alive",
            static () => Measure(static r => r.Table.Count),
            "{process}",
            "Actors running on this node."
        );
        Counter("paxtor.process.started", "{process}", "Actors started on this node.", static r => r.Table.Added);
        Counter(
            "paxtor.process.messages",
            "{message}",
            "Messages handled by actors on this node: calls, one-way messages and notifications.",
            static r => r.Metrics.Handled
        );
        Counter("paxtor.process.mailbox.refusals", "{message}", "Messages rejected by full mailboxes.", static r =>
            r.Metrics.MailboxRefusals
        );
        Counter(
            "paxtor.process.call.timeouts",
            "{call}",
            "Calls, starts and waits for stream items from this node that timed out.",
            static r => r.Sweeper.TimedOut
        );
        Counter(
            "paxtor.process.call.cycles",
            "{call}",
            "Calls from this node that failed because they would deadlock.",
            static r => r.Cycles.Broken
        );
        Meter.Counter(
            "paxtor.process.exits",
            static () => MeasureExits(),
            "{process}",
            "Actors on this node that have exited, by kind of exit reason."
        );
        Meter.Gauge(
            "paxtor.process.slow_method.age",
            static () => MeasureSlowMethods(),
            "s",
            "Age of the oldest call of each actor method that has run on this node for over 30 s."
        );
        CounterBaselines.Register(AddZeros);
    }

    /// <summary>Adds a node to the metrics.</summary>
    public static void Add(ProcessRuntime node, string cluster)
    {
        Nodes[node] = [new("paxtor.node.name", node.Node), new("paxtor.cluster.name", cluster)];
        Lost(node, 0);
    }

    /// <summary>Removes a node that has stopped.</summary>
    public static void Remove(ProcessRuntime node) => Nodes.TryRemove(node, out _);

    public static void Lost(ProcessRuntime node, int count) =>
        LostCounter.Add(count, new("paxtor.node.name", node.Node), new("paxtor.cluster.name", node.Cluster));

    private static void AddZeros()
    {
        foreach (ProcessRuntime node in Nodes.Keys)
            Lost(node, 0);
    }

    private static void Counter(string name, string unit, string description, Func<ProcessRuntime, long> read) =>
        Meter.Counter(name, () => Measure(read), unit, description);

    private static IEnumerable<Measurement<long>> Measure(Func<ProcessRuntime, long> read) =>
        Nodes.Select(n => new Measurement<long>(read(n.Key), n.Value));

    private static IEnumerable<Measurement<double>> MeasureSlowMethods()
    {
        foreach ((ProcessRuntime node, KeyValuePair<string, object?>[] tags) in Nodes)
        {
            foreach (
                (string @class, SlowMethod method) in node.SlowHandlers.DistinctBy(static h => (h.Class, h.Method.Name))
            )
                yield return new Measurement<double>(
                    (node.Scheduler.Time.GetUtcNow() - method.Since).TotalSeconds,
                    [.. tags, new("paxtor.process.class", @class), new("paxtor.process.method", method.Name)]
                );
        }
    }

    private static IEnumerable<Measurement<long>> MeasureExits()
    {
        foreach ((ProcessRuntime node, KeyValuePair<string, object?>[] tags) in Nodes)
        {
            foreach (ExitKind kind in Enum.GetValues<ExitKind>())
            {
                long count = node.Metrics.ExitedAs(kind);
                yield return new Measurement<long>(count, [.. tags, new("paxtor.exit.kind", Text(kind))]);
            }
        }
    }

    private static string Text(ExitKind kind) =>
        kind switch
        {
            ExitKind.NoProcess => "no_process",
            ExitKind.NoConnection => "no_connection",
            _ => kind.ToString().ToLowerInvariant(),
        };
}
