using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.State;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>A queue without a limit of its own, in a small embedded store.</summary>
public sealed class FullStoreTests
{
    private readonly SimulatedCluster cluster = new(
        new Simulation(1),
        new SimulatedClusterOptions
        {
            Voters = 1,
            Clients = 1,
            Processes = new ProcessOptions(),
        }
    )
    {
        AdjustVoter = static options => options with { StoreBytesMax = 200_000 },
    };

    private SimulatedNode Node => cluster["c1@sim"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Jobs_leave_room_for_states_and_locks_and_drain_even_if_all_fail(bool statesFillTheRest)
    {
        cluster.Start();
        TestLog log = new(LogLevel.Error);
        QueueStore queue = new("exports", Node.Services!, log);
        QueueClient client = new(queue, TimeSpan.FromMinutes(1));
        NewJob job = NewJob.Create(new byte[100], new EnqueueOptions(), Node.Clock.GetUtcNow());
        int jobs = 0;
        Assert.False(queue.Node.StoreRefusesJobs);
        Exception full = Assert.Throws<LimitReachedException>(() =>
        {
            for (; jobs < 1000; jobs++)
                Run(() => client.EnqueueAsync(job, null, default));
        });
        Assert.Contains("Let the queues drain", full.Message);
        Assert.InRange(jobs, 100, 300);
        Assert.True(cluster.Simulation.RunUntil(() => queue.Node.StoreRefusesJobs, TimeSpan.FromMinutes(1)));
        Assert.True(Run(() => QueueSummary.ReadAsync(queue)).Info.IsFull);
        Save(0);
        if (statesFillTheRest)
            Assert.Throws<InvalidStoreRequestException>(() => Enumerable.Range(1, 100).ToList().ForEach(Save));

        JobBinder failing = static _ => static _ => throw new InvalidOperationException(new string('x', 2000));
        JobQueueOptions options = new JobQueueOptions { MaxRetries = 0 }.Resolve("exports", long.MaxValue);
        queue.Loop.Post(_ => new QueueWorkers(queue, options, failing).Start(), 0);
        Assert.True(cluster.Simulation.RunUntil(() => queue.Head.Total.Failed == jobs, TimeSpan.FromMinutes(1)));
        Assert.False(log.Has("cannot be read or changed"));
        Save(statesFillTheRest ? 0 : 1);
        Task locked = Node.Run(async () => await Node.Locks.AcquireAsync("lock"));
        Assert.True(cluster.Simulation.RunUntil(() => locked.IsCompletedSuccessfully, TimeSpan.FromMinutes(1)));

        void Save(int actor) =>
            Run(() => queue.Store.CommitAsync(Transaction.Of(Operation.Put(StateKeys.OfName(actor), new byte[500]))));
    }

    private T Run<T>(Func<ValueTask<T>> request)
    {
        Task<T>? answer = null;
        Node.Loop!.Post(_ => answer = request().AsTask(), 0);
        Assert.True(cluster.Simulation.RunUntil(() => answer?.IsCompleted == true, TimeSpan.FromMinutes(1)));
        return answer!.GetAwaiter().GetResult();
    }
}
