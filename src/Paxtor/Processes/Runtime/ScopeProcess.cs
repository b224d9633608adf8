using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Paxtor.Processes;

/// <summary>
/// Names the process to which a scope of services belongs. Services that are injected into a process can then acquire
/// locks for this process. With the node's own locks, each request would have another owner, and the process would wait
/// for itself.
/// </summary>
internal sealed class ScopeProcess
{
    /// <summary>The process. Null for other scopes, such as that of a web request.</summary>
    public ProcessCell? Process { get; set; }

    public static void AddTo(IServiceCollection services)
    {
        // The factory of a singleton gets the services outside of any scope.
        services.TryAddSingleton(static s => new RootServices(s));
        services.TryAddScoped<ScopeProcess>();
        services.TryAddTransient(static s => new Dependency(FindInScope(s) is not null));
        services.TryAddSingleton<SingletonProbe>();
    }

    /// <summary>Finds the process for which a service is made.</summary>
    /// <param name="services">
    /// The services that the factory of a transient service gets: those of its scope, or those of the root for a
    /// singleton.
    /// </param>
    public static ProcessCell? Find(IServiceProvider services)
    {
        ProcessCell? process = FindInScope(services);
        return process is null || services.GetRequiredService<SingletonProbe>().SeesProcess ? null : process;
    }

    private static ProcessCell? FindInScope(IServiceProvider services) =>
        ReferenceEquals(services, services.GetRequiredService<RootServices>().Services)
            ? null
            : services.GetRequiredService<ScopeProcess>().Process;

    /// <summary>The services outside of any scope. Do not get scoped services from them.</summary>
    internal sealed class RootServices(IServiceProvider services)
    {
        public IServiceProvider Services => services;
    }

    /// <summary>
    /// A singleton that is created in a process's scope. Windsor and DryIoc resolve its dependencies in that scope, so
    /// an application's singleton would acquire all its locks as the first process that has needed it. With such a
    /// container, services get the node's locks.
    /// </summary>
    internal sealed class SingletonProbe(Dependency dependency)
    {
        public bool SeesProcess => dependency.SeesProcess;
    }

    internal sealed record Dependency(bool SeesProcess);
}
