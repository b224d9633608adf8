using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

/// <summary>What all kinds of locks promise.</summary>
public sealed class MutexTests(MemoryNode node)
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(50);

    public static TheoryData<MutexKind> Kinds => [.. Enum.GetValues<MutexKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task OneOwnerAtATime_NotReentrant(MutexKind kind)
    {
        Mutex mutex = Make(kind);
        Assert.Equal($"test {kind} {nameof(OneOwnerAtATime_NotReentrant)}", mutex.Name);
        using (IDistributedSynchronizationHandle? held = mutex.TryAcquire())
        {
            Assert.NotNull(held);
            Assert.Null(mutex.TryAcquire());
            Assert.Null(await mutex.TryAcquireAsync());
            using IDistributedSynchronizationHandle? other = Make(kind, "other").TryAcquire();
            Assert.NotNull(other);
        }

        await using (IDistributedSynchronizationHandle? held = await mutex.TryAcquireAsync())
        {
            Assert.NotNull(held);
            Assert.Null(mutex.TryAcquire());
        }

        using (mutex.Acquire())
            Assert.Null(mutex.TryAcquire());
        await using (await mutex.AcquireAsync())
            Assert.Null(mutex.TryAcquire());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task TimeoutPasses_AcquireThrows_TryAcquireReturnsNull(MutexKind kind)
    {
        Mutex mutex = Make(kind);
        using IDistributedSynchronizationHandle held = mutex.Acquire();
        Assert.Contains(
            "It is held by <",
            Assert.Throws<TimeoutException>(() => mutex.Acquire(Short)).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<TimeoutException>(() => mutex.Acquire(TimeSpan.Zero));
        await Assert.ThrowsAsync<TimeoutException>(async () => await mutex.AcquireAsync(Short));
        await Assert.ThrowsAsync<TimeoutException>(async () => await mutex.AcquireAsync(TimeSpan.Zero));
        Assert.Null(mutex.TryAcquire(Short));
        Assert.Null(await mutex.TryAcquireAsync(Short));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Released_TheNextWaiterGetsIt(MutexKind kind)
    {
        Mutex mutex = Make(kind);
        IDistributedSynchronizationHandle held = await mutex.AcquireAsync();
        Task<IDistributedSynchronizationHandle> waits = mutex.AcquireAsync().AsTask();
        Assert.Null(mutex.TryAcquire());
        Assert.False(waits.IsCompleted);
        held.Dispose();
        await (await waits.WaitAsync(MemoryNode.Limit)).DisposeAsync();

        held = await mutex.AcquireAsync();
        waits = Task.Run(() => mutex.TryAcquire(Timeout.InfiniteTimeSpan)!);
        await held.DisposeAsync();
        (await waits.WaitAsync(MemoryNode.Limit)).Dispose();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void TimeoutIsInvalid_EachCallThrowsBeforeItIsAwaited(MutexKind kind)
    {
        Mutex mutex = Make(kind);
        foreach (TimeSpan bad in InvalidTimeouts)
        {
            Assert.Throws<ArgumentOutOfRangeException>("timeout", () => mutex.Acquire(bad));
            Assert.Throws<ArgumentOutOfRangeException>("timeout", () => mutex.TryAcquire(bad));
            // The test's own form of this kind is asynchronous. ReaderWriterLockTests call it directly.
            if (kind == MutexKind.UpgradeableReadLock)
                continue;
            Assert.Throws<ArgumentOutOfRangeException>("timeout", void () => _ = mutex.AcquireAsync(bad).AsTask());
            Assert.Throws<ArgumentOutOfRangeException>("timeout", void () => _ = mutex.TryAcquireAsync(bad).AsTask());
        }

        mutex.Acquire(TimeSpan.FromMilliseconds(int.MaxValue)).Dispose();
        mutex.Acquire(Timeout.InfiniteTimeSpan).Dispose();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Cancelled_AllCallsThrow(MutexKind kind)
    {
        Mutex mutex = Make(kind);
        CancellationToken cancelled = new(canceled: true);
        Assert.ThrowsAny<OperationCanceledException>(() => mutex.Acquire(cancellationToken: cancelled));
        Assert.ThrowsAny<OperationCanceledException>(() => mutex.TryAcquire(cancellationToken: cancelled));
        // These two calls return a task that is cancelled.
        Task acquires = mutex.AcquireAsync(cancellationToken: cancelled).AsTask();
        Task tries = mutex.TryAcquireAsync(cancellationToken: cancelled).AsTask();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquires);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => tries);
        Assert.True(acquires.IsCanceled && tries.IsCanceled);

        using IDistributedSynchronizationHandle held = mutex.Acquire();
        using CancellationTokenSource source = new();
        Task[] waits =
        [
            mutex.AcquireAsync(cancellationToken: source.Token).AsTask(),
            mutex.TryAcquireAsync(MemoryNode.Limit, source.Token).AsTask(),
            Task.Run(() => mutex.Acquire(cancellationToken: source.Token)),
            Task.Run(() => mutex.TryAcquire(MemoryNode.Limit, source.Token)),
        ];
        Assert.Null(mutex.TryAcquire());
        Assert.DoesNotContain(waits, static w => w.IsCompleted);
        await source.CancelAsync();
        foreach (Task wait in waits)
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wait.WaitAsync(MemoryNode.Limit));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Handle_DisposedTwice_ReleasesOnlyItsOwnLock(MutexKind kind)
    {
        Mutex mutex = Make(kind);
        IDistributedSynchronizationHandle first = mutex.Acquire();
        CancellationToken lost = first.HandleLostToken;
        Assert.True(lost.CanBeCanceled);
        using CancellationTokenRegistration registration = lost.Register(static () => { });
        first.Dispose();
        Assert.False(lost.IsCancellationRequested);
        Assert.Throws<ObjectDisposedException>(() => first.HandleLostToken);
        using IDistributedSynchronizationHandle second = mutex.Acquire();
        first.Dispose();
        await first.DisposeAsync();
        Assert.Null(mutex.TryAcquire());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task LockIsLost_HandleLostTokenIsCancelled(MutexKind kind)
    {
        await using MemoryNode own = await MemoryNode.StartAsync();
        IDistributedSynchronizationHandle held = await new Mutex(own.Provider, kind, "lost").AcquireAsync();
        CancellationToken lost = held.HandleLostToken;
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration registration = lost.Register(told.SetResult);
        Assert.False(lost.IsCancellationRequested);
        await own.DisposeAsync();
        await told.Task.WaitAsync(MemoryNode.Limit);
        Assert.True(held.HandleLostToken.IsCancellationRequested);
        held.Dispose();
        Assert.Throws<ObjectDisposedException>(() => held.HandleLostToken);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task HandleIsForgotten_TheLockIsReleased(MutexKind kind)
    {
        await using MemoryNode own = await MemoryNode.StartAsync(static o =>
            o.Locks = new LockServiceOptions { SlowWait = TimeSpan.FromMilliseconds(20) }
        );
        Mutex mutex = new(own.Provider, kind, "forgotten");
        await ForgetAsync();
        Task<IDistributedSynchronizationHandle> next = mutex.AcquireAsync(MemoryNode.Limit).AsTask();
        await Wait.UntilAsync(() =>
        {
            GC.Collect();
            return next.IsCompleted;
        });

        (await next).Dispose();

        async Task ForgetAsync() => _ = (await mutex.AcquireAsync()).HandleLostToken;
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task ManyCallers_NeverTwoAtOnce(MutexKind kind)
    {
        int inside = 0;
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => Task.Run(() => EnterAsync(i))))
            .WaitAsync(MemoryNode.Limit);

        async Task EnterAsync(int number)
        {
            Mutex mutex = Make(kind, "many");
            IDistributedSynchronizationHandle held = number % 2 == 0 ? await mutex.AcquireAsync() : mutex.Acquire();
            Assert.Equal(1, Interlocked.Increment(ref inside));
            await Task.Yield();
            Interlocked.Decrement(ref inside);
            await held.DisposeAsync();
        }
    }

    /// <summary>Just beyond the limits, and far beyond.</summary>
    public static TimeSpan[] InvalidTimeouts =>
        [
            TimeSpan.FromMilliseconds(-2),
            TimeSpan.MinValue,
            TimeSpan.FromMilliseconds(int.MaxValue + 1L),
            TimeSpan.MaxValue,
        ];

    private Mutex Make(MutexKind kind, [System.Runtime.CompilerServices.CallerMemberName] string name = "") =>
        new(node.Provider, kind, $"test {kind} {name}");
}
