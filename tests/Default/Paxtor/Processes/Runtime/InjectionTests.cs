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

    /// <summary>The scoped probe stands for a container that builds a singleton's dependencies in a scope.</summary>
    [Fact]
    public async Task ContainerThatShowsTheScopeToSingletons_GivesServicesTheLocksOfTheNode()
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory());
        builder.AddPaxtor();
        builder.Services.AddProcess<Teller>().AddScoped<Ledger>().AddScoped<ScopeProcess.SingletonProbe>();
        using IHost host = builder.Build();
        await host.StartAsync();
        IProcesses processes = host.Services.GetRequiredService<IProcesses>();
        Pid pid = await processes.StartAsync(ProcessSpec.For<Teller>()).WaitAsync(Wait.Limit);
        Assert.NotEqual($"{pid}", await processes.Get<IClerk>(pid).OwnersAsync("k"));
        await host.StopAsync();
    }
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
