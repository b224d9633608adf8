using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Coordination;

namespace Paxtor.JobQueues.Tests;

/// <summary>Recurring jobs that are declared with their queue, through restarts and deployments.</summary>
public sealed class DeclaredJobTests : QueueCluster
{
    private static readonly Schedule Daily = Schedule.Every(24 * Hour);
    private static readonly Schedule Weekly = Schedule.Every(7 * 24 * Hour);

    private int starts;

    [Fact]
    public async Task ManyInstancesAndRestarts_NeitherMoveNorRepeatARun()
    {
        IHost[] hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => StartWithAsync(("a", Daily))));
        DateTimeOffset due = (await UntilAsync("a", QueuedJobState.Scheduled)).NextAttemptAt!.Value;
        await Cluster.AdvanceAsync(23 * Hour);
        foreach (IHost host in hosts)
            await host.StopAsync();
        IHost restarted = await StartWithAsync(("a", Daily));
        Assert.Equal(due, (await JobAsync("a")).NextAttemptAt);

        await Cluster.AdvanceAsync(2 * Hour);
        Run run = await NextAsync("a");
        Assert.Equal((due, null), (run.Attempt.Due, run.Tenant));
        await StartWithAsync(("a", Daily));
        run.Return();
        await UntilAsync("a", QueuedJobState.Scheduled);
        await restarted.StopAsync();
        await StartWithAsync(("a", Daily));
        Assert.Equal(due + (24 * Hour), (await JobAsync("a")).NextAttemptAt);
        Assert.False(Log.Has(Name), Log.ToString());
    }

    [Fact]
    public async Task InATest_TheClockCanAdvanceRightAfterTheStart()
    {
        await StartAsync(configure: static o => o.AddRecurringJob("a", Daily, new Work("a")));
        await Cluster.AdvanceAsync(24 * Hour);
        await NextAsync("a");
    }

    [Fact]
    public async Task WithoutAQuorum_TheHostStarts_AndDeclaresLater()
    {
        IHost host = Build("cut", static o => o.AddRecurringJob("a", Daily, new Work("a")));
        await host.Services.GetRequiredService<ILocks>().AcquireAsync("starts the node");
        Cluster.CutOff("cut");
        await host.StartAsync();
        Assert.Null(await JobAsync("a"));

        Cluster.Heal();
        await UntilDeclaredAsync(("a", Daily));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Deployment_AddsAtOnce_AndChangesAndRemovesAfterTheLastOldInstance(bool isKilled)
    {
        (string, Schedule)[] old = [("changed", Daily), ("removed", Daily)];
        (string, Schedule)[] next = [("added", Daily), ("changed", Weekly)];
        IHost first = await StartWithAsync(old);
        await StartWithAsync(next);
        await first.StopAsync();
        await UntilDeclaredAsync(next);

        // A rollback is a deployment too.
        IHost rolledBack = await StartWithAsync(old);
        await Cluster.AdvanceAsync(Hour);
        await StartWithAsync(next);
        Assert.Equal(Text([.. next, ("removed", Daily)]), await ReadAsync());

        if (isKilled)
            Cluster.Kill(rolledBack.Services.GetRequiredService<PaxtorNode>().Name);
        else
            await rolledBack.StopAsync();
        await UntilDeclaredAsync(next);
    }

    [Fact]
    public async Task TheOnlyNewInstance_CanRestart_ButItsRollbackRemovesItsJobs()
    {
        await StartWithAsync(("old", Daily));
        IHost canary = await StartWithAsync(("old", Daily), ("new", Daily));
        DateTimeOffset? due = (await JobAsync("new")).NextAttemptAt;
        await canary.StopAsync();
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(20));
        canary = await StartWithAsync(("old", Daily), ("new", Daily));
        Assert.Equal(due, (await JobAsync("new")).NextAttemptAt);

        await canary.StopAsync();
        await UntilDeclaredAsync(("old", Daily));
    }

    [Fact]
    public async Task AfterAnOutage_TheFirstInstanceBack_WaitsForTheOthers()
    {
        await StartWithAsync(("old", Daily));
        await StartWithAsync();
        DateTimeOffset? due = (await JobAsync("old")).NextAttemptAt;
        Cluster.CutOff("node2");
        Cluster.CutOff("node1");
        await Wait.ForAsync(InfoAsync, static queue => queue.Nodes == 0);
        Cluster.Kill("node1");
        Cluster.Heal();
        await Wait.ForAsync(InfoAsync, static queue => queue.Nodes == 1);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(20));

        await StartWithAsync(("old", Daily));
        Assert.Equal(due, (await JobAsync("old")).NextAttemptAt);
    }

    [Fact]
    public async Task OnlyWorkersOfTheSameApplication_RemoveAJob_AndOnlyADeclaredOne()
    {
        IHost owner = await StartWithAsync(("declared", Daily), ("taken over", Daily), ("same", Daily));
        await AddAsync("enqueued", schedule: Daily);
        await AddAsync(
            "other",
            new EnqueueOptions
            {
                Id = "taken over",
                Schedule = Weekly,
                Replace = true,
            }
        );
        await AddAsync(
            "same",
            new EnqueueOptions
            {
                Id = "same",
                Schedule = Daily,
                Replace = true,
            }
        );
        await owner.StopAsync();

        await StartAsync("web", static o => o.Workers = 0);
        IHost other = Build("other", static o => o.AddRecurringJob("other", Daily, new Work("other")));
        other.Services.GetRequiredService<IHostEnvironment>().ApplicationName = "Other";
        await other.StartAsync();
        await UntilAsync("other", QueuedJobState.Scheduled);
        await Cluster.AdvanceAsync(Hour);
        Assert.NotNull(await JobAsync("declared"));

        await StartAsync("worker");
        await UntilDeclaredAsync(("enqueued", Daily), ("other", Daily), ("same", Daily), ("taken over", Weekly));
    }

    [Fact]
    public async Task JobThatWasEnqueued_IsTakenOverWithItsNextRun_AndADeletionLastsUntilAStart()
    {
        await AddAsync("earlier arguments", new EnqueueOptions { Id = "a", Schedule = Daily });
        DateTimeOffset? due = (await JobAsync("a")).NextAttemptAt;
        await Cluster.AdvanceAsync(Hour);
        await StartWithAsync(("a", Daily));
        QueuedJob job = await JobAsync("a");
        Assert.Equal((due, """{"Text":"a"}"""), (job.NextAttemptAt, Encoding.UTF8.GetString(job.Arguments.Span)));

        await Queues.DeleteAsync(Name, "a");
        await Cluster.AdvanceAsync(Hour);
        Assert.Null(await JobAsync("a"));
        await StartWithAsync(("a", Daily));
        Assert.NotNull(await JobAsync("a"));
    }

    [Fact]
    public async Task ChangeFromAnOutdatedReading_IsRefused_TogetherWithItsJob()
    {
        await StartWithAsync(("a", Daily));
        StoreKey record = new QueueKeys(Name).Declarations.Append("a");
        GuardedWrite late = new(Operation.Delete(record), Revision: 1);

        ChangeResult result = await NodeQueues
            .Of(Client)
            .ChangeAsync(Name, client => client.ChangeAsync("a", static (_, _) => null, late, default), default);
        Assert.IsType<OperationCanceledException>(result.Error);
        Assert.NotNull(await JobAsync("a"));
    }

    /// <summary>Instances of three versions start, stop and crash at random, and then one version remains.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task AnyDeployments_KeepWhatARunningInstanceDeclares_AndEndAsTheLastDeclares(int seed)
    {
        Random random = new(seed);
        (string Id, Schedule Schedule)[][] versions =
        [
            [("kept", Weekly), ("a", Daily), ("b", Daily)],
            [("kept", Weekly), ("a", Weekly), ("c", Daily)],
            [("kept", Weekly), ("b", Weekly), ("c", Weekly)],
        ];
        List<(IHost Host, int Version)> running = [(await StartWithAsync(versions[0]), 0)];
        DateTimeOffset? due = (await JobAsync("kept")).NextAttemptAt;
        for (int step = 0; step < 12; step++)
        {
            int version = random.Next(versions.Length);
            if (running.Count == 0 || random.Next(2) == 0)
                running.Add((await StartWithAsync(versions[version]), version));
            else
                await EndAsync(random.Next(running.Count));
            await Cluster.AdvanceAsync(TimeSpan.FromSeconds(random.Next(200)));
            foreach ((string id, _) in running.SelectMany(instance => versions[instance.Version]))
                await UntilAsync(id, QueuedJobState.Scheduled);
        }

        await StartWithAsync(versions[seed % 3]);
        while (running.Count > 0)
            await EndAsync(0);
        await UntilDeclaredAsync(versions[seed % 3]);
        Assert.Equal(due, (await JobAsync("kept")).NextAttemptAt);

        async Task EndAsync(int index)
        {
            if (random.Next(2) == 0)
                Cluster.Kill(running[index].Host.Services.GetRequiredService<PaxtorNode>().Name);
            else
                await running[index].Host.StopAsync();
            running.RemoveAt(index);
        }
    }

    [Theory]
    [InlineData("type", "has arguments of the type String, but the queue takes Work")]
    [InlineData("once", "is due only once")]
    [InlineData("twice", "is declared twice")]
    [InlineData("key", "key must have 1 to 200 characters")]
    public async Task InvalidDeclaration_StopsTheStart_AndNamesJobAndQueue(string mistake, string error)
    {
        IHost host = Build("a", options =>
        {
            options.AddRecurringJob("valid", Daily, new Work("valid"));
            options.AddRecurringJob("valid", Daily, new Work("valid"));
            if (mistake == "twice")
                options.AddRecurringJob("a", Weekly, new Work("a"));
            Schedule schedule = mistake == "once" ? Schedule.In(Hour) : Daily;
            options.AddRecurringJob(
                "a",
                schedule,
                mistake == "type" ? "a" : new Work("a"),
                mistake == "key" ? "" : null
            );
        });
        PaxtorConfigurationException e = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            host.StartAsync()
        );
        Assert.Contains($"The recurring job 'a' of the queue '{Name}'", e.Message);
        Assert.Contains(error, e.Message);
    }

    private static string Text(IEnumerable<(string Id, Schedule Schedule)> jobs) =>
        string.Join(", ", jobs.Select(static job => $"{job.Id} {job.Schedule}").Order(StringComparer.Ordinal));

    /// <summary>Starts an instance, and waits for a marker that it declares after its other jobs.</summary>
    private async Task<IHost> StartWithAsync(params (string Id, Schedule Schedule)[] jobs)
    {
        string node = $"node{Interlocked.Increment(ref starts)}";
        IHost host = await StartAsync(node, options =>
        {
            foreach ((string id, Schedule schedule) in jobs)
                options.AddRecurringJob(id, schedule, new Work(id));
            options.AddRecurringJob(node, Weekly, new Work(node));
        });
        await UntilAsync(node, QueuedJobState.Scheduled);
        return host;
    }

    private async Task<string> ReadAsync()
    {
        List<QueuedJob> jobs = await Queues.ListJobsAsync(Name, QueuedJobState.Scheduled).ToListAsync();
        IEnumerable<QueuedJob> unmarked = jobs.Where(static job =>
            !job.Id.StartsWith("node", StringComparison.Ordinal)
        );
        return Text(unmarked.Select(static job => (job.Id, job.Schedule!)));
    }

    private async Task UntilDeclaredAsync(params (string Id, Schedule Schedule)[] jobs)
    {
        await Wait.ForAsync(AdvanceAndReadAsync, found => found == Text(jobs));

        async Task<string> AdvanceAndReadAsync()
        {
            await Cluster.AdvanceAsync(TimeSpan.FromSeconds(20));
            return await ReadAsync();
        }
    }
}
