using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Reads the settings of a node from its configuration section and its connection string.</summary>
internal sealed class ConfigurationBinding(string name, IConfiguration configuration, IReadOnlyList<string> sections)
    : IConfigureNamedOptions<PaxtorOptions>
{
    public void Configure(PaxtorOptions options) => Configure(Options.DefaultName, options);

    public void Configure(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return;
        // Two clusters of one application must have different names.
        if (name.Length > 0)
            options.Cluster = name;
        options.Read.Name = name;
        options.Read.Section = configuration as IConfigurationSection;
        if (options.Read.Section is { } own && ConfigurationLayer.RootOf(own) is { } root)
        {
            string? strict = root[$"{PaxtorOptions.SectionName}:{nameof(options.Strict)}"];
            if (bool.TryParse(TypedText.Unpad(strict), out bool isStrict))
                options.Strict = isStrict;
            FindByteOrderMarks(root, own.Path, options.Read);
        }

        try
        {
            Bind(ApplyConnectionString(options), options);
        }
        catch (PaxtorConfigurationException e)
        {
            throw new OptionsValidationException(name, typeof(PaxtorOptions), [e.Message]);
        }
    }

    private IConfiguration ApplyConnectionString(PaxtorOptions options)
    {
        try
        {
            return ConnectionString.Apply(name, configuration, options);
        }
        catch (PaxtorConfigurationException e)
        {
            options.Read.ConnectionError = e.Message;
            return configuration;
        }
    }

    /// <summary>Finds variables that are ignored because their names begin with a file's byte order mark.</summary>
    private void FindByteOrderMarks(IConfigurationRoot root, string section, SettingsRead read)
    {
        string connection = ConnectionString.KeyOf(name);
        // Without one of these, the node could be a cluster by itself.
        string[] vital = [$"{section}:Quorum", $"{section}:Found", $"{section}:PostgreSql", connection];
        foreach (
            (string marked, string? value) in new[] { section, connection }.SelectMany(p =>
                root.GetSection("\uFEFF" + p).AsEnumerable()
            )
        )
        {
            if (value is null)
                continue;
            string key = marked[1..];
            bool isVital =
                Array.Exists(vital, v => key.StartsWith(v, StringComparison.OrdinalIgnoreCase))
                && TypedText.Unpad(value) != TypedText.Unpad(root[key]);
            (isVital ? read.Problems : read.Tolerated).Add(
                $"The name of {key} begins with a byte order mark, so .NET ignores it. Save the environment file as "
                    + "UTF-8 without BOM."
            );
        }
    }

    private void Bind(IConfiguration section, PaxtorOptions options)
    {
        SettingBinder binder = new(sections);
        options.Read.Unknown.AddRange(binder.Bind(section, options));
        if (options.Locks is { } locks)
            binder.BindAll(section.GetSection(nameof(options.Locks)), options.Locks = locks with { });
        SettingBinder lenient = new(sections);
        lenient.BindAll(section.GetSection(nameof(options.Processes)), options.Processes);
        options.Read.Tolerated.AddRange([.. binder.Ignored, .. lenient.Ignored, .. lenient.Problems]);
        options.Read.Problems.AddRange(binder.Problems);
        SettingOrigin? read = LayeredList.Read(section, nameof(options.Quorum));
        if (read is not null && (read.Entries.Count > 0 || options.Quorum.Count == 0))
            options.QuorumOrigin = read.Fill(options.Quorum);
    }
}

/// <summary>A node of the application, with the name of its options and its configuration section.</summary>
internal sealed record NodeRegistration(string Name, string Section);
