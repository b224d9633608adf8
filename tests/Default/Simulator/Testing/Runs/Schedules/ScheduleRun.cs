using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Hosting;
using Paxtor.Loop;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;
using Paxtor.Testing.Tests.Runs.Names;

namespace Paxtor.Testing.Tests.Runs.Schedules;

/// <summary>
/// One simulated run: three clients share a singleton that is due every 10 s, while nodes fail and saves arrive late.
/// An operator requests runs and pauses it. Each version of its record is compared with what the work has done.
/// </summary>
internal sealed class ScheduleRun
{
    private static readonly TimeSpan Safety = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan Liveness = TimeSpan.FromSeconds(60);
    private static readonly string[] Clients = ["c1@sim", "c2@sim", "c3@sim"];
    private static readonly StoreKey Record = StateKeys.OfSingleton("job");

    private readonly SingletonRegistration job;
    private readonly JobOperator orders;
    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly RunCounts counts = new();
    private readonly LateSaves saves;
    private readonly NameFaults faults;
    private readonly HashSet<(DateTimeOffset Due, long Token)> returned = [];
    private int failed;
    private ulong applied;
    private long revision;
    private (RunRecord Run, long Token)? last;

    private ScheduleRun(int seed, Action<string>? listener)
    {
        random = new Random(seed);
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = Clients.Length,
                Processes = new ProcessOptions(),
                CrashNotices = RunPlan.NoticesOf(seed),
                Network = new NetworkConditions { SlowProbability = 0.01, BreakProbability = 0.0005 },
            }
        );
        // With a fence, a node that was paused beyond its session does not end.
        ClusterSingletonOptions options = new()
        {
            OnLost = OnLost.Fence,
            MaxBackOff = TimeSpan.FromSeconds(4),
            MaxRetries = seed % 3 == 2 ? null : seed % 3,
        };
        job = new("", "job", typeof(BackgroundService), options, Schedule.Every(TimeSpan.FromSeconds(10)));
        orders = new JobOperator(cluster, job.Key, options.MaxRetries, counts);
        saves = new LateSaves(cluster, counts);
        faults = new NameFaults(cluster, random, Clients, counts) { OnStarted = Begin, OnEnded = static (_, _) => { } };
        cluster.OnNodeFailed = faults.OnNodeFailed;
        cluster.DecorateStore = saves.Decorate;
        cluster.OnVoterMade = (_, voter) => voter.Applied = (index, _) => Look(index, voter.Machine);
    }

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null) =>
        Execute(seed, listener, denies: false);

    /// <summary>Runs one seed in which the store also denies requests.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult ExecuteWithDenials(int seed, Action<string>? listener = null) =>
        Execute(seed, listener, denies: true);

    /// <summary>Runs one seed in which thread pools are also blocked.</summary>
    public static RunResult ExecuteWithStuckNodes(int seed, Action<string>? listener) =>
        Execute(seed, listener, denies: false, sticks: true);

    private static RunResult Execute(int seed, Action<string>? listener, bool denies, bool sticks = false)
    {
        ScheduleRun? run = null;
        try
        {
            run = new ScheduleRun(seed, listener);
            if (denies)
                Faults.DenyingStore.AddTo(run.cluster, Safety, run.counts);
            if (sticks)
                Faults.StuckNodes.AddTo(run.cluster, Safety, run.counts);
            run.Execute();
            Simulation simulation = run.cluster.Simulation;
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(ScheduleSeedsTests));
        }
    }

    private void Execute()
    {
        cluster.Start();
        foreach (string client in Clients)
            Begin(cluster[client]);
        TimeSpan end = cluster.Simulation.Now + Safety;
        while (cluster.Simulation.Now < end)
        {
            TimeSpan step = TimeSpan.FromMilliseconds(random.Next(1_000, 12_000));
            cluster.Simulation.After(step * random.NextDouble(), orders.Act);
            cluster.Simulation.RunFor(step);
            faults.Act();
        }

        saves.IsOver = true;
        faults.End();
        // A pause may still arrive late.
        for (int i = 0; i < 8 || (orders.IsPaused && i < 20); i++)
        {
            if (orders.IsPaused)
                orders.Resume();
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        }

        // The work fails by chance, which says nothing about the schedule.
        int before = returned.Count + failed;
        if (!cluster.Simulation.RunUntil(() => returned.Count + failed >= before + 3, Liveness))
            throw new SimulationException($"All faults were over {Liveness} ago, and the singleton does not run.");
        if (!cluster.Simulation.RunUntil(() => orders.AreAllServed, Liveness))
            throw new SimulationException("An acknowledged request is lost: it has had no run.");
    }

    private void Begin(SimulatedNode node) =>
        node.Run(() =>
            new SingletonElector(node.LockService!, job, new Work(this, node), NullLogger.Instance)
            {
                Starvation = node.Starvation,
            }
                .RunAsync()
                .AsTask()
        );

    /// <summary>Looks at the record, after a voter has applied an entry.</summary>
    private void Look(ulong index, StoreStateMachine machine)
    {
        if (index <= applied)
            return;
        applied = index;
        machine.ForEach(KeyRange.Single(JobKeys.Record(job.Key)), orders.Look);
        machine.ForEach(KeyRange.Single(Record), Look);
    }

    private void Look(StoreRecord stored)
    {
        if (stored.ModRevision == revision)
            return;
        revision = stored.ModRevision;
        StateRecord record = StateRecord.Decode(stored.Value.ToArray());
        RunRecord run = record.ReadRun(Record)!;
        if (run.Ended is not null && !returned.Contains((run.Due, record.Token)) && !orders.HasGivenUp(run.Due))
            Fail($"The run for {run.Due:u} is recorded as returned, but it has not returned.");
        if (last is { } before)
        {
            if (record.Token < before.Token)
                Fail($"The tokens in the record fall from {before.Token} to {record.Token}.");
            if (run.Due < before.Run.Due || (run.IsOpen && !before.Run.IsOpen && run.Due == before.Run.Due))
                Fail($"The run for {run.Due:u} begins after that for {before.Run.Due:u} has returned.");
        }

        last = (run, record.Token);
    }

    private void Fail(string what) => cluster.Simulation.Fail(new SimulationException(what));

    /// <summary>The work on one node. It returns or throws after a while, and heeds a stop.</summary>
    private sealed class Work(ScheduleRun run, SimulatedNode node) : ISingletonWork
    {
        private readonly LoopAutoResetEvent told = new(node.Loop!);

        public void Begin(SingletonTenure tenure, Action<TenureEnd> ended)
        {
            run.orders.Began(tenure);
            if (
                tenure.Trigger == ScheduledJobTrigger.Schedule
                && (run.last is not { } record || record.Run.Due != tenure.Due || record.Token < tenure.Token)
            )
                run.Fail($"The run for {tenure.Due:u} begins without a record.");
            run.counts.Add("runs begun");
            run.saves.ReleaseRecord(Record);
            run.saves.ReleaseRecord(JobKeys.Record(tenure.Key));
            LoopTasks.Run(node.Loop!, new ValueTask(RunAsync(tenure, ended)));
        }

        public void Stop() => told.Set();

        private async Task RunAsync(SingletonTenure tenure, Action<TenureEnd> ended)
        {
            using CancellationTokenRegistration lost = tenure.Lost.UnsafeRegister(
                static s => ((LoopAutoResetEvent)s!).Set(),
                told
            );
            Random own = node.Loop!.Random;
            long begin = node.Loop.Time.GetTimestamp();
            TimeSpan length = TimeSpan.FromMilliseconds(own.Next(own.Next(3) == 0 ? 12_000 : 1_000));
            await told.WaitAsync(length).ConfigureAwait(false);
            if (tenure.Lost.IsCancellationRequested || node.Loop.Time.GetElapsedTime(begin) < length)
            {
                run.counts.Add("runs interrupted");
                ended(new TenureEnd(TenureEndKind.Stopped));
                return;
            }

            if (tenure.Trigger == ScheduledJobTrigger.Manual)
                run.orders.Serve(tenure.Due);
            if (own.Next(5) == 0)
            {
                run.counts.Add("runs failed");
                run.failed++;
                ended(new TenureEnd(TenureEndKind.Faulted, new InvalidOperationException("It fails.")));
            }
            else
            {
                run.counts.Add("runs returned");
                run.returned.Add((tenure.Due, tenure.Token));
                ended(new TenureEnd(TenureEndKind.Completed));
            }
        }
    }
}
