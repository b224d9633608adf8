using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Testing.Stores;

namespace Paxtor.Testing.Hosts;

/// <summary>
/// The store of one node of a <see cref="TestCluster"/>. It passes requests to the <see cref="MemoryStore"/> of the
/// cluster, which has another loop. On the node's loop, except where noted.
/// </summary>
/// <remarks>
/// A lease ends only when it is revoked. So a busy machine costs no node its session, and the clock can be set ahead.
/// </remarks>
[OnLoop]
internal sealed class TestStore : ICoordinationStore
{
    /// <summary>The time to live that a node hears of. The clock can be set ahead by less than that.</summary>
    private static readonly TimeSpan Endless = TimeSpan.FromDays(36_500);

    /// <summary>The longest time to live that the store allows. No test takes so long.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(StoreLimits.MaxTimeToLiveSeconds);

    private readonly MemoryFabric fabric;
    private readonly MemoryStore shared;
    private readonly QuorumObservers observers = new();
    private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The leases of the node. On the loop of the shared store.</summary>
    private readonly HashSet<LeaseId> leases = [];
    private MemoryStore? own;
    private bool isEnding;
    private bool hasEnded;
    private volatile bool isCutOff;
    private bool disposed;

    /// <param name="loop">The loop of the node.</param>
    /// <param name="shared">The store of the cluster.</param>
    /// <param name="fabric">Carries requests and answers.</param>
    public TestStore(EventLoop loop, MemoryStore shared, MemoryFabric fabric)
    {
        Loop = loop;
        this.fabric = fabric;
        this.shared = shared;
        observers.Set(true);
        fabric.Post(shared.Loop, static s => s.own = s.shared.Connect(), this);
    }

    public EventLoop Loop { get; }

    public StoreLimits Limits => shared.Limits;

    public bool HasQuorum => observers.HasQuorum;

    public IDisposable ObserveQuorum(Action<bool> observer) => observers.Add(observer);

    public ValueTask<TransactionResult> CommitAsync(Transaction transaction) =>
        SendAsync(store => store.CommitAsync(transaction));

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        SendAsync(async store =>
        {
            await store.GrantLeaseAsync(lease, Longest);
            leases.Add(lease);
            if (hasEnded)
                await EndLeaseAsync(lease);
            return Endless;
        });

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) =>
        isCutOff
            ? ValueTask.FromException<TimeSpan>(new LeaseNotFoundException(lease))
            : SendAsync(async store =>
            {
                await store.KeepAliveAsync(lease);
                return Endless;
            });

    /// <summary>
    /// Ends a lease, also while the node is cut off. The node revokes it when the owners of its locks have stopped.
    /// That is the moment at which the store would let it expire.
    /// </summary>
    public async ValueTask RevokeLeaseAsync(LeaseId lease) =>
        await SendAsync(async _ =>
        {
            await EndLeaseAsync(lease);
            return true;
        });

    public IWatch Watch(WatchRequest request, IWatchObserver observer) => new TestWatch(this, request, observer);

    public ValueTask DisposeAsync()
    {
        disposed = true;
        observers.Set(false);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Refuses all requests, because the node has ended. Ends the leases that it has left, as after a crash.
    /// Thread-safe.
    /// </summary>
    public void End() =>
        fabric.Post(
            shared.Loop,
            static s =>
            {
                s.own!.IsReachable = false;
                s.hasEnded = true;
                s.EndLeases();
            },
            this
        );

    /// <summary>
    /// Refuses all requests until <see cref="Heal"/>. The node's session is expected to end. Thread-safe.
    /// </summary>
    public void CutOff()
    {
        isCutOff = true;
        SetReachable(false);
    }

    /// <summary>Refuses all requests until <see cref="Heal"/>, and ends the node's leases. Thread-safe.</summary>
    public void Pause()
    {
        SetReachable(false);
        fabric.Post(shared.Loop, static s => s.EndLeases(), this);
    }

    /// <summary>Lets the node reach the store again. Thread-safe.</summary>
    public void Heal()
    {
        isCutOff = false;
        SetReachable(true);
    }

    /// <summary>Completes when the node has no lease. Thread-safe.</summary>
    public Task WhenReleasedAsync()
    {
        fabric.Post(
            shared.Loop,
            static s =>
            {
                s.isEnding = true;
                s.LookForEnd();
            },
            this
        );
        return released.Task;
    }

    private void SetReachable(bool isReachable)
    {
        fabric.Post(
            shared.Loop,
            static s =>
            {
                if (s.Store.own!.IsReachable != s.IsReachable)
                    s.Store.own.IsReachable = s.IsReachable;
            },
            (Store: this, IsReachable: isReachable)
        );
        fabric.Post(
            Loop,
            static s => s.Store.observers.Set(s.IsReachable && !s.Store.disposed),
            (Store: this, IsReachable: isReachable)
        );
    }

    /// <summary>Ends all leases of the node. On the loop of the shared store.</summary>
    private void EndLeases()
    {
        foreach (LeaseId lease in leases.ToArray())
            LoopTasks.Run(shared.Loop, EndLeaseAsync(lease));
    }

    private async ValueTask EndLeaseAsync(LeaseId lease)
    {
        if (!leases.Remove(lease))
            throw new LeaseNotFoundException(lease);
        await shared.RevokeLeaseAsync(lease);
        LookForEnd();
    }

    private void LookForEnd()
    {
        if (isEnding && leases.Count == 0)
            released.TrySetResult();
    }

    private ValueTask<T> SendAsync<T>(Func<MemoryStore, ValueTask<T>> request)
    {
        Loop.AssertCurrent();
        LoopCompletion<T> answer = new(Loop);
        fabric.Post(
            shared.Loop,
            static s => LoopTasks.Run(s.Store.shared.Loop, s.Store.AnswerAsync(s.Request, s.Answer)),
            (Store: this, Request: request, Answer: answer)
        );
        return answer.Task;
    }

    private async ValueTask AnswerAsync<T>(Func<MemoryStore, ValueTask<T>> request, LoopCompletion<T> answer)
    {
        try
        {
            T result = await request(own!);
            fabric.Post(Loop, static s => s.Answer.TrySetResult(s.Result), (Answer: answer, Result: result));
        }
        catch (StoreException e)
        {
            fabric.Post(Loop, static s => s.Answer.TrySetException(s.Error), (Answer: answer, Error: e));
        }
    }

    /// <summary>A watch of the node, and its observer on the loop of the shared store.</summary>
    private sealed class TestWatch : IWatch, IWatchObserver
    {
        private readonly TestStore store;
        private readonly IWatchObserver observer;
        private IWatch? shared;
        private bool disposed;

        public TestWatch(TestStore store, WatchRequest request, IWatchObserver observer)
        {
            store.Loop.AssertCurrent();
            this.store = store;
            this.observer = observer;
            store.fabric.Post(
                store.shared.Loop,
                static s => s.Watch.shared = s.Watch.store.own!.Watch(s.Request, s.Watch),
                (Watch: this, Request: request)
            );
        }

        public void OnEvents(IReadOnlyList<WatchEvent> events, long revision) =>
            Pass(o => o.OnEvents(events, revision));

        public void OnEnded(StoreException reason) => Pass(o => o.OnEnded(reason));

        public void Dispose()
        {
            if (disposed)
                return;
            disposed = true;
            store.fabric.Post(store.shared.Loop, static w => w.shared!.Dispose(), this);
        }

        private void Pass(Action<IWatchObserver> report) =>
            store.fabric.Post(
                store.Loop,
                static s =>
                {
                    if (!s.Watch.disposed)
                        s.Report(s.Watch.observer);
                },
                (Watch: this, Report: report)
            );
    }
}
