using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.Trimming;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods for adding supervisors that run for the lifetime of the host.</summary>
public static class SupervisorServiceCollectionExtensions
{
    /// <summary>Adds a supervisor that runs on this node, under a local name, for the lifetime of the host.</summary>
    /// <remarks>
    /// Supervisors start in registration order, and stop with their children in reverse order before the node does. If
    /// one fails to start, so does the host. If one exceeds its restart limit, the host stops and throws, as after
    /// a failed background service. They do not start on a node whose <see cref="PaxtorOptions.TakesWork"/> is false.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The local name of the supervisor.</param>
    /// <param name="spec">The children and the restart policy.</param>
    /// <param name="cluster">The cluster name passed to <c>AddPaxtor</c>, or null for the default cluster.</param>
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
        OptionErrors.Check($"The supervisor '{name}'", spec.Validate);
        return Add(services, name, () => ProcessSpec.For<Supervisor>(spec), cluster);
    }

    /// <inheritdoc cref="AddSupervisor(IServiceCollection, string, SupervisorSpec, string?)"
    ///     path="/summary|/remarks|/returns|/exception"/>
    /// <typeparam name="TSupervisor">
    /// A class derived from <see cref="Supervisor"/> without start arguments. This method also registers it.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The local name of the supervisor.</param>
    /// <param name="cluster">The cluster name passed to <c>AddPaxtor</c>, or null for the default cluster.</param>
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
            s.FindNode(cluster ?? "") ?? throw new NodeNeed(nameof(AddSupervisor), cluster).Error(),
            GuardedLoggerFactory.Of(s.GetService<ILoggerFactory>()).CreateLogger("Paxtor.Processes")
        ));
}
