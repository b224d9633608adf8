using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Tests.Hosting;

[ProcessContract]
public interface ISeeded
{
    ValueTask<int> AddAsync();
}

[Process("seeded")]
public sealed class Seeded(DurableState<int> state) : ISeeded
{
    public async ValueTask<int> AddAsync()
    {
        await state.SaveAsync(state.Value + 1);
        return state.Value;
    }
}

/// <summary>Code before the host's start, design-time tools, and content roots that cannot be written.</summary>
public sealed class ExistingApplicationTests
{
    private static readonly Dictionary<string, Func<PaxtorNode, Task>> Requests = new()
    {
        ["acquire"] = static async n => Assert.True((await n.Locks.AcquireAsync("k")).IsHeld),
        ["try"] = static async n => Assert.NotNull(await n.Locks.TryAcquireAsync("k")),
        ["all"] = static async n => Assert.NotNull((await n.Locks.LockAllAsync(["a", "b"])).Handle),
        ["queue"] = static async n => Assert.Empty(await n.Locks.GetQueueAsync("k")),
        ["call"] = static async n => Assert.Equal(1, await n.Names.Get<ISeeded>("k").AddAsync()),
        ["lookup"] = static async n => Assert.Null(await n.Names.LookupAsync<ISeeded>("k")),
        ["jobs"] = static async n => Assert.Empty(await n.Jobs.ListAsync()),
    };

    public static TheoryData<string> RequestNames => [.. Requests.Keys];

    [Theory]
    [MemberData(nameof(RequestNames))]
    public async Task RequestBeforeTheHost_StartsTheNode(string request)
    {
        using IHost host = Build(TestHost.Builder(TestHost.InMemory()));
        await Requests[request](host.Services.GetRequiredService<PaxtorNode>()).WaitAsync(Wait.Limit);
        await host.StartAsync();
        Assert.Equal(1, host.Services.GetRequiredService<TestLog>().CountOf("starts before its host"));
        Assert.Equal(1, host.Services.GetRequiredService<TestLog>().CountOf("is running as a"));
        await host.StopAsync();
    }

    [Fact]
    public async Task HostThatNeverStarts_ClosesItsDirectoryWhenDisposed()
    {
        using TempFolder root = new();
        for (int run = 1; run <= 2; run++)
        {
            using IHost host = Build(TestHost.Builder("Development", root.Path));
            Assert.Equal(run, await host.Services.GetRequiredService<INames>().Get<ISeeded>("k").AddAsync());
        }

        Assert.True(File.Exists(root[".paxtor/.gitignore"]));
    }

    [Fact]
    public async Task HostDisposedWithoutAStart_EndsThoseWhoWait()
    {
        Task<LockHandle> early;
        string voter = $"v@localhost=127.0.0.1:{OwnPorts.Take(1)[0]}";
        using (IHost host = Build(TestHost.Builder(("Paxtor:Quorum", voter))))
            early = host.Services.GetRequiredService<ILocks>().AcquireAsync("k");
        await Assert.ThrowsAsync<ObjectDisposedException>(() => early.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task ContainerWithoutAHost_StartsAndStopsTheNode()
    {
        ServiceProvider services = new ServiceCollection()
            .AddPaxtor(TestHost.Builder(TestHost.InMemory()).Configuration.GetSection("Paxtor"))
            .BuildServiceProvider();
        LockHandle held = await services.GetRequiredService<ILocks>().AcquireAsync("k", Wait.Limit);
        ((IDisposable)services).Dispose();
        Assert.False(held.IsHeld);
    }

    [Fact]
    public async Task ContentRootThatCannotBeWritten_NamesTheSetting()
    {
        using TempFolder root = new();
        await File.WriteAllTextAsync(root[".paxtor"], "");
        using IHost host = Build(TestHost.Builder("Development", root.Path));
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => host.StartAsync());
        Assert.Matches("^Paxtor:DataDirectory .*directory", error.Message);
    }

    [Theory]
    [InlineData("Paxtor:Zone", "a")]
    [InlineData("Paxtor:Quorum", "a@x:1,b@y:1,c@z:1")]
    [InlineData("Paxtor:SecretFile", "/run/secrets/missing")]
    [InlineData("Paxtor:SessionTimeToLive", "#{Ttl}#")]
    [InlineData("Paxtor:Cluster", "#{Cluster}#")]
    [InlineData("Paxtor:Found", "false")]
    [InlineData("ConnectionStrings:paxtor", "Quorum=a@x:1,b@y:1,c@z:1;SecretFile=/run/secrets/missing")]
    public async Task DocumentTool_IgnoresTheDeployment_AndRunsNoService(string key, string value)
    {
        HostApplicationBuilder builder = TestHost.Builder((key, value));
        builder.Services.AddClusterSingleton<Idle>("job").AddSupervisor("top", new SupervisorSpec());
        using IHost host = Build(builder, HostKind.DocumentTool);
        await host.StartAsync();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        Assert.Equal(1, await node.Names.Get<ISeeded>("k").AddAsync());
        Assert.Empty(await node.Locks.GetQueueAsync("job"));
        Assert.Null(await node.Processes.WhereIsAsync(ProcessRef.Named("top")));
        Assert.Null(node.LocalEndPoint);
        await host.StopAsync();
    }

    [Fact]
    public async Task DocumentTool_NeedsNoServicesOfActorsOrSingletons()
    {
        HostApplicationBuilder builder = TestHost.Builder();
        builder.Services.AddProcess<MissingServiceTests.Needy>().AddClusterSingleton<MissingServiceTests.Job>("job");
        using IHost host = Build(builder, HostKind.DocumentTool);
        await host.StartAsync();
        Assert.Equal(1, await host.Services.GetRequiredService<INames>().Get<ISeeded>("k").AddAsync());
        await host.StopAsync();
    }

    [Fact]
    public async Task DatabaseTool_InjectsLocksWithoutSettings_ButGrantsNone()
    {
        using IHost host = Build(TestHost.Builder(), HostKind.DatabaseTool);
        ILocks locks = host.Services.GetRequiredService<ILocks>();
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => locks.AcquireAsync("k"));
        Assert.Contains("Paxtor:Quorum is missing", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RealInstances_NeverGetAClusterInMemory()
    {
        using TempFolder root = new();
        using IHost first = Build(TestHost.Builder("Development", root.Path));
        using IHost second = Build(TestHost.Builder("Development", root.Path));
        using IHost third = Build(TestHost.Builder("Testing", root.Path));
        await first.StartAsync();
        await Assert.ThrowsAsync<PaxtorConfigurationException>(() => second.StartAsync());
        await Assert.ThrowsAsync<OptionsValidationException>(() => third.StartAsync());
    }

    private static IHost Build(HostApplicationBuilder builder, HostKind? kind = null)
    {
        builder.AddPaxtor(static o => o.Patient()).Services.AddProcess<Seeded>();
        builder.Services.Configure<PaxtorOptions>(o => o.Host = kind ?? o.Host);
        return builder.Build();
    }

    public sealed class Idle : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            new TaskCompletionSource().Task.WaitAsync(stoppingToken);
    }
}
