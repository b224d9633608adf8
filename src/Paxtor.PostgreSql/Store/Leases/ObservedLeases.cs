using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>
/// Decides when a lease has expired: once it has been seen unrenewed for a whole TTL, on a monotonic clock.
/// </summary>
/// <remarks>
/// The time counts from the answer that first showed the renewal, which is later than its owner sent it, so the owner's
/// deadline comes first. The server's clock decides only which leases are worth waiting for.
/// </remarks>
internal sealed class ObservedLeases(TimeProvider time)
{
    /// <summary>Longer leases are those of debugged nodes.</summary>
    public const int LongestUsualSeconds = 3600;

    /// <summary>The TTL for which the node's intervals are chosen.</summary>
    private const double UnscaledSeconds = 10;

    // A lease in the answer of paxtor_poll: id, renewal, TTL, and the server's time of the renewal in microseconds.
    private const int RowBytes = 28;
    private const int RenewalOffset = 8;
    private const int SecondsOffset = 16;
    private const int RenewedAtOffset = 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private Dictionary<long, ObservedLease> leases = [];

    /// <summary>The length of the recovery pause; null if there is none.</summary>
    /// <remarks>
    /// After a failover or restore, owners that the database has forgotten may still run. So it grants no lease while
    /// the lease 0 exists, which nobody renews and which expires like any other.
    /// </remarks>
    public int? PauseSeconds => leases.GetValueOrDefault(0)?.Seconds;

    public int Sessions => leases.Count - (PauseSeconds is null ? 0 : 1);

    /// <summary>The number of leases that look overdue, and are short enough to wait for.</summary>
    public int Overdue => leases.Values.Count(static l => l.LooksOverdue && l.Seconds <= LongestUsualSeconds);

    public bool HasOnly(LeaseId own) => leases.Values.All(lease => lease.Id == own || lease.IsPause);

    /// <summary>Returns the factor, at most 1, that fits the node's intervals to the cluster's shortest TTL.</summary>
    public double IntervalScale(TimeSpan? ownTimeToLive)
    {
        double shortest = UnscaledSeconds;
        if (ownTimeToLive > TimeSpan.Zero)
            shortest = Math.Min(shortest, ownTimeToLive.Value.TotalSeconds);
        foreach (ObservedLease lease in leases.Values)
        {
            if (lease.Seconds > 0)
                shortest = Math.Min(shortest, lease.Seconds);
        }

        return shortest / UnscaledSeconds;
    }

    /// <summary>Takes the leases of a poll, which are followed by the server's time.</summary>
    /// <returns>The abandoned leases that it sees for the first time.</returns>
    public List<ObservedLease> Update(byte[] rows)
    {
        long now = time.GetTimestamp();
        long serverTime = BinaryPrimitives.ReadInt64BigEndian(rows.AsSpan(^sizeof(long)));
        Dictionary<long, ObservedLease> present = new(leases.Count);
        List<ObservedLease> abandoned = [];
        for (int offset = 0; offset + RowBytes < rows.Length; offset += RowBytes)
        {
            ObservedLease lease = Observe(rows.AsSpan(offset, RowBytes), serverTime, now);
            present[lease.Id.Value] = lease;
            bool isNew = !leases.ContainsKey(lease.Id.Value);
            if (isNew && lease.LooksOverdue && lease.Seconds > 0)
            {
                lease.IsAbandoned = true;
                abandoned.Add(lease);
            }
        }

        leases = present;
        return abandoned;
    }

    /// <summary>Returns what this node contributes to the <see cref="SharedLeaseAges"/>.</summary>
    public LeaseAge[] AgesOfAbandoned() => [.. leases.Values.Where(static lease => lease.IsAbandoned).Select(AgeOf)];

    /// <summary>Continues counting from the ages that other nodes have observed, where those are greater.</summary>
    public void MergeAges(List<LeaseAge> ages)
    {
        long now = time.GetTimestamp();
        foreach (LeaseAge age in ages)
        {
            ObservedLease? lease = leases.GetValueOrDefault(age.Lease);
            if (lease is null || lease.Renewal != age.Renewal)
                continue;
            TimeSpan unrenewedFor = TimeSpan.FromMilliseconds(Math.Clamp(age.Milliseconds, 0, lease.Seconds * 1000L));
            lease.UnrenewedSince = Math.Min(lease.UnrenewedSince, now - time.ToTimestamp(unrenewedFor));
        }
    }

    /// <summary>Returns the leases to revoke now. None is returned again before <see cref="EndRevocation"/>.</summary>
    public List<ObservedLease> TakeExpired()
    {
        long now = time.GetTimestamp();
        List<ObservedLease> expired = [];
        foreach (ObservedLease lease in leases.Values)
        {
            if (!lease.IsBeingRevoked && RevokeAt(lease) <= now)
            {
                lease.IsBeingRevoked = true;
                expired.Add(lease);
            }
        }

        return expired;
    }

    /// <summary>Allows another attempt after a delay, in case the lease is still there by then.</summary>
    public void EndRevocation(ObservedLease lease)
    {
        lease.IsBeingRevoked = false;
        lease.RetryAt = time.GetTimestamp() + time.ToTimestamp(RetryDelay);
    }

    /// <summary>Returns when <see cref="TakeExpired"/> will have a lease, unless it is renewed; or null.</summary>
    public TimeSpan? UntilNextExpiry()
    {
        long next = long.MaxValue;
        foreach (ObservedLease lease in leases.Values)
        {
            if (!lease.IsBeingRevoked)
                next = Math.Min(next, RevokeAt(lease));
        }

        return next == long.MaxValue ? null : time.Until(next);
    }

    private long RevokeAt(ObservedLease lease)
    {
        long expiresAt = lease.UnrenewedSince + time.ToTimestamp(TimeSpan.FromSeconds(lease.Seconds));
        return Math.Max(expiresAt, lease.RetryAt);
    }

    private LeaseAge AgeOf(ObservedLease lease) =>
        new(lease.Id.Value, lease.Renewal, (long)time.GetElapsedTime(lease.UnrenewedSince).TotalMilliseconds);

    private ObservedLease Observe(ReadOnlySpan<byte> row, long serverTime, long now)
    {
        long id = BinaryPrimitives.ReadInt64BigEndian(row);
        long renewal = BinaryPrimitives.ReadInt64BigEndian(row[RenewalOffset..]);
        long renewedAt = BinaryPrimitives.ReadInt64BigEndian(row[RenewedAtOffset..]);

        ObservedLease? lease = leases.GetValueOrDefault(id);
        if (lease is null || lease.Renewal != renewal)
            lease = new ObservedLease(new LeaseId(id), renewal, now);
        lease.Seconds = BinaryPrimitives.ReadInt32BigEndian(row[SecondsOffset..]);
        // A renewal far in the future is as suspect: it was made before the server's clock was set back.
        lease.LooksOverdue = Math.Abs(serverTime - renewedAt) > lease.Seconds * TimeSpan.MicrosecondsPerSecond;
        return lease;
    }
}
