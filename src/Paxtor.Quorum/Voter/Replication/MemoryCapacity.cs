using Paxtor.Quorum.Connections;
using Paxtor.Quorum.StateMachine;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// The capacity of the store that the memory of the voters allows. Each voter tells the others its own, and the
/// smallest counts. States may fill half of a capacity; see <see cref="StoreShares"/>.
/// </summary>
/// <remarks>
/// It is estimated from the size of the store. The heap in use would tell too late: it is small until the voter takes a
/// snapshot, restarts or installs one, and all voters reach that point at about the same time.
/// </remarks>
internal sealed class MemoryCapacity(QuorumVoterOptions options, StoreStateMachine machine, PeerConnections connections)
{
    /// <summary>Any voter may store this much, so that a small heap still runs a small application.</summary>
    public const long SmallStoreBytes = 16 << 20;

    /// <summary>For the log segments that a restart reads, the watch history, and requests in flight.</summary>
    private const long BaseBytes = 256 << 20;

    /// <summary>
    /// A voter that installs a snapshot holds its old store, a log of up to the same size, the snapshot and the new
    /// store.
    /// </summary>
    private const int Copies = 4;

    /// <summary>The least that a key counts as, since the objects of a very small entry outweigh its data.</summary>
    private const int MinKeyBytes = 160;

    /// <summary>The capacity that this voter allows.</summary>
    public long Own { get; private set; } = CapacityOf(options, share: 1);

    /// <summary>The capacity that all voters allow.</summary>
    public long Smallest { get; private set; } = CapacityOf(options, share: 1);

    /// <summary>The voter whose memory lowers the capacity, or null.</summary>
    public string? SmallestVoter { get; private set; }

    /// <summary>Returns the size that a store counts as.</summary>
    public static long CountedBytes(long storeBytes, long keys) => Math.Max(storeBytes, keys * MinKeyBytes);

    /// <summary>Returns the heap that a voter can need for a store.</summary>
    public static long HeapFor(long countedBytes) => BaseBytes + (Copies * countedBytes);

    /// <summary>Returns the largest store that a heap holds.</summary>
    public static long StoreFor(long heapBytes) => Math.Max(SmallStoreBytes, (heapBytes - BaseBytes) / Copies);

    /// <summary>A voter that is down still counts, since it may have run out of memory.</summary>
    public void Update(RaftConfiguration members)
    {
        long counted = CountedBytes(machine.StoredBytes, machine.KeyCount);
        Own = CapacityOf(options, counted == 0 ? 1 : (double)machine.StoredBytes / counted);
        (Smallest, SmallestVoter) = (Own, Own < options.StoreBytesMax ? options.Name : null);
        Consider(members.Voters);
        Consider(members.Learners);
    }

    private static long CapacityOf(QuorumVoterOptions options, double share) =>
        (long)Math.Min(options.StoreBytesMax, 2 * share * StoreFor(options.HeapBytes));

    private void Consider(ReadOnlySpan<ulong> members)
    {
        foreach (ulong id in members)
        {
            if (connections.Voter(id) is { StoreCapacity: > 0 } voter && voter.StoreCapacity < Smallest)
                (Smallest, SmallestVoter) = (voter.StoreCapacity, voter.Name);
        }
    }
}
