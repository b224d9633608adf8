using Microsoft.Extensions.Configuration;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>Extension methods that select etcd as the engine of a node.</summary>
public static class UseEtcdExtensions
{
    /// <summary>Uses an etcd cluster instead of the embedded quorum. All nodes must use the same engine.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="endpoints">The client URLs of etcd's members, such as <c>https://10.0.0.1:2379</c>.</param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UseEtcd(this PaxtorOptions options, params string[] endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        EtcdOptions etcd = new();
        foreach (string endpoint in endpoints)
            etcd.Endpoints.Add(endpoint);
        return options.UseEtcd(etcd);
    }

    /// <summary>Uses an etcd cluster instead of the embedded quorum. All nodes must use the same engine.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="etcd">The engine's options, which are read when the node starts.</param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UseEtcd(this PaxtorOptions options, EtcdOptions etcd)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(etcd);
        EngineSetting.Select(options, new EtcdEngine(etcd));
        return options;
    }

    /// <summary>
    /// Uses an etcd cluster instead of the embedded quorum, with settings from a configuration section. All nodes must
    /// use the same engine.
    /// </summary>
    /// <param name="options">The node's options.</param>
    /// <param name="section">
    /// The section, such as <c>builder.Configuration.GetSection("Paxtor:Etcd")</c>. It holds the properties of
    /// <see cref="EtcdOptions"/>; the endpoints are a list, or a comma-separated string. It is checked when the node
    /// starts.
    /// </param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UseEtcd(this PaxtorOptions options, IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(section);
        EngineSetting.Select(options, new EtcdEngine(section));
        return options;
    }
}
