using System.Collections.Concurrent;
using Paxtor.Cli.Tests.Processes;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Tests.JobQueues;

/// <summary>
/// The instances of an application are upgraded from the last release, rolled back and upgraded again, one at a time,
/// while all of them enqueue and run jobs of the same keys. So are the voters of the embedded engine.
/// </summary>
[Trait("Run", "Long")]
public sealed class QueueUpgradeTests : IAsyncDisposable
{
    private const int Instances = 3;
    private const int SomeJobs = 30;

    /// <summary>How far a sender may be ahead of the workers.</summary>
    private const int Backlog = 10;

    /// <summary>Each sender has a key of its name, except those whose name starts with "free".</summary>
    private static readonly string[] Senders = ["a", "b", "c", "d", "free1", "free2"];

    /// <summary>Recurring jobs; several, so that both versions get some of their runs.</summary>
    private static readonly string[] Checks = ["check1", "check2", "check3", "check4"];

    private readonly TempFolder folder = new();
    private readonly QueueInstance[] instances = new QueueInstance[Instances];
    private readonly List<QueueInstance> started = [];
    private readonly ConcurrentQueue<string> acknowledged = [];
    private readonly ConcurrentQueue<QueueAttempt> attempts = [];
    private readonly ConcurrentDictionary<string, bool> succeeded = [];
    private volatile bool isSending = true;

    private string Broken => folder["broken"];

    public async ValueTask DisposeAsync()
    {
        isSending = false;
        foreach (QueueInstance instance in started)
            await instance.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task OnVoters_NoJobIsLostOrOvertaken_AndTheCountsAreRight()
    {
        string built = await OldRelease.BuildAsync();
        string old = Path.Combine(built, "Paxtor.Cli");
        await using Cluster cluster = new(old);
        await RunAsync(built, cluster.Quorum, cluster.ClientOptions("operator"), ReplaceVoterAsync);

        async Task ReplaceVoterAsync(int index, bool isOld)
        {
            await cluster.StopAsync(index);
            cluster.Start(index, isOld ? old : Cluster.Program);
            await cluster.UntilHealthyAsync();
        }
    }

    [Theory]
    [InlineData(EngineKind.Postgres)]
    [InlineData(EngineKind.Etcd)]
    public async Task OnAnExternalStore_NoJobIsLostOrOvertaken_AndTheCountsAreRight(EngineKind kind)
    {
        string built = await OldRelease.BuildAsync();
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await RunAsync(built, engine.Address, engine.ClientOptions("operator"), static (_, _) => Task.CompletedTask);
    }

    private static string? KeyOf(string sender) => sender.StartsWith("free", StringComparison.Ordinal) ? null : sender;

    private static string IdOf(string sender, int number) => $"{sender}/{number:D6}";

    private async Task RunAsync(string built, string engine, PaxtorOptions client, Func<int, bool, Task> replaceVoter)
    {
        string oldWorker = OldRelease.CopyWorker(built, folder["old"]);
        for (int i = 0; i < Instances; i++)
            Start(i, isOld: true);
        Task sending = Task.WhenAll(Senders.Select(SendAsync));
        // Today's node comes second, so that the release creates the schema and the queues.
        await UntilAllWorkAsync();
        TestLog log = new();
        await using PaxtorNode node = await PaxtorNode.StartAsync(client, log);
        IJobQueues queues = node.GetJobQueues();
        PaxtorRequestContext.Set("tenant", "acme");
        foreach (string id in Checks)
        {
            EnqueueOptions recurring = new() { Id = id, Schedule = Schedule.Every(TimeSpan.FromSeconds(1)) };
            await node.GetJobQueue<string>("checks").EnqueueAsync(Broken, recurring);
        }

        // The checks change at each step, so each version completes what the other has seen fail.
        await SetChecksAsync(queues, fail: true);
        foreach (bool isOld in (bool[])[false, true, false])
        {
            for (int i = 0; i < Instances; i++)
            {
                await (i == 1 ? instances[i].KillAsync() : instances[i].StopAsync());
                Start(i, isOld);
                await replaceVoter(i, isOld);
                await UntilAllWorkAsync();
                await SetChecksAsync(queues, fail: !File.Exists(Broken));
            }
        }

        isSending = false;
        await sending.WaitAsync(Wait.Limit);
        await AssertCompletedAsync(queues);
        await AssertCountsAsync(queues, "work", acknowledged);
        await AssertCountsAsync(queues, "checks", Checks);
        foreach (QueueInstance instance in instances)
            await instance.StopAsync();
        AssertAttempts();
        await AssertNoVersionWarningsAsync(log);

        void Start(int index, bool isOld)
        {
            string name = $"{(isOld ? "old" : "new")}{started.Count}";
            instances[index] = new QueueInstance(isOld ? oldWorker : "TestWorker", name, engine, OnAttempt);
            started.Add(instances[index]);
        }

        async Task UntilAllWorkAsync()
        {
            int[] goals = [.. instances.Select(static instance => instance.Progress + SomeJobs)];
            await Wait.UntilAsync(
                () => sending.IsFaulted || instances.Zip(goals).All(static pair => pair.First.Progress >= pair.Second),
                () =>
                    $"progress {string.Join(' ', goals)}, not {string.Join(' ', instances.Select(static i => i.Progress))}"
            );
            if (sending.IsFaulted)
                await sending;
        }
    }

    private void OnAttempt(QueueAttempt attempt)
    {
        attempts.Enqueue(attempt);
        if (attempt.Succeeded)
            succeeded[attempt.Id] = true;
    }

    /// <summary>Enqueues one job after the other, through each instance in turn.</summary>
    private async Task SendAsync(string sender)
    {
        string? key = KeyOf(sender);
        int turn = 0;
        for (int number = 0; isSending; number++)
        {
            string id = IdOf(sender, number);
            // A delay would change a key's order.
            int delay = key is null && number % 2 == 0 ? 200 : 0;
            int failures = number % 7 == 0 ? 2 : 0;
            if (!await instances[turn++ % Instances].EnqueueAsync(id, key, delay, failures))
                await Wait.UntilAsync(() => instances[turn++ % Instances].EnqueueAsync(id, key, delay, failures));
            acknowledged.Enqueue(id);

            string earlier = IdOf(sender, number - Backlog);
            if (number >= Backlog)
                await Wait.UntilAsync(() => succeeded.ContainsKey(earlier), () => $"a run of {earlier}");
        }
    }

    /// <summary>Breaks or repairs the recurring jobs, and waits until each has had such a run.</summary>
    private async Task SetChecksAsync(IJobQueues queues, bool fail)
    {
        if (fail)
            File.WriteAllText(Broken, "");
        else
            File.Delete(Broken);
        foreach (string id in Checks)
        {
            await Wait.ForAsync(
                () => queues.GetJobAsync("checks", id),
                job => fail ? job!.Error?.Contains("is broken", StringComparison.Ordinal) == true : job!.Error is null
            );
        }

        await Wait.ForAsync(() => queues.GetAsync("checks"), queue => queue!.Failing == (fail ? Checks.Length : 0));
    }

    private async Task AssertNoVersionWarningsAsync(TestLog own)
    {
        string[] logs = await Task.WhenAll(started.Select(static instance => instance.LogAsync()));
        Assert.Contains(logs, static log => log.Contains("of the queue work failed", StringComparison.Ordinal));
        foreach (string log in logs.Append(own.ToString()))
            Assert.DoesNotMatch(@"older (node|version of)|earlier release|outdated|protocol \d", log);
    }

    private async Task AssertCompletedAsync(IJobQueues queues)
    {
        JobQueueInfo? drained = await Wait.ForAsync(
            () => queues.GetAsync("work"),
            static queue => queue is { Scheduled: 0, Blocked: 0, Ready: 0, Running: 0 }
        );
        Assert.Equal(0, drained!.Failed);
        List<QueuedJob> completed = await queues.ListJobsAsync("work", QueuedJobState.Completed).ToListAsync();
        Assert.Equal(acknowledged.Order(), completed.Select(static job => job.Id).Order());
    }

    /// <summary>Every count is zero once the jobs are deleted, unless one of the versions has miscounted.</summary>
    private static async Task AssertCountsAsync(IJobQueues queues, string queue, IEnumerable<string> ids)
    {
        bool[] deleted = await Task.WhenAll(ids.Select(id => queues.DeleteAsync(queue, id)));
        Assert.All(deleted, Assert.True);
        JobQueueInfo empty = new() { Name = queue, Nodes = Instances };
        await Wait.ForAsync(() => queues.GetAsync(queue), info => info == empty);
    }

    private void AssertAttempts()
    {
        Assert.Equal(acknowledged.Order(), succeeded.Keys.Order());
        foreach (string key in Senders.Select(KeyOf).OfType<string>())
        {
            QueueAttempt[] ofKey =
            [
                .. attempts
                    .Where(a => a.Id.StartsWith($"{key}/", StringComparison.Ordinal))
                    .OrderBy(static a => a.Token),
            ];
            Assert.Distinct(ofKey.Select(static a => a.Token));
            Assert.Equal(ofKey.Select(static a => a.Id).Order(StringComparer.Ordinal), ofKey.Select(static a => a.Id));
        }

        int shared = attempts.GroupBy(static a => a.Id).Count(static job => job.DistinctBy(IsOld).Count() == 2);
        Assert.True(shared > 0, "No job was retried by the other version.");
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{acknowledged.Count} jobs, {attempts.Count} attempts, {attempts.Count(IsOld)} of them by old instances;"
                + $" both versions attempted {shared} jobs."
        );

        static bool IsOld(QueueAttempt attempt) => attempt.Instance.StartsWith("old", StringComparison.Ordinal);
    }
}
