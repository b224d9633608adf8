using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Testing.Stores;

namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>
/// A store whose answers and changes come late, each by another number of turns of the loop. Some watches end.
/// </summary>
internal sealed class UnevenStore(MemoryStore store, Random random) : ICoordinationStore
{
    private const int MaxTurns = 30;

    public EventLoop Loop => store.Loop;

    public StoreLimits Limits => store.Limits;

    public bool HasQuorum => store.HasQuorum;

    /// <summary>Whether watches end by chance.</summary>
    public bool EndsWatches { get; set; } = true;

    public IDisposable ObserveQuorum(Action<bool> observer) => store.ObserveQuorum(observer);

    public async ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        TransactionResult result = await store.CommitAsync(transaction).ConfigureAwait(false);
        await LaterAsync().ConfigureAwait(false);
        return result;
    }

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        store.GrantLeaseAsync(lease, timeToLive);

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => store.KeepAliveAsync(lease);

    public ValueTask RevokeLeaseAsync(LeaseId lease) => store.RevokeLeaseAsync(lease);

    public IWatch Watch(WatchRequest request, IWatchObserver observer) => new UnevenWatch(this, request, observer);

    public ValueTask DisposeAsync() => store.DisposeAsync();

    private bool EndsNow() => EndsWatches && random.Next(50) == 0;

    private async ValueTask LaterAsync()
    {
        for (int turns = random.Next(MaxTurns); turns > 0; turns--)
        {
            LoopCompletion<bool> turn = new(Loop);
            turn.TrySetResult(true);
            await turn.Task.ConfigureAwait(false);
        }
    }

    private sealed class UnevenWatch : IWatch, IWatchObserver
    {
        private readonly UnevenStore owner;
        private readonly IWatchObserver observer;
        private readonly IWatch watch;
        private readonly Queue<(IReadOnlyList<WatchEvent> Events, long Revision)> late = new();
        private bool isDelivering;
        private bool isClosed;

        public UnevenWatch(UnevenStore owner, WatchRequest request, IWatchObserver observer)
        {
            this.owner = owner;
            this.observer = observer;
            watch = owner.Loop.IsCurrent ? owner.Inner.Watch(request, this) : throw new InvalidOperationException();
        }

        public void Dispose()
        {
            isClosed = true;
            watch.Dispose();
        }

        public void OnEvents(IReadOnlyList<WatchEvent> events, long revision)
        {
            late.Enqueue((events, revision));
            if (!isDelivering)
                _ = DeliverAsync();
        }

        public void OnEnded(StoreException reason)
        {
            if (!isClosed)
                observer.OnEnded(reason);
        }

        private async Task DeliverAsync()
        {
            isDelivering = true;
            while (late.Count > 0)
            {
                await owner.LaterAsync().ConfigureAwait(false);
                if (isClosed)
                    return;
                if (owner.EndsNow())
                {
                    Dispose();
                    observer.OnEnded(new CompactedException(1, 2));
                    return;
                }

                (IReadOnlyList<WatchEvent> events, long revision) = late.Dequeue();
                observer.OnEvents(events, revision);
            }

            isDelivering = false;
        }
    }

    private MemoryStore Inner => store;
}
