using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Keeps a <see cref="KeyList"/> up to date with the store, until it is disposed. It reads all keys page by page and
/// watches them. When too many change, it ends the watch and reads them again after a pause. Thread-safe.
/// </summary>
/// <remarks>Only the requests to the store run on the node's loop.</remarks>
internal sealed class LiveIndex : IDisposable
{
    /// <summary>
    /// The number of changes a second above which the watch ends. To follow more would take over 1 % of a processor.
    /// </summary>
    public const int MaxChanges = 1_000;

    /// <summary>
    /// The number of changes that may come at once. When the session of a node ends, all its locks do.
    /// </summary>
    public const int MaxBurst = 100_000;

    /// <summary>The pause between two looks at the changes. So many changes wake few threads.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly ICoordinationStore store;
    private readonly StoreKey prefix;
    private readonly Func<KeyList> create;
    private readonly TimeProvider time;
    private readonly int pageKeys;
    private readonly CancellationTokenSource end = new();
    private readonly TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task running;

    private readonly SemaphoreSlim turn = new(1);
    private readonly Lock gate = new();
    private KeyList list;

    /// <summary>The sum of the versions of the lists before this one.</summary>
    private long earlierVersions;
    private double? read = 0;
    private DateTimeOffset? delayedSince;

    /// <param name="store">The store.</param>
    /// <param name="prefix">The prefix of the keys.</param>
    /// <param name="create">Makes an empty list.</param>
    /// <param name="time">The clock.</param>
    /// <param name="pageKeys">The number of keys to read at once.</param>
    public LiveIndex(
        ICoordinationStore store,
        StoreKey prefix,
        Func<KeyList> create,
        TimeProvider time,
        int pageKeys = 1_000
    )
    {
        this.store = store;
        this.prefix = prefix;
        this.create = create;
        this.time = time;
        this.pageKeys = pageKeys;
        list = create();
        CancellationToken stopping = end.Token;
        running = Detached.RunAsync(() => RunAsync(stopping));
        Begun = Task.WhenAny(begun.Task, running).Unwrap();
    }

    /// <summary>Completed when the first page was read, or could not be.</summary>
    public Task Begun { get; }

    public IndexState State
    {
        get
        {
            // An error in this code must show. The feed passes over some exceptions, but not over this one.
            if (running.Exception is { } error)
                ExceptionDispatchInfo.Throw(error);
            lock (gate)
            {
                return new IndexState(
                    earlierVersions + list.Version,
                    list.Count,
                    list.Waiting.Count,
                    read,
                    delayedSince is not null,
                    delayedSince
                )
                {
                    Unreadable = list.Unreadable,
                };
            }
        }
    }

    /// <summary>Reads something from the list.</summary>
    public T Read<T>(Func<KeyList, T> get)
    {
        lock (gate)
            return get(list);
    }

    /// <summary>
    /// Reads something that may take long, such as a search. It waits for its turn without a thread. Otherwise a user
    /// with many searches could keep all threads of the application.
    /// </summary>
    public async Task<T> ReadAsync<T>(Func<KeyList, T> get, CancellationToken cancellationToken)
    {
#pragma warning disable RS0030 // This never runs on the loop.
        await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
#pragma warning restore RS0030
        try
        {
            return Read(get);
        }
        finally
        {
            turn.Release();
        }
    }

    public void Dispose()
    {
        end.Cancel();
        end.Dispose();
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        Pace pace = new();
        while (!stopping.IsCancellationRequested)
        {
            TimeSpan pause = Pace.Shortest;
            // After too many changes, the watch lasts only if there are fewer now.
            using Changes changes = new(store, prefix, time, delayedSince is null ? 0 : MaxBurst);
            try
            {
                long start = time.GetTimestamp();
                KeyList next = create();
                // The first list can be seen while it is read. Later ones replace the one before when they are
                // complete.
                if (read is not null)
                    Show(next, 0);
                await ReadAsync(next, changes, stopping).ConfigureAwait(false);
                pause = pace.After(time.GetElapsedTime(start));
                if (next != list)
                    Show(next, null);
                lock (gate)
                {
                    read = null;
                    delayedSince = null;
                }

                while (await changes.WaitAsync(stopping).ConfigureAwait(false))
                {
                    lock (gate)
                        changes.ApplyTo(next);
                    await Task.Delay(Interval, time, stopping).ConfigureAwait(false);
                }

                lock (gate)
                    delayedSince = time.GetUtcNow();
            }
            catch (StoreException)
            {
                // There is no quorum. The dashboard shows that elsewhere.
                begun.TrySetResult();
            }
            catch (OperationCanceledException)
            {
                return;
            }

            await Task.Delay(pause, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Show(KeyList next, double? part)
    {
        lock (gate)
        {
            earlierVersions += list.Version + 1;
            list = next;
            read = part;
        }
    }

    private async Task ReadAsync(KeyList next, Changes changes, CancellationToken stopping)
    {
        KeyRange keys = KeyRange.Prefix(prefix);
        (StorePage page, long total) = await store
            .Loop.RunOnLoopAsync(async () =>
            {
                TransactionResult counted = await store.CommitAsync(
                    Transaction.Of(Operation.Get(keys, countOnly: true))
                );
                StorePage first = await StorePage.ReadAsync(store, keys, pageKeys);
                // Changes are kept only for some time. So the watch begins before the other pages are read.
                if (!stopping.IsCancellationRequested)
                    changes.Begin(first.Revision + 1);
                return (first, counted.Results[0].Count);
            })
            .ConfigureAwait(false);
        long done = 0;
        while (true)
        {
            stopping.ThrowIfCancellationRequested();
            done += page.Items.Length;
            lock (gate)
            {
                foreach (KeyValue item in page.Items)
                    next.Put(item);
                // No page is on its way. So the next one is newer than these changes, and brings no deleted key back.
                changes.ApplyTo(next);
                if (read is not null && total > 0)
                    read = Math.Min(1, (double)done / total);
            }

            begun.TrySetResult();
            if (page.Rest is not { } rest)
                return;
            int limit = page.Limit;
            page = await store.Loop.RunOnLoopAsync(() => StorePage.ReadAsync(store, rest, limit)).ConfigureAwait(false);
        }
    }

    /// <summary>Receives the changes on the loop, and keeps them until they are applied.</summary>
    private sealed class Changes(ICoordinationStore store, StoreKey prefix, TimeProvider time, double excess)
        : IWatchObserver,
            IDisposable
    {
        private readonly Channel<IReadOnlyList<WatchEvent>> waiting = Channel.CreateUnbounded<
            IReadOnlyList<WatchEvent>
        >();
        private readonly Dictionary<StoreKey, (WatchEvent Change, bool WasDeleted)> last = [];
        private IWatch? watch;
        private long countedAt = time.GetTimestamp();
        private double burst = excess;

        /// <summary>Begins to watch. On the loop.</summary>
        public void Begin(long fromRevision) =>
            watch = store.Watch(new WatchRequest(KeyRange.Prefix(prefix), fromRevision), this);

        /// <summary>
        /// Waits for changes. Returns false when the watch has ended and all its changes are applied.
        /// </summary>
        public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) =>
            waiting.Reader.WaitToReadAsync(cancellationToken);

        /// <summary>
        /// Applies the changes that have come. Of several changes of a key, only the last one counts, and whether the
        /// key was deleted before. A node uses the key of a released lock again: then it is another entry of the queue.
        /// </summary>
        public void ApplyTo(KeyList list)
        {
            last.Clear();
            while (waiting.Reader.TryRead(out IReadOnlyList<WatchEvent>? changes))
            {
                for (int i = 0; i < changes.Count; i++)
                {
                    WatchEvent change = changes[i];
                    ref (WatchEvent Change, bool WasDeleted) known = ref CollectionsMarshal.GetValueRefOrAddDefault(
                        last,
                        change.Item.Key,
                        out _
                    );
                    known = (change, known.WasDeleted || change.Kind == WatchEventKind.Delete);
                }
            }

            foreach ((WatchEvent change, bool wasDeleted) in last.Values)
            {
                if (wasDeleted)
                    list.Delete(change.Item.Key);
                if (change.Kind == WatchEventKind.Put)
                    list.Put(change.Item);
            }
        }

        public void Dispose() => store.Loop.Post(static c => c.End(), this);

        void IWatchObserver.OnEvents(IReadOnlyList<WatchEvent> events, long revision)
        {
            if (events.Count == 0)
                return;
            waiting.Writer.TryWrite(events);
            double allowed = time.GetElapsedTime(countedAt).TotalSeconds * MaxChanges;
            countedAt = time.GetTimestamp();
            burst = Math.Max(0, burst - allowed) + events.Count;
            if (burst > MaxBurst)
                End();
        }

        void IWatchObserver.OnEnded(StoreException reason) => End();

        private void End()
        {
            watch?.Dispose();
            watch = null;
            waiting.Writer.TryComplete();
        }
    }
}
