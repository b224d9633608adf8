using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// The locks of a node, for any thread. It posts requests to the loop, and returns tasks whose continuations do not run
/// on the loop.
/// </summary>
internal class NodeLocks(LockService service) : ILocks, IFenceChecker
{
    private LockOwnerState? explicitOwner;

    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => StartAsync(key, several: null, options, static result => result, cancellationToken);

    public Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        LockKey[] all = LockKeySet.Of(keys);
        if (all.Length == 1)
            return LockAsync(all[0], options, cancellationToken);
        if (options?.Mode == LockMode.Upgradeable)
            throw new ArgumentException(
                "A set of locks cannot be upgradeable: two owners that upgrade could deadlock. Acquire them "
                    + "exclusively.",
                nameof(options)
            );
        return StartAsync(default, all, options, static result => result, cancellationToken);
    }

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) =>
        StartAsync(
            key,
            several: null,
            timeout is null ? null : new() { Timeout = timeout },
            static r =>
                r.Handle ?? throw new InvalidOperationException($"A request that waits was answered {r.Status}."),
            cancellationToken
        );

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) =>
        StartAsync(
            key,
            several: null,
            LockOptions.ToTry(timeout),
            static r => r.Handle,
            cancellationToken,
            isTry: true
        );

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

    public LockOwner CreateOwner()
    {
        NodeLocks owned = NewForOwner();
        owned.explicitOwner = new LockOwnerState(service.NextPid());
        return new NodeLockOwner(owned, service, owned.explicitOwner);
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

    protected LockService Service => service;

    /// <summary>Returns the owner of a new request, or null if the request is an owner of its own.</summary>
    protected virtual LockOwnerState? BeginRequest() => explicitOwner;

    /// <summary>Returns the token that ends the wait for a new read.</summary>
    protected virtual CancellationToken BeginRead(CancellationToken cancellationToken) => cancellationToken;

    protected virtual NodeLocks NewForOwner() => new(service);

    /// <summary>
    /// Posts a request for a key, or for several in its place. There is no async method between the loop and the
    /// caller's await, because it would allocate, and the simulator could not follow it.
    /// </summary>
    private Task<T> StartAsync<T>(
        LockKey key,
        LockKey[]? several,
        LockOptions? options,
        Func<LockResult, T> convert,
        CancellationToken cancellationToken,
        bool isTry = false
    )
    {
        LockOwnerState? owner = BeginRequest();
        foreach (LockKey each in several ?? new ReadOnlySpan<LockKey>(in key))
            service.Check(each, options);
        Pid pid = owner?.Pid ?? service.NextPid();
        if (cancellationToken.IsCancellationRequested)
            return Task.FromCanceled<T>(cancellationToken);
        LockKey name = several is null ? key : LockKeySet.NameOf(several);
        TaskLockRequest<T> request = new(service, owner, pid, name, options ?? LockOptions.Default, convert)
        {
            Several = several,
            IsTry = isTry,
        };
        request.NoteCaller();
        if (Spans.HasListeners)
            LockSpan.Begin(request);
        Task<T> answer = CallerQueue.RelayAsync(service.Loop, request.Task);
        request.Post(cancellationToken);
        return answer;
    }

    private Task<T> ReadAsync<T>([OnLoop] Func<ValueTask<T>> read, LockKey key, CancellationToken cancellationToken)
    {
        cancellationToken = BeginRead(cancellationToken);
        Task<T> result = CallerQueue.RelayAsync(
            service.Loop,
            service.Loop.RunOnLoopAsync(() => ReadOnLoopAsync(read, key))
        );
        return cancellationToken.CanBeCanceled ? result.WaitAsync(cancellationToken) : result;
    }

    [OnLoop]
    private static async ValueTask<T> ReadOnLoopAsync<T>(Func<ValueTask<T>> read, LockKey key)
    {
        try
        {
            return await read();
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
    ) => locks.LockAsync(key, options, cancellationToken);

    public override Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => locks.AcquireAsync(key, timeout, cancellationToken);

    public override Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => locks.TryAcquireAsync(key, timeout, cancellationToken);

    public override Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => locks.LockAllAsync(keys, options, cancellationToken);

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

    [OnLoop]
    private async ValueTask CloseAsync()
    {
        await service.CloseOwnerAsync(state);
        closed.SetResult();
    }
}
