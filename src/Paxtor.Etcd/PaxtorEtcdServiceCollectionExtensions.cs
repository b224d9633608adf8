using Microsoft.Extensions.Configuration;
using Paxtor;
using Paxtor.Etcd;
using Paxtor.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods that select etcd as the engine in a service collection.</summary>
public static class PaxtorEtcdServiceCollectionExtensions
{
    /// <summary>
    /// Uses an etcd cluster instead of the embedded quorum, with the settings of the section <c>Paxtor:Etcd</c>:
    /// <c>services.AddPaxtor().UsePaxtorEtcd()</c>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>, if any. The section is then
    /// <c>Paxtor:name:Etcd</c>.</param>
    /// <returns>The same services.</returns>
    /// <remarks>
    /// <see cref="EtcdOptions"/> describes the settings. They are checked when the host starts. If the node has a
    /// connection string, that selects the engine instead.
    /// </remarks>
    public static IServiceCollection UsePaxtorEtcd(this IServiceCollection services, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        string node = name ?? Options.Options.DefaultName;
        new NodeNeed(nameof(UsePaxtorEtcd), node).AddTo(services);
        services
            .AddOptions<PaxtorOptions>(node)
            .Configure<IServiceProvider>(
                (options, s) =>
                {
                    IConfigurationSection section = options.Sources.Section
                        ?? ApplicationConfiguration.SectionOf(s, node);
                    if (options.Sources.ConnectionKey is null)
                        options.UseEtcd(section.GetSection(ConnectionStringSyntax.Etcd));
                }
            );
        return services;
    }
}
