using Microsoft.Extensions.DependencyInjection;
using Paxtor;
using Paxtor.Etcd;
using Paxtor.Hosting;

namespace Microsoft.Extensions.Hosting;

/// <summary>Extension methods that select etcd as the engine of an application's nodes.</summary>
public static class PaxtorEtcdHostApplicationBuilderExtensions
{
    /// <summary>
    /// Uses an etcd cluster instead of the embedded quorum, with the settings of the section <c>Paxtor:Etcd</c>:
    /// <c>builder.AddPaxtor().UsePaxtorEtcd()</c>.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>, if any. The section is then
    /// <c>Paxtor:name:Etcd</c>.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// <see cref="EtcdOptions"/> describes the settings. They are checked when the host starts. If the node has a
    /// connection string, that selects the engine instead.
    /// </remarks>
    public static TBuilder UsePaxtorEtcd<TBuilder>(this TBuilder builder, string? name = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        new NodeNeed(nameof(UsePaxtorEtcd), name ?? "").AddTo(builder.Services);
        string section = name is null ? EtcdOptions.SectionName : $"{PaxtorOptions.SectionName}:{name}:Etcd";
        builder.Services.Configure<PaxtorOptions>(name ?? Options.Options.DefaultName, options =>
        {
            if (options.Sources.ConnectionKey is null)
                options.UseEtcd(builder.Configuration.GetSection(section));
        });
        return builder;
    }
}
