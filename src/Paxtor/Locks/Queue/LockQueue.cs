namespace Paxtor;

/// <summary>The queue of a lock that is held.</summary>
/// <param name="Key">The key of the lock.</param>
/// <param name="Entries">The owner, then the waiters in the order in which they will get the lock.</param>
public sealed record LockQueue(LockKey Key, IReadOnlyList<LockQueueEntry> Entries);
