using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.State;

namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// Disturbs the saves of a run. Answers get lost, and copies of a save arrive late, also after the end of the node that
/// has sent them. Other nodes deliver those.
/// </summary>
internal sealed class LateSaves(SimulatedCluster cluster, RunCounts counts)
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(30);

    private readonly Random random = cluster.Simulation.CreateRandom();
    private readonly Dictionary<string, ICoordinationStore> stores = [];
    private readonly List<(StoreKey Record, Transaction Save)> held = [];
    private readonly Dictionary<string, TimeSpan> refusedUntil = [];

    /// <summary>Whether nothing is disturbed any more. Late copies still arrive.</summary>
    public bool IsOver { get; set; }

    /// <summary>Kills a node. Some die right after they have sent a save, which then arrives late.</summary>
    public Action<SimulatedNode>? Kill { get; set; }

    /// <summary>Puts itself between a node and its store.</summary>
    public ICoordinationStore Decorate(SimulatedNode node, ICoordinationStore inner)
    {
        stores[node.Name] = inner;
        return new Store(this, node, inner);
    }

    /// <summary>Delivers the copies of a name that wait for the moment at which they would do the most harm.</summary>
    public void Release(LockKey name) => ReleaseRecord(StateKeys.OfName(name));

    /// <summary>
    /// Delivers the copies of a record that wait for the moment at which they would do the most harm.
    /// </summary>
    public void ReleaseRecord(StoreKey record)
    {
        foreach ((_, Transaction save) in held.Where(h => h.Record == record).ToArray())
            Deliver(save);
        held.RemoveAll(h => h.Record == record);
    }

    private void Deliver(Transaction save)
    {
        if (cluster.Nodes.FirstOrDefault(static n => n is { IsRunning: true, IsLeaving: false }) is not { } node)
            return;
        counts.Add("late copies of saves");
        ICoordinationStore store = stores[node.Name];
        node.Loop!.Post(
            static s => LoopTasks.Run(s.Loop, SendAsync(s.Store, s.Save)),
            (node.Loop, Store: store, Save: save)
        );
    }

    private static async ValueTask SendAsync(ICoordinationStore store, Transaction save)
    {
        try
        {
            await store.CommitAsync(save).ConfigureAwait(false);
        }
        catch (StoreException)
        {
            // No process waits for a late copy.
        }
    }

    private async ValueTask<TransactionResult> CommitAsync(
        SimulatedNode node,
        ICoordinationStore inner,
        Transaction transaction
    )
    {
        if (IsOver || Saved(transaction) is not { } record)
            return await inner.CommitAsync(transaction).ConfigureAwait(false);
        if (cluster.Simulation.Now < refusedUntil.GetValueOrDefault(node.Name))
            throw new NoQuorumException("The run refuses the saves of this node for some time.");
        // A copy of the first save compares that there is no record. So it waits for a deletion.
        bool isFirst = transaction.Compares.Any(static c => c.Number == 0);
        switch (random.Next(isFirst ? 8 : 24))
        {
            case 0:
                counts.Add("answers to saves lost");
                await inner.CommitAsync(transaction).ConfigureAwait(false);
                throw new OutcomeUnknownException("The run has lost the answer.");
            case 1:
                Keep(record, transaction, isFirst || random.Next(2) == 0);
                if (!node.Votes && random.Next(3) == 0)
                    cluster.Simulation.After(TimeSpan.Zero, () => Kill?.Invoke(node));
                throw new OutcomeUnknownException("The run has delayed the request.");
            case 2:
                // Not when the store says that the request did nothing.
                TransactionResult result = await inner.CommitAsync(transaction).ConfigureAwait(false);
                Keep(record, transaction, isFirst || random.Next(2) == 0);
                return result;
            case 3:
                refusedUntil[node.Name] = cluster.Simulation.Now + (random.NextDouble() * TimeSpan.FromSeconds(4));
                throw new NoQuorumException("The run refuses it.");
            default:
                return await inner.CommitAsync(transaction).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps a copy, to deliver it at the worst moment, or some time later.</summary>
    private void Keep(StoreKey record, Transaction save, bool untilWorst)
    {
        if (untilWorst)
        {
            held.Add((record, save));
            return;
        }

        double share = random.NextDouble();
        cluster.Simulation.After(LongestDelay * (share * share * share), () => Deliver(save));
    }

    /// <summary>Returns the record that a transaction puts; null for none.</summary>
    private static StoreKey? Saved(Transaction transaction)
    {
        foreach (Operation operation in transaction.Then)
        {
            StoreKey key = operation.Range.Start;
            if (
                operation.Kind == OperationKind.Put
                && (
                    key.Span.StartsWith(StateKeys.Names.Span)
                    || key.Span.StartsWith(StateKeys.Singletons.Span)
                    || key.Span.StartsWith(JobKeys.Records.Span)
                )
            )
                return key;
        }

        return null;
    }

    private sealed class Store(LateSaves saves, SimulatedNode node, ICoordinationStore inner) : ICoordinationStore
    {
        public EventLoop Loop => inner.Loop;

        public StoreLimits Limits => inner.Limits;

        public bool HasQuorum => inner.HasQuorum;

        public IDisposable ObserveQuorum(Action<bool> observer) => inner.ObserveQuorum(observer);

        public ValueTask<TransactionResult> CommitAsync(Transaction transaction) =>
            saves.CommitAsync(node, inner, transaction);

        public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
            inner.GrantLeaseAsync(lease, timeToLive);

        public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => inner.KeepAliveAsync(lease);

        public ValueTask RevokeLeaseAsync(LeaseId lease) => inner.RevokeLeaseAsync(lease);

        public IWatch Watch(WatchRequest request, IWatchObserver observer) => inner.Watch(request, observer);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
