using Paxtor.Coordination;
using Paxtor.Testing;
using Paxtor.Tests.Stores;

namespace Paxtor.Tests.Fakes;

/// <summary>
/// What a perfect quorum would answer, shared by all nodes of a test: the oracle, with leases that expire and a history
/// for watches.
/// </summary>
internal sealed class FakeData(Simulation simulation)
{
    private readonly StoreOracle store = new();
    private readonly Dictionary<LeaseId, (TimeSpan TimeToLive, TimeSpan End)> leases = [];
    private long published = 1;

    public long Revision => store.Revision;

    /// <summary>Changes up to here are not kept.</summary>
    public long Compacted { get; set; }

    public Action? Changed { get; set; }

    public IEnumerable<KeyValue> All => store.Keys.Values;

    public IEnumerable<LeaseId> Leases => leases.Keys.OrderBy(static l => l.Value);

    /// <summary>All changes, in the order of their revisions.</summary>
    public List<WatchEvent> History => store.Events;

    public KeyValue[] In(KeyRange range) => store.InRange(range);

    public TransactionResult Commit(Transaction transaction)
    {
        object result = store.Commit(transaction);
        if (result is StoreException error)
            throw error;
        Publish();
        return (TransactionResult)result;
    }

    public TimeSpan Grant(LeaseId lease, TimeSpan timeToLive) =>
        store.Grant(lease) is { } error ? throw error : Extend(lease, timeToLive);

    public TimeSpan KeepAlive(LeaseId lease) =>
        leases.TryGetValue(lease, out (TimeSpan TimeToLive, TimeSpan End) granted)
            ? Extend(lease, granted.TimeToLive)
            : throw new LeaseNotFoundException(lease);

    public void Revoke(LeaseId lease)
    {
        if (store.End(lease) is { } error)
            throw error;
        leases.Remove(lease);
        Publish();
    }

    private TimeSpan Extend(LeaseId lease, TimeSpan timeToLive)
    {
        leases[lease] = (timeToLive, simulation.Now + timeToLive);
        simulation.After(timeToLive, () =>
        {
            if (leases.ContainsKey(lease) && leases[lease].End <= simulation.Now)
                Revoke(lease);
        });
        return timeToLive;
    }

    private void Publish()
    {
        if (published == Revision)
            return;
        published = Revision;
        Changed?.Invoke();
    }
}
