using Paxtor.Foundation.Time;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The pauses between attempts to get space on a full disk: 1 s after the first failure, doubled up to 15 s.
/// </summary>
internal sealed class RetryPause(TimeProvider time)
{
    private static readonly Backoff Pauses = Backoff.FromSeconds(1, 15);

    private int earlierFailures;
    private long begun;

    /// <summary>The error of the last attempt; null if it succeeded.</summary>
    public Exception? Problem { get; private set; }

    /// <summary>Whether the next attempt is allowed.</summary>
    public bool IsOver => Problem is null || time.GetElapsedTime(begun) >= Pauses.Delay(earlierFailures);

    /// <summary>Whether an error may disappear when there is space again.</summary>
    public static bool MayPass(Exception error) => error is IOException or UnauthorizedAccessException;

    /// <summary>Records a failed attempt, and begins a pause.</summary>
    public void Failed(Exception error)
    {
        earlierFailures = Problem is null ? 0 : earlierFailures + 1;
        begun = time.GetTimestamp();
        Problem = error;
    }

    /// <summary>Records a successful attempt.</summary>
    public void Reset() => Problem = null;
}
