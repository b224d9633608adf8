namespace Paxtor.Testing.Tests.Runs.Checks;

/// <summary>
/// Checks the time-out of requests that do not wait for a quorum: they fail within 2 s when there is none. The time
/// begins with the call, or when the node saw the quorum go, if that came later. Nodes that were paused meanwhile are
/// not checked.
/// </summary>
internal sealed class NoQuorumTimeout(RunState run)
{
    /// <summary>The promise, and a turn of the loop or two.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromMilliseconds(2_050);

    private readonly Dictionary<SimulatedLoop, TimeSpan> lostAt = [];

    /// <summary>Begins to watch a node; once for each of its incarnations.</summary>
    public void Observe(SimulatedNode node)
    {
        SimulatedLoop loop = node.Loop!;
        if (!lostAt.TryAdd(loop, TimeSpan.Zero))
            return;
        node.Store!.ObserveQuorum(has =>
        {
            if (!has)
                lostAt[loop] = run.Simulation.Now;
        });
    }

    /// <summary>A request was told now that there is no quorum.</summary>
    public void Check(SimulatedNode node, TimeSpan askedAt, int pausesBefore)
    {
        SimulatedLoop loop = node.Loop!;
        if (loop.Pauses != pausesBefore || node.Store!.HasQuorum)
            return;
        TimeSpan from = askedAt > lostAt[loop] ? askedAt : lostAt[loop];
        TimeSpan took = run.Simulation.Now - from;
        if (took > Bound * (1 + (2 * run.Plan.DriftMax / 1_000_000.0)))
            throw new SimulationException(
                $"{node.Name} told of a lost quorum only {took} after it was asked or saw it go."
            );
    }
}
