using Microsoft.Extensions.Configuration;
using Npgsql;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>Extension methods that select PostgreSQL as the engine of a node.</summary>
/// <remarks>
/// All nodes must use the same database. The settings are checked when the node starts. With a host, the section
/// <c>Paxtor:PostgreSql</c> applies too, and the node does not start if the configuration names another database.
/// </remarks>
public static class UsePostgreSqlExtensions
{
    /// <summary>Uses a PostgreSQL database instead of the embedded quorum.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="connectionString">
    /// See <see cref="PostgreSqlEngineOptions.ConnectionString"/>. If it is null or empty, the node does not start.
    /// </param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UsePostgreSql(this PaxtorOptions options, string? connectionString)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options.Use(new EngineSources(options.Sources) { Argument = choice => choice.Read(connectionString) });
    }

    /// <summary>Uses a PostgreSQL database instead of the embedded quorum, through a data source.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="dataSource">See <see cref="PostgreSqlEngineOptions.DataSource"/>.</param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UsePostgreSql(this PaxtorOptions options, NpgsqlDataSource dataSource)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return options.UsePostgreSql(new PostgreSqlEngineOptions { DataSource = dataSource });
    }

    /// <summary>Uses a PostgreSQL database instead of the embedded quorum.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="postgreSql">The engine's options, which are read when the node starts.</param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UsePostgreSql(this PaxtorOptions options, PostgreSqlEngineOptions postgreSql)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(postgreSql);
        return options.Use(new EngineSources(options.Sources) { Options = postgreSql });
    }

    /// <summary>
    /// Uses a PostgreSQL database instead of the embedded quorum, with settings from a configuration section.
    /// </summary>
    /// <param name="options">The node's options.</param>
    /// <param name="section">
    /// The section, such as <c>builder.Configuration.GetSection("Paxtor:PostgreSql")</c>. It holds the properties of
    /// <see cref="PostgreSqlEngineOptions"/>.
    /// </param>
    /// <returns>The same options.</returns>
    public static PaxtorOptions UsePostgreSql(this PaxtorOptions options, IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(section);
        return options.Use(new EngineSources(options.Sources) { ChosenSection = section });
    }

    internal static PaxtorOptions Use(this PaxtorOptions options, EngineSources sources)
    {
        EnsureCreatedFilter.Shared.Install();
        EngineSetting.Select(options, new PostgreSqlEngine(sources, () => options.IsDevelopment == true));
        return options;
    }
}
