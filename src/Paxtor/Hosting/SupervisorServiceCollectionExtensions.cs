using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.Trimming;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds supervisors that run as long as the host.</summary>
public static class SupervisorServiceCollectionExtensions
{
    /// <summary>
    /// Adds a supervisor that starts with the host and has a local name on the node that <c>AddPaxtor</c> adds. It ends
    /// with its children before the node stops. If it does not start, the host does not start. If it ends after too
    /// many restarts, the host stops. Supervisors start in the order in which they are added, and end in reverse order.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="name">The local name of the supervisor.</param>
    /// <param name="spec">The children of the supervisor, and the rules for their restarts.</param>
    /// <param name="cluster">The name that was given to <c>AddPaxtor</c>. Null for the default cluster.</param>
    public static IServiceCollection AddSupervisor(
        this IServiceCollection services,
        string name,
        SupervisorSpec spec,
        string? cluster = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(spec);
        spec.Validate();
        return Add(services, name, () => ProcessSpec.For<Supervisor>(spec), cluster);
    }

    /// <inheritdoc cref="AddSupervisor(IServiceCollection, string, SupervisorSpec, string?)"/>
    /// <typeparam name="TSupervisor">
    /// A class derived from <see cref="Supervisor"/> without start arguments. This method also declares it.
    /// </typeparam>
    /// <param name="services">The services.</param>
    /// <param name="name">The local name of the supervisor.</param>
    /// <param name="cluster">The name that was given to <c>AddPaxtor</c>. Null for the default cluster.</param>
    public static IServiceCollection AddSupervisor<[DynamicallyAccessedMembers(KeptTypes.Actor)] TSupervisor>(
        this IServiceCollection services,
        string name,
        string? cluster = null
    )
        where TSupervisor : Supervisor
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        services.AddProcess<TSupervisor>(cluster: cluster);
        return Add(services, name, static () => ProcessSpec.For<TSupervisor>(), cluster);
    }

    private static IServiceCollection Add(
        IServiceCollection services,
        string name,
        Func<ProcessSpec> make,
        string? cluster
    ) =>
        // Not AddHostedService, which adds only one service of each type.
        services.AddSingleton<IHostedService>(s => new HostedSupervisor(
            name,
            make,
            s.GetKeyedService<HostedNode>(cluster ?? "") ?? throw new NodeNeed(nameof(AddSupervisor), cluster).Error(),
            s.GetService<IHostApplicationLifetime>(),
            GuardedLoggerFactory.Of(s.GetService<ILoggerFactory>()).CreateLogger("Paxtor.Processes")
        ));
}
