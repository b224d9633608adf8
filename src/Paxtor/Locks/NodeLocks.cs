using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// The locks of a node, for any thread. It posts requests to the loop, and returns tasks whose continuations do not run
/// on the loop.
/// </summary>
internal sealed class NodeLocks(LockService service) : ILocks, IFenceChecker
{
    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => LockAsync(null, key, options, cancellationToken);

    public Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => LockAllAsync(null, keys, options, cancellationToken);

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => AcquireAsync(null, key, timeout, cancellationToken);

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => TryAcquireAsync(null, key, timeout, cancellationToken);

    public Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        service.Check(key, null);
        return ReadAsync(() => service.WhereIsAsync(key), key, cancellationToken);
    }

    public Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        service.Check(key, null);
        return ReadAsync(() => service.GetQueueAsync(key), key, cancellationToken);
    }

    public Task CheckAsync(LockFence fence, CancellationToken cancellationToken)
    {
        foreach (LockKey key in fence.Keys)
            service.Check(key, null);
        return ReadAsync(() => FenceCheck.RunAsync(service.Store, fence), fence.Key, cancellationToken);
    }

    public LockOwner CreateOwner() => new NodeLockOwner(this, service, new LockOwnerState(service.NextPid()));

    internal Task<LockResult> LockAsync(
        LockOwnerState? owner,
        LockKey key,
        LockOptions? options,
        CancellationToken cancellationToken
    )
    {
        LockOptions asked = options ?? LockOptions.Default;
        service.Check(key, asked);
        return StartAsync(new LockAsyncRequest(service, owner, PidOf(owner), key, asked), cancellationToken);
    }

    internal Task<LockResult> LockAllAsync(
        LockOwnerState? owner,
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options,
        CancellationToken cancellationToken
    )
    {
        LockOptions asked = options ?? LockOptions.Default;
        LockKey[] all = LockKeySet.Of(keys);
        if (all.Length == 1)
            return LockAsync(owner, all[0], options, cancellationToken);
        if (asked.Mode == LockMode.Upgradeable)
            throw new ArgumentException(
                "A set of locks cannot be upgradeable: two owners that upgrade could deadlock. Acquire them "
                    + "exclusively.",
                nameof(options)
            );
        foreach (LockKey key in all)
            service.Check(key, asked);
        return StartAsync(
            new LockAsyncRequest(service, owner, PidOf(owner), LockKeySet.NameOf(all), asked) { Several = all },
            cancellationToken
        );
    }

    internal Task<LockHandle> AcquireAsync(
        LockOwnerState? owner,
        LockKey key,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    )
    {
        LockOptions asked = timeout is null ? LockOptions.Default : LockOptions.Default with { Timeout = timeout };
        service.Check(key, asked);
        return StartAsync(new AcquireRequest(service, owner, PidOf(owner), key, asked), cancellationToken);
    }

    internal Task<LockHandle?> TryAcquireAsync(
        LockOwnerState? owner,
        LockKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        LockOptions asked = LockOptions.ToTry(timeout);
        service.Check(key, asked);
        return StartAsync(new TryAcquireRequest(service, owner, PidOf(owner), key, asked), cancellationToken);
    }

    /// <summary>Lists all locks that have an owner, page by page.</summary>
    internal async IAsyncEnumerable<LockQueue> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (StoreKey? from = LockQueueKeys.All; from is { } start; )
        {
            LockListing.Page page = await ReadAsync(
                    () => LockListing.ReadAsync(service.Store, start, service.ForeignRecords),
                    default,
                    cancellationToken
                )
                .ConfigureAwait(false);
            foreach (LockQueue queue in page.Queues)
                yield return queue;
            if (
                page.CutOff is { } cut
                && await GetQueueAsync(cut, cancellationToken).ConfigureAwait(false) is { Count: > 0 } whole
            )
                yield return new LockQueue(cut, whole);
            from = page.Next;
        }
    }

    private Pid PidOf(LockOwnerState? owner) => owner?.Pid ?? service.NextPid();

    /// <summary>
    /// Posts a request. There is no async method between the loop and the caller's await, because it would allocate,
    /// and the simulator could not follow it.
    /// </summary>
    private Task<T> StartAsync<T>(TaskLockRequest<T> request, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return Task.FromCanceled<T>(cancellationToken);
        request.NoteCaller();
        if (Spans.HasListeners)
            LockSpan.Begin(request);
        Task<T> answer = CallerQueue.RelayAsync(service.Loop, request.Task);
        request.Post(cancellationToken);
        return answer;
    }

    private Task<T> ReadAsync<T>(Func<ValueTask<T>> read, LockKey key, CancellationToken cancellationToken)
    {
        Task<T> result = CallerQueue.RelayAsync(
            service.Loop,
            service.Loop.RunOnLoopAsync(() => ReadOnLoopAsync(read, key))
        );
        return cancellationToken.CanBeCanceled ? result.WaitAsync(cancellationToken) : result;
    }

    private static async ValueTask<T> ReadOnLoopAsync<T>(Func<ValueTask<T>> read, LockKey key)
    {
        try
        {
            return await read().ConfigureAwait(false);
        }
        catch (StoreException e) when (StoreErrors.HasPublic(e))
        {
            throw StoreErrors.ToPublic(
                e,
                key == default ? "There is no quorum to query locks." : $"There is no quorum to query the lock {key}."
            );
        }
        catch (InvalidStoreRequestException e)
        {
            throw new LimitReachedException(
                $"The queue of the lock {key} is too long for a single store response: {e.Message}"
            );
        }
    }
}

/// <summary>An explicit owner. Thread-safe.</summary>
internal sealed class NodeLockOwner(NodeLocks locks, LockService service, LockOwnerState state)
    : LockOwner,
        IFenceChecker
{
    private readonly TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override Pid Pid => state.Pid;

    public override Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => locks.LockAsync(state, key, options, cancellationToken);

    public override Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => locks.AcquireAsync(state, key, timeout, cancellationToken);

    public override Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => locks.TryAcquireAsync(state, key, timeout, cancellationToken);

    public override Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => locks.LockAllAsync(state, keys, options, cancellationToken);

    public override Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
        locks.WhereIsAsync(key, cancellationToken);

    public override Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    ) => locks.GetQueueAsync(key, cancellationToken);

    public Task CheckAsync(LockFence fence, CancellationToken cancellationToken) =>
        locks.CheckAsync(fence, cancellationToken);

    public override LockOwner CreateOwner() => locks.CreateOwner();

    public override ValueTask DisposeAsync()
    {
        if (state.TryDispose())
            service.Loop.PostPaced(static owner => LoopTasks.Run(owner.Loop, owner.CloseAsync()), this);
        return new ValueTask(CallerQueue.RelayAsync(Loop, closed.Task));
    }

    private Foundation.Loop.EventLoop Loop => service.Loop;

    private async ValueTask CloseAsync()
    {
        await service.CloseOwnerAsync(state).ConfigureAwait(false);
        closed.SetResult();
    }
}

/// <summary>A request from any thread. Code that awaits its task never runs on the loop.</summary>
/// <typeparam name="T">The type of the task's result.</typeparam>
internal abstract class TaskLockRequest<T>(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options
) : LockRequest(service, owner, pid, key, options)
{
    protected TaskCompletionSource<T> Completion { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<T> Task => Completion.Task;

    protected override void SetException(Exception error)
    {
        if (error is OperationCanceledException cancelled)
            Completion.SetCanceled(cancelled.CancellationToken);
        else
            Completion.SetException(error);
    }
}

/// <summary>The request behind <see cref="ILocks.LockAsync"/>.</summary>
internal sealed class LockAsyncRequest(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options
) : TaskLockRequest<LockResult>(service, owner, pid, key, options)
{
    protected override void SetResult(LockResult result) => Completion.SetResult(result);
}

/// <summary>The request behind <see cref="ILocks.AcquireAsync"/>.</summary>
internal sealed class AcquireRequest(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options
) : TaskLockRequest<LockHandle>(service, owner, pid, key, options)
{
    protected override void SetResult(LockResult result) =>
        Completion.SetResult(
            result.Handle ?? throw new InvalidOperationException($"A request that waits was answered {result.Status}.")
        );
}

/// <summary>
/// The request behind <see cref="ILocks.TryAcquireAsync"/>. The result is null when another owner holds the lock.
/// </summary>
internal sealed class TryAcquireRequest(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options
) : TaskLockRequest<LockHandle?>(service, owner, pid, key, options)
{
    protected override bool IsExplained => false;

    protected override void SetResult(LockResult result) => Completion.SetResult(result.Handle);

    protected override void SetException(Exception error)
    {
        if (error is not TimeoutException late)
            base.SetException(error);
        else if (late.InnerException is QuorumUnavailableException noQuorum)
            base.SetException(noQuorum);
        else
            Completion.SetResult(null);
    }
}
