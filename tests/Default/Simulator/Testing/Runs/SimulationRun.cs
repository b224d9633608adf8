using Paxtor.Testing.Tests.Runs.Checks;
using Paxtor.Testing.Tests.Runs.Faults;
using Paxtor.Testing.Tests.Runs.Workloads;

namespace Paxtor.Testing.Tests.Runs;

/// <summary>
/// One run: a cluster with clients is set going, faults happen for a while (the safety phase), then everything is put
/// right and all that was begun must come to its end within a bound (the liveness phase).
/// </summary>
internal sealed class SimulationRun
{
    /// <summary>
    /// From the end of the faults: elections, redials, sessions of dead owners that must run out one after the other,
    /// waits that must be served.
    /// </summary>
    private static readonly TimeSpan LivenessBound = TimeSpan.FromSeconds(120);

    private readonly RunState run;
    private readonly NodeKeeper keeper;
    private readonly FaultInjector faults;
    private readonly LockWorkload locks;
    private readonly StoreWorkload store;
    private readonly BulkWorkload bulk;
    private readonly WatchWorkload watches;
    private readonly SingletonWorkload singletons;
    private readonly MembershipFaults? members;
    private readonly OperatorFaults? commands;

    private SimulationRun(RunPlan plan, Action<string>? listener)
    {
        run = new RunState(plan);
        run.Simulation.Trace.Listener = listener;
        run.Cluster.DecorateStore = (node, inner) => new RecordingStore(run, node, inner);
        locks = new LockWorkload(run);
        store = new StoreWorkload(run);
        bulk = new BulkWorkload(run);
        watches = new WatchWorkload(run);
        singletons = new SingletonWorkload(run);
        keeper = new NodeKeeper(run, BeginWorkloads);
        faults = new FaultInjector(run, keeper);
        members = plan.ChangesVoters ? new MembershipFaults(run, keeper) : null;
        commands = plan.HasOperator
            ? new OperatorFaults(run.Cluster, run.Counts)
            {
                Locks =
                [
                    SingletonWorkload.Key,
                    .. Enumerable.Range(0, Math.Min(2, plan.LockKeys)).Select(RunState.LockKeyOf),
                ],
                Leave = keeper.Leave,
            }
            : null;
        run.Simulation.AfterEachEvent = CheckEach;
    }

    /// <summary>Runs one seed.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="listener">Gets every line of the trace; null for nobody.</param>
    /// <returns>What happened.</returns>
    /// <exception cref="SimulationFailure">Something went wrong, with the last lines of the trace.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null) => Execute(RunPlan.Of(seed), listener);

    /// <summary>Runs a seed in which an operator also changes the voters.</summary>
    /// <inheritdoc cref="Execute(int, Action{string}?)"/>
    public static RunResult ExecuteWithMembers(int seed, Action<string>? listener = null) =>
        Execute(RunPlan.WithMembers(seed), listener);

    /// <summary>Runs a seed in which an operator also gives commands.</summary>
    /// <inheritdoc cref="Execute(int, Action{string}?)"/>
    public static RunResult ExecuteWithOperator(int seed, Action<string>? listener = null) =>
        Execute(RunPlan.WithOperator(seed), listener);

    /// <summary>Runs a seed in which the store also denies requests.</summary>
    /// <inheritdoc cref="Execute(int, Action{string}?)"/>
    public static RunResult ExecuteWithDenials(int seed, Action<string>? listener = null) =>
        Execute(RunPlan.Of(seed), listener, denies: true);

    /// <summary>Runs one seed in which thread pools are also blocked.</summary>
    public static RunResult ExecuteWithStuckNodes(int seed, Action<string>? listener) =>
        Execute(RunPlan.Of(seed), listener, sticks: true);

    private static RunResult Execute(RunPlan plan, Action<string>? listener, bool denies = false, bool sticks = false)
    {
        SimulationRun? running = null;
        try
        {
            running = new SimulationRun(plan, listener);
            if (denies)
                DenyingStore.AddTo(running.run.Cluster, plan.SafetyPhase, running.run.Counts);
            if (sticks)
                StuckNodes.AddTo(running.run.Cluster, plan.SafetyPhase, running.run.Counts);
            running.Execute();
            return new RunResult(
                running.run.Simulation.TraceHash,
                running.run.Simulation.EventCount,
                running.run.Simulation.Now,
                running.run.Counts
            );
        }
        catch (Exception e)
        {
            throw new SimulationFailure(plan.Seed, e, running?.run.Simulation);
        }
    }

    private void Execute()
    {
        Random random = run.Simulation.CreateRandom();
        foreach (SimulatedNode node in run.Cluster.Nodes)
            run.Simulation.After(run.Plan.StartSpread * random.NextDouble(), () => keeper.Start(node));
        run.Simulation.After(run.Plan.FaultsFrom, faults.Begin);
        members?.Begin();
        commands?.Begin();
        if (run.Plan.BackupAt is { } at)
            run.Simulation.After(at, new BackupFault(run, keeper).TakeBackup);
        run.Simulation.RunFor(run.Plan.SafetyPhase);
        faults.End();
        members?.End();
        commands?.End();
        run.Finishing = true;
        Await(() => members?.IsSettled ?? true, "the voters that the operator wants");
        singletons.Finish();
        Await(() => singletons.Running == 0, "the singleton to be stopped and given up");
        Await(() => locks.Running + store.Running + bulk.Running == 0, "the workloads to finish what they had begun");

        // One that was told to leave before the end of the faults would refuse the last requests.
        Await(() => !run.Cluster.Nodes.Any(static n => n.IsLeaving), "the nodes that leave to be gone");
        foreach (SimulatedNode node in run.Cluster.Nodes.Where(static n => n.IsRunning))
        {
            for (int i = 0; i < run.Plan.LockKeys; i++)
                locks.BeginLast(node, RunState.LockKeyOf(i));
            if (run.Plan.MixesLocks)
                locks.BeginLast(node, [.. Enumerable.Range(0, run.Plan.LockKeys).Select(RunState.LockKeyOf)]);
        }

        Await(() => locks.Running == 0, "every node to own every lock once more");
        locks.BeginLeftOvers(run.Cluster.Nodes.First(static n => n.IsRunning));
        Await(() => locks.QueuesAreEmpty, "places in queues to be removed");
        Await(VotersAgree, "all voters to have applied the same");
        store.Check();
        locks.Check();
        run.Counts.Add("terms", run.Leaders.Count);
        run.Counts.Add("grants", run.Ledger.Grants);
        run.Counts.Add("singletons: tenures", singletons.Tenures);
        run.Counts.Add("leases expired", run.Leases.Expired);
        run.Counts.Add("leases ended by crash notices", run.Leases.EndedByOthers);
        run.Counts.Add("late frames", run.Cluster.Fabric.LateFrames);
        run.Counts.Add("late requests", run.Cluster.Fabric.LateRequests);
        run.Counts.Add("connections broken", run.Cluster.Fabric.Breaks);
        run.Counts.Add("faults: long turns", run.Simulation.Loops.Sum(static l => l.LongTurns));
        run.Counts.Add("faults: watches held up", run.Cluster.Fabric.WatchLags);
        run.Counts.Add("snapshot parts", run.Cluster.Fabric.SnapshotParts);
    }

    private void BeginWorkloads(SimulatedNode node)
    {
        if (run.Finishing || (node.Votes && !run.Plan.VotersWork))
            return;
        for (int i = 0; i < run.Plan.WorkersPerNode; i++)
            locks.Begin(node);
        store.Begin(node, node.Starts);
        if (run.Plan.TimePerKey > TimeSpan.Zero && node.Name == BulkWorkload.NodeName)
            bulk.Begin(node);
        watches.Begin(node);
        if (run.Plan.RunsSingleton)
            singletons.Begin(node);
    }

    private void Await(Func<bool> condition, string what)
    {
        if (!run.Simulation.RunUntil(condition, LivenessBound))
            throw new SimulationException(
                $"All faults were over {LivenessBound} ago, and a majority of the voters runs; still waiting for {what}. {members}\n{Describe()}\n{run.Ledger.Describe()}"
            );
    }

    private string Describe() =>
        string.Join(
            '\n',
            run.Cluster.Nodes.Select(static n =>
                $"{n.Name}: {(n.IsRunning ? "runs" : "does not run")} {n.Voter?.Status} {n.LockService?.Waiting} waiting, {n.LockService?.Acquisitions} places, session {n.LockService?.Sessions.State}"
            )
        );

    private bool VotersAgree() =>
        keeper
            .Probes.Where(static p => p.Node is { IsRunning: true, Voter.Raft: not null })
            .All(p => p.Applied == run.Applied.Last);

    private void CheckEach()
    {
        foreach (VoterProbe probe in keeper.Probes)
            probe.Look();
        foreach (SimulatedNode node in run.Cluster.Nodes)
        {
            run.Sessions.Look(node);
            run.Leases.Look(node);
        }
    }
}
