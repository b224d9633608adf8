using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Hosting;
using Paxtor.Names;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>A shutdown lets short work finish, cancels the rest, and never terminates the process.</summary>
public sealed class HostShutdownTests : IAsyncLifetime
{
    private readonly TestVoter voter = new();
    private readonly Desk desk = new();

    public async ValueTask InitializeAsync() => await voter.StartAsync();

    public ValueTask DisposeAsync()
    {
        desk.Finish();
        return voter.DisposeAsync();
    }

    public static TheoryData<Handler> Handlers => [.. Enum.GetValues<Handler>()];

    [Fact]
    public async Task Run_Finishes_AndIsNotRepeated_WhileASingletonIsCancelledAtOnce()
    {
        await using Instance first = await StartAsync(static s =>
            s.AddClusterSingleton<Watcher>("singleton").AddClusterSingleton<Chore>("job", Chore.Once)
        );
        Desk.Turn run = await desk.TurnAsync(1);
        await first.Log.UntilAsync("running on this node: Watcher");
        Task stop = first.Host.StopAsync();
        await using Instance second = await StartAsync(AddJob);

        // It was registered first, so the host stops it only after the job.
        await (await second.Node.Locks.AcquireAsync("singleton", Wait.Limit)).DisposeAsync();
        Assert.False(run.Token.IsCancellationRequested);
        desk.Finish();
        await stop;

        ScheduledJobInfo job = await second.Node.Jobs.GetAsync("job");
        Assert.Equal(ScheduledJobOutcome.Succeeded, Assert.Single(job.Runs).Outcome);
        await second.Log.UntilAsync("will not run again");
        Assert.Single(desk.Turns);
    }

    [Fact]
    public async Task Run_ThatReturnsBecauseItIsCancelled_IsRepeated()
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance first = await StartAsync(AddJob, ("Paxtor:StopTimeout", "4s"));
        await desk.TurnAsync(1);
        desk.Work = static _ => Task.CompletedTask;
        await using Instance second = await StartAsync(AddJob);
        await first.Host.StopAsync();
        Assert.Equal(second.Node.Name, (await desk.TurnAsync(2)).Node);
    }

    [Fact]
    public async Task Run_ThatIsFinishing_CanStillBeCancelledByAnOperator()
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance only = await StartAsync(static s => AddJob(s.AddProcess<Clerk>()));
        await desk.TurnAsync(1);
        await using Instance admin = await StartAsync(static _ => { });
        Task stop = only.Host.StopAsync();
        await admin.UntilSeesAsync(only, takesWork: false);
        await admin.Node.Jobs.CancelAsync("job");
        await stop;
        Assert.Equal(ScheduledJobOutcome.Cancelled, (await admin.Node.Jobs.GetAsync("job")).Runs[0].Outcome);
    }

    [Theory]
    [MemberData(nameof(Handlers))]
    public async Task Handler_Finishes_WithoutBeingCancelled(Handler handler)
    {
        await using Instance only = await StartAsync(static s => s.AddProcess<Clerk>());
        await only.Clerk("idle").WhereAsync();
        Task call = only.Clerk("a").BeginAsync(handler);
        Desk.Turn turn = await desk.TurnAsync(1);
        await using Instance next = await StartAsync(static s => s.AddProcess<Clerk>());
        await only.UntilSeesAsync(next, takesWork: true);
        Task stop = only.Host.StopAsync();
        await Wait.UntilAsync(async () => (await next.Node.Names.LookupAsync<IClerk>("idle"))?.Node == next.Node.Name);
        Assert.False(turn.Token.IsCancellationRequested);
        Assert.False(stop.IsCompleted);

        desk.Finish();
        await Task.WhenAll(call, stop);
        Assert.Equal(0, await next.Clerk("a").CountRemindersAsync());
        Assert.Single(desk.Turns);
        Assert.False(only.Fatal.IsCompleted);
    }

    [Theory]
    [MemberData(nameof(Handlers))]
    public async Task Handler_IsCancelled_WhenTheHostRunsOutOfPatience(Handler handler)
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance only = await StartAsync(static s =>
            s.AddProcess<Clerk>().Configure<HostOptions>(static o => o.ShutdownTimeout = TimeSpan.FromMilliseconds(300))
        );
        Task call = only.Clerk("a").BeginAsync(handler);
        Desk.Turn turn = await desk.TurnAsync(1);
        await only.Host.StopAsync();
        await call;
        Assert.True(turn.Token.IsCancellationRequested);
        Assert.False(only.Fatal.IsCompleted);
    }

    [Fact]
    public async Task Handler_OnTheLastNode_CanStillCallOtherActors()
    {
        await using Instance only = await StartAsync(static s => s.AddProcess<Clerk>());
        await only.Clerk("callee").WhereAsync();
        desk.Work = async token =>
        {
            await Wait.UntilAsync(async () => await only.Node.Names.LookupAsync<IClerk>("callee", token) is null);
            await only.Clerk("callee").WhereAsync();
        };
        Task call = only.Clerk("a").BeginAsync(Handler.Call);
        Desk.Turn turn = await desk.TurnAsync(1);
        await Task.WhenAll(only.Host.StopAsync(), call);
        Assert.False(turn.Token.IsCancellationRequested);
        Assert.False(only.Log.Has("timed out"), only.Log.ToString());
    }

    [Fact]
    public async Task Cleanup_IsCancelled_BeforeTheNodeGivesUp()
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance only = await StartAsync(static s => s.AddProcess<TidyClerk>());
        await only.Clerk("a").WhereAsync();
        Task stop = only.Host.StopAsync();
        Desk.Turn cleanup = await desk.TurnAsync(1);
        only.Node.ProcessRuntime.StopRest();
        Assert.False(cleanup.Token.IsCancellationRequested);
        only.Node.ProcessRuntime.KillRest();
        Assert.True(cleanup.Token.IsCancellationRequested);
        await stop;
    }

    [Theory]
    [InlineData(Handler.OneWay)]
    [InlineData(Handler.Reminder)]
    public async Task HandlerWithoutACaller_DoesNotHoldUpAMove(Handler handler)
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance first = await StartAsync(static s => s.AddProcess<Clerk>());
        await first.Clerk("a").BeginAsync(handler);
        await desk.TurnAsync(1);
        desk.Work = static _ => Task.CompletedTask;
        await using Instance second = await StartAsync(static s => s.AddProcess<Clerk>());
        await first.UntilSeesAsync(second, takesWork: true);
        NameService names = first.Node.NameService;
        await Wait.UntilAsync(() =>
            first.Node.OnStoreAsync<bool>(_ => new(names.Host.All.Single().TryForceMoveTo(second.Node.Name)))
        );
        Assert.Equal(second.Node.Name, await second.Clerk("a").WhereAsync());
        if (handler == Handler.Reminder)
            Assert.Equal(second.Node.Name, (await desk.TurnAsync(2)).Node);
        Assert.False(first.Log.Has("Error:"), first.Log.ToString());
    }

    [Fact]
    public async Task HostThatIsDisposedWhileItStops_CancelsItsRun()
    {
        desk.Work = Desk.UntilCancelledAsync;
        await using Instance only = await StartAsync(AddJob);
        Desk.Turn run = await desk.TurnAsync(1);
        foreach (var service in only.Host.Services.GetServices<IHostedService>().OfType<IHostedLifecycleService>())
            await service.StoppingAsync(CancellationToken.None);
        IHostedService runner = only.Host.Services.GetServices<IHostedService>().OfType<SingletonRunner>().Single();
        await ((IAsyncDisposable)runner).DisposeAsync();
        await Wait.UntilAsync(() => run.Token.IsCancellationRequested);
    }

    [Theory]
    [InlineData("FailFast", "job")]
    [InlineData("FailFast", "actor")]
    [InlineData("Fence", "job")]
    [InlineData("Fence", "actor")]
    public async Task Work_ThatOutlastsTheHost_LetsItExit_AndKeepsItsSuccessorOut(string onLost, string owner)
    {
        await using Instance first = await StartAsync(
            s =>
            {
                s.Configure<HostOptions>(static o => o.ShutdownTimeout = TimeSpan.FromMilliseconds(300));
                _ = owner == "job" ? s.AddClusterSingleton<Chore>("job", Chore.Once) : s.AddProcess<Clerk>();
            },
            ("Paxtor:OnLost", onLost),
            Instance.ShortMargin
        );
        if (owner == "actor")
            await first.Clerk("a").PostAsync();
        Desk.Turn turn = await desk.TurnAsync(1);
        await first.Host.StopAsync();
        await first.DisposeAsync();
        Assert.True(turn.Token.IsCancellationRequested);
        Assert.False(first.Fatal.IsCompleted);

        await using Instance next = await StartAsync(static _ => { });
        Assert.Contains(next.Node.Members, m => m.Name == turn.Node);
    }

    [Fact]
    public async Task StoppingNode_LeavesNewActorsToOthers_ButServesItsOwnServices()
    {
        await using Instance first = await StartAsync(static s => AddJob(s.AddProcess<Clerk>()));
        await desk.TurnAsync(1);
        Task stop = first.Host.StopAsync();
        Assert.Equal(first.Node.Name, await first.Clerk("own").WhereAsync());

        await using Instance second = await StartAsync(static s => s.AddProcess<Clerk>());
        await second.UntilSeesAsync(first, takesWork: false);
        for (int i = 0; i < 10; i++)
            Assert.Equal(second.Node.Name, await second.Clerk($"{i}").WhereAsync());
        desk.Finish();
        await stop;
    }

    [Theory]
    [InlineData(30, null, 20, 5)]
    [InlineData(3, null, 2, 3)]
    [InlineData(0, null, 0, 2)]
    [InlineData(null, null, 20, 5)]
    [InlineData(30, 8, 2, 8)]
    [InlineData(30, 600, 20, 600)]
    public void Deadlines_FollowTheHost_UnlessTheNodeHasItsOwn(int? host, int? node, int finish, int stop)
    {
        PaxtorOptions options = new();
        if (node is { } own)
            options.StopTimeout = TimeSpan.FromSeconds(own);
        using ServiceProvider services = new ServiceCollection()
            .Configure<HostOptions>(o =>
                o.ShutdownTimeout = host is { } limit ? TimeSpan.FromSeconds(limit) : Timeout.InfiniteTimeSpan
            )
            .BuildServiceProvider();
        HostTimeouts timeouts = HostTimeouts.Read(services);
        Assert.Equal(TimeSpan.FromSeconds(finish), timeouts.FinishTime(options));
        Assert.Equal(TimeSpan.FromSeconds(stop), timeouts.StopTimeout(options));
    }

    private static void AddJob(IServiceCollection services) => services.AddClusterSingleton<Chore>("job", Chore.Once);

    private Task<Instance> StartAsync(Action<IServiceCollection> add, params (string, string)[] settings) =>
        new Instance(voter, desk, add, settings).StartAsync();

    private sealed class Watcher : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            Desk.UntilCancelledAsync(stoppingToken);
    }
}
