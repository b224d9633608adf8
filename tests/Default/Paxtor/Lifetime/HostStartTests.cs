using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>A node takes work once its host has started, as after a migration.</summary>
public sealed class HostStartTests : IAsyncLifetime
{
    private readonly TestVoter voter = new();
    private readonly Desk desk = new();

    public async ValueTask InitializeAsync() => await voter.StartAsync();

    public ValueTask DisposeAsync()
    {
        desk.Finish();
        return voter.DisposeAsync();
    }

    [Fact]
    public async Task SoleNode_ServesItsOwnStart_AndRunsJobsAndRemindersAfterIt()
    {
        Migrator migrator = new();
        await using Instance only = new(voter, desk, s =>
            s.AddProcess<Clerk>()
                .AddClusterSingleton<Chore>("job", Chore.Once)
                .AddClusterSingleton<Chore>("singleton")
                .AddSingleton<IHostedService>(migrator)
        );
        Task start = only.Host.StartAsync();
        await migrator.Begun;
        await only.Clerk("a").ArrangeAsync(Handler.Reminder);

        // An election would have taken these first, and a reminder would have passed one of the calls.
        await (await only.Node.Locks.AcquireAsync("job", Wait.Limit)).DisposeAsync();
        await (await only.Node.Locks.AcquireAsync("singleton", Wait.Limit)).DisposeAsync();
        Assert.Equal(1, await only.Clerk("a").CountRemindersAsync());
        Assert.Empty(desk.Turns);

        desk.Finish();
        migrator.Finish();
        await start;
        await desk.TurnAsync(3);
    }

    [Fact]
    public async Task NewActors_RunOnNodesThatHaveStarted()
    {
        Migrator migrator = new();
        await using Instance old = await new Instance(voter, desk, static s => s.AddProcess<Clerk>()).StartAsync();
        await using Instance fresh = new(voter, desk, s =>
            s.AddProcess<Clerk>().AddSingleton<IHostedService>(migrator)
        );
        Task start = fresh.Host.StartAsync();
        await migrator.Begun;
        await old.UntilSeesAsync(fresh, takesWork: false);
        await fresh.UntilSeesAsync(old, takesWork: true);
        for (int i = 0; i < 10; i++)
        {
            Assert.Equal(old.Node.Name, await old.Clerk($"old {i}").WhereAsync());
            Assert.Equal(old.Node.Name, await fresh.Clerk($"fresh {i}").WhereAsync());
        }

        migrator.Finish();
        await start;
        await old.UntilSeesAsync(fresh, takesWork: true);
        Assert.Equal(fresh.Node.Name, await old.Clerk("later").WhereAsync());
    }

    [Fact]
    public async Task OnlyHostThatIsStarting_MakesOtherNodesWait_AlsoForPermanentActors()
    {
        Migrator migrator = new();
        static void AddClerk(IServiceCollection s) =>
            s.AddProcess<Clerk>(static o => o.Restart = NameRestart.Permanent);
        await using Instance old = await new Instance(voter, desk, AddClerk).StartAsync();
        await old.Clerk("permanent").WhereAsync();
        await using Instance fresh = new(voter, desk, s => AddClerk(s.AddSingleton<IHostedService>(migrator)));
        Task start = fresh.Host.StartAsync();
        await migrator.Begun;
        await old.UntilSeesAsync(fresh, takesWork: false);
        await old.Host.StopAsync();

        await using Instance caller = await new Instance(voter, desk, static s =>
            s.AddProcessClient<IClerk>("clerk")
        ).StartAsync();
        await caller.UntilSeesAsync(fresh, takesWork: false);
        Task<string> call = caller.Clerk("new").WhereAsync().AsTask();
        await Wait.UntilAsync(() => caller.Node.NameService.Remoting.IsConnected(fresh.Node.ProcessRuntime.NodePid));
        Assert.Null(await caller.Node.Names.LookupAsync<IClerk>("permanent"));
        Assert.Null(await caller.Node.Names.LookupAsync<IClerk>("new"));
        Assert.False(call.IsCompleted);

        migrator.Finish();
        await start;
        Assert.Equal(fresh.Node.Name, await call);
        await Wait.UntilAsync(async () => await caller.Node.Names.LookupAsync<IClerk>("permanent") is not null);
    }

    [Fact]
    public async Task HostWithoutLifecycleMethods_TakesWork()
    {
        await using Instance only = new(voter, desk, static s => s.AddClusterSingleton<Chore>("singleton"));
        foreach (IHostedService service in only.Host.Services.GetServices<IHostedService>())
            await service.StartAsync(CancellationToken.None);
        await desk.TurnAsync(1);
        desk.Finish();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HostWhoseServicesAreRemoved_DeliversReminders(bool startsFirst)
    {
        desk.Finish();
        await using Instance only = new(voter, desk, static s => s.AddProcess<Clerk>().RemoveAll<IHostedService>());
        if (startsFirst)
            await only.Host.StartAsync();
        await only.Clerk("a").ArrangeAsync(Handler.Reminder);
        if (!startsFirst)
            await only.Host.StartAsync();
        await desk.TurnAsync(1);
    }

    [Fact]
    public async Task ContainerWithoutAHost_DeliversReminders()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddPaxtor(voter.Configure)
            .AddProcess<Clerk>()
            .AddSingleton(desk)
            .BuildServiceProvider();
        await services.GetRequiredService<INames>().Get<IClerk>("a").ArrangeAsync(Handler.Reminder);
        await desk.TurnAsync(1);
        desk.Finish();
    }
}
