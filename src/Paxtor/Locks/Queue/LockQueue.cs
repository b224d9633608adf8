namespace Paxtor;

/// <summary>The owners and waiters of a held lock.</summary>
/// <param name="Key">The key of the lock.</param>
/// <param name="Entries">The owners, then the waiters in the order in which they will acquire the lock.</param>
public sealed record LockQueue(LockKey Key, IReadOnlyList<LockQueueEntry> Entries);
