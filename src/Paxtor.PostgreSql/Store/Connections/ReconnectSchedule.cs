using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>Decides when a <see cref="StoreConnection"/> connects again, and how long that may take.</summary>
internal sealed class ReconnectSchedule
{
    private const int MaxCountedFailures = 10;
    private const int MaxTimeoutFactor = 8;
    private static readonly Backoff Delays = Backoff.FromSeconds(0.04, 1);

    private int failures;

    /// <summary>Whether reconnecting at once has not helped.</summary>
    public bool KeepsFailing => failures > 1;

    /// <summary>The delay before the next attempt: none, then 40 ms, 80 ms and so on.</summary>
    public TimeSpan Delay => KeepsFailing ? Delays.Delay(failures - 2) : TimeSpan.Zero;

    /// <summary>Lengthens the next attempt, or a server that is slow to connect would never be reached.</summary>
    public int TimeoutFactor { get; private set; } = 1;

    public void OnConnectTimedOut() => TimeoutFactor = Math.Min(TimeoutFactor * 2, MaxTimeoutFactor);

    /// <summary>Records a call or a connection attempt, with the connection's state before and after it.</summary>
    public void OnCallEnded(bool wasConnected, bool isConnected, FailureKind? failure)
    {
        if (isConnected)
            TimeoutFactor = 1;

        // Connecting alone does not reset the backoff: a server may accept connections and fail every call.
        bool hasAnsweredCall = wasConnected && (isConnected || failure == FailureKind.Rejected);
        if (hasAnsweredCall)
            failures = 0;
        else if (!isConnected)
            failures = Math.Min(failures + 1, MaxCountedFailures);
    }
}
