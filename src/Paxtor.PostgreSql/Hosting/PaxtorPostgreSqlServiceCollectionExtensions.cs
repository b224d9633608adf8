using Microsoft.Extensions.Hosting;
using Npgsql;
using Paxtor.Hosting;
using Paxtor.PostgreSql;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Extension methods that select PostgreSQL as the engine in a service collection, as in a <c>Startup</c> class. They
/// work like those of <see cref="PaxtorPostgreSqlHostApplicationBuilderExtensions"/>, which describes the settings.
/// </summary>
public static class PaxtorPostgreSqlServiceCollectionExtensions
{
    /// <summary>
    /// Uses a PostgreSQL database instead of the embedded quorum: <c>services.AddPaxtor().UsePaxtorPostgreSql()</c>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection UsePaxtorPostgreSql(this IServiceCollection services) =>
        Use(services, EngineCall.ForConfiguredDatabase());

    /// <summary>Uses the PostgreSQL database of a connection string instead of the embedded quorum.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="connectionString">
    /// An Npgsql connection string, a <c>postgres://</c> URL, or the name of an entry of <c>ConnectionStrings</c>. A
    /// name that was also given to <c>AddPaxtor</c> selects that node. If it is null or empty, the host does not start.
    /// </param>
    /// <returns>The same services.</returns>
    public static IServiceCollection UsePaxtorPostgreSql(this IServiceCollection services, string? connectionString) =>
        Use(services, EngineCall.ForNodeOrDatabase(connectionString));

    /// <summary>Uses the PostgreSQL database of a connection string for one of several nodes.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>.</param>
    /// <param name="connectionString">See <see cref="PostgreSqlEngineOptions.ConnectionString"/>.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection UsePaxtorPostgreSql(
        this IServiceCollection services,
        string name,
        string? connectionString
    ) => Use(services, EngineCall.For(name, connectionString));

    /// <summary>Uses the PostgreSQL database of a data source instead of the embedded quorum.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="dataSource">See <see cref="PostgreSqlEngineOptions.DataSource"/>.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection UsePaxtorPostgreSql(this IServiceCollection services, NpgsqlDataSource dataSource)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return services.UsePaxtorPostgreSql(_ => dataSource);
    }

    /// <summary>Uses the PostgreSQL database of a data source that comes from the application's services.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="dataSource">
    /// Returns the data source, once, when the host starts. See <see cref="PostgreSqlEngineOptions.DataSource"/>.
    /// </param>
    /// <returns>The same services.</returns>
    public static IServiceCollection UsePaxtorPostgreSql(
        this IServiceCollection services,
        Func<IServiceProvider, NpgsqlDataSource> dataSource
    ) => services.UsePaxtorPostgreSql("", dataSource);

    /// <summary>Uses the PostgreSQL database of a data source for one of several nodes.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The name given to <c>AddPaxtor</c>.</param>
    /// <param name="dataSource">
    /// Returns the data source, once, when the host starts. See <see cref="PostgreSqlEngineOptions.DataSource"/>.
    /// </param>
    /// <returns>The same services.</returns>
    public static IServiceCollection UsePaxtorPostgreSql(
        this IServiceCollection services,
        string name,
        Func<IServiceProvider, NpgsqlDataSource> dataSource
    ) => Use(services, EngineCall.For(name, dataSource));

    private static IServiceCollection Use(IServiceCollection services, Func<IServiceProvider, EngineCall> read)
    {
        ArgumentNullException.ThrowIfNull(services);
        EngineCall.AddTo(services, read, configuration: null);
        return services;
    }
}
