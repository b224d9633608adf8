namespace Paxtor.Cli.Tests.Processes;

/// <summary>Follows the queues of locks.</summary>
internal static class Queues
{
    /// <summary>Waits until a lock has an owner and a waiter.</summary>
    /// <returns>Its queue.</returns>
    public static Task<IReadOnlyList<LockQueueEntry>> UntilAwaitedAsync(ILocks locks, LockKey key) =>
        Wait.ForAsync(async () => await locks.GetQueueAsync(key), static queue => queue.Count > 1);
}
