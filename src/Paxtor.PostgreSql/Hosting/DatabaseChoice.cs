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
        string? clean = TypedText.Unpad(text);
        if (clean is null)
            throw new PaxtorConfigurationException(
                "The code passes a null or empty connection string for PostgreSQL. Check the setting that it comes "
                    + $"from. It looks like {ConnectionText.Example}."
            );
        if (configuration is null || !ConnectionText.IsName(clean))
            return Database.Of(clean, SettingOrigin.Code, "The connection string for PostgreSQL");
        return ReadNamed(clean)
            ?? throw new PaxtorConfigurationException(
                $"{Strings}:{clean} is missing. Set it like {ConnectionText.Example}.{SuggestOthers()}"
            );
    }

    /// <summary>Returns the database that is named for the node, or null if none is.</summary>
    /// <param name="code">The one that code names, or null.</param>
    /// <param name="text">The connection string in the engine's section, or null.</param>
    /// <exception cref="PaxtorConfigurationException">A source is wrong, or two disagree.</exception>
    public Database? Choose(Database? code, string? text)
    {
        Database? inSection = ReadSection(text);
        string? nodeString = configuration?[NodeKey];
        // With AddPaxtor("orders"), ConnectionStrings:orders may be the application's own database, even another kind.
        bool isForNamedNode = code is null && (inSection is null || ConnectionText.IsOfPostgreSql(nodeString));
        bool isForPaxtor = node.Length == 0 || isForNamedNode;
        Database? inStrings = isForPaxtor && SettingText.IsSet(nodeString) ? Database.Of(nodeString, NodeKey) : null;
        Database? chosen = code ?? inStrings ?? inSection;
        if (chosen is null)
        {
            if (nodeString is null && text is null)
                return null;
            // Probably a variable that the deployment has left empty. Another database must not stand in.
            throw new PaxtorConfigurationException(
                $"{(nodeString is null ? SectionKey : NodeKey)} is empty. Set it like {ConnectionText.Example}."
            );
        }

        Database? other = Array.Find([inStrings, inSection], database => database?.IsSameAs(chosen) == false);
        if (other is not null)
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
        if (found.Count > 0 && found.TrueForAll(found[0].IsSameAs))
            return found[0];
        throw new PaxtorConfigurationException(
            found.Count > 0
                ? "No PostgreSQL database is set for Paxtor, and the application has several: "
                    + $"{string.Join(", ", found.Select(static d => SettingText.Show(d.Source)))}. {Remedy()}"
                : $"No PostgreSQL database is set for Paxtor. Set {(configuration is null ? SectionKey : NodeKey)} "
                    + $"like {ConnectionText.Example}.{SuggestOthers()}"
        );
    }

    /// <summary>Returns the warning for a database that <see cref="Discover"/> has found.</summary>
    public string DescribeGuess(Database found) =>
        $"No PostgreSQL database is set for Paxtor, so it uses the application's only one, {found}. Nodes that use "
        + $"another one share no locks with this node. {Remedy()}";

    private string Remedy() =>
        $"Set {NodeKey}, or pass the name of a connection string or a data source to UsePaxtorPostgreSql.";

    private Database? ReadSection(string? text)
    {
        string? clean = TypedText.Unpad(text);
        if (clean is null)
            return null;
        return ReadNamed(clean) ?? Database.Of(clean, SectionKey);
    }

    private Database? ReadNamed(string name)
    {
        string? text = ConnectionText.IsName(name) ? configuration?.GetConnectionString(name) : null;
        return text is null ? null : Database.Of(text, $"{Strings}:{name}");
    }

    private IEnumerable<IConfigurationSection> AllStrings() => configuration?.GetSection(Strings).GetChildren() ?? [];

    private IEnumerable<IConfigurationSection> Candidates() =>
        AllStrings().Where(static s => ConnectionText.IsOfPostgreSql(s.Value));

    private string SuggestOthers()
    {
        string[] names = [.. AllStrings().Select(static s => SettingText.Show(s.Key))];
        if (names.Length == 0)
            return "";
        return $" Or pass the name of another connection string to UsePaxtorPostgreSql: {string.Join(", ", names)}.";
    }
}
