using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Singletons;

/// <summary>
/// Tests a hosted singleton on either engine, with several hosts in this process. Each has its own node.
/// </summary>
public abstract class SingletonConformance : IAsyncDisposable
{
    private readonly Stage stage = new();
    private readonly List<IHost> hosts = [];

    [Fact]
    public async Task ThreeHosts_OneRuns_AndARollingRestartHandsItOnEachTime()
    {
        string[] names = ["a", "b", "c"];
        Dictionary<string, IHost> running = [];
        foreach (string name in names)
            running[name] = await StartAsync(name);
        await stage.ActAsync(1);
        foreach (string name in names)
        {
            int before = stage.Acts.Count;
            bool owned = stage.Acts[^1].Node.StartsWith(name + "@", StringComparison.Ordinal);
            await running[name].StopAsync();
            if (owned)
                await stage.ActAsync(before + 1);
            running[name] = await StartAsync(name);
        }

        Assert.True(stage.Acts.Count > 1);
        Assert.All(stage.Acts.Take(stage.Acts.Count - 1), static a => Assert.True(a.Ended));
        Assert.Empty(stage.Faults);
    }

    [Fact]
    public async Task Stop_GivesUpOnlyWhenTheServiceHasEnded_AndAtOnceThen()
    {
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously),
            finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
        stage.Play = async (act, stoppingToken) =>
        {
            await Stage.ToldAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            told.TrySetResult();
            await finish.Task;
        };
        IHost first = await StartAsync("a");
        Stage.Act act = await stage.ActAsync(1);
        IHost second = await StartAsync("b");
        ILocks locks = second.Services.GetRequiredService<ILocks>();
        await Wait.UntilAsync(async () => (await locks.GetQueueAsync("stage")).Count >= 2);
        Task stop = first.StopAsync();
        await told.Task.WaitAsync(Wait.Limit);
        Assert.Single(stage.Acts);
        Assert.Equal(act.Tenure.Pid, await locks.WhereIsAsync("stage"));
        long finished = TimeProvider.System.GetTimestamp();
        finish.SetResult();
        await stage.ActAsync(2);
        TimeSpan took = TimeProvider.System.GetElapsedTime(finished);
        await stop;
        Assert.True(
            took < TimeSpan.FromSeconds(20),
            $"The next began {took} after the end of the one before: that is the end of a session, no hand-over."
        );
        Assert.Empty(stage.Faults);
    }

    [Fact]
    public async Task Failure_GoesToAnotherNode_WithoutStoppingTheHost()
    {
        stage.Play = async (act, stoppingToken) =>
        {
            if (act.Node.StartsWith("a@", StringComparison.Ordinal))
                throw new IOException("This node has no disk.");
            await Stage.ToldAsync(stoppingToken);
        };
        IHost first = await StartAsync("a");
        await stage.ActAsync(1);
        IHost second = await StartAsync("b");
        await Wait.UntilAsync(() => stage.Acts[^1].Node.StartsWith("b@", StringComparison.Ordinal));
        HealthReport failing = await HealthAsync(first),
            fine = await HealthAsync(second);
        Assert.Equal((HealthStatus.Degraded, HealthStatus.Healthy), (failing.Status, fine.Status));
        Assert.Contains(
            "This node has no disk.",
            failing.Entries["paxtor.singletons"].Description,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "runs here",
            fine.Entries["paxtor.singletons"].Data["\"stage\""].ToString(),
            StringComparison.Ordinal
        );
        Assert.False(
            first.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested
        );
        Assert.Empty(stage.Faults);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Schedule_EachDueTimeHasOneRun_AndAnInterruptedOneIsRepeatedElsewhere()
    {
        Schedule seconds = Schedule.Every(TimeSpan.FromSeconds(1));
        stage.Play = (act, stoppingToken) =>
            stage.Acts.Count == 3 ? Stage.ToldAsync(stoppingToken) : Task.CompletedTask;
        IHost first = await StartAsync("a", seconds);
        Stage.Act interrupted = await stage.ActAsync(3);
        await StartAsync("b", seconds);
        await first.StopAsync();
        await stage.ActAsync(6);
        Stage.Act[] acts = [.. stage.Acts];
        Assert.StartsWith("b@", acts[3].Node, StringComparison.Ordinal);
        // The same due time, or the next one if that has come meanwhile.
        Assert.True(acts[3].Tenure.Due >= interrupted.Tenure.Due);
        DateTimeOffset[] due = [.. acts.Where(a => a != interrupted).Select(static a => a.Tenure.Due)];
        Assert.Equal(due.Distinct().Order(), due);
        Assert.Empty(stage.Faults);
    }

    [Fact]
    public async Task PausedJob_StaysPausedOnTheNextHost_AndRunsOnRequest()
    {
        Schedule yearly = Schedule.Every(TimeSpan.FromDays(365));
        stage.Play = static (_, _) => Task.CompletedTask;
        IHost first = await StartAsync("a", yearly);
        IScheduledJobs jobs = (await StartAsync("b", yearly)).Services.GetRequiredService<IScheduledJobs>();
        await jobs.PauseAsync("stage");
        await first.StopAsync();
        DateTimeOffset due = await jobs.RunNowAsync("stage");
        await Wait.UntilAsync(async () => (await jobs.GetAsync("stage")).Runs is [{ Duration: not null }]);
        ScheduledJobInfo job = Assert.Single(await jobs.ListAsync());
        Assert.Equal((true, ScheduledJobOutcome.Succeeded), (job.IsPaused, job.Runs[0].Outcome));
        Assert.Equal((due, job.Leader), stage.Acts.Select(static a => (a.Tenure.Due, (string?)a.Node)).Single());
    }

    [Fact]
    public async Task State_IsThereWhenTheNextHostRunsTheService_WithAndWithoutASchedule()
    {
        foreach (Schedule? schedule in (Schedule?[])[null, Schedule.Every(TimeSpan.FromSeconds(1))])
        {
            CountingStage counts = new();
            IHost first = await StartAsync("a", schedule, counts);
            await Wait.UntilAsync(() => counts.Saved.Count >= 2);
            IHost second = await StartAsync("b", schedule, counts);
            await first.StopAsync();
            int before = counts.Saved.Count;
            await Wait.UntilAsync(() => counts.Saved.Count >= before + 2);
            await second.StopAsync();
            int[] saved = [.. counts.Saved];
            Assert.Equal(Enumerable.Range(1, saved.Length), saved);
        }
    }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        GC.SuppressFinalize(this);
    }

    /// <summary>Sets the options of a node of the cluster.</summary>
    protected abstract void Configure(PaxtorOptions options);

    private async Task<IHost> StartAsync(string name, Schedule? schedule = null, CountingStage? counts = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { EnvironmentName = "Production", ApplicationName = "tests" }
        );
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor(o =>
        {
            o.Name = $"{name}@127.0.0.1";
            o.SessionMargin = TimeSpan.FromSeconds(10);
            o.StopTimeout = TestOptions.RequestTimeout;
            Configure(o.Patient());
        });
        builder.Services.AddSingleton(stage);
        if (counts is not null)
        {
            builder.Services.AddSingleton(counts);
            if (schedule is null)
                builder.Services.AddClusterSingleton<Counting>("counts");
            else
                builder.Services.AddClusterSingleton<Counting>("counts on time", schedule);
        }
        else if (schedule is null)
            builder.Services.AddClusterSingleton<Actor>("stage");
        else
            builder.Services.AddClusterSingleton<Actor>("stage", schedule);
        IHost host = builder.Build();
        await host.StartAsync();
        hosts.Add(host);
        return host;
    }

    private static Task<HealthReport> HealthAsync(IHost host) =>
        host
            .Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(static c => c.Name == "paxtor.singletons");
}

/// <summary>What <see cref="Counting"/> has saved, on all hosts.</summary>
internal sealed class CountingStage
{
    public System.Collections.Concurrent.ConcurrentQueue<int> Saved { get; } = [];
}

/// <summary>A state of a singleton.</summary>
internal sealed record Total(int Count);

/// <summary>Saves a count that is one more each time. With a schedule, it saves one for each run.</summary>
internal sealed class Counting(DurableState<Total> state, SingletonTenure tenure, CountingStage stage)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
        do
        {
            Total next = new((state.Value?.Count ?? 0) + 1);
            await state.SaveAsync(next);
            stage.Saved.Enqueue(next.Count);
        } while (tenure.Due == default && await timer.WaitForNextTickAsync(stoppingToken));
    }
}
