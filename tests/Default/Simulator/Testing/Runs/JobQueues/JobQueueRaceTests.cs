using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Interleavings that random runs rarely reach. Each test ends before the first periodic inspection.</summary>
public sealed class JobQueueRaceTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    [Fact]
    public void A_job_that_is_blocked_while_the_last_of_its_key_leaves_is_admitted()
    {
        Scene scene = new(limit: 1);
        scene.Enqueue(scene.Slow, new() { Id = "first", Key = "key" });
        scene.SlowStore.Hold(static request => request.Then[0].Range.Start == QueueAudit.Keys.Admitted("key"));
        scene.Cancel(scene.Slow, "first");
        scene.Enqueue(scene.Fast, new() { Id = "second", Key = "key" });
        scene.Release();
        Assert.Equal(JobStage.Ready, scene.Audit.Jobs["second"].Stage);
    }

    [Fact]
    public void A_job_that_a_batch_has_read_before_it_was_blocked_is_not_passed_over()
    {
        Scene scene = new(limit: 1);
        scene.Enqueue(scene.Slow, new() { Id = "first", Key = "key" });
        scene.SlowStore.Hold(static request => request.IsReadOnly);
        scene.Cancel(scene.Slow, "first", "second");
        scene.Enqueue(scene.Fast, new() { Id = "second", Key = "key" });
        scene.Release();
        Assert.NotEqual(JobStage.Blocked, scene.Audit.Jobs["second"].Stage);
    }

    [Fact]
    public void A_job_that_is_cancelled_before_its_claim_is_answered_stops()
    {
        Scene scene = new(limit: 1, slowWorkers: 1);
        scene.SlowStore.Hold(static request => !request.IsReadOnly);
        scene.Enqueue(scene.Fast, new() { Id = "job" }, Long);
        scene.Cancel(scene.Fast, "job");
        scene.Release();
        Assert.Equal(JobStage.Failed, scene.Audit.Jobs["job"].Stage);
    }

    [Fact]
    public void A_job_that_is_ready_again_before_its_completion_is_answered_starts()
    {
        Scene scene = new(limit: 1, slowWorkers: 1);
        scene.SlowStore.Hold(request => !request.IsReadOnly && scene.Slow.HandlersStarted == 1);
        scene.Enqueue(scene.Fast, new() { Id = "job" });
        scene.Enqueue(scene.Fast, new() { Id = "job", Replace = true });
        scene.Release();
        Assert.Equal(2, scene.Slow.HandlersStarted);
    }

    [Fact]
    public void A_late_answer_from_a_pause_does_not_stop_the_workers_again()
    {
        Scene scene = new(limit: 1, slowWorkers: 1);
        scene.SetPaused(isPaused: true);
        scene.SlowStore.Hold(static request => !request.IsReadOnly);
        scene.Enqueue(scene.Slow, new() { Schedule = Schedule.In(Long) });
        scene.SetPaused(isPaused: false);
        scene.Release();
        scene.Enqueue(scene.Fast, new());
        Assert.Equal(1, scene.Slow.HandlersStarted);
    }

    [Fact]
    public void A_distant_node_records_its_jobs_while_a_near_one_works_through_the_same_key()
    {
        Scene scene = new(limit: 3, slowWorkers: 1, fastWorkers: 2);
        EnqueueOptions flood = new() { Key = "flood" };
        scene.Enqueue(scene.Fast, flood, TimeSpan.FromMilliseconds(800), count: 3);
        scene.Enqueue(scene.Fast, flood, count: 100);
        string id = Assert.Single(scene.Slow.Handling);
        scene.SlowStore.Latency = TimeSpan.FromMilliseconds(10);
        Assert.True(scene.Simulation.RunUntil(() => !scene.Audit.Jobs.ContainsKey(id), Long));
        Assert.InRange(scene.Audit.Jobs.Count, 30, 103);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("key")]
    public void An_idle_node_claims_its_own_job_in_the_commit_that_enqueues_it(string? key)
    {
        Scene scene = new(limit: 1, slowWorkers: 1, fastWorkers: 1);
        scene.SlowStore.Hold(static request => !request.IsReadOnly);
        scene.Enqueue(scene.Slow, new() { Id = "job", Key = key }, Long);
        Assert.Equal(scene.Slow.Node.Name, scene.Audit.Jobs["job"].Node);
        Assert.Empty(scene.Slow.Handling);
        scene.Release();
        Assert.Equal(["job"], scene.Slow.Handling);
    }

    [Fact]
    public void A_node_does_not_keep_all_its_own_jobs_while_another_is_idle()
    {
        Scene scene = new(limit: 1, slowWorkers: 10, fastWorkers: 10);
        for (int i = 0; i < 10; i++)
            scene.Enqueue(scene.Slow, new(), Long);
        Assert.InRange(scene.Fast.Handling.Count, 2, 5);
    }

    /// <summary>Two nodes under the checks of the random runs. Each step runs until they have reacted.</summary>
    private sealed class Scene
    {
        private readonly RunState run;
        private readonly RequestLedger requests;
        private readonly QueueWorkload workload;

        public Scene(int limit, int slowWorkers = 0, int fastWorkers = 0)
        {
            SimulatedClusterOptions cluster = new() { Voters = 1, Processes = new ProcessOptions() };
            run = new RunState(RunPlan.Of(2) with { Cluster = cluster, TimePerKey = TimeSpan.Zero });
            requests = new RequestLedger(run);
            Audit = new QueueAudit(run, requests, limit);
            workload = new QueueWorkload(run, requests, Audit, new QueueConsistency(run, Audit));
            run.Cluster.OnVoterMade = (_, voter) => voter.Applied = (_, _) => Audit.Look(voter.Machine);
            run.Cluster.DecorateStore = static (_, store) => new HoldingStore(store);
            run.Cluster.Start();
            Simulation.RunFor(TimeSpan.FromSeconds(3));
            Slow = Start("c1@sim", slowWorkers);
            Fast = Start("c2@sim", fastWorkers);
            Settle();
        }

        public Simulation Simulation => run.Simulation;

        public QueueAudit Audit { get; }

        public QueueNode Slow { get; }

        public QueueNode Fast { get; }

        public HoldingStore SlowStore => (HoldingStore)Slow.Node.Store!;

        public void Enqueue(QueueNode node, EnqueueOptions options, TimeSpan length = default, int count = 1)
        {
            for (int i = 0; i < count; i++)
                node.Loop.Post(plan => workload.Enqueue(node, plan, null), new JobPlan(options) { Length = length });
            Settle();
        }

        public void Cancel(QueueNode node, params string[] ids)
        {
            foreach (string id in ids)
                node.Post(() => node.Client.ChangeAsync(id, JobTransitions.Cancel, default).AsTask());
            Settle();
        }

        public void SetPaused(bool isPaused)
        {
            Fast.Post(() => workload.SetPausedAsync(Fast, isPaused));
            Settle();
        }

        public void Release()
        {
            Slow.Loop.RunNow(SlowStore.Release);
            Settle();
        }

        private void Settle() => Simulation.RunFor(TimeSpan.FromMilliseconds(300));

        private QueueNode Start(string name, int workers)
        {
            SimulatedNode node = run.Cluster[name];
            QueueNode? started = null;
            node.Loop!.RunNow(() => started = new QueueNode(run, requests, Audit, node, workers));
            return started!;
        }
    }

    private sealed class HoldingStore(ICoordinationStore inner) : StoreDecorator(inner)
    {
        private Func<Transaction, bool>? filter;
        private LoopCompletion<bool>? held;

        public TimeSpan Latency { get; set; }

        /// <summary>Holds back the answer to the next matching request that succeeds.</summary>
        public void Hold(Func<Transaction, bool> matches) => filter = matches;

        public void Release()
        {
            Assert.NotNull(held);
            held.TrySetResult(true);
        }

        protected override async ValueTask<TransactionResult> InterceptAsync(Transaction transaction)
        {
            TransactionResult result = await Inner.CommitAsync(transaction).ConfigureAwait(false);
            if (Latency > TimeSpan.Zero)
                await RunState.Pause(Loop, Latency).ConfigureAwait(false);
            if (held is null && result.Succeeded && filter?.Invoke(transaction) == true)
            {
                held = new LoopCompletion<bool>(Loop);
                await held.Task.ConfigureAwait(false);
            }

            return result;
        }
    }
}
