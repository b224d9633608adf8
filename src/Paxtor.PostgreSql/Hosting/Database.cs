using System.Globalization;
using Npgsql;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>A database as one source of settings names it.</summary>
internal sealed class Database
{
    private readonly (string Host, string Port)[] servers;

    private Database(NpgsqlConnectionStringBuilder keywords, NpgsqlDataSource? dataSource, string source)
    {
        Keywords = keywords;
        DataSource = dataSource;
        Source = source;
        string usualPort = keywords.Port.ToString(CultureInfo.InvariantCulture);
        servers =
        [
            .. (keywords.Host ?? "")
                .Split(',', StringSplitOptions.TrimEntries)
                .Select(ConnectionText.SplitHost)
                .Select(server => (server.Host, server.Port ?? usualPort)),
        ];
    }

    /// <summary>The connection string. That of a data source lacks the password.</summary>
    public NpgsqlConnectionStringBuilder Keywords { get; }

    /// <summary>The application's data source, or null.</summary>
    public NpgsqlDataSource? DataSource { get; }

    /// <summary>The key in the configuration, or another description of the source.</summary>
    public string Source { get; }

    /// <summary>The hosts that are reached over the network.</summary>
    public IReadOnlyList<string> Hosts =>
        [.. servers.Select(static s => s.Host).Where(static h => !ConnectionText.IsSocket(h))];

    /// <summary>The hosts with their ports, for messages.</summary>
    public string Server => SettingText.Show(string.Join(',', Servers()));

    /// <summary>The name of the database, with Npgsql's defaults.</summary>
    private string Name =>
        Keywords.Database
        ?? Environment.GetEnvironmentVariable("PGDATABASE")
        ?? Keywords.Username
        ?? Environment.GetEnvironmentVariable("PGUSER")
        ?? Environment.UserName;

    /// <param name="text">A connection string or URL.</param>
    /// <param name="source">See <see cref="Source"/>.</param>
    /// <param name="setting">Begins the sentence of an error, if that is not the source.</param>
    /// <exception cref="PaxtorConfigurationException">The text is wrong.</exception>
    public static Database Of(string? text, string source, string? setting = null) =>
        new(ConnectionText.Read(text, setting ?? source), null, source);

    public static Database Of(NpgsqlDataSource dataSource, string source) =>
        new(new NpgsqlConnectionStringBuilder(dataSource.ConnectionString), dataSource, source);

    /// <summary>Returns a connection string for each server.</summary>
    public IEnumerable<NpgsqlConnectionStringBuilder> Split() =>
        servers.Select(s => new NpgsqlConnectionStringBuilder(Keywords.ConnectionString)
        {
            Host = s.Host,
            ["Port"] = s.Port,
        });

    /// <summary>Whether both name the same servers and database. Two names of one server count as different.</summary>
    public bool IsSameAs(Database other) =>
        Name == other.Name && Servers().ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(other.Servers());

    /// <summary>Returns the servers and the database, such as <c>db.example:5432/shop</c>.</summary>
    public override string ToString() => $"{Server}/{SettingText.Show(Name)}";

    private IEnumerable<string> Servers() =>
        servers.Select(static s =>
            s.Host.Contains(':', StringComparison.Ordinal) && !ConnectionText.IsSocket(s.Host)
                ? $"[{s.Host}]:{s.Port}"
                : $"{s.Host}:{s.Port}"
        );
}
