using Paxtor.Pools;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Counts the jobs that this member asked for and awaited, by their ends, and remembers the last failures. Thread-safe.
/// </summary>
/// <param name="time">The clock by which jobs are placed.</param>
internal sealed class JobResultCounts(TimeProvider time)
{
    private const int FailuresMax = 50;
    private const int TypeMaxChars = 200;
    private const int MessageMaxChars = 500;
    private readonly Queue<FailedJob> failures = new();
    private long succeeded;
    private long failed;

    /// <summary>The jobs that had a result.</summary>
    public long Succeeded => Volatile.Read(ref succeeded);

    /// <summary>Records a job that had a result.</summary>
    public void Succeed() => Interlocked.Increment(ref succeeded);

    /// <summary>Records a job that failed in the end. Does nothing if its caller has cancelled it.</summary>
    /// <param name="method">The method.</param>
    /// <param name="last">Its last start. Null if no member took it.</param>
    /// <param name="ran">How long it ran. Null if that is unknown.</param>
    /// <param name="error">The error that the caller gets.</param>
    public void Fail(JobMethod method, JobPlacement? last, TimeSpan? ran, Exception error)
    {
        if (error is OperationCanceledException)
            return;
        (string type, string message) = error is JobFaultedException { Fault: { } fault }
            ? (fault.Type, fault.Message)
            : (error.GetType().Name, error.Message);
        FailedJob job = new(
            method.Name,
            last?.Node,
            (
                ran ?? (error is not JobCodeException && last?.At is { } at ? time.GetElapsedTime(at) : null)
            )?.TotalSeconds,
            Line(type, TypeMaxChars),
            Line(message, MessageMaxChars),
            TimeProvider.System.GetUtcNow()
        );
        lock (failures)
        {
            failed++;
            if (failures.Count == FailuresMax)
                failures.Dequeue();
            failures.Enqueue(job);
        }
    }

    /// <summary>Returns how many jobs failed, and the last ones, the newest first.</summary>
    public (long Count, IReadOnlyList<FailedJob> Last) Failures()
    {
        lock (failures)
            return (failed, [.. failures.Reverse()]);
    }

    /// <summary>Writes a text as one line.</summary>
    private static string Line(string text, int maxChars)
    {
        ReadOnlySpan<char> first = text.AsSpan(0, Math.Min(text.Length, maxChars));
        string line = string.Join(' ', first.ToString().Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
        return text.Length > maxChars ? line + "…" : line;
    }
}
