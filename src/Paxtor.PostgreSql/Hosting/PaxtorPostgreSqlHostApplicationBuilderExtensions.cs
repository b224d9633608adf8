using Npgsql;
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
        where TBuilder : IHostApplicationBuilder => Use(builder, EngineCall.ForConfiguredDatabase());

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
        where TBuilder : IHostApplicationBuilder => Use(builder, EngineCall.ForNodeOrDatabase(connectionString));

    /// <summary>Uses the PostgreSQL database of a connection string for one of several nodes.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>.</param>
    /// <param name="connectionString">See <see cref="PostgreSqlEngineOptions.ConnectionString"/>.</param>
    /// <returns>The same builder.</returns>
    public static TBuilder UsePaxtorPostgreSql<TBuilder>(this TBuilder builder, string name, string? connectionString)
        where TBuilder : IHostApplicationBuilder => Use(builder, EngineCall.For(name, connectionString));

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
        where TBuilder : IHostApplicationBuilder => Use(builder, EngineCall.For(name, dataSource));

    private static TBuilder Use<TBuilder>(TBuilder builder, Func<IServiceProvider, EngineCall> read)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        EngineCall.AddTo(builder.Services, read, builder.Configuration);
        return builder;
    }
}
