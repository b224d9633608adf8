using Microsoft.Extensions.Configuration;
using Npgsql;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>
/// Chooses a node's database among those that code and configuration name. They must all name the same one, because a
/// node that got only some of these settings would otherwise grant the same locks from another database.
/// </summary>
/// <param name="configuration">The application's configuration, or null.</param>
/// <param name="node">The name of the node. Empty for the default one.</param>
/// <param name="section">The path of the engine's section.</param>
internal sealed class DatabaseChoice(IConfiguration? configuration, string node, string section)
{
    private const string Strings = "ConnectionStrings";
    private const string Registered = $"the registered {nameof(NpgsqlDataSource)}";

    private string SectionKey => $"{section}:{nameof(PostgreSqlEngineOptions.ConnectionString)}";

    private string NodeKey => ConnectionString.KeyOf(node);

    /// <summary>Reads a connection string that code has passed, or the one of that name.</summary>
    /// <exception cref="PaxtorConfigurationException">It is missing or wrong.</exception>
    public Database Read(string? text)
    {
        if (TypedText.Unpad(text) is not { } clean)
            throw new PaxtorConfigurationException(
                "The code passes a null or empty connection string for PostgreSQL. Check the setting that it comes "
                    + $"from. It looks like {ConnectionText.Example}."
            );
        if (configuration is null || !ConnectionText.IsName(clean))
            return Database.Of(clean, SettingOrigin.Code, "The connection string for PostgreSQL");
        return ReadNamed(clean)
            ?? throw new PaxtorConfigurationException(
                $"{Strings}:{clean} is missing. Set it like {ConnectionText.Example}.{Others()}"
            );
    }

    /// <summary>Returns the database that is named for the node, or null if none is.</summary>
    /// <param name="code">The one that code names, or null.</param>
    /// <param name="text">The connection string in the engine's section, or null.</param>
    /// <exception cref="PaxtorConfigurationException">A source is wrong, or two disagree.</exception>
    public Database? Choose(Database? code, string? text)
    {
        Database? inSection = TypedText.Unpad(text) is { } clean
            ? ReadNamed(clean) ?? Database.Of(clean, SectionKey)
            : null;
        string? own = configuration?[NodeKey];
        // An application may have a database of its own with the name of its cluster.
        bool isForPaxtor =
            node.Length == 0 || (code is null && (inSection is null || ConnectionText.IsOfPostgreSql(own)));
        Database? inStrings = isForPaxtor && TypedText.Unpad(own) is not null ? Database.Of(own, NodeKey) : null;
        if ((code ?? inStrings ?? inSection) is not { } chosen)
        {
            // Probably a variable that the deployment has left empty. Another database must not stand in.
            return (own ?? text) is null
                ? null
                : throw new PaxtorConfigurationException(
                    $"{(own is null ? SectionKey : NodeKey)} is empty. Set it like {ConnectionText.Example}."
                );
        }

        if (Array.Find([inStrings, inSection], d => d?.IsSameAs(chosen) == false) is { } other)
            throw new PaxtorConfigurationException(
                $"Two PostgreSQL databases are set for Paxtor: {chosen} from {chosen.Source}, and {other} from "
                    + $"{other.Source}. Nodes on different databases share no locks, so remove one of them."
            );
        return chosen;
    }

    /// <summary>Returns the application's only PostgreSQL database, for a node for which none is named.</summary>
    /// <param name="registered">The data source among the application's services, or null.</param>
    /// <exception cref="PaxtorConfigurationException">It has none, or several.</exception>
    public Database Discover(NpgsqlDataSource? registered)
    {
        // A node with a name is one of several, each of which needs settings of its own.
        List<Database> found =
            node.Length > 0 ? [] : [.. Candidates().Select(static s => Database.Of(s.Value, s.Path))];
        // It comes first because it may log in with a token, which its connection string lacks.
        if (registered is not null && node.Length == 0)
            found.Insert(0, Database.Of(registered, Registered));
        if (found is [var first, ..] && found.TrueForAll(first.IsSameAs))
            return first;
        throw new PaxtorConfigurationException(
            found.Count > 0
                ? "No PostgreSQL database is set for Paxtor, and the application has several: "
                    + $"{string.Join(", ", found.Select(static d => SettingText.Show(d.Source)))}. {Remedy()}"
                : $"No PostgreSQL database is set for Paxtor. Set {(configuration is null ? SectionKey : NodeKey)} "
                    + $"like {ConnectionText.Example}.{Others()}"
        );
    }

    /// <summary>Returns the warning for a database that <see cref="Discover"/> has found.</summary>
    public string DescribeGuess(Database found) =>
        $"No PostgreSQL database is set for Paxtor, so it uses the application's only one, {found}. Nodes that use "
        + $"another one share no locks with this node. {Remedy()}";

    private string Remedy() =>
        $"Set {NodeKey}, or pass the name of a connection string or a data source to UsePaxtorPostgreSql.";

    private Database? ReadNamed(string name) =>
        ConnectionText.IsName(name) && configuration?.GetConnectionString(name) is { } text
            ? Database.Of(text, $"{Strings}:{name}")
            : null;

    private IEnumerable<IConfigurationSection> Candidates() =>
        configuration?.GetSection(Strings).GetChildren().Where(static s => ConnectionText.IsOfPostgreSql(s.Value))
        ?? [];

    private string Others() =>
        configuration?.GetSection(Strings).GetChildren().Select(static s => SettingText.Show(s.Key)).ToArray()
            is [_, ..] names
            ? $" Or pass the name of another connection string to UsePaxtorPostgreSql: {string.Join(", ", names)}."
            : "";
}
