using Microsoft.Extensions.DependencyInjection;
using Paxtor;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds Paxtor nodes to an application.</summary>
public static class PaxtorHostApplicationBuilderExtensions
{
    /// <summary>
    /// Adds a Paxtor node to the application, and registers <see cref="ILocks"/>, <see cref="IProcesses"/>,
    /// <see cref="INames"/>, <see cref="IScheduledJobs"/>, <see cref="PaxtorNode"/> and <see cref="TimeProvider"/>.
    /// </summary>
    /// <typeparam name="TBuilder">The builder type of a web application, worker or other generic host.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">
    /// Overrides the options read from the configuration section <c>Paxtor</c>. May be null.
    /// </param>
    /// <remarks>
    /// <para><see cref="PaxtorOptions"/> describes the settings. An invalid one stops host startup, with a message that
    /// names the setting and the remedy.</para>
    /// <para><c>ConnectionStrings:paxtor</c> overrides the section and selects the engine. It takes the same settings:
    /// <c>Quorum=n1@a:4700,n2@b:4700,n3@c:4700;SecretFile=/run/secret</c>, or <c>Etcd:Endpoints=https://a:2379</c>.
    /// With <c>UsePaxtorPostgreSql</c> from the <c>Paxtor.PostgreSql</c> package, it names a PostgreSQL database
    /// instead.</para>
    /// <para>In the Development environment, a node without <c>Paxtor:Quorum</c> or another engine is a one-node
    /// cluster, with its data in <c>.paxtor</c> under the content root. While a tool generates the OpenAPI document,
    /// the node is a one-node cluster in memory, and runs no singletons, jobs or supervisors.</para>
    /// <para>The node starts before the application's hosted services, waits at most 2 s for a quorum, and stops
    /// after them. A lock request or actor call before host startup starts it early, and the request's timeout begins
    /// after that start. Singletons, jobs, reminders and other nodes' new actors wait until the host has
    /// started.</para>
    /// <para>For the node's health checks, call <see cref="PaxtorHealthChecksBuilderExtensions.AddPaxtor"/>.</para>
    /// <para>If the application starves the thread pool, the node keeps its session, locks and vote, and still
    /// completes a blocked lock request. Code after an <c>await</c>, actors, singletons, and the node's startup and
    /// shutdown need the pool. So do connections between nodes on Windows, where starvation for longer than the TTL
    /// loses the session on the embedded quorum. By default, a node counts as starved from when a work item has waited
    /// about 2 s until one waits less than about 1 s; meanwhile, other nodes are preferred for new actors, singletons
    /// and job runs.</para>
    /// <para>In Development, a one-node cluster without <c>Listen</c> or a credential opens a loopback port for the
    /// <c>paxtor</c> command. The port and its secret are in the owner-only file <c>endpoint</c> of the data directory,
    /// which on Windows inherits the folder's rights. Under <c>dotnet ef</c>, a request goes to the real
    /// cluster.</para>
    /// </remarks>
    public static TBuilder AddPaxtor<TBuilder>(this TBuilder builder, Action<PaxtorOptions>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddPaxtor(builder.Configuration.GetSection(PaxtorOptions.SectionName), configure);
        return builder;
    }

    /// <summary>
    /// Adds a named node, for an application that joins several clusters. Inject its services, such as
    /// <see cref="ILocks"/> and <see cref="PaxtorNode"/>, with <c>[FromKeyedServices(name)]</c>.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="name">
    /// The service key, and the default of <see cref="PaxtorOptions.Cluster"/>. The settings are in the configuration
    /// section <c>Paxtor:name</c> and in <c>ConnectionStrings:name</c>.
    /// </param>
    /// <param name="configure">Overrides the options read from the configuration. May be null.</param>
    /// <exception cref="ArgumentException">
    /// The name is reserved for a setting, or is not a valid cluster name.
    /// </exception>
    /// <remarks>
    /// See <see cref="AddPaxtor{TBuilder}(TBuilder, Action{PaxtorOptions})"/>. The node's own actors, singletons and
    /// job handlers get its services without a key.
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
