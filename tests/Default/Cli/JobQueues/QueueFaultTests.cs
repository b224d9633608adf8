using System.Collections.Concurrent;
using Paxtor.Cli.Tests.Processes;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Tests.JobQueues;

[Trait("Run", "Full")]
public sealed class QueueFaultTests
{
    private const int Jobs = 600;
    private const int Keys = 6;

    private readonly ConcurrentQueue<Line> lines = [];
    private readonly List<Task> readers = [];

    [Theory]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Postgres)]
    [InlineData(EngineKind.Etcd)]
    public async Task KilledAndPausedWorkers_LoseNoJob_AndKeepEachKeysOrder(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await using PaxtorNode client = await PaxtorNode.StartAsync(engine.ClientOptions("client"));
        IJobQueue<int> queue = client.GetJobQueue<int>("numbers");
        await using ChildProcess killed = Start("killed", engine);
        await using ChildProcess paused = Start("paused", engine);

        // One more than a node has workers, so each node holds some.
        await Task.WhenAll(Enumerable.Range(-11, 11).Select(n => queue.EnqueueAsync(n)));
        await Wait.UntilAsync(() => lines.Count >= 11);
        Task enqueued = Task.WhenAll(
            Enumerable.Range(0, Jobs).Select(n => queue.EnqueueAsync(n, new() { Key = KeyOf(n) }))
        );
        await Wait.UntilAsync(() => lines.Count >= 50);
        paused.Signal(Signals.SIGSTOP);
        await killed.KillAsync();
        await using ChildProcess survivor = Start("survivor", engine);
        await enqueued;
        await Wait.UntilAsync(async () =>
            (await Wait.ForQuorumAsync(() => client.GetJobQueues().GetAsync("numbers")))!.BacklogBytes == 0
        );

        // The paused node cancels its stale attempts, and carries on in a new session.
        survivor.Signal(Signals.SIGTERM);
        Assert.Equal(0, await survivor.ExitAsync());
        paused.Signal(Signals.SIGCONT);
        await Wait.UntilAsync(() => lines.Any(static line => line.Event == "CANCELLED"));
        await queue.EnqueueAsync(Jobs, new() { Key = KeyOf(Jobs) });
        await Wait.UntilAsync(() => lines.Any(static line => line.Job == Jobs));
        paused.Signal(Signals.SIGTERM);
        Assert.Equal(0, await paused.ExitAsync());
        await Task.WhenAll(readers);

        Line[] runs = [.. lines.Where(static line => line.Event == "RAN").OrderBy(static line => line.Token)];
        Assert.Equal(
            Enumerable.Range(-11, Jobs + 12),
            runs.Where(static r => r.Job >= 0 || r.Attempt > 1).Select(static r => r.Job).Distinct().Order()
        );
        foreach (IGrouping<int, int> attempts in runs.GroupBy(static run => run.Job, static run => run.Attempt))
            Assert.Equal(attempts.Distinct().Order(), attempts);
        foreach (
            IGrouping<string?, int> jobs in runs.Select(static run => run.Job)
                .GroupBy(KeyOf)
                .Where(static g => g.Key is not null)
        )
            Assert.Equal(jobs.Order(), jobs);
    }

    private static string? KeyOf(int job) => job >= 0 && job % (2 * Keys) < Keys ? $"key{job % Keys}" : null;

    private ChildProcess Start(string name, AnyEngine engine)
    {
        ChildProcess worker = ChildProcess.Start("TestWorker", "queue", $"{name}@127.0.0.1", engine.Address);
        readers.Add(Task.Run(ReadAsync));
        return worker;

        async Task ReadAsync()
        {
            while (
                (await worker.Output.ReadLineAsync())?.Split(' ')
                    is [string what, string job, string token, string attempt]
            )
                lines.Enqueue(new Line(what, int.Parse(job, null), long.Parse(token, null), int.Parse(attempt, null)));
        }
    }

    private sealed record Line(string Event, int Job, long Token, int Attempt);
}
