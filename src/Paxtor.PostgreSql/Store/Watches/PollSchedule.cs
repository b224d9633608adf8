using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>Decides when the <see cref="Poller"/> polls, and whether a poll also reads the leases.</summary>
/// <remarks>A returned delay replaces the time of the next poll, and null leaves it as it is.</remarks>
internal sealed class PollSchedule(TimeProvider time)
{
    /// <summary>With more sessions, each node polls less often, since one will soon notice an expired lease.</summary>
    private const int LargeClusterSessions = 32;

    /// <summary>While a lock is watched and notifications arrive, this only covers for a lost one.</summary>
    private static readonly TimeSpan NotifiedInterval = TimeSpan.FromMilliseconds(250);

    // While a lock is watched without notifications, the interval doubles between these until something changes.
    private static readonly TimeSpan ShortestLockInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestLockInterval = TimeSpan.FromMilliseconds(100);

    private TimeSpan lockInterval = ShortestLockInterval;
    private long leasesDueAt = time.GetTimestamp();
    private long polledAt;
    private long hintedRevision;
    private bool isListening;

    public bool IsDue { get; private set; } = true;

    /// <summary>The number of sessions in the cluster.</summary>
    public int Sessions { get; set; }

    /// <summary>See <see cref="ObservedLeases.IntervalScale"/>.</summary>
    public double IntervalScale { get; set; } = 1;

    private bool IsLargeCluster => Sessions > LargeClusterSessions;

    private TimeSpan IdleInterval => TimeSpan.FromSeconds(IntervalScale);

    /// <summary>With the default TTL, this puts two polls between two renewals.</summary>
    private TimeSpan LargeClusterInterval => IdleInterval * 1.15;

    public void PollNow() => IsDue = true;

    public void PollLeasesNow()
    {
        leasesDueAt = time.GetTimestamp();
        PollNow();
    }

    /// <summary>Records whether notifications arrive, and polls, since some may have been missed.</summary>
    public void SetListening(bool listens)
    {
        isListening = listens;
        PollNow();
    }

    public void OnHint(long revision) => hintedRevision = Math.Max(hintedRevision, revision);

    public TimeSpan? OnWatchAdded(KeyGroups groups, long fromRevision, bool alreadyWatchesLocks)
    {
        lockInterval = ShortestLockInterval;
        // A waiter for a lock needs no first poll if the notification of its predecessor's release is still to come.
        bool willBeNotified = isListening && groups == KeyGroups.Locks && fromRevision > hintedRevision;
        if (!willBeNotified)
        {
            PollNow();
            return null;
        }

        return alreadyWatchesLocks ? null : Min(NotifiedInterval, time.Until(leasesDueAt));
    }

    /// <summary>Records the start of a poll, and returns whether it reads the leases.</summary>
    public bool BeginPoll()
    {
        IsDue = false;
        polledAt = time.GetTimestamp();
        if (polledAt < leasesDueAt)
            return false;
        // A tenth before the next idle poll, or a timer that fires early would cause a second poll for the leases.
        TimeSpan leaseInterval = IsLargeCluster ? IdleInterval * 3 : IdleInterval * 0.9;
        leasesDueAt = polledAt + time.ToTimestamp(leaseInterval);
        return true;
    }

    public TimeSpan OnPolled(bool hadEvents, bool watchesLocks)
    {
        lockInterval = hadEvents ? ShortestLockInterval : Min(2 * lockInterval, LongestLockInterval);
        if (watchesLocks)
            return isListening ? NotifiedInterval : lockInterval;
        if (IsLargeCluster)
            return LargeClusterInterval;
        return time.Until(leasesDueAt) + (IdleInterval * 0.1);
    }

    /// <summary>A closed connection needs no delay here, since reconnecting has its own backoff.</summary>
    public TimeSpan DelayAfter(CallFailure failure) => failure.ClosesConnection ? TimeSpan.Zero : IdleInterval;

    /// <summary>In a large cluster, a renewal replaces an idle poll as proof that the server answers.</summary>
    public TimeSpan? DelayAfterRenewal(bool watchesLocks)
    {
        // Otherwise frequent renewals would postpone the poll forever.
        bool hasPolledRecently = time.GetElapsedTime(polledAt) < LargeClusterInterval;
        return IsLargeCluster && !watchesLocks && hasPolledRecently ? LargeClusterInterval : null;
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
