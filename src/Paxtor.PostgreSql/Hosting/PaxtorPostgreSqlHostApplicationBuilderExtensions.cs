using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Npgsql;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.PostgreSql;

namespace Microsoft.Extensions.Hosting;

/// <summary>Extension methods that select PostgreSQL as the engine of an application's nodes.</summary>
public static class PaxtorPostgreSqlHostApplicationBuilderExtensions
{
    /// <summary>
    /// Uses a PostgreSQL database instead of the embedded quorum: <c>builder.AddPaxtor().UsePaxtorPostgreSql()</c>.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// <para>The database comes from <c>ConnectionStrings:paxtor</c> or <c>Paxtor:PostgreSql:ConnectionString</c>. If
    /// neither is set, the node uses the application's only database: its registered <see cref="NpgsqlDataSource"/>, or
    /// its connection string with <c>Host=</c> or a URL. That fallback logs a warning outside Development, and fails if
    /// there are several databases.</para>
    /// <para><see cref="PostgreSqlEngineOptions"/> describes the section <c>Paxtor:PostgreSql</c>, which applies to all
    /// overloads. Startup fails if a setting is invalid, or if two settings name different databases or engines.</para>
    /// <para>After a crash or restore, the host's start waits up to 30 s, or a quarter of its <c>StartupTimeout</c> if
    /// that is less. In its first minute, the node is not ready while an earlier host of its actors has a session but
    /// does not respond. If the database or its tables are dropped, <c>paxtor.live</c> is unhealthy, but in Production
    /// only degraded, since a restart could disturb a restore.</para>
    /// <para>The node never creates the database. While that is missing, a lock request without a timeout throws
    /// <c>QuorumUnavailableException</c> if it holds up the host's start; other requests wait.</para>
    /// </remarks>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(this TBuilder builder)
        where TBuilder : IHostApplicationBuilder => Use(builder, static _ => new Call(""));

    /// <summary>Uses the PostgreSQL database of a connection string instead of the embedded quorum.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="connectionString">
    /// An Npgsql connection string, a <c>postgres://</c> URL, or the name of an entry of <c>ConnectionStrings</c>. A
    /// name that was also given to <c>AddPaxtor</c> selects that node, with <c>ConnectionStrings:name</c> and the
    /// section <c>Paxtor:name:PostgreSql</c>. If it is null or empty, the host does not start.
    /// </param>
    /// <returns>The same builder.</returns>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(this TBuilder builder, string? connectionString)
        where TBuilder : IHostApplicationBuilder =>
        Use(builder, services =>
            connectionString is { Length: > 0 } && NodesOf(services).Contains(connectionString, StringComparer.Ordinal)
                ? new Call(connectionString)
                : new Call("", choice => choice.Read(connectionString))
        );

    /// <summary>Uses the PostgreSQL database of a connection string for one of several nodes.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>.</param>
    /// <param name="connectionString">See <see cref="PostgreSqlEngineOptions.ConnectionString"/>.</param>
    /// <returns>The same builder.</returns>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(this TBuilder builder, string name, string? connectionString)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(name);
        return Use(builder, _ => new Call(name, choice => choice.Read(connectionString)));
    }

    /// <summary>Uses the PostgreSQL database of a data source instead of the embedded quorum.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="dataSource">See <see cref="PostgreSqlEngineOptions.DataSource"/>.</param>
    /// <returns>The same builder.</returns>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(this TBuilder builder, NpgsqlDataSource dataSource)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return builder.UsePaxtorPostgreSql(_ => dataSource);
    }

    /// <summary>Uses the PostgreSQL database of a data source that comes from the application's services.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="dataSource">
    /// Returns the data source, once, when the host starts. See <see cref="PostgreSqlEngineOptions.DataSource"/>.
    /// </param>
    /// <returns>The same builder.</returns>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(
        this TBuilder builder,
        Func<IServiceProvider, NpgsqlDataSource> dataSource
    )
        where TBuilder : IHostApplicationBuilder => builder.UsePaxtorPostgreSql("", dataSource);

    /// <summary>Uses the PostgreSQL database of a data source for one of several nodes.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>.</param>
    /// <param name="dataSource">
    /// Returns the data source, once, when the host starts. See <see cref="PostgreSqlEngineOptions.DataSource"/>.
    /// </param>
    /// <returns>The same builder.</returns>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(
        this TBuilder builder,
        string name,
        Func<IServiceProvider, NpgsqlDataSource> dataSource
    )
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(dataSource);
        return Use(builder, services =>
        {
            Lazy<NpgsqlDataSource> once = new(() =>
                dataSource(services)
                ?? throw new PaxtorConfigurationException(
                    "The function passed to UsePaxtorPostgreSql returned null. Register the data source first."
                )
            );
            return new Call(name, _ => Database.Of(once.Value, SettingOrigin.Code));
        });
    }

    private static TBuilder Use<TBuilder>(TBuilder builder, Func<IServiceProvider, Call> read)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        EnsureCreatedFilter.Shared.Hold();
        new NodeNeed(nameof(UsePaxtorPostgreSql), Cluster: null).AddTo(builder.Services);
        builder.Services.AddSingleton<IConfigureOptions<PaxtorOptions>>(services =>
        {
            // In other environments, tests and developers recreate the database at any time.
            if (builder.Environment.IsProduction() && services.GetService<IHostApplicationLifetime>() is { } lifetime)
                lifetime.ApplicationStarted.Register(EnsureCreatedFilter.Shared.Release);
            Call call = read(services);
            string[] nodes = NodesOf(services);
            // Otherwise the node that was meant would, in Development, be a cluster by itself.
            if (!nodes.Contains(call.Node, StringComparer.Ordinal))
                return new ConfigureNamedOptions<PaxtorOptions>(null, o =>
                    o.Sources.Findings.Errors.Add(Unmatched(call, nodes))
                );
            return new ConfigureNamedOptions<PaxtorOptions>(call.Node, options =>
            {
                options.Sources.Name = call.Node;
                options.Sources.Section ??= builder.Configuration.GetSection(
                    PaxtorOptions.SectionName + (call.Node.Length > 0 ? $":{call.Node}" : "")
                );
                options.Use(
                    new EngineSources(options.Sources)
                    {
                        Argument = call.Argument,
                        Registered = services.GetService<NpgsqlDataSource>,
                    }
                );
            });
        });
        return builder;
    }

    private static string[] NodesOf(IServiceProvider services) =>
        [.. services.GetServices<NodeRegistration>().Select(static node => node.Name)];

    /// <summary>The name is not shown, since it is the connection string if the arguments are swapped.</summary>
    private static string Unmatched(Call call, string[] nodes)
    {
        string meant = call.Node.Length > 0 ? "a name that no node has" : "the node without a name";
        IEnumerable<string> added = nodes.Select(static n => n.Length > 0 ? $"AddPaxtor(\"{n}\")" : "AddPaxtor()");
        return $"UsePaxtorPostgreSql is called for {meant}, but the application calls only "
            + $"{string.Join(" and ", added)}. Pass the same name as the first argument of both.";
    }

    /// <summary>The node that a call is for, and the database that it has passed, if any.</summary>
    private sealed record Call(string Node, Func<DatabaseChoice, Database>? Argument = null);
}
