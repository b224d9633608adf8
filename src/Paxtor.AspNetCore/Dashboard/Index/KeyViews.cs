using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Names;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// The lists of all locks and names of the cluster, for a page that shows some rows of them. They are read when the
/// first member is used, and dropped when none was used for <see cref="IdleTime"/>. Thread-safe.
/// </summary>
/// <remarks>
/// The store's byte order means nothing to people, and a scroll bar needs positions. So the sorted texts of all keys
/// are kept in memory, and only the rows in view are read from the store.
/// </remarks>
internal sealed class KeyViews(PaxtorNode node, TimeProvider time) : IDisposable
{
    /// <summary>How long the lists are kept after their last use.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of entries that are read of each queue for a row. Up to 16, a voter need not sort the whole queue.
    /// </summary>
    private const int RowEntries = 16;

    /// <summary>The number of entries that are read for the details of a lock.</summary>
    private const int DetailEntries = 1_000;

    private static readonly IndexState Unread = new(0, 0, 0, 0, false, null);

    private readonly Lock gate = new();
    private Task<Lists>? opening;
    private Lists? lists;

    /// <summary>Drops the lists when they are idle. Null exactly while they are closed.</summary>
    private ITimer? timer;
    private long usedAt;

    /// <summary>The state of the list of locks.</summary>
    public IndexState Locks => Now?.Locks.State ?? Unread;

    /// <summary>The state of the list of names.</summary>
    public IndexState Names => Now?.Names.State ?? Unread;

    /// <summary>
    /// The deadlocks of the cluster, as far as they are among the first <see cref="WaitingLocks.MaxLocks"/> locks for
    /// which requests wait.
    /// </summary>
    public IReadOnlyList<DeadlockRow> Deadlocks => [.. Now?.Waiting.Graph.Deadlocks.Select(LockReader.Row) ?? []];

    /// <summary>The number of locks and names that each node owns.</summary>
    public IReadOnlyDictionary<string, (int Locks, int Names)> ByNode
    {
        get
        {
            Dictionary<string, (int Locks, int Names)> counts = [];
            if (Now is not { } now)
                return counts;
            foreach ((string owner, int entries) in now.Locks.Read(Owners))
                counts[owner] = (counts.GetValueOrDefault(owner).Locks + entries, 0);
            foreach ((string owner, int entries) in now.Names.Read(Owners))
                counts[owner] = (
                    counts.GetValueOrDefault(owner).Locks,
                    counts.GetValueOrDefault(owner).Names + entries
                );
            return counts;
        }
    }

    /// <summary>Whether the lists follow the store.</summary>
    public bool IsOpen => Volatile.Read(ref timer) is not null;

    /// <summary>The lists, if they are there. Otherwise begins to read them.</summary>
    private Lists? Now
    {
        get
        {
            lock (gate)
            {
                _ = UseAsync();
                return lists;
            }
        }
    }

    /// <summary>
    /// Reads rows of the list of locks, as they are now. A lock that was just released may have a row without owners.
    /// </summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async Task<LockRows> GetLocksAsync(RowQuery query, CancellationToken cancellationToken)
    {
        Lists now = await UseAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        (int total, int offset, Entry[] entries) = await FindAsync(now.Locks, query, cancellationToken)
            .ConfigureAwait(false);
        LockKey[] keys = Array.ConvertAll(entries, static e => LockKey.Parse(e.Key));
        List<(LockQueue Queue, int Count)> queues = await ReadAsync(
                store => LockReader.ReadAsync(store, keys, RowEntries),
                cancellationToken
            )
            .ConfigureAwait(false);
        LockGraph graph = now.Waiting.Graph;
        return new LockRows(
            total,
            offset,
            [.. queues.Select(q => LockReader.Row(q.Queue, q.Count, graph, LockRow.MaxShown))]
        );
    }

    /// <summary>
    /// Reads a lock with the first <see cref="DetailEntries"/> entries of its queue. Null when it has no owner.
    /// </summary>
    /// <exception cref="FormatException">The text is not that of a key.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async Task<LockRow?> GetLockAsync(string key, CancellationToken cancellationToken)
    {
        LockKey[] keys = [LockKey.Parse(key)];
        (LockQueue queue, int count) = (
            await ReadAsync(store => LockReader.ReadAsync(store, keys, DetailEntries), cancellationToken)
                .ConfigureAwait(false)
        )[0];
        return count == 0
            ? null
            : LockReader.Row(queue, count, Now?.Waiting.Graph ?? new LockGraph([queue]), DetailEntries);
    }

    /// <summary>
    /// Reads rows of the list of names, as they are now. A name that has just ended may have a row without a class.
    /// </summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async Task<NameRows> GetNamesAsync(RowQuery query, CancellationToken cancellationToken)
    {
        Lists now = await UseAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        (int total, int offset, Entry[] entries) = await FindAsync(now.Names, query, cancellationToken)
            .ConfigureAwait(false);
        (LockKey, NameRestart)[] names = Array.ConvertAll(entries, static e =>
            (LockKey.Parse(e.Key), e.Kind == NameList.Permanent ? NameRestart.Permanent : NameRestart.Temporary)
        );
        return new NameRows(
            total,
            offset,
            await ReadAsync(store => NameReader.ReadAsync(store, names), cancellationToken).ConfigureAwait(false)
        );
    }

    /// <summary>Reads a name. Null when it does not exist.</summary>
    /// <exception cref="FormatException">The text is not that of a key.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public async Task<NameRow?> GetNameAsync(string key, CancellationToken cancellationToken)
    {
        LockKey name = LockKey.Parse(key);
        (LockKey, NameRestart)[] names = [(name, NameRestart.Permanent), (name, NameRestart.Temporary)];
        List<NameRow> rows = await ReadAsync(store => NameReader.ReadAsync(store, names), cancellationToken)
            .ConfigureAwait(false);
        return rows.Find(static r => r.Class.Length > 0);
    }

    public void Dispose()
    {
        lock (gate)
            Drop();
    }

    private static List<(string Node, int Entries)> Owners(KeyList list) =>
        [.. list.Sessions.Where(static s => s.Entries > 0).Select(static s => (s.Node, s.Entries))];

    private static async Task<(int Total, int Offset, Entry[] Entries)> FindAsync(
        LiveIndex index,
        RowQuery query,
        CancellationToken cancellationToken
    )
    {
        await index.Begun.WaitAsync(cancellationToken).ConfigureAwait(false);
        return await index
            .ReadAsync(
                list =>
                {
                    SortedEntries found = list.Find(ListFilter.Of(query));
                    int offset = Math.Clamp(query.Offset, 0, found.Count);
                    return (found.Count, offset, found.Read(offset, Math.Min(query.Count, RowQuery.MaxRows)));
                },
                cancellationToken
            )
            .ConfigureAwait(false);
    }

    private Task<T> ReadAsync<T>(
        [OnLoop] Func<ICoordinationStore, ValueTask<T>> read,
        CancellationToken cancellationToken
    ) => node.OnStoreAsync(read).WaitAsync(cancellationToken);

    private Task<Lists> UseAsync()
    {
        lock (gate)
        {
            usedAt = time.GetTimestamp();
            if (opening is { IsFaulted: false })
                return opening;
            using (ExecutionContext.SuppressFlow())
                timer ??= time.CreateTimer(_ => DropUnused(), null, IdleTime / 3, IdleTime / 3);
            return opening = OpenAsync();
        }
    }

    private async Task<Lists> OpenAsync()
    {
        Lists made = await node.OnStoreAsync(store => ValueTask.FromResult(new Lists(store, time)))
            .ConfigureAwait(false);
        lock (gate)
        {
            lists?.Dispose();
            lists = made;
            // They may have been dropped meanwhile.
            if (!IsOpen)
                Drop();
        }

        return made;
    }

    private void DropUnused()
    {
        lock (gate)
        {
            if (time.GetElapsedTime(usedAt) >= IdleTime)
                Drop();
        }
    }

    private void Drop()
    {
        timer?.Dispose();
        timer = null;
        lists?.Dispose();
        lists = null;
        opening = null;
    }

    private sealed class Lists : IDisposable
    {
        public Lists(ICoordinationStore store, TimeProvider time)
        {
            Locks = new LiveIndex(store, LockQueueKeys.All, static () => new LockList(), time);
            Names = new LiveIndex(store, NameKeys.All, static () => new NameList(), time);
            Waiting = new WaitingLocks(store, Locks, time);
        }

        public LiveIndex Locks { get; }

        public LiveIndex Names { get; }

        public WaitingLocks Waiting { get; }

        public void Dispose()
        {
            Waiting.Dispose();
            Locks.Dispose();
            Names.Dispose();
        }
    }
}
