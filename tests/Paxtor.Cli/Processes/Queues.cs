namespace Paxtor.Cli.Tests.Processes;

/// <summary>Follows the queues of locks.</summary>
internal static class Queues
{
    /// <summary>Waits until a lock has an owner and a waiter.</summary>
    /// <returns>Its queue.</returns>
    public static async Task<IReadOnlyList<LockQueueEntry>> UntilAwaitedAsync(ILocks locks, LockKey key)
    {
        using CancellationTokenSource limit = new(Wait.Limit);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        while (true)
        {
            try
            {
                if (await locks.GetQueueAsync(key, limit.Token) is { Count: > 1 } queue)
                    return queue;
            }
            catch (QuorumUnavailableException)
            {
                // The node is still connecting, or the voters elect a leader.
            }

            await timer.WaitForNextTickAsync(limit.Token);
        }
    }
}
