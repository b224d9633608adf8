using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Leases;

/// <summary>
/// The remaining time of a lease, which a leader records for the leaders after it. It is a <c>LeaseCheckpoint</c>
/// message of store.proto, in a key that is attached to the lease. So it is deleted with the lease.
/// </summary>
/// <remarks>
/// It is written by ordinary transactions. A stored log may have terms whose leader answered renewals without deleting
/// the key. <see cref="Term"/> shows that.
/// </remarks>
/// <param name="Term">The term of the leader that recorded it.</param>
/// <param name="Grant">The <see cref="LeaseRecord.Grant"/> to which it belongs.</param>
/// <param name="RemainingMilliseconds">The remaining time when it was recorded.</param>
/// <param name="IsEnding">Whether a leader has begun to delete the keys of the lease.</param>
internal readonly record struct LeaseCheckpoint(ulong Term, long Grant, long RemainingMilliseconds, bool IsEnding)
{
    private static readonly StoreKey Prefix = StoreKey.FromText("\0paxtor/lease/");

    /// <summary>The keys of all checkpoints.</summary>
    public static KeyRange All { get; } = KeyRange.Prefix(Prefix);

    /// <summary>Returns the key of a lease's checkpoint.</summary>
    public static StoreKey KeyOf(long lease) => Prefix.Append(new LeaseId(lease).ToString());

    /// <summary>Encodes the value of the key.</summary>
    public byte[] Encode() => new LeaseCheckpointProto(Term, Grant, RemainingMilliseconds, IsEnding).ToArray();

    /// <summary>Decodes a value; null if it is not a checkpoint.</summary>
    public static LeaseCheckpoint? TryDecode(ReadOnlySpan<byte> value)
    {
        try
        {
            return LeaseCheckpointProto.Read(value) is { RemainingMilliseconds: >= 0 } read
                ? new LeaseCheckpoint(read.Term, read.Grant, read.RemainingMilliseconds, read.Ending)
                : null;
        }
        catch (WireFormatException)
        {
            return null; // another client may have written the key
        }
    }
}
