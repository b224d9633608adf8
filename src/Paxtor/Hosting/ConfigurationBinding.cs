using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Reads the settings of a node from the configuration.</summary>
internal sealed class ConfigurationBinding(string name, IConfiguration configuration)
    : IConfigureNamedOptions<PaxtorOptions>
{
    /// <summary>
    /// Binds all settings but a list, which <see cref="LayeredList"/> reads. Numbers, times and switches lose their
    /// padding here. Texts keep it until they are checked, as those from code do.
    /// </summary>
    /// <exception cref="InvalidOperationException">A value cannot be converted.</exception>
    public static void Bind<T>(IConfiguration configuration, T options, string list)
        where T : class
    {
        Dictionary<string, string?> values = new(StringComparer.OrdinalIgnoreCase);
        foreach (IConfigurationSection child in configuration.GetChildren())
        {
            if (child.Key.Equals(list, StringComparison.OrdinalIgnoreCase))
                continue;
            if (SettingNames.IsText(typeof(T), child.Key) || !child.Exists())
            {
                values[child.Path] = child.Value;
                continue;
            }

            foreach ((string path, string? value) in child.AsEnumerable().Where(static pair => pair.Value is not null))
                values[path] = SettingText.Clean(value) ?? "";
        }

        IConfiguration copy = new ConfigurationBuilder().AddInMemoryCollection(values).Build();
        (configuration is IConfigurationSection section ? copy.GetSection(section.Path) : copy).Bind(options);
    }

    public void Configure(PaxtorOptions options) => Configure(Options.DefaultName, options);

    public void Configure(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return;
        // Two clusters of one application must have different names.
        if (name.Length > 0)
            options.Cluster = name;
        Bind(configuration, options, nameof(PaxtorOptions.Quorum));
        try
        {
            SettingOrigin? read = LayeredList.Read(configuration, nameof(PaxtorOptions.Quorum));
            if (read is not null && (read.Entries.Count > 0 || options.Quorum.Count == 0))
                options.QuorumOrigin = read.Fill(options.Quorum);
        }
        catch (PaxtorConfigurationException e)
        {
            throw new OptionsValidationException(name, typeof(PaxtorOptions), [e.Message]);
        }
    }
}

/// <summary>A node of the application, with the name of its options and its configuration section.</summary>
internal sealed record NodeRegistration(string Name, string Section);
