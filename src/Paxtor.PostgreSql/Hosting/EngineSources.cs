using Microsoft.Extensions.Configuration;
using Npgsql;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>
/// Combines what code and configuration say about the engine. Nothing is read before the node checks its settings, so
/// the order of the calls does not matter, and a test cluster can replace an engine that lacks its settings.
/// </summary>
/// <param name="node">What the node has read of its configuration.</param>
internal sealed class EngineSources(SettingsRead node)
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

    private IConfigurationSection? Section => ChosenSection ?? node.Section?.GetSection(SectionKey);

    /// <summary>Reads the settings of a section.</summary>
    /// <exception cref="PaxtorConfigurationException">It holds an unknown setting or a wrong value.</exception>
    public static PostgreSqlEngineOptions Bind(IConfigurationSection section)
    {
        if (TypedText.Unpad(section.Value) is not null)
            throw new PaxtorConfigurationException(
                $"{section.Path} is a section, and takes no value. Set {section.Path}:ConnectionString."
            );
        PostgreSqlEngineOptions options = new();
        SettingBinder binder = new();
        string[] names = SettingBinder.NamesOf<PostgreSqlEngineOptions>();
        foreach (IConfigurationSection unknown in binder.Bind(section, options))
            binder.Problems.Add(
                unknown.Key.Equals(nameof(options.DataSource), StringComparison.OrdinalIgnoreCase)
                    ? $"Unknown setting '{unknown.Path}'. It can be set only in code."
                    : SettingNames.Unknown(
                        unknown,
                        names,
                        " The host, user and password belong in the connection string."
                    )
            );
        binder.Problems.AddRange(binder.Ignored);
        return binder.Problems.Count == 0
            ? options
            : throw new PaxtorConfigurationException(string.Join(' ', binder.Problems));
    }

    /// <summary>Reads the sources as they are now. Thread-safe.</summary>
    /// <exception cref="PaxtorConfigurationException">A setting is wrong, or two sources disagree.</exception>
    public EngineChoice Read()
    {
        IConfigurationSection? section = Section;
        PostgreSqlEngineOptions bound = section is null ? new() : Bind(section);
        DatabaseChoice choice = new(section is null ? null : ConfigurationLayer.RootOf(section), node.Name, Path);
        Database? named = choice.Choose(Argument?.Invoke(choice) ?? ReadOptions(choice), bound.ConnectionString);
        Database database = named ?? choice.Discover(Registered?.Invoke());
        return new EngineChoice(
            database,
            ReadSchema(bound),
            SettingText.CleanPath(Options?.PasswordFile) ?? SettingText.CleanPath(bound.PasswordFile),
            Path,
            named is null ? choice.DescribeGuess(database) : null
        ).Check();
    }

    private Database? ReadOptions(DatabaseChoice choice) =>
        Options switch
        {
            { DataSource: not null, ConnectionString: not null } => throw new PaxtorConfigurationException(
                $"{Path}:ConnectionString and {Path}:DataSource are both set. Remove one of them."
            ),
            { DataSource: { } dataSource } => Database.Of(dataSource, SettingOrigin.Code),
            { ConnectionString: { } text } => choice.Read(text),
            _ => null,
        };

    private string ReadSchema(PostgreSqlEngineOptions bound)
    {
        const string Usual = PostgreSqlEngineOptions.DefaultSchema;
        string inSection = CheckSchema(bound.Schema);
        string inCode = Options is null ? Usual : CheckSchema(Options.Schema);
        if (inCode != Usual && inSection != Usual && inCode != inSection)
            throw new PaxtorConfigurationException(
                $"{Path}:Schema is '{inSection}', but the code sets '{inCode}'. Nodes on different schemas share no "
                    + "locks, so remove one of them."
            );
        return inCode == Usual ? inSection : inCode;
    }

    /// <summary>An empty name is no request for the default: it may be a variable that other nodes have.</summary>
    private string CheckSchema(string? text)
    {
        string schema = TypedText.Unpad(text) ?? "";
        return PostgreSqlEngineScript.RefuseSchema(schema) is { } refusal
            ? throw new PaxtorConfigurationException($"{Path}:Schema {refusal}")
            : schema;
    }
}
