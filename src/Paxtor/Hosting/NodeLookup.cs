using Microsoft.Extensions.DependencyInjection;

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
}
