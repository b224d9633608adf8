using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Waiters;

/// <summary>Lets many requests enter one queue and leave it together. Each method returns the processor time.</summary>
internal static class Departures
{
    private const string Key = "left";

    public static async Task<TimeSpan> CancelAsync(ILocks locks, int count)
    {
        await using LockHandle owner = await locks.AcquireAsync(Key);
        using CancellationTokenSource cancel = new();
        TimeSpan before = ProcessorTime.Total();
        Task all = Task.WhenAll(Many(count, () => locks.AcquireAsync(Key, cancellationToken: cancel.Token)));
        // Requests reach the store in order, so the others are in the queue then.
        await (await locks.AcquireAsync("last", cancellationToken: cancel.Token)).DisposeAsync();
        await cancel.CancelAsync();
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return all.IsCanceled ? ProcessorTime.Total() - before : throw new InvalidOperationException("Not cancelled.");
    }

    public static async Task<TimeSpan> TimeOutAsync(ILocks locks, int count)
    {
        LockMode mode = LockMode.Semaphore(20);
        LockHandle[] owners = await Task.WhenAll(Many(mode.Limit, () => locks.AcquireAsync(Key, mode)));
        TimeSpan before = ProcessorTime.Total();
        await Task.WhenAll(Many(count, () => locks.TryAcquireAsync(Key, mode, TimeSpan.FromMilliseconds(500))));
        TimeSpan used = ProcessorTime.Total() - before;
        await ReleaseAsync(owners);
        return used;
    }

    public static async Task<TimeSpan> UpgradeAsync(ILocks locks, int count)
    {
        await using LockHandle owner = await locks.AcquireAsync(Key, LockMode.Upgradeable);
        TimeSpan before = ProcessorTime.Total();
        LockHandle[] readers = await Task.WhenAll(Many(count, () => locks.AcquireAsync(Key, LockMode.Shared)));
        Task upgrade = owner.UpgradeAsync();
        foreach (LockHandle[] some in readers.Chunk(10))
            await ReleaseAsync(some);
        await upgrade;
        return ProcessorTime.Total() - before;
    }

    private static Task<T>[] Many<T>(int count, Func<Task<T>> ask) =>
        [.. Enumerable.Range(0, count).Select(_ => CallAsync(ask))];

    /// <summary>A caller of its own, so that the request does not count as one of those before.</summary>
    private static async Task<T> CallAsync<T>(Func<Task<T>> ask) => await ask();

    private static Task ReleaseAsync(LockHandle[] handles) =>
        Task.WhenAll(handles.Select(static h => h.DisposeAsync().AsTask()));
}
