using Paxtor.Coordination;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Reserves parts of the store: states leave room for names, names for locks, and locks for sessions. Without a session
/// a node can do nothing, not even release its locks.
/// </summary>
/// <param name="machine">The store.</param>
/// <param name="storeBytesMax">The maximum size of the whole store.</param>
/// <param name="memory">
/// Lowers the shares of what grows. Locks, sessions and what is already stored keep theirs, so a store that is too
/// large for a voter still works, and can shrink.
/// </param>
/// <remarks>
/// Only the leader checks this, before it proposes. So voters of different versions apply the same commands.
/// </remarks>
internal sealed class StoreShares(StoreStateMachine machine, long storeBytesMax, MemoryCapacity memory)
{
    /// <summary>The most bytes that a node's name or a shortened error adds to the record of a queued job.</summary>
    private const int JobGrowth = 400;

    /// <summary>
    /// The maximum size of the store for a request that enqueues a job. It is lower than that for states, so a backlog
    /// leaves them room. Up to this size, all requests are accepted. Above it, check <see cref="LimitOf"/>.
    /// </summary>
    public long NewJobs => OfNewJobs(memory.Smallest);

    /// <summary>The maximum size of the store for a request that creates or enlarges the state of a name.</summary>
    public long GrowingStates => memory.Smallest / 2;

    /// <summary>The maximum size of the store for locks, and for the requests that let it shrink.</summary>
    private long Essentials => storeBytesMax / 32 * 31;

    /// <summary>The maximum size of the store for a claim. It leaves room for claims whatever else is stored.</summary>
    private long Claims =>
        Math.Clamp(
            machine.StoredBytes - machine.LeasedBytes + (memory.Smallest / 4),
            OfNames(memory.Smallest),
            OfNames(storeBytesMax)
        );

    /// <summary>Returns the maximum size of the store for a request that claims a name.</summary>
    public static long OfNames(long storeBytesMax) => storeBytesMax / 4 * 3;

    /// <summary>Whether a store has reached <see cref="NewJobs"/>, given what a voter's status tells.</summary>
    /// <remarks>Its last 2% count as full, since a store that refuses a job stays just below the limit.</remarks>
    public static bool RefusesJobs(long storedBytes, long nameBytesMax)
    {
        long storeBytesMax = nameBytesMax / 3 * 4; // The inverse of OfNames.
        return storeBytesMax > 0 && storedBytes >= 0.98 * OfNewJobs(storeBytesMax);
    }

    private static long OfNewJobs(long storeBytesMax) => storeBytesMax / 8 * 3;

    /// <summary>
    /// Returns the maximum size of the store for a request to be accepted; <see cref="long.MaxValue"/> if it puts
    /// nothing.
    /// </summary>
    /// <param name="request">A checked <c>StoreRequest</c> message.</param>
    public long LimitOf(ReadOnlySpan<byte> request)
    {
        long limit = long.MaxValue;
        foreach (OperationView operation in new OperationEnumerator(request))
        {
            if (operation.Kind == OperationKind.Put)
                limit = Math.Min(limit, ShareOf(operation.Range.Start, operation.Value.Length, operation.Lease));
        }

        return limit;
    }

    private long ShareOf(ReadOnlySpan<byte> key, int valueBytes, long lease)
    {
        if (key.StartsWith(WellKnownKeys.Sessions.Span) || key.SequenceEqual(WellKnownKeys.TokenBase.Span))
            return storeBytesMax;

        // A job that exists must be able to start, fail and complete, or a full store would never drain.
        if (key.StartsWith(WellKnownKeys.QueuedJobPrefix.Span))
            return valueBytes <= machine.Find(key)?.Value.Length + JobGrowth ? Essentials : NewJobs;

        bool isState = key.StartsWith(WellKnownKeys.StatePrefix.Span);
        bool grows = isState && !(machine.Find(key)?.Value.Length >= valueBytes);
        if (grows && key.StartsWith(WellKnownKeys.NameStatePrefix.Span))
            return GrowingStates;

        // Otherwise, a full store would never get smaller: a state could not be shortened, nor a reminder completed.
        if (
            (isState && !grows)
            || key.StartsWith(WellKnownKeys.WakePrefix.Span)
            || key.StartsWith(WellKnownKeys.Locks.Span)
            || key.StartsWith(WellKnownKeys.QueueSignalPrefix.Span)
        )
            return Essentials;
        if (lease != 0)
            return Claims;

        // The other states are few, and the keys without a value only signal. What remains are permanent actors.
        return OfNames(isState || valueBytes == 0 ? storeBytesMax : memory.Smallest);
    }
}
