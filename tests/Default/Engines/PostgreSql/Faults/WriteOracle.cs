using System.Collections.Concurrent;
using Paxtor.Coordination;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>
/// Writes a new key each time, directly to the stores of nodes. Checks that an acknowledged write has happened once and
/// a refused one never, and that watches report each write once and in order.
/// </summary>
internal sealed class WriteOracle(string prefix = "oracle/")
{
    private readonly KeyRange all = KeyRange.Prefix(StoreKey.FromText(prefix));

    /// <summary>The revision of each acknowledged write, and null for each refused one.</summary>
    private readonly ConcurrentDictionary<StoreKey, long?> outcomes = [];
    private readonly List<Observer> observers = [];
    private int writes;

    public async Task WatchAsync(PaxtorNode node)
    {
        TransactionResult now = await ReadAsync(node);
        Observer observer = await node.OnStoreAsync(store => new ValueTask<Observer>(
            new Observer(store, all, now.Revision + 1)
        ));
        observers.Add(observer);
    }

    /// <returns>Whether the write was acknowledged.</returns>
    public Task<bool> WriteAsync(PaxtorNode node)
    {
        StoreKey key = all.Start.Append($"{Interlocked.Increment(ref writes)}");
        return node.OnStoreAsync(async store =>
        {
            try
            {
                outcomes[key] = (await store.CommitAsync(Transaction.Of(Operation.Put(key, new byte[1])))).Revision;
                return true;
            }
            catch (NoQuorumException)
            {
                outcomes[key] = null;
                return false;
            }
            catch (OutcomeUnknownException)
            {
                return false;
            }
        });
    }

    public async Task CheckAsync(PaxtorNode node)
    {
        KeyValue[] stored = (await ReadAsync(node)).Results[0].Items;
        Assert.All(stored, static item => Assert.True(item.Version == 1, $"{item.Key} was written twice."));
        Dictionary<StoreKey, long?> revisions = stored.ToDictionary(
            static i => i.Key,
            static i => (long?)i.ModRevision
        );
        foreach ((StoreKey key, long? told) in outcomes)
        {
            long? found = revisions.GetValueOrDefault(key);
            Assert.True(
                told == found,
                $"The write of {key} was {(told is null ? "refused" : $"acknowledged at {told}")}, but the store has it at '{found}'."
            );
        }

        foreach (Observer observer in observers)
        {
            long last = stored[^1].ModRevision;
            await Wait.UntilAsync(
                () => observer.End is not null || observer.Seen.Contains(last) || observer.HasSkipped(last),
                () => $"revision {last} in a watch that is at {observer.Seen.LastOrDefault()}"
            );
            Assert.Null(observer.End);
            Assert.Equal(
                stored.Select(static i => i.ModRevision).Where(r => !observer.HasSkipped(r)),
                observer.Seen.Where(r => r <= last)
            );
        }
    }

    private Task<TransactionResult> ReadAsync(PaxtorNode node) =>
        Wait.RetryAsync(
            () =>
                node.OnStoreAsync(store =>
                    store.CommitAsync(Transaction.Of(Operation.Get(all, SortTarget.ModRevision)))
                ),
            static e => e is QuorumUnavailableException
        );

    /// <summary>Watches on after a compaction, which a restart of the server causes.</summary>
    private sealed class Observer : IWatchObserver
    {
        private readonly ConcurrentQueue<CompactedException> skipped = [];
        private readonly Action<long> watchFrom;

        public Observer(ICoordinationStore store, KeyRange range, long first)
        {
            watchFrom = revision => store.Watch(new WatchRequest(range, revision), this);
            watchFrom(first);
        }

        public ConcurrentQueue<long> Seen { get; } = [];

        public StoreException? End { get; private set; }

        public bool HasSkipped(long revision) =>
            skipped.Any(s => revision >= s.RequestedRevision && revision <= s.CompactedRevision);

        public void OnEvents(IReadOnlyList<WatchEvent> events, long revision)
        {
            foreach (WatchEvent change in events)
                Seen.Enqueue(change.Item.ModRevision);
        }

        public void OnEnded(StoreException reason)
        {
            if (reason is not CompactedException compacted)
            {
                End = reason;
                return;
            }

            skipped.Enqueue(compacted);
            watchFrom(compacted.CompactedRevision + 1);
        }
    }
}
