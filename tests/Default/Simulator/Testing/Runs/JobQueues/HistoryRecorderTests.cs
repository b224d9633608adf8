using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Loop;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Two nodes add to the history of a queue, while the store loses requests and answers.</summary>
public sealed class HistoryRecorderTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly SimulatedCluster cluster = new(
        new Simulation(1),
        new SimulatedClusterOptions { Voters = 1, Processes = new ProcessOptions() }
    )
    {
        DecorateStore = static (_, store) => new FaultyStore(store),
    };

    private readonly TestLog log = new(LogLevel.Warning);
    private readonly Writer first;
    private readonly Writer second;

    public HistoryRecorderTests()
    {
        cluster.Start();
        Simulation.RunFor(TimeSpan.FromSeconds(3));
        first = new Writer(cluster["c1@sim"], log);
        second = new Writer(cluster["c2@sim"], log);
    }

    private Simulation Simulation => cluster.Simulation;

    [Fact]
    public void Many_attempts_take_one_write_and_an_idle_node_none()
    {
        for (int i = 0; i < 1000; i++)
            first.Complete(1);
        Simulation.RunFor(Minute);
        Assert.Equal((1000, 1, 0), (Completed(), first.Store.Writes, second.Store.Writes));
    }

    [Fact]
    public void Nodes_that_write_at_once_lose_nothing()
    {
        first.Complete(1);
        second.Complete(10);
        Simulation.RunFor(Minute);
        Assert.Equal((11, 3), (Completed(), first.Store.Writes + second.Store.Writes));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unknown_outcome_counts_once(bool isCommitted)
    {
        first.Store.NextFault = (new OutcomeUnknownException("No answer."), isCommitted);
        first.Complete(1);
        Assert.True(Simulation.RunUntil(() => first.Store.Failed is not null, Minute));
        first.Complete(10);
        Simulation.RunFor(Minute);
        Assert.False(Run(() => second.Store.CommitAsync(first.Store.Failed!)).Succeeded);
        Assert.Equal(11, Completed());
    }

    [Fact]
    public void An_unknown_outcome_counts_once_although_another_node_has_written_since()
    {
        first.Store.NextFault = (new OutcomeUnknownException("No answer."), true);
        first.Complete(1);
        Simulation.RunFor(TimeSpan.FromSeconds(2));
        second.Complete(10);
        Simulation.RunFor(Minute);
        Assert.Equal(11, Completed());
    }

    [Fact]
    public void A_refused_write_is_logged_and_made_later()
    {
        first.Store.NextFault = (new InvalidStoreRequestException("The store is full."), false);
        first.Complete(1);
        Simulation.RunFor(Minute);
        Assert.Equal(1, Completed());
        Assert.True(log.Has("cannot be read or changed"));
    }

    [Fact]
    public void A_shutdown_writes_what_is_left()
    {
        first.Complete(1);
        Assert.InRange(Stop(first), TimeSpan.Zero, TimeSpan.FromSeconds(0.5));
        Assert.Equal(1, Completed());
    }

    [Fact]
    public void A_store_that_does_not_answer_delays_a_shutdown_by_a_second()
    {
        first.Store.IsSilent = true;
        first.Complete(1);
        Assert.InRange(Stop(first), TimeSpan.FromSeconds(0.9), TimeSpan.FromSeconds(1.1));
    }

    [Fact]
    public void An_unreadable_history_starts_anew()
    {
        Run(() => second.Store.CommitAsync(Transaction.Of(Operation.Put(QueueAudit.Keys.History, new byte[] { 10 }))));
        first.Complete(1);
        Simulation.RunFor(Minute);
        Assert.Equal(1, Completed());
        Assert.True(log.Has("work/history"), log.ToString());
    }

    private long Completed()
    {
        QueueHistory history = Run(() => QueueHistory.ReadAsync(second.Queue)).History;
        return history.Hours.Until(second.Queue.Now).Counts.Sum(static hour => hour.Completed);
    }

    private TimeSpan Stop(Writer writer)
    {
        TimeSpan start = Simulation.Now;
        Task? stop = null;
        writer.Queue.Loop.Post(recorder => stop = recorder.StopAsync().AsTask(), writer.Recorder);
        Assert.True(Simulation.RunUntil(() => stop?.IsCompletedSuccessfully == true, Minute));
        return Simulation.Now - start;
    }

    private T Run<T>(Func<ValueTask<T>> request)
    {
        Task<T>? answer = null;
        second.Queue.Loop.Post(_ => answer = request().AsTask(), 0);
        Assert.True(Simulation.RunUntil(() => answer?.IsCompleted == true, Minute));
        return answer!.GetAwaiter().GetResult();
    }

    private sealed class Writer
    {
        public Writer(SimulatedNode node, ILogger log)
        {
            Store = (FaultyStore)node.Store!;
            Queue = new QueueStore(QueueAudit.Keys.Name, node.Services!, log);
            Recorder = new HistoryRecorder(Queue);
        }

        public FaultyStore Store { get; }

        public QueueStore Queue { get; }

        public HistoryRecorder Recorder { get; }

        public void Complete(int jobs) => Queue.Loop.Post(Recorder.Count, new AttemptCounts(Completed: jobs));
    }

    private sealed class FaultyStore(ICoordinationStore inner) : StoreDecorator(inner)
    {
        public (StoreException Error, bool IsCommitted)? NextFault { get; set; }

        public bool IsSilent { get; set; }

        public int Writes { get; private set; }

        /// <summary>The write that has met the fault.</summary>
        public Transaction? Failed { get; private set; }

        protected override async ValueTask<TransactionResult> InterceptAsync(Transaction transaction)
        {
            if (IsSilent)
                await new LoopAutoResetEvent(Loop).WaitAsync().ConfigureAwait(false);
            Writes += transaction.IsReadOnly ? 0 : 1;
            if (transaction.IsReadOnly || NextFault is not (StoreException error, bool isCommitted))
                return await Inner.CommitAsync(transaction).ConfigureAwait(false);

            NextFault = null;
            Failed = transaction;
            if (isCommitted)
                await Inner.CommitAsync(transaction).ConfigureAwait(false);
            throw error;
        }
    }
}
