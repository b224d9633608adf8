using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Testing.Tests.Runs.Faults;

/// <summary>A store whose operator takes away the node's right to write, or all its rights, and gives them back.</summary>
internal sealed class DenyingStore(ICoordinationStore inner, Func<bool, bool> denies) : ICoordinationStore
{
    public EventLoop Loop => inner.Loop;

    public StoreLimits Limits => inner.Limits;

    public bool HasQuorum => inner.HasQuorum;

    /// <summary>Denies the requests of each node at times, until the given time of the simulation.</summary>
    public static void AddTo(SimulatedCluster cluster, TimeSpan until, RunCounts counts)
    {
        Simulation simulation = cluster.Simulation;
        Random random = simulation.CreateRandom();
        Func<SimulatedNode, ICoordinationStore, ICoordinationStore> decorate = cluster.DecorateStore;
        cluster.DecorateStore = (node, store) =>
        {
            (TimeSpan changeAt, int state) = (TimeSpan.Zero, 0);
            return new DenyingStore(decorate(node, store), Denies);

            bool Denies(bool writes)
            {
                if (simulation.Now >= changeAt)
                {
                    // Most denials are shorter than a session, so that they meet the node in the middle of its work.
                    state = state == 0 && changeAt > TimeSpan.Zero ? random.Next(1, 3) : 0;
                    changeAt =
                        simulation.Now + TimeSpan.FromSeconds(8 * Math.Pow(random.NextDouble(), state == 0 ? 1 : 4));
                }

                bool isDenied = simulation.Now < until && (state == 2 || (state == 1 && writes));
                if (isDenied)
                    counts.Add("faults: denials");
                return isDenied;
            }
        };
    }

    public IDisposable ObserveQuorum(Action<bool> observer) => inner.ObserveQuorum(observer);

    public ValueTask<TransactionResult> CommitAsync(Transaction transaction) =>
        denies(!transaction.IsReadOnly)
            ? ValueTask.FromException<TransactionResult>(Denial())
            : inner.CommitAsync(transaction);

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        denies(false) ? ValueTask.FromException<TimeSpan>(Denial()) : inner.GrantLeaseAsync(lease, timeToLive);

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) =>
        denies(false) ? ValueTask.FromException<TimeSpan>(Denial()) : inner.KeepAliveAsync(lease);

    public ValueTask RevokeLeaseAsync(LeaseId lease) =>
        denies(true) ? ValueTask.FromException(Denial()) : inner.RevokeLeaseAsync(lease);

    public IWatch Watch(WatchRequest request, IWatchObserver observer) => inner.Watch(request, observer);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private static PermissionDeniedException Denial() => new("The run denies it.");
}
