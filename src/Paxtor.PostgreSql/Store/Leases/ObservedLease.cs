using System.Buffers.Binary;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>What this node knows of a lease since one of its renewals. The next renewal replaces it.</summary>
internal sealed class ObservedLease(LeaseId id, long renewal, long firstSeenAt)
{
    public LeaseId Id => id;

    /// <summary>A number that changes with each renewal.</summary>
    public long Renewal => renewal;

    /// <summary>Whether this is the lease 0: see <see cref="ObservedLeases.PauseSeconds"/>.</summary>
    public bool IsPause => id.IsNone;

    /// <summary>The TTL; 0 for a lease that is revoked, but still has keys.</summary>
    public int Seconds { get; set; }

    /// <summary>The timestamp by which the renewal is known to have happened.</summary>
    public long UnrenewedSince { get; set; } = firstSeenAt;

    /// <summary>Whether the TTL has passed by the server's clock. That proves nothing, since clocks jump.</summary>
    public bool LooksOverdue { get; set; }

    /// <summary>Whether it already looked overdue when this node first saw it.</summary>
    public bool IsAbandoned { get; set; }

    public bool IsBeingRevoked { get; set; }

    /// <summary>The timestamp before which its revocation is not repeated.</summary>
    public long RetryAt { get; set; } = long.MinValue;

    /// <summary>Returns the renewal and the TTL, as <c>paxtor_commit</c> compares them before it revokes.</summary>
    public byte[] EncodeState()
    {
        byte[] state = new byte[sizeof(long) + sizeof(int)];
        BinaryPrimitives.WriteInt64BigEndian(state, renewal);
        BinaryPrimitives.WriteInt32BigEndian(state.AsSpan(sizeof(long)), Seconds);
        return state;
    }
}
