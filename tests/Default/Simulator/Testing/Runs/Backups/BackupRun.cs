using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Testing.Tests.Runs.Faults;
using Paxtor.Testing.Tests.Runs.JobQueues;

namespace Paxtor.Testing.Tests.Runs.Backups;

/// <summary>
/// One run in which all nodes change records and take backups, under the faults of <see cref="SimulationRun"/>. Then
/// the faults stop, but the changes do not, and each node must complete a backup.
/// </summary>
internal sealed class BackupRun
{
    private const int Keys = 200;

    private static readonly TimeSpan LivenessBound = TimeSpan.FromSeconds(120);

    private readonly RunState run;
    private readonly Random random;
    private readonly NodeKeeper keeper;
    private readonly StoreMoments moments;

    /// <summary>The incarnations of nodes that have completed a backup since the faults stopped.</summary>
    private readonly HashSet<SimulatedLoop> finished = [];

    private BackupRun(int seed, Action<string>? listener)
    {
        RunPlan plan = RunPlan.Of(seed);
        run = new RunState(
            plan with
            {
                Cluster = plan.Cluster with { Voters = 3 },
                SafetyPhase = plan.SafetyPhase * 0.75,
                TimePerKey = TimeSpan.Zero,
                SnapshotChunkBytes = 256 << (seed % 4), // This is also the size of a backup's pages.
            }
        );
        run.Simulation.Trace.Listener = listener;
        random = run.Simulation.CreateRandom();
        keeper = new NodeKeeper(run, Begin);
        moments = new StoreMoments(run);

        // Instead of the keeper's probes, which expect each revision to change a watched key.
        run.Cluster.OnVoterMade = (_, voter) => voter.Applied = (_, _) => moments.Look(voter.Machine);
        run.Cluster.OnNodeFailed += OnNodeFailed;
    }

    private ulong Term => run.Cluster.Nodes.Max(static node => node.Voter?.Raft?.Term ?? 0);

    /// <exception cref="SimulationFailure">A check has failed.</exception>
    public static RunResult Execute(int seed, Action<string>? listener)
    {
        BackupRun backups = new(seed, listener);
        Simulation simulation = backups.run.Simulation;
        try
        {
            backups.Execute();
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, backups.run.Counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, simulation, nameof(BackupSeedsTests));
        }
    }

    private void Execute()
    {
        FaultInjector faults = new(run, keeper);
        foreach (SimulatedNode node in run.Cluster.Nodes)
            keeper.Start(node);
        run.Simulation.After(run.Plan.FaultsFrom, faults.Begin);
        run.Simulation.RunFor(run.Plan.SafetyPhase);
        faults.End();
        run.Finishing = true;
        if (!run.Simulation.RunUntil(HaveAllFinished, LivenessBound))
            throw run.Fail($"All faults were over {LivenessBound} ago, and a node has still not completed a backup.");

        bool HaveAllFinished() => run.Cluster.Nodes.All(node => !node.IsRunning || finished.Contains(node.Loop!));
    }

    private void OnNodeFailed(SimulatedNode node, Exception error)
    {
        if (error is not IOException)
            run.Fail($"{node.Name} has ended, and not because of its disk: {error}");
    }

    private void Begin(SimulatedNode node)
    {
        run.Follow(RepeatAsync(node.Loop!, longestPause: 150, store: node.Store!, ChangeAsync));
        run.Follow(RepeatAsync(node.Loop!, longestPause: 2_000, store: node.Store!, BackUpAsync));
    }

    private async Task RepeatAsync(
        SimulatedLoop loop,
        int longestPause,
        ICoordinationStore store,
        Func<ICoordinationStore, Task> action
    )
    {
        while (loop.IsAlive)
        {
            await RunState.Pause(loop, TimeSpan.FromMilliseconds(random.Next(1, longestPause))).ConfigureAwait(false);
            try
            {
                await action(store).ConfigureAwait(false);
            }
            catch (Exception e)
                when (e is LimitReachedException || (e is StoreException error && RunState.IsOutage(error)))
            {
                run.Counts.Add("requests that failed");
            }
        }
    }

    /// <summary>Writes, deletes, or replaces a record by another, as a job does that enqueues the next.</summary>
    private Task ChangeAsync(ICoordinationStore store)
    {
        int number = random.Next(Keys);
        Operation put = Operation.Put(KeyOf(number), BitConverter.GetBytes(random.Next()));
        Operation delete = Operation.Delete(KeyOf((number + random.Next(1, Keys)) % Keys));
        Transaction change = random.Next(4) switch
        {
            0 => Transaction.Of(put),
            1 => Transaction.Of(delete),
            _ => Transaction.Of(put, delete),
        };
        return store.CommitAsync(change).AsTask();
    }

    /// <summary>On both sides of the sessions, so that a scan reads them in separate requests.</summary>
    private static StoreKey KeyOf(int number) =>
        number % 2 == 0 ? StoreKey.FromText($"paxtor/names/{number}") : StateKeys.OfName(number);

    private async Task BackUpAsync(ICoordinationStore store)
    {
        (long begunAt, ulong term) = (moments.Latest, Term);
        bool isAfterFaults = run.Finishing;
        bool scans = random.Next(4) == 0;
        StoreReading backup = await StoreReading
            .ReadAsync(scans ? new OtherEngine(store) : store, onWait: null, CancellationToken.None)
            .ConfigureAwait(false);
        if (backup.IsOneMoment)
            moments.Check(backup, begunAt);
        if (scans)
        {
            run.Counts.Add(backup.IsOneMoment ? "scans of one moment" : "scans of mixed moments");
            return;
        }

        if (!backup.IsOneMoment)
            run.Fail("A backup of current voters does not claim to be one moment.");
        if (moments.Latest > backup.Revision)
            run.Counts.Add("backups of a changing store");
        if (Term > term)
            run.Counts.Add("backups across a leader change");
        if (isAfterFaults)
            finished.Add((SimulatedLoop)store.Loop);
    }

    /// <summary>Hides the embedded quorum, so that it is read like another engine.</summary>
    private sealed class OtherEngine(ICoordinationStore inner) : StoreDecorator(inner)
    {
        protected override ValueTask<TransactionResult> InterceptAsync(Transaction transaction) =>
            Inner.CommitAsync(transaction);
    }
}
