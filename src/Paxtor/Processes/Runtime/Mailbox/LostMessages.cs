using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Processes;

/// <summary>
/// Counts and logs the one-way messages that are lost on a node. Messages that are lost one by one share a line: one a
/// second for each receiver and cause. Thread-safe.
/// </summary>
internal sealed class LostMessages(ProcessRuntime runtime)
{
    /// <summary>The most lines of a second. Further losses share one line.</summary>
    private const int MaxLines = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private OrderedDictionary<(Line Line, string Whom, string Cause), (string Reason, long Count)> open = [];
    private ITimer? timer;
    private long total;

    /// <summary>Writes one of the lines of <see cref="ProcessLogMessages"/>.</summary>
    public delegate void Line(ILogger log, long count, string whom, string reason);

    /// <summary>The number of messages that were lost.</summary>
    public long Total => Volatile.Read(ref total);

    /// <summary>Returns false for the messages within a pool, which expects its workers to exit at any time.</summary>
    public static bool Counts(ContractMethod? method) =>
        method?.Contract.StartsWith("paxtor.pool.", StringComparison.Ordinal) != true;

    /// <summary>Returns the class of a process, with its name or its pid.</summary>
    public static string Describe(ProcessCell cell) =>
        cell.ClusterName is { } name ? Describe(cell.Kind.Name, name.Key) : $"{cell.Pid} ({cell.Kind.Name})";

    public static string Describe(string className, LockKey key) => $"the actor {key} ({className})";

    /// <summary>Counts and logs messages that were lost together.</summary>
    public void Report(string whom, string reason, int count)
    {
        Count(count);
        ProcessLogMessages.Lost(runtime.Log, count, whom, reason);
    }

    /// <summary>Counts a message to a process that does not exist.</summary>
    public void NoProcess(ContractMethod method, string whom) =>
        Add(ProcessLogMessages.Lost, method, whom, "the actor does not exist or has exited");

    /// <summary>Counts a message that could not be delivered, and whose sender does not wait.</summary>
    public void Undelivered(ContractMethod? method, string whom, Exception error) =>
        Add(ProcessLogMessages.NotDelivered, method, whom, error.Message.TrimEnd('.'), error.GetType().Name);

    /// <summary>Counts a message, and logs it soon.</summary>
    /// <param name="line">The line.</param>
    /// <param name="method">Its method. Null if this node does not know it.</param>
    /// <param name="whom">Its receiver.</param>
    /// <param name="reason">Why it is lost.</param>
    /// <param name="cause">What is common to reasons that differ only in figures. Null for the reason itself.</param>
    public void Add(Line line, ContractMethod? method, string whom, string reason, string? cause = null)
    {
        if (!Counts(method))
            return;
        Count(1);
        lock (gate)
        {
            (Line, string, string) key = (line, whom, cause ?? reason);
            if (open.Count >= MaxLines && !open.ContainsKey(key))
                (key, reason) = ((line, "other actors", ""), "there are too many recipients to list individually");
            open[key] = open.TryGetValue(key, out var known) ? (known.Reason, known.Count + 1) : (reason, 1);
            timer ??= Detached.CreateTimer(runtime.Scheduler.Time, _ => Flush(), null, Interval);
        }
    }

    /// <summary>Counts messages whose line the caller writes.</summary>
    public void Count(int count)
    {
        Interlocked.Add(ref total, count);
        ProcessGauges.Lost(runtime, count);
    }

    /// <summary>Writes the lines that are due. A node that stops does not wait for the timer.</summary>
    public void Flush()
    {
        OrderedDictionary<(Line Line, string Whom, string Cause), (string Reason, long Count)> due;
        lock (gate)
        {
            timer?.Dispose();
            timer = null;
            (due, open) = (open, []);
        }

        foreach (((Line line, string whom, _), (string reason, long count)) in due)
            line(runtime.Log, count, whom, reason);
    }
}
