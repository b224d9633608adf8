using Paxtor.Coordination;
using Paxtor.Loop;
using Paxtor.Sessions;

namespace Paxtor.Testing.Tests.Runs.Faults;

/// <summary>
/// An operator who raises the tokens, releases locks, moves names and shuts nodes down, at random moments and from any
/// node.
/// </summary>
/// <param name="cluster">The cluster. Its nodes have processes, which commands need.</param>
/// <param name="counts">Counts what happened.</param>
internal sealed class OperatorFaults(SimulatedCluster cluster, RunCounts counts)
{
    private readonly Random random = cluster.Simulation.CreateRandom();
    private bool ended;

    /// <summary>The locks whose owners and waiters are released.</summary>
    public IReadOnlyList<LockKey> Locks { get; init; } = [];

    /// <summary>Shuts a node down gracefully, and starts it again later.</summary>
    public required Action<SimulatedNode> Leave { get; init; }

    public void Begin() => cluster.Simulation.After(TimeSpan.FromMilliseconds(random.Next(200, 6_000)), () =>
        {
            if (ended)
                return;
            if (AnyNode() is { IsRunning: true, IsLeaving: false } node)
                node.Loop!.Post(
                    static s => LoopTasks.Run(s.Node.Loop!, s.Self.ActAsync(s.Node)),
                    (Self: this, Node: node)
                );
            Begin();
        });

    public void End() => ended = true;

    private SimulatedNode AnyNode() => cluster.Nodes[random.Next(cluster.Nodes.Count)];

    private async ValueTask ActAsync(SimulatedNode by)
    {
        // The node may have been paused since.
        if (ended)
            return;
        try
        {
            switch (random.Next(8))
            {
                case < 2:
                    TokenState tokens = await TokenState.ReadAsync(by.Store!).ConfigureAwait(false);
                    await TokenState.RaiseAsync(by.Store!, tokens.Highest + 1_000_000).ConfigureAwait(false);
                    counts.Add("operator: tokens raised");
                    break;
                case < 6 when Locks.Count > 0:
                    await ReleaseAsync(by, Locks[random.Next(Locks.Count)]).ConfigureAwait(false);
                    break;
                case < 5:
                    int moved = await by.Commands!.MoveNamesAsync(AnyNode().Name).ConfigureAwait(false);
                    counts.Add("operator: names moved", moved);
                    break;
                case 5:
                    await by.Commands!.TakeNamesAsync(AnyNode().Name).ConfigureAwait(false);
                    break;
                default:
                    counts.Add("operator: nodes shut down");
                    Leave(by);
                    break;
            }
        }
        catch (Exception e) when (e is PaxtorException or StoreException or TimeoutException or ObjectDisposedException)
        {
            counts.Add($"operator: {e.GetType().Name}");
        }
    }

    private async ValueTask ReleaseAsync(SimulatedNode by, LockKey key)
    {
        IReadOnlyList<LockQueueEntry> queue = await by.LockService!.GetQueueAsync(key).ConfigureAwait(false);
        if (queue.Count == 0 || ended)
            return;
        long token = queue[random.Next(3) == 0 ? random.Next(queue.Count) : 0].Token;
        if (await by.Commands!.ReleaseLockAsync(key, token).ConfigureAwait(false))
            counts.Add("operator: locks released");
    }
}
