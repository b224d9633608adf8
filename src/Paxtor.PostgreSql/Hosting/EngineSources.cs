using Microsoft.Extensions.Configuration;
using Npgsql;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>
/// Combines what code and configuration say about the engine. Nothing is read before the node checks its settings, so
/// the order of the calls does not matter, and a test cluster can replace an engine that lacks its settings.
/// </summary>
/// <param name="node">What the node has read of its configuration.</param>
internal sealed class EngineSources(SettingSources node)
{
    public const string SectionKey = "PostgreSql";

    /// <summary>The settings from code, or null.</summary>
    public PostgreSqlEngineOptions? Options { get; init; }

    /// <summary>Returns the database that code has passed as an argument. Null if it has passed none.</summary>
    public Func<DatabaseChoice, Database>? Argument { get; init; }

    /// <summary>Returns the data source among the application's services, if there is one.</summary>
    public Func<NpgsqlDataSource?>? Registered { get; init; }

    /// <summary>The engine's section, if code has chosen it.</summary>
    public IConfigurationSection? ChosenSection { get; init; }

    /// <summary>The path of the engine's section.</summary>
    public string Path => Section?.Path ?? PostgreSqlEngineOptions.SectionName;

    public IConfigurationSection? Section => ChosenSection ?? node.Section?.GetSection(SectionKey);

    /// <summary>Reads the settings of a section.</summary>
    /// <exception cref="PaxtorConfigurationException">It holds an unknown setting or a wrong value.</exception>
    public static PostgreSqlEngineOptions Bind(IConfigurationSection section)
    {
        if (SettingText.IsSet(section.Value))
            throw new PaxtorConfigurationException(
                $"{section.Path} is a section, and takes no value. Set {section.Path}:ConnectionString."
            );
        PostgreSqlEngineOptions options = new();
        SettingFindings findings = new();
        new SettingBinder(findings).Bind(
            section,
            options,
            " The host, user and password belong in the connection string."
        );
        findings.ThrowIfInvalid();
        return options;
    }

    /// <summary>Reads the sources as they are now. Thread-safe.</summary>
    /// <exception cref="PaxtorConfigurationException">A setting is wrong, or two sources disagree.</exception>
    public EngineChoice Read()
    {
        IConfigurationSection? section = Section;
        PostgreSqlEngineOptions bound = section is null ? new() : Bind(section);
        DatabaseChoice databases = new(ConfigurationLayer.RootOf(section), node.Name, Path);
        Database? named = databases.Choose(ReadDatabaseFromCode(databases), bound.ConnectionString);
        Database database = named ?? databases.Discover(Registered?.Invoke());
        EngineChoice choice = new(
            database,
            EngineRules.ReadSchema(bound, Options ?? new(), Path),
            SettingText.CleanPath(Options?.PasswordFile) ?? SettingText.CleanPath(bound.PasswordFile),
            Path,
            named is null ? databases.DescribeGuess(database) : null
        );
        EngineRules.CheckDatabase(choice);
        return choice;
    }

    private Database? ReadDatabaseFromCode(DatabaseChoice databases)
    {
        if (Argument is not null)
            return Argument(databases);
        NpgsqlDataSource? dataSource = Options?.DataSource;
        string? text = Options?.ConnectionString;
        if (dataSource is not null && text is not null)
            throw new PaxtorConfigurationException(
                $"{Path}:ConnectionString and {Path}:DataSource are both set. Remove one of them."
            );
        if (dataSource is not null)
            return Database.Of(dataSource, SettingOrigin.Code);
        return text is null ? null : databases.Read(text);
    }
}
