using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>
/// Watches the session's key, so that the node notices at once when another node revokes the lease, and not only at the
/// next renewal. One watch serves all lock entries and name claims of the session, because they are attached to the
/// same lease.
/// </summary>
[OnLoop]
internal sealed class SessionKeyWatch : IWatchObserver, IDisposable
{
    private readonly ICoordinationStore store;
    private readonly Session session;
    private readonly Action<Session> onRemoved;
    private readonly LoopAutoResetEvent timer;
    private RetryBackoff refusals;
    private IWatch? watch;
    private bool disposed;

    public SessionKeyWatch(ICoordinationStore store, Session session, Action<Session> onRemoved)
    {
        this.store = store;
        this.session = session;
        this.onRemoved = onRemoved;
        timer = new LoopAutoResetEvent(store.Loop);
        refusals = new RetryBackoff(store.Loop.Random);
        Begin(session.SeenRevision + 1);
    }

    public void OnEvents(IReadOnlyList<WatchEvent> events, long revision)
    {
        for (int i = 0; i < events.Count; i++)
        {
            if (events[i].Kind == WatchEventKind.Delete)
                onRemoved(session);
        }
    }

    public void OnEnded(StoreException reason)
    {
        watch = null;
        LoopTasks.Run(store.Loop, BeginAgainAsync(isRefused: reason is not CompactedException));
    }

    public void Dispose()
    {
        disposed = true;
        watch?.Dispose();
        watch = null;
        timer.Set();
    }

    private void Begin(long revision) =>
        watch = store.Watch(new WatchRequest(KeyRange.Single(session.Key), revision), this);

    private async ValueTask BeginAgainAsync(bool isRefused)
    {
        // The store refuses watches beyond its limit. Then the key is read at intervals.
        if (isRefused)
            await timer.WaitAsync(refusals.Next());
        TransactionResult? result = await StoreRetry.CommitAsync(
            store,
            Transaction.Of(Operation.Get(session.Key)),
            this,
            static w => !w.disposed,
            timer
        );
        if (disposed || result is null)
            return;
        if (session.IsRemoved(result.Results[0].First))
            onRemoved(session);
        else
            Begin(result.Revision + 1);
    }
}
