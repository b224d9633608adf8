using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Store;

/// <summary>
/// Reports the keys with a prefix, and all their changes: reads them page by page, then watches them. When the watch
/// ends, it reads all keys again.
/// </summary>
/// <remarks>
/// The watch begins after the revision of the first page, so that no change is missed. Later pages may be newer than
/// the first events. So the observer must ignore an event that is not newer than what it knows of the key.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="prefix">The prefix of the keys.</param>
/// <param name="foreign">Logs that the keys cannot be read.</param>
/// <param name="onRead">Called with all keys, and the revision of the first page. Other keys are deleted.</param>
/// <param name="onEvents">Called with the changes after that revision.</param>
[OnLoop]
internal sealed class StoreMirror(
    ICoordinationStore store,
    StoreKey prefix,
    ForeignRecordLog foreign,
    Action<IReadOnlyDictionary<StoreKey, KeyValue>, long> onRead,
    Action<IReadOnlyList<WatchEvent>> onEvents
) : IWatchObserver, IDisposable
{
    /// <summary>Keys for each page: much less than a response of the store can hold.</summary>
    public const int DefaultPageKeys = 500;

    private readonly LoopAutoResetEvent timer = new(store.Loop);
    private RetryBackoff refusals = new(store.Loop.Random);
    private IWatch? watch;
    private bool disposed;

    public int PageKeys { get; init; } = DefaultPageKeys;

    /// <summary>
    /// A read of keys that must be no older than any page. If there were several pages, it follows the last one, and
    /// its keys replace theirs.
    /// </summary>
    public Operation? LastRead { get; init; }

    /// <summary>Begins to read and to watch. Needs no quorum.</summary>
    public void Start() => LoopTasks.Run(store.Loop, ReadAsync());

    public void Dispose()
    {
        disposed = true;
        watch?.Dispose();
        watch = null;
        timer.Set();
    }

    void IWatchObserver.OnEvents(IReadOnlyList<WatchEvent> events, long revision)
    {
        refusals = new RetryBackoff(store.Loop.Random);
        onEvents(events);
    }

    void IWatchObserver.OnEnded(StoreException reason)
    {
        watch = null;
        if (reason is CompactedException)
            Start();
        else
            LoopTasks.Run(store.Loop, ReadLaterAsync());
    }

    /// <summary>
    /// Reads again after a pause. The store refuses watches beyond its limit, and then the keys are read at intervals.
    /// </summary>
    private async ValueTask ReadLaterAsync()
    {
        await timer.WaitAsync(refusals.Next());
        await ReadAsync();
    }

    private async ValueTask ReadAsync()
    {
        RetryBackoff backoff = new(store.Loop.Random);
        while (!disposed)
        {
            try
            {
                (Dictionary<StoreKey, KeyValue> items, long revision) = await ReadPagesAsync();
                if (disposed)
                    return;
                onRead(items, revision);
                // The observer may have needed no more than that.
                if (!disposed)
                    watch = store.Watch(new WatchRequest(KeyRange.Prefix(prefix), revision + 1), this);
                return;
            }
            catch (StoreException e)
            {
                // The engine logs a missing quorum, and a denial.
                if (!StoreErrors.MayPass(e))
                    foreign.NotRead(prefix, e.Message);
                await timer.WaitAsync(backoff.Next());
            }
        }
    }

    private async ValueTask<(Dictionary<StoreKey, KeyValue> Items, long Revision)> ReadPagesAsync()
    {
        Dictionary<StoreKey, KeyValue> items = [];
        StorePage page = await StorePage.ReadAsync(store, KeyRange.Prefix(prefix), PageKeys);
        long revision = page.Revision;
        Keep(page.Items);
        if (page.Rest is null)
            return (items, revision);
        while (!disposed && page.Rest is { } rest)
        {
            page = await StorePage.ReadAsync(store, rest, page.Limit);
            Keep(page.Items);
        }

        if (LastRead is { } last)
            Keep((await store.CommitAsync(Transaction.Of(last))).Results[0].Items);
        return (items, revision);

        void Keep(KeyValue[] read)
        {
            foreach (KeyValue item in read)
                items[item.Key] = item;
        }
    }
}
