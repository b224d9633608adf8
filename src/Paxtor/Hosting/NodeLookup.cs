using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Paxtor.Processes;

namespace Paxtor.Hosting;

/// <summary>Finds the nodes in an application's container.</summary>
/// <remarks>
/// Only a named node is a keyed service. Lamar rejects an empty key, Windsor any keyed registration, and DryIoc gives
/// factories a provider without keys.
/// </remarks>
internal static class NodeLookup
{
    /// <summary>Returns the key of a node's services. With null, they are ordinary services.</summary>
    public static string? KeyOf(string cluster) => cluster.Length > 0 ? cluster : null;

    /// <summary>Returns the node of a name that was given to <c>AddPaxtor</c>, or null if there is none.</summary>
    public static HostedNode? FindNode(this IServiceProvider services, string cluster) =>
        services.GetServices<NodeRegistration>().Any(node => node.Name == cluster) ? services.GetNode(cluster) : null;

    public static HostedNode GetNode(this IServiceProvider services, string cluster) =>
        KeyOf(cluster) is { } key
            ? services.GetRequiredKeyedService<HostedNode>(key)
            : services.GetRequiredService<HostedNode>();

    /// <summary>
    /// Registers a service of a node. A request without a key gets that of the node which runs the actor, singleton or
    /// job that asks, and otherwise that of the unnamed node.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="cluster">The name that was given to <c>AddPaxtor</c>.</param>
    /// <param name="find">Returns a node's service, for the actor that asks, if any. It must not be disposable.</param>
    public static void AddService<T>(
        IServiceCollection services,
        string cluster,
        Func<HostedNode, ProcessCell?, T> find
    )
        where T : class
    {
        ScopeOwner.AddTo(services);
        if (KeyOf(cluster) is not { } key)
        {
            services.AddTransient(FindWithoutKey);
            return;
        }

        services.AddKeyedTransient(key, (s, _) => find(s.GetNode(cluster), ScopeOwner.Find(s)?.Process));
        services.TryAddTransient(FindWithoutKey);

        T FindWithoutKey(IServiceProvider scope)
        {
            ScopeOwner? owner = ScopeOwner.Find(scope);
            HostedNode? node = owner is null ? scope.GetService<HostedNode>() : scope.GetNode(owner.Cluster);
            if (node is not null)
                return find(node, owner?.Process);
            if (scope.FindNode(cluster) is null)
                throw new PaxtorConfigurationException(new NodeNeed(typeof(T).Name, cluster).Problem);
            throw new InvalidOperationException(
                $"{typeof(T).Name} is requested without a key, but the application has only named nodes. Inject it "
                    + $"with [FromKeyedServices(\"{cluster}\")]."
            );
        }
    }
}
