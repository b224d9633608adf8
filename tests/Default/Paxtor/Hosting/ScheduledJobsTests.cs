using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Testing;

namespace Paxtor.Tests.Hosting;

/// <summary><see cref="IScheduledJobs"/> in hosts of a test cluster.</summary>
public sealed class ScheduledJobsTests : IAsyncDisposable
{
    private static readonly Schedule Nightly = Schedule.Cron("0 2 * * *");

    private readonly TestCluster cluster = new(new DateTimeOffset(2026, 3, 1, 18, 0, 0, TimeSpan.Zero));
    private readonly TestLog log = new();
    private readonly List<IHost> hosts = [];
    private readonly Gate gate = new();

    [Fact]
    public async Task Job_IsOperatedFromANodeWithoutIt_AndEachChangeIsAudited()
    {
        IHost host = await StartAsync("a");
        // Possibly before the first leader has recorded the job.
        await host.Services.GetRequiredService<IScheduledJobs>().PauseAsync("report");
        PaxtorNode other = await cluster.StartNodeAsync("other");
        await Wait.UntilAsync(async () => (await other.Jobs.ListAsync()).Count == 1);
        DateTimeOffset due = await other.Jobs.RunNowAsync("report");
        await Wait.UntilAsync(async () => (await other.Jobs.GetAsync("report")).Runs is [{ Duration: not null }]);
        await host.Services.GetRequiredService<PaxtorNode>().Admin.Jobs.As("ada").ResumeAsync("report");

        ScheduledJobInfo job = Assert.Single(await other.Jobs.ListAsync());
        Assert.Equal((Nightly, false), (job.Schedule, job.IsPaused));
        Assert.Equal(new DateTimeOffset(2026, 3, 2, 2, 0, 0, TimeSpan.Zero), job.NextDue);
        ScheduledJobRun run = Assert.Single(job.Runs);
        Assert.Equal((due, ScheduledJobOutcome.Succeeded, job.Leader), (run.Due, run.Outcome, run.Node));
        Assert.True(log.Has("reports: The application pauses the job \"report\"."), log.ToString());
        Assert.True(log.Has("reports: ada resumes the job \"report\"."), log.ToString());
    }

    [Fact]
    public async Task RunThatIsGivenUp_DegradesTheHealthOfEachLeader_UntilARunCompletes()
    {
        IHost first = await StartAsync("a");
        IScheduledJobs jobs = first.Services.GetRequiredService<IScheduledJobs>();
        await Wait.UntilAsync(async () => (await jobs.GetAsync("report")).NextDue is not null);
        await cluster.AdvanceAsync(TimeSpan.FromHours(8));
        await log.UntilAsync("gave up its run for 2026-03-02 02:00:00Z after 1 attempt(s)");
        await first.StopAsync();
        IHost second = await StartAsync("b");
        await Wait.UntilAsync(async () => (await HealthAsync(second)).Status == HealthStatus.Degraded);
        Assert.EndsWith("with no retry left: IOException: No paper.", (await HealthAsync(second)).Description);
        await second.Services.GetRequiredService<IScheduledJobs>().RunNowAsync("report");
        await Wait.UntilAsync(async () => (await HealthAsync(second)).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task RunOfAKilledNode_IsRepeatedOnTheNextNode()
    {
        IHost first = await StartAsync<Hanging>("a", null);
        await first.Services.GetRequiredService<IScheduledJobs>().RunNowAsync("report");
        await log.UntilAsync("is running on this node");
        IScheduledJobs jobs = (await StartAsync<Report>("b", null)).Services.GetRequiredService<IScheduledJobs>();
        cluster.Kill("a");
        await Wait.UntilAsync(async () => (await jobs.GetAsync("report")).Runs is [{ Duration: not null }, _]);
        Assert.Equal(
            [ScheduledJobOutcome.Succeeded, ScheduledJobOutcome.Interrupted],
            (await jobs.GetAsync("report")).Runs.Select(static r => r.Outcome)
        );
    }

    [Fact]
    public async Task TimeoutOfAnHttpClient_IsRecordedWithItsCause() =>
        Assert.Matches("^TaskCanceledException: .*HttpClient.Timeout[^>]*$", await ErrorOfAsync<Download>());

    [Fact]
    public async Task InnerExceptions_AreRecorded() =>
        Assert.Equal(
            "InvalidOperationException: See inside. ---> IOException: No paper.",
            await ErrorOfAsync<Wrapping>()
        );

    [Fact]
    public async Task LongMessage_LeavesRoomForItsCause() =>
        Assert.EndsWith("x… ---> IOException: No paper.", await ErrorOfAsync<Verbose>(), StringComparison.Ordinal);

    [Theory]
    [InlineData(ScheduledJobOutcome.Failed)]
    [InlineData(ScheduledJobOutcome.Cancelled)]
    public async Task RunThatIgnoresItsToken_IsReported_AndNotOverlapped(ScheduledJobOutcome outcome)
    {
        IHost host = await StartAsync<Deaf>("a", 0, TimeSpan.FromHours(1));
        await host.Services.GetRequiredService<IScheduledJobs>().RunNowAsync("report");
        IScheduledJobs jobs = (await cluster.StartNodeAsync("other")).Jobs;
        CancellationToken token = await gate.Entered.Task;
        if (outcome == ScheduledJobOutcome.Cancelled)
            Assert.True(await jobs.CancelAsync("report"));
        else
            await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        await Wait.UntilAsync(() => token.IsCancellationRequested);
        await cluster.AdvanceAsync(TimeSpan.FromDays(3));
        await log.UntilAsync("ignores its stopping token");
        Assert.Equal(HealthStatus.Degraded, (await HealthAsync(host)).Status);
        Assert.True(await jobs.GetAsync("report") is { IsStopping: true, Runs: [_] });

        gate.Open.SetResult();
        await Wait.UntilAsync(async () => (await jobs.GetAsync("report")).Runs is [{ Duration: not null }, _]);
        Assert.Equal(
            [ScheduledJobOutcome.Succeeded, outcome],
            (await jobs.GetAsync("report")).Runs.Select(static r => r.Outcome)
        );
        await Wait.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Healthy);
        Assert.False(await jobs.CancelAsync("report", default));
    }

    [Fact]
    public async Task UnknownKey_IsAnError_AndChangesNothing()
    {
        PaxtorNode node = await cluster.StartNodeAsync();
        Func<LockKey, CancellationToken, Task>[] calls =
        [
            node.Jobs.GetAsync,
            node.Jobs.RunNowAsync,
            node.Jobs.PauseAsync,
            node.Jobs.CancelAsync,
            node.Jobs.ResumeAsync,
        ];
        foreach (Func<LockKey, CancellationToken, Task> call in calls)
        {
            Exception error = await Assert.ThrowsAsync<ScheduledJobNotFoundException>(() => call("reprot", default));
            Assert.StartsWith("There is no scheduled job \"reprot\".", error.Message, StringComparison.Ordinal);
            await Assert.ThrowsAsync<ScheduledJobNotFoundException>(() => call(new string('x', 10_000), default));
            await Assert.ThrowsAsync<ArgumentException>(() => call(default, default));
        }

        Assert.Empty(await node.Jobs.ListAsync());
        await node.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => node.Jobs.ListAsync());
    }

    [Fact]
    public async Task JobWithoutAHistory_IsListed_AndTakesOrders()
    {
        PaxtorNode old = await cluster.StartNodeAsync("old");
        await using LockHandle owned = await old.Locks.AcquireAsync("report");
        RunRecord run = new(Nightly, DateTimeOffset.UnixEpoch) { Begun = DateTimeOffset.UnixEpoch.AddSeconds(1) };
        Operation put = Operation.Put(StateKeys.OfSingleton("report"), new StateRecord { Run = run.Encode() }.Encode());
        await old.OnStoreAsync(store => store.CommitAsync(Transaction.Of(put)));
        Assert.Equal(old.Name, Assert.Single(await old.Jobs.ListAsync()).RunningOn);
        await old.Jobs.PauseAsync("report");
        Assert.True(Assert.Single(await old.Jobs.ListAsync()).IsPaused);
    }

    [Fact]
    public async Task DeletingTheState_RemovesTheJobWithAllItsKeys()
    {
        IHost host = await StartAsync("a");
        PaxtorNode node = await cluster.StartNodeAsync("other");
        await Wait.UntilAsync(async () => (await node.Jobs.ListAsync()).Count == 1);
        await node.Jobs.PauseAsync("report");
        await host.StopAsync();
        Assert.Null(await node.Admin.States.DeleteAsync(new StateAddress("report", IsSingleton: true)));
        TransactionResult left = await node.OnStoreAsync(static store =>
            store.CommitAsync(
                Transaction.Of(Operation.Get(JobKeys.Record("report")), Operation.Get(JobKeys.Signal("report")))
            )
        );
        Assert.All(left.Results, static r => Assert.Empty(r.Items));
        Assert.Empty(await node.Jobs.ListAsync());
    }

    [Fact]
    public void Info_KeepsItsSchedule_AsTheResultOfAWebApi()
    {
        string json = JsonSerializer.Serialize(new ScheduledJobInfo { Key = "report", Schedule = Nightly });
        Assert.Equal(Nightly, JsonSerializer.Deserialize<ScheduledJobInfo>(json)!.Schedule);
    }

    [Fact]
    public void OptionsThatCannotWork_AreRejected()
    {
        ServiceCollection services = new();
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            services.AddClusterSingleton<Report>("a", Nightly, static o => o.RunTimeout = TimeSpan.Zero)
        );
        Assert.Throws<ArgumentException>(() =>
            services.AddClusterSingleton<Report>("a", static o => o.RunTimeout = TimeSpan.MaxValue)
        );
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            services.AddClusterSingleton<Report>("a", Nightly, static o => o.MaxRetries = -1)
        );
        Assert.Throws<ArgumentException>(() => services.AddClusterSingleton<Report>("a", static o => o.MaxRetries = 1));
        Assert.Throws<ArgumentException>(() =>
            services.AddClusterSingleton<Report>("a", static o => o.RunAtStart = true)
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
            await ((IAsyncDisposable)host).DisposeAsync();
        await cluster.DisposeAsync();
    }

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["paxtor.singletons"];

    private async Task<string?> ErrorOfAsync<TJob>()
        where TJob : BackgroundService
    {
        IScheduledJobs jobs = (await StartAsync<TJob>("a", 0)).Services.GetRequiredService<IScheduledJobs>();
        await jobs.RunNowAsync("report");
        await log.UntilAsync("gave up its run");
        return (await jobs.GetAsync("report")).Runs[0].Error;
    }

    private Task<IHost> StartAsync(string name) => StartAsync<Report>(name, 0);

    private async Task<IHost> StartAsync<TJob>(string name, int? maxRetries, TimeSpan? timeout = null)
        where TJob : BackgroundService
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor();
        builder.Services.AddTestCluster(cluster, name).AddSingleton<ILoggerFactory>(log).AddSingleton(gate);
        builder.Services.AddClusterSingleton<TJob>("report", Nightly, o =>
            (o.MaxRetries, o.RunTimeout) = (maxRetries, timeout)
        );
        IHost host = builder.Build();
        hosts.Add(host);
        await host.StartAsync();
        return host;
    }

    /// <summary>Fails at its due times, and completes on request.</summary>
    private sealed class Report(SingletonTenure tenure) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            tenure.Trigger == ScheduledJobTrigger.Manual ? Task.CompletedTask : throw new IOException("No paper.");
    }

    private sealed class Hanging : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            Singletons.Stage.ToldAsync(stoppingToken);
    }

    private sealed class Gate
    {
        public TaskCompletionSource<CancellationToken> Entered { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Open { get; } = new();
    }

    /// <summary>Ignores its token, and even fails to stop.</summary>
    private sealed class Deaf(Gate gate) : BackgroundService
    {
        public override Task StopAsync(CancellationToken cancellationToken) =>
            gate.Open.Task.IsCompleted ? Task.CompletedTask : throw new IOException("Busy.");

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            gate.Entered.TrySetResult(stoppingToken);
            return gate.Open.Task;
        }
    }

    private sealed class Wrapping : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            throw new InvalidOperationException("See inside.", new IOException("No paper."));
    }

    private sealed class Verbose : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            throw new InvalidOperationException(new string('x', 1000), new IOException("No paper."));
    }

    private sealed class Download : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using HttpClient client = new(new Silent()) { Timeout = TimeSpan.FromMilliseconds(1) };
            await client.GetAsync(new Uri("http://feed.invalid/"), stoppingToken);
        }
    }

    private sealed class Silent : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        ) => new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
    }
}
