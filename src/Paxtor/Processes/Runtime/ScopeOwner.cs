using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.Processes;

/// <summary>
/// Names the actor, singleton or job to which a scope of services belongs, so that the services in it use the same
/// cluster. Those of an actor also acquire locks as that actor: with the node's own locks, each request would have
/// another owner, and the actor would wait for itself.
/// </summary>
internal sealed class ScopeOwner
{
    /// <summary>The named node of the singleton or job that is running. An actor's is in its origin.</summary>
    private static readonly AsyncLocal<string?> RunningFor = new();

    /// <summary>The name that was given to <c>AddPaxtor</c>. Empty for the unnamed node.</summary>
    public string Cluster { get; private set; } = "";

    /// <summary>The actor. Null for other scopes, such as that of a web request.</summary>
    public ProcessCell? Process { get; private set; }

    public static void AddTo(IServiceCollection services)
    {
        // The factory of a singleton gets the services outside of any scope.
        services.TryAddSingleton(static s => new RootServices(s));
        services.TryAddScoped<ScopeOwner>();
        services.TryAddTransient(static s => new Dependency(FindInScope(s) is not null));
        services.TryAddSingleton<SingletonProbe>();
    }

    /// <summary>Names the actor of a new scope, before any service is created in it.</summary>
    public static void SetActor(IServiceProvider scope, ProcessCell process)
    {
        if (scope.GetService<ScopeOwner>() is { } owner)
            (owner.Cluster, owner.Process) = (process.Runtime.ServiceKey, process);
    }

    /// <summary>
    /// Names the node for all scopes that the calling async method uses, including those that the application's code
    /// creates, as background services often do.
    /// </summary>
    public static void SetCluster(string cluster)
    {
        if (cluster.Length > 0)
            RunningFor.Value = cluster;
    }

    /// <summary>Finds the actor, or the work of a named node, for which a service is made.</summary>
    /// <param name="services">
    /// The services that the factory of a transient service gets: those of its scope, or those of the root for a
    /// singleton.
    /// </param>
    public static ScopeOwner? Find(IServiceProvider services)
    {
        ScopeOwner? owner = FindInScope(services);
        return owner is null || services.GetRequiredService<SingletonProbe>().SeesOwner ? null : owner;
    }

    private static ScopeOwner? FindInScope(IServiceProvider services)
    {
        if (ReferenceEquals(services, services.GetRequiredService<RootServices>().Services))
            return null;
        ScopeOwner owner = services.GetRequiredService<ScopeOwner>();
        if (owner.Process is not null)
            return owner;
        string? cluster = CallOrigin.Current?.ServiceKey ?? RunningFor.Value;
        return string.IsNullOrEmpty(cluster) ? null : new ScopeOwner { Cluster = cluster };
    }

    /// <summary>The services outside of any scope. Do not get scoped services from them.</summary>
    internal sealed class RootServices(IServiceProvider services)
    {
        public IServiceProvider Services => services;
    }

    /// <summary>
    /// A singleton that is created in an owner's scope. Windsor and DryIoc resolve its dependencies in that scope, so
    /// an application's singleton would acquire all its locks as the first actor that has needed it. With such a
    /// container, services get the node's locks.
    /// </summary>
    internal sealed class SingletonProbe(Dependency dependency)
    {
        public bool SeesOwner => dependency.SeesOwner;
    }

    internal sealed record Dependency(bool SeesOwner);
}
