using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>The workers' periodic inspection passes over what cannot have changed, and still misses no job.</summary>
public sealed class InspectionTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly SimulatedCluster cluster = new(
        new Simulation(1),
        new SimulatedClusterOptions
        {
            Voters = 1,
            Clients = 2,
            Processes = new ProcessOptions(),
        }
    )
    {
        DecorateStore = static (_, store) =>
            new ReadRecorder(store) { Limits = store.Limits with { RewritesPerKey = 16 } },
    };

    private readonly List<StoredJob> started = [];
    private readonly QueueStore queue;

    public InspectionTests()
    {
        cluster.Start();
        queue = StartWorker("c1@sim");
        cluster.Simulation.RunFor(Minute);
    }

    private ReadRecorder Store => (ReadRecorder)cluster["c1@sim"].Store!;

    private List<(KeyRange Range, KeyValue[] Found)> Reads => Store.Reads;

    [Fact]
    public void It_reads_neither_the_entries_of_live_sessions_nor_where_old_jobs_were()
    {
        StoredJob running = EnqueueAndStart();
        cluster.Simulation.RunFor(Minute);

        Reads.Clear();
        cluster.Simulation.RunFor(Minute);

        JobStage[] stages = [JobStage.Ready, JobStage.Scheduled, JobStage.Blocked, JobStage.Running];
        StoreKey[] entries = [.. stages.Select(stage => queue.Keys.EntriesOf(running with { Stage = stage })[0])];
        Assert.NotEmpty(Reads);
        Assert.All(Reads, read => Assert.DoesNotContain(entries, entry => read.Range.Contains(entry.Span)));
    }

    [Fact]
    public void It_finds_a_restarted_job_before_those_that_have_waited_since()
    {
        EnqueueAndStart();
        StartWorker("c2@sim");
        StoredJob orphan = EnqueueAndStart();
        cluster.Simulation.RunFor(Minute);
        Enqueue();
        cluster.Simulation.RunFor(Minute);

        cluster["c2@sim"].Kill();

        AssertIsFoundFirst(orphan.Id);
    }

    [Fact]
    public void It_reads_everything_again_after_its_watch_has_ended_during_a_read()
    {
        EnqueueAndStart();
        Enqueue();
        cluster.Simulation.RunFor(Minute);
        AddOldJobWithoutSignal();
        cluster.Simulation.RunFor(Minute);

        Store.EndsWatchDuringSummary = true;

        AssertIsFoundFirst("old");
    }

    [Fact]
    public void It_finds_an_old_job_without_a_signal_if_no_other_is_ready()
    {
        AddOldJobWithoutSignal();
        Assert.True(cluster.Simulation.RunUntil(() => started.Count == 1, Minute), "The job was never started.");
    }

    [Fact]
    public void It_restarts_more_orphans_than_a_page_holds()
    {
        const int Jobs = 600;
        EnqueueAndStart();
        StartWorker("c2@sim", workers: Jobs);
        for (int i = 0; i < Jobs; i++)
            EnqueueAndStart();

        cluster["c2@sim"].Kill();

        Assert.True(cluster.Simulation.RunUntil(() => queue.Head.Total.Ready > 0, Minute));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(Jobs, queue.Head.Total.Ready);
    }

    private void AssertIsFoundFirst(string id)
    {
        cluster.Simulation.RunFor(Minute);
        StoreKey index = queue.Keys.Index(JobStage.Ready);
        KeyValue first = Reads.Last(read => read.Range.Start.Span.StartsWith(index.Span)).Found[0];
        Assert.True(QueueKeys.IdOf(first) == id, "The oldest ready job was passed over.");
    }

    private void AddOldJobWithoutSignal()
    {
        StoredJob job = new()
        {
            Id = "old",
            Stage = JobStage.Ready,
            At = 1,
        };
        KeyValue record = new(queue.Keys.Job(job.Id), job.Encode(), 1, 1, 1, LeaseId.None);
        Operation[] puts = [.. QueueBackup.Complete([record], 1).Select(static r => Operation.Put(r.Key, r.Value))];

        queue.Loop.Post(import => _ = queue.Store.CommitAsync(import).AsTask(), Transaction.Of(puts));
    }

    /// <summary>Starts workers whose first jobs never end.</summary>
    private QueueStore StartWorker(string node, int workers = 1)
    {
        QueueStore store = new("work", cluster[node].Services!, new TestLog(LogLevel.Error));
        JobBinder binder = _ =>
            attempt =>
            {
                started.Add(attempt.Job);
                return new TaskCompletionSource().Task;
            };
        store.Loop.Post(_ => new QueueWorkers(store, new JobQueueOptions { Workers = workers }, binder).Start(), 0);
        return store;
    }

    private void Enqueue()
    {
        NewJob job = NewJob.Create([], new EnqueueOptions(), queue.Loop.Time.GetUtcNow());
        QueueStore producer = new("work", cluster["v1@sim"].Services!, new TestLog(LogLevel.Error));
        producer.Loop.Post(
            client => _ = client.EnqueueAsync(job, null, default).AsTask(),
            new QueueClient(producer, Minute)
        );
    }

    private StoredJob EnqueueAndStart()
    {
        int before = started.Count;
        Enqueue();
        Assert.True(cluster.Simulation.RunUntil(() => started.Count > before, Minute));
        return started[^1];
    }

    private sealed class ReadRecorder(ICoordinationStore inner) : StoreDecorator(inner)
    {
        private (IWatch Handle, IWatchObserver Observer) signals;

        public List<(KeyRange Range, KeyValue[] Found)> Reads { get; } = [];

        public bool EndsWatchDuringSummary { get; set; }

        public override IWatch Watch(WatchRequest request, IWatchObserver observer)
        {
            IWatch watch = base.Watch(request, observer);
            if (request.Range.Start == QueueAudit.Keys.Signal)
                signals = (watch, observer);
            return watch;
        }

        protected override async ValueTask<TransactionResult> InterceptAsync(Transaction transaction)
        {
            TransactionResult result = await Inner.CommitAsync(transaction).ConfigureAwait(false);
            if (EndsWatchDuringSummary && transaction.Then[0].Range.Start == QueueAudit.Keys.Workers)
            {
                EndsWatchDuringSummary = false;
                signals.Handle.Dispose();
                signals.Observer.OnEnded(new CompactedException(1, result.Revision));
            }

            if (transaction.IsReadOnly)
                Reads.AddRange(transaction.Then.Zip(result.Results, static (get, found) => (get.Range, found.Items)));
            return result;
        }
    }
}
