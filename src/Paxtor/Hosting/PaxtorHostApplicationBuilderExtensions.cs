using Microsoft.Extensions.DependencyInjection;
using Paxtor;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds Paxtor nodes to an application.</summary>
public static class PaxtorHostApplicationBuilderExtensions
{
    /// <summary>
    /// Adds a node of a cluster to the application. <see cref="ILocks"/>, <see cref="IProcesses"/>,
    /// <see cref="INames"/>, <see cref="PaxtorNode"/> and <see cref="TimeProvider"/> can then be injected. The node
    /// starts before the application's own hosted services and stops after them.
    /// </summary>
    /// <typeparam name="TBuilder">
    /// The type of the builder: of a web application, a worker, or any generic host.
    /// </typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">
    /// Changes the settings that come from the configuration section <c>Paxtor</c>. Null for no changes.
    /// </param>
    /// <remarks>
    /// <para>The settings are the properties of <see cref="PaxtorOptions"/>. The host checks them when it starts. If a
    /// setting is wrong, the host does not start, and the message names the setting and says what to do.</para>
    /// <para>The connection string <c>ConnectionStrings:paxtor</c> overrides the section, and selects the engine. It
    /// has the same settings: <c>Quorum=n1@a:4700,n2@b:4700,n3@c:4700;SecretFile=/run/secret</c>, or
    /// <c>Etcd:Endpoints=https://a:2379</c>. With <c>UsePaxtorPostgreSql</c> of the package <c>Paxtor.PostgreSql</c>,
    /// it names a PostgreSQL database instead.</para>
    /// <para>In the environment Development, a node without <c>Paxtor:Quorum</c> or another engine is the only voter.
    /// Its data is in the directory <c>.paxtor</c> below the content root.</para>
    /// <para>This also adds two health checks. <c>paxtor.live</c> (tag <c>live</c>) is unhealthy when the node cannot
    /// go on. <c>paxtor.ready</c> (tag <c>ready</c>) is healthy while the node has a quorum and a session. Their data
    /// contains role, leader and revision.</para>
    /// <para>The node starts with the host, without waiting for a quorum. A lock request or an actor call
    /// before that starts it earlier.</para>
    /// <para>If the application starves the thread pool, the node keeps its session, locks and vote, and still answers
    /// a blocked lock request. Code after an <c>await</c>, actors, singletons, and the node's startup and shutdown need
    /// the pool. So do connections to etcd and connections on Windows, where starvation for longer than the TTL loses
    /// the session.</para>
    /// </remarks>
    public static TBuilder AddPaxtor<TBuilder>(this TBuilder builder, Action<PaxtorOptions>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddPaxtor(builder.Configuration.GetSection(PaxtorOptions.SectionName), configure);
        return builder;
    }

    /// <summary>
    /// Adds a node of one of several clusters, by name. Inject <see cref="ILocks"/> and <see cref="PaxtorNode"/> with
    /// <c>[FromKeyedServices(name)]</c>.
    /// </summary>
    /// <typeparam name="TBuilder">The builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="name">
    /// The key of the services, and the default of <see cref="PaxtorOptions.Cluster"/>. The settings are in the
    /// configuration section <c>Paxtor:name</c> and in <c>ConnectionStrings:name</c>.
    /// </param>
    /// <param name="configure">Changes the settings that come from the configuration. Null for no changes.</param>
    /// <exception cref="ArgumentException">
    /// The name is the name of a setting, or cannot be the name of a cluster.
    /// </exception>
    /// <remarks>
    /// See <see cref="AddPaxtor{TBuilder}(TBuilder, Action{PaxtorOptions})"/>. The health checks are
    /// <c>paxtor.name.live</c> and <c>paxtor.name.ready</c>.
    /// </remarks>
    public static TBuilder AddPaxtor<TBuilder>(
        this TBuilder builder,
        string name,
        Action<PaxtorOptions>? configure = null
    )
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddPaxtor(
            name,
            builder.Configuration.GetSection(PaxtorOptions.SectionName + ":" + name),
            configure
        );
        return builder;
    }
}
