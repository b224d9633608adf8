using Paxtor.JobQueues;
using Paxtor.Testing.Tests.Runs.Faults;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>
/// One run of a job queue. It works under the faults of <see cref="SimulationRun"/>, and then with a healthy store,
/// where its delays are checked too. Finally it drains, and one key floods it.
/// </summary>
internal sealed class JobQueueRun
{
    /// <summary>It has no workers, and so does not know the limit per key.</summary>
    private const string Producer = "c1@sim";
    private const int FloodJobs = 40;

    private static readonly TimeSpan TimedPhase = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LivenessBound = TimeSpan.FromSeconds(180);

    private readonly RunState run;
    private readonly Random random;
    private readonly NodeKeeper keeper;
    private readonly RequestLedger requests;
    private readonly QueueAudit audit;
    private readonly QueueConsistency consistency;
    private readonly QueueWorkload workload;
    private readonly List<QueueNode> nodes = [];

    private JobQueueRun(int seed, Action<string>? listener)
    {
        RunPlan plan = RunPlan.Of(seed);
        SimulatedClusterOptions cluster = plan.Cluster with
        {
            Voters = 3,
            Clients = plan.Cluster.Clients + 1,
            HasActors = true,
            // Some attempts are meant to outlive their session.
            OnLost = OnLost.Fence,
        };
        plan = plan with { Cluster = cluster, SafetyPhase = plan.SafetyPhase * 0.75, TimePerKey = TimeSpan.Zero };
        run = new RunState(plan);
        run.Simulation.Trace.Listener = listener;
        random = run.Simulation.CreateRandom();
        keeper = new NodeKeeper(run, Begin);
        requests = new RequestLedger(run);
        audit = new QueueAudit(run, requests, limit: random.Next(2) == 0 ? 1 : 3);
        consistency = new QueueConsistency(run, audit);
        workload = new QueueWorkload(run, requests, audit, consistency);

        // Instead of the keeper's probes, which expect each revision to change a watched key.
        run.Cluster.OnVoterMade = (_, voter) => voter.Applied = (_, _) => audit.Look(voter.Machine);
        run.Cluster.OnNodeFailed += OnNodeFailed;
        int operations = seed % 3 == 0 ? 24 : 128; // With few, batches must often be split.
        run.Cluster.DecorateStore = (node, store) =>
            new UnsteadyStore(run, store)
            {
                Limits = store.Limits with { MaxOperations = operations, RewritesPerKey = RewritesOf(seed) },
            };
        if (seed % 5 == 0)
            DenyingStore.AddTo(run.Cluster, plan.SafetyPhase, run.Counts);
        if (seed % 5 == 3)
            StuckNodes.AddTo(run.Cluster, plan.SafetyPhase, run.Counts);
    }

    /// <exception cref="SimulationFailure">A check has failed.</exception>
    public static RunResult Execute(int seed, Action<string>? listener)
    {
        JobQueueRun queue = new(seed, listener);
        Simulation simulation = queue.run.Simulation;
        try
        {
            queue.WorkUnderFaults();
            queue.WorkPromptly();
            queue.Drain();
            queue.Flood();
            queue.Drain();
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, queue.run.Counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, simulation, nameof(JobQueueSeedsTests));
        }
    }

    /// <summary>In every other run, keys are renamed as on PostgreSQL.</summary>
    private static int? RewritesOf(int seed) => seed % 2 == 0 ? null : 1 + (seed / 2 % 3);

    private void Begin(SimulatedNode node)
    {
        if (node.Votes && !(run.Plan.VotersWork && node == run.Cluster.Nodes[0]))
            return;
        SetClock(node);
        nodes.Add(new QueueNode(run, requests, audit, node, node.Name == Producer ? 0 : random.Next(1, 6)));
    }

    /// <summary>Sets a wall clock, with a skew of up to 2 s.</summary>
    private void SetClock(SimulatedNode node)
    {
        // After the faults it is a month later, so the jobs that a wrong clock has scheduled are due.
        DateTimeOffset start = new(2030, run.Finishing ? 2 : 1, 1, 0, 0, 0, TimeSpan.Zero);
        DateTimeOffset time = start + run.Simulation.Now + TimeSpan.FromSeconds(2 * random.NextDouble());
        node.Clock.SetWallClock(time - node.Clock.GetUtcNow());
        if (run.Finishing)
            node.Clock.SetDrift(0);
    }

    private void OnNodeFailed(SimulatedNode node, Exception error)
    {
        if (error is not IOException)
            run.Fail($"{node.Name} has ended, and not because of its disk: {error}");
    }

    private void WorkUnderFaults()
    {
        FaultInjector faults = new(run, keeper);
        foreach (SimulatedNode node in run.Cluster.Nodes)
            keeper.Start(node);
        run.Simulation.After(run.Plan.FaultsFrom, faults.Begin);
        Work(run.Plan.SafetyPhase);
        run.Finishing = true;
        faults.End();
        foreach (QueueNode node in nodes.Where(static node => node.Loop.IsAlive))
            SetClock(node.Node);

        // Some faults have scheduled a partition or a restart, and connections take a while to recover.
        run.Simulation.RunFor(TimeSpan.FromSeconds(3));
        run.Cluster.Heal();
        foreach (SimulatedNode node in run.Cluster.Nodes)
            run.Cluster.Fabric.HostOf(node.Name).RequestsToBreak = 0;
        run.Simulation.RunFor(TimeSpan.FromSeconds(12));
    }

    private void WorkPromptly()
    {
        new Promptness(run, audit, nodes).Watch();
        Work(TimedPhase);
    }

    /// <summary>Sends requests in bursts: races need several at once, and a missed signal needs silence.</summary>
    private void Work(TimeSpan span)
    {
        TimeSpan end = run.Simulation.Now + span;
        while (run.Simulation.Now < end)
        {
            string key = $"key{random.Next(4)}";
            for (int senders = random.Next(1, 5); senders > 0; senders--)
                run.Simulation.After(TimeSpan.FromMilliseconds(random.Next(150)), () => Send(key));
            if (random.Next(run.Finishing ? 3 : 4) == 0)
                run.Simulation.After(TimeSpan.FromMilliseconds(random.Next(200)), DisturbWorker);
            run.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(200, 1_500)));
            consistency.CheckStore();
        }
    }

    private void Send(string key)
    {
        QueueNode? node = AnyNode(static _ => true);
        for (int count = random.Next(4) == 0 ? 5 : 1; count > 0; count--)
            node?.Post(() => workload.ActAsync(node, key));
    }

    private void DisturbWorker()
    {
        QueueNode? node = AnyNode(static node => node.Handling.Count > 0 && !node.Node.Votes);
        if (node is null)
            return;
        if (random.Next(3) == 0)
        {
            node.Post(() => LeaveAsync(node));
        }
        else if (run.Finishing)
        {
            run.Counts.Add("timed crashes of busy nodes");
            keeper.Kill(node.Node, random.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
        }
        else
        {
            node.Node.Pause(run.Cluster.Options.SessionTimeToLive * (0.8 + (0.4 * random.NextDouble())));
        }
    }

    private async Task LeaveAsync(QueueNode node)
    {
        if (node.IsStopping)
            return; // It was asked twice while it was paused.
        await node.StopAsync().ConfigureAwait(false);
        keeper.Leave(node.Node);
    }

    private QueueNode? AnyNode(Func<QueueNode, bool> filter)
    {
        QueueNode[] candidates = [.. nodes.Where(node => node.IsUp && filter(node))];
        return candidates.Length == 0 ? null : candidates[random.Next(candidates.Length)];
    }

    /// <summary>Resumes the queue, deletes the recurring jobs, and waits until only failed ones are left.</summary>
    private void Drain()
    {
        TimeSpan end = run.Simulation.Now + LivenessBound;
        QueueNode producer = nodes.Last(static node => node.Node.Name == Producer);
        while (true)
        {
            StoredJob[] left = [.. audit.Jobs.Values.Where(static job => job.Stage != JobStage.Failed)];
            bool isDrained = left.Length == 0 && requests.AreAllAnswered && !audit.IsPaused;
            if (audit.IsPaused)
                producer.Post(() => workload.SetPausedAsync(producer, isPaused: false));
            foreach (StoredJob job in left.Where(static job => job.Recurrence is not null))
                producer.Post(() => workload.DeleteAsync(producer, job.Id));
            consistency.CheckStore();
            run.Simulation.RunFor(TimeSpan.FromSeconds(1));
            if (isDrained && !audit.IsPaused)
                return;
            if (run.Simulation.Now > end)
                throw run.Fail($"The queue does not drain; {left.Length} jobs are left: {left.FirstOrDefault()}");
        }
    }

    /// <summary>A job that is enqueued behind the backlog of another key must not wait for it.</summary>
    private void Flood()
    {
        QueueNode producer = nodes.Last(static node => node.Node.Name == Producer);
        JobPlan flooding = new(new EnqueueOptions { Key = "flood" }) { Length = TimeSpan.FromMilliseconds(300) };
        producer.Loop.RunNow(() =>
        {
            for (int i = 0; i < FloodJobs; i++)
                workload.Enqueue(producer, flooding, null);
            workload.Enqueue(producer, new JobPlan(new EnqueueOptions { Id = "last", Key = "modest" }), null);
        });

        run.Simulation.RunUntil(() => audit.Jobs.ContainsKey("last"), LivenessBound);
        int backlog = Backlog();
        bool hasStarted = run.Simulation.RunUntil(() => audit.Running.ContainsKey("last"), LivenessBound);
        if (!hasStarted || backlog - Backlog() > FloodJobs / 2)
            throw run.Fail($"A flooding key holds up another, for {backlog - Backlog()} jobs.");
        if (backlog > FloodJobs / 2)
            run.Counts.Add("floods overtaken");

        int Backlog() => audit.Jobs.Values.Count(static job => job.Key == "flood");
    }
}
