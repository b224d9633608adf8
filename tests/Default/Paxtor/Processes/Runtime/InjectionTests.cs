using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Processes;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Processes;

public sealed class InjectionTests
{
    [Fact]
    public async Task Process_GetsServicesOfAScopeOfItsOwn()
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
        builder.AddPaxtor();
        builder.Services.AddProcess<Injected>();
        builder.Services.AddScoped<Scoped>();
        builder.Services.AddKeyedSingleton("key", "keyed");
        using IHost host = builder.Build();

        IProcesses processes = host.Services.GetRequiredService<IProcesses>();
        Assert.Empty(processes.Members);
        Assert.Throws<InvalidOperationException>(() =>
        {
            processes.Start(static (_, _) => Task.CompletedTask);
        });
        // The first asynchronous request starts the node.
        Task<Pid> early = processes.StartAsync(ProcessSpec.For<Injected>(7), new StartOptions { Name = "early" });
        Task<string> call = processes.Get<IInjected>(ProcessRef.Named("early")).TellAsync();
        await host.StartAsync();
        Pid first = await early.WaitAsync(Wait.Limit);
        IInjected one = processes.Get<IInjected>(first);
        Assert.Equal($"7 keyed none {first}", await one.TellAsync());
        await Task.WhenAny(call).WaitAsync(Wait.Limit);
        IInjected two = processes.Get<IInjected>(await processes.StartAsync(ProcessSpec.For<Injected>(8)));
        Scoped scope = Scoped.Made[await one.ScopeAsync()];
        Assert.NotSame(scope, Scoped.Made[await two.ScopeAsync()]);
        Assert.False(scope.IsDisposed);
        Task<ExitReason> ended = processes.WaitForExitAsync(first);
        processes.Exit(first, ExitReason.Shutdown);
        await ended.WaitAsync(Wait.Limit);
        Assert.True(scope.IsDisposed);
        Scoped rest = Scoped.Made[await two.ScopeAsync()];
        await host.StopAsync();
        Assert.True(rest.IsDisposed);
    }

    [Fact]
    public async Task ServicesOfAProcess_HaveItsLocks()
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
        builder.AddPaxtor();
        builder.Services.AddProcess<Clerk>();
        builder.Services.AddScoped<Ledger>().AddTransient<Till>().AddSingleton<Archive>();
        using IHost host = builder.Build();
        await host.StartAsync();
        IProcesses processes = host.Services.GetRequiredService<IProcesses>();
        Pid pid = await processes.StartAsync(ProcessSpec.For<Clerk>()).WaitAsync(Wait.Limit);
        Assert.Equal($"{pid} {pid} {pid}", await processes.Get<IClerk>(pid).OwnersAsync("k"));

        // Nobody's process: a singleton, and the services of another scope.
        Assert.NotEqual(pid, await host.Services.GetRequiredService<Archive>().OwnerAsync("other"));
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        Assert.NotEqual(pid, await scope.ServiceProvider.GetRequiredService<Ledger>().OwnerAsync("other"));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("eu")]
    [InlineData("paxtor")]
    public async Task KeyedServicesOfAnActor_BelongToTheNamedNode_WhateverItsClusterIsCalled(string clusterName)
    {
        using IHost host = await StartTwoClustersAsync(clusterName);
        PaxtorNode home = host.Services.GetRequiredService<PaxtorNode>();
        PaxtorNode europe = host.Services.GetRequiredKeyedService<PaxtorNode>("eu");
        Pid pid = await home.Processes.StartAsync(ProcessSpec.For<Envoy>()).WaitAsync(Wait.Limit);
        IEnvoy envoy = home.Processes.Get<IEnvoy>(pid);

        await envoy.HoldAsync("k");
        Assert.Null(await home.Locks.WhereIsAsync("k"));
        Assert.NotNull(await europe.Locks.WhereIsAsync("k"));
        Assert.Equal("eu@localhost", (await envoy.StartChildAsync()).Node);

        // In the named cluster itself, the actor owns the lock.
        Pid native = await europe.Processes.StartAsync(ProcessSpec.For<Envoy>()).WaitAsync(Wait.Limit);
        await europe.Processes.Get<IEnvoy>(native).HoldAsync("own");
        Assert.Equal(native, await europe.Locks.WhereIsAsync("own"));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("eu")]
    [InlineData("paxtor")]
    public async Task UnkeyedLocksOfANamedClustersService_AreTheActors(string clusterName)
    {
        using IHost host = await StartTwoClustersAsync(clusterName);
        IProcesses europe = host.Services.GetRequiredKeyedService<IProcesses>("eu");
        Pid pid = await europe.StartAsync(ProcessSpec.For<Teller>()).WaitAsync(Wait.Limit);
        Assert.Equal($"{pid}", await europe.Get<IClerk>(pid).OwnersAsync("k"));
        await host.StopAsync();
    }

    /// <summary>The scoped probe stands for a container that builds a singleton's dependencies in a scope.</summary>
    [Fact]
    public async Task ContainerThatShowsTheScopeToSingletons_GivesServicesTheLocksOfTheNode()
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
        builder.AddPaxtor();
        builder.Services.AddProcess<Teller>().AddScoped<Ledger>().AddScoped<ScopeOwner.SingletonProbe>();
        using IHost host = builder.Build();
        await host.StartAsync();
        IProcesses processes = host.Services.GetRequiredService<IProcesses>();
        Pid pid = await processes.StartAsync(ProcessSpec.For<Teller>()).WaitAsync(Wait.Limit);
        Assert.NotEqual($"{pid}", await processes.Get<IClerk>(pid).OwnersAsync("k"));
        await host.StopAsync();
    }

    /// <summary>Starts the unnamed node and the node "eu", each in a cluster of its own.</summary>
    private static async Task<IHost> StartTwoClustersAsync(string clusterName)
    {
        HostApplicationBuilder builder = TestHost.Builder([.. TestHost.InMemory(), .. TestHost.InMemory("Paxtor:eu")]);
        builder.Configuration["Paxtor:eu:Name"] = "eu@localhost";
        builder.Configuration["Paxtor:eu:Cluster"] = clusterName;
        builder.AddPaxtor().AddPaxtor("eu");
        builder.Services.AddProcess<Envoy>().AddProcess<Envoy>(cluster: "eu").AddScoped<Embassy>();
        builder.Services.AddProcess<Teller>(cluster: "eu").AddScoped<Ledger>();
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }
}

[ProcessContract("envoy")]
public interface IEnvoy
{
    Task HoldAsync(string key);

    Task<Pid> StartChildAsync();
}

/// <summary>An actor that asks for the services of the node "eu", itself and through a service.</summary>
[Process("envoy")]
public sealed class Envoy([FromKeyedServices("eu")] ILocks locks, Embassy embassy) : IEnvoy
{
    private readonly List<LockHandle> held = [];

    public async Task HoldAsync(string key) => held.Add(await locks.AcquireAsync(key, Wait.Limit));

    public Task<Pid> StartChildAsync() => embassy.Processes.StartAsync(ProcessSpec.For<Envoy>());
}

public sealed class Embassy([FromKeyedServices("eu")] IProcesses processes)
{
    public IProcesses Processes => processes;
}

[Process("teller")]
public sealed class Teller(Ledger ledger) : IClerk
{
    public async Task<string> OwnersAsync(string key) => $"{await ledger.OwnerAsync(key)}";
}

[ProcessContract("injected")]
public interface IInjected
{
    Task<string> TellAsync();

    ValueTask<int> ScopeAsync();
}

/// <summary>A process with injected services.</summary>
[Process("injected")]
public sealed class Injected(
    [StartArgument] int number,
    Scoped scoped,
    [FromKeyedServices("key")] string keyed,
    ILogger<Injected> log,
    ProcessContext context,
    string missing = "none"
) : IInjected
{
    public Task<string> TellAsync()
    {
        Assert.NotNull(log);
        return Task.FromResult($"{number} {keyed} {missing} {context.Self}");
    }

    public ValueTask<int> ScopeAsync() => new(scoped.Number);
}

[ProcessContract("locking-clerk")]
public interface IClerk
{
    Task<string> OwnersAsync(string key);
}

/// <summary>A process that takes one lock itself, and by its services.</summary>
[Process("locking-clerk")]
public sealed class Clerk(ILocks locks, Ledger ledger, Till till) : IClerk
{
    public async Task<string> OwnersAsync(string key)
    {
        await using LockHandle held = await locks.AcquireAsync(key, Wait.Limit);
        return $"{held.Pid} {await ledger.OwnerAsync(key)} {await till.OwnerAsync(key)}";
    }
}

/// <summary>A service that asks for locks.</summary>
public abstract class Locker(ILocks locks)
{
    public async Task<Pid> OwnerAsync(string key)
    {
        await using LockHandle held = await locks.AcquireAsync(key, Wait.Limit);
        return held.Pid;
    }
}

public sealed class Ledger(ILocks locks) : Locker(locks);

public sealed class Till(ILocks locks) : Locker(locks);

public sealed class Archive(ILocks locks) : Locker(locks);

/// <summary>A service of a scope.</summary>
public sealed class Scoped : IDisposable
{
    public static readonly ConcurrentDictionary<int, Scoped> Made = new();

    public Scoped()
    {
        Number = Made.Count;
        while (!Made.TryAdd(Number, this))
            Number++;
    }

    public int Number { get; }

    public bool IsDisposed { get; private set; }

    public void Dispose() => IsDisposed = true;
}
