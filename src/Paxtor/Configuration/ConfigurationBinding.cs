using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Reads the settings of a node from its configuration section and its connection string.</summary>
internal sealed class ConfigurationBinding(
    string name,
    IConfiguration configuration,
    IReadOnlyList<string> nodeSections
) : IConfigureNamedOptions<PaxtorOptions>
{
    public string Name => name;

    public bool Reads(IConfigurationSection section) =>
        configuration is IConfigurationSection own && own.Path.Equals(section.Path, StringComparison.OrdinalIgnoreCase);

    /// <summary>Reads only the section, without some of its settings. No engine learns of the section.</summary>
    public void BindExcept(IReadOnlyList<string> settings, PaxtorOptions options) =>
        Bind(configuration, options, settings);

    public void Configure(PaxtorOptions options) => Configure(Options.DefaultName, options);

    public void Configure(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return;
        // Two clusters of one application must have different names.
        if (name.Length > 0)
            options.Cluster = name;
        IConfigurationSection? section = configuration as IConfigurationSection;
        options.Sources.Name = name;
        options.Sources.Section = section;
        IConfigurationRoot? root = ConfigurationLayer.RootOf(section);
        if (section is not null && root is not null)
        {
            InheritStrict(root, options);
            FindByteOrderMarks(root, section.Path, options.Sources.Findings);
        }

        try
        {
            Bind(ApplyConnectionString(options), options, skipped: []);
        }
        catch (PaxtorConfigurationException e)
        {
            throw new OptionsValidationException(name, typeof(PaxtorOptions), [e.Message]);
        }
    }

    /// <summary>A named node takes <c>Paxtor:Strict</c>, unless its own section overrides that.</summary>
    private static void InheritStrict(IConfigurationRoot root, PaxtorOptions options)
    {
        string? strict = root[$"{PaxtorOptions.SectionName}:{nameof(options.Strict)}"];
        if (bool.TryParse(TypedText.Unpad(strict), out bool isStrict))
            options.Strict = isStrict;
    }

    private IConfiguration ApplyConnectionString(PaxtorOptions options)
    {
        try
        {
            return ConnectionString.Apply(name, configuration, options);
        }
        catch (PaxtorConfigurationException e)
        {
            options.Sources.ConnectionError = e.Message;
            return configuration;
        }
    }

    /// <summary>Finds variables that are ignored because their names begin with a file's byte order mark.</summary>
    private void FindByteOrderMarks(IConfigurationRoot root, string section, SettingFindings findings)
    {
        string connection = ConnectionString.KeyOf(name);
        // Without one of these, the node could be a cluster by itself.
        string[] vital = [$"{section}:Quorum", $"{section}:Found", $"{section}:PostgreSql", connection];
        IConfigurationSection[] marked = [root.GetSection("\uFEFF" + section), root.GetSection("\uFEFF" + connection)];
        foreach ((string markedKey, string? value) in marked.SelectMany(static s => s.AsEnumerable()))
        {
            if (value is null)
                continue;
            string key = markedKey[1..];
            string message =
                $"The name of {key} begins with a byte order mark, so .NET ignores it. Save the environment file as "
                + "UTF-8 without BOM.";
            bool isVital = Array.Exists(vital, v => key.StartsWith(v, StringComparison.OrdinalIgnoreCase));
            bool isValueLost = TypedText.Unpad(value) != TypedText.Unpad(root[key]);
            if (isVital && isValueLost)
                findings.Errors.Add(message);
            else
                findings.Tolerated.Add(message);
        }
    }

    private void Bind(IConfiguration section, PaxtorOptions options, IReadOnlyList<string> skipped)
    {
        SettingFindings findings = options.Sources.Findings;
        SettingBinder binder = new(findings, nodeSections);
        options.Sources.UnknownKeys.AddRange(binder.BindKnown(section, options, skipped));
        if (options.Locks is not null)
        {
            // The record is immutable to the application, which may therefore share it between nodes.
            options.Locks = options.Locks with { };
            binder.Bind(section.GetSection(nameof(options.Locks)), options.Locks);
        }

        // Earlier releases start in spite of mistakes in this section, so none is an error without Strict.
        SettingFindings ofProcesses = new();
        new SettingBinder(ofProcesses, nodeSections).Bind(
            section.GetSection(nameof(options.Processes)),
            options.Processes
        );
        findings.Tolerated.AddRange([.. ofProcesses.Tolerated, .. ofProcesses.Errors]);
    }
}

/// <summary>A node of the application, with the name of its options and its configuration section.</summary>
internal sealed record NodeRegistration(string Name, string Section)
{
    public static string[] SectionsOf(IServiceProvider services) =>
        [.. services.GetServices<NodeRegistration>().Select(static node => node.Section)];
}
