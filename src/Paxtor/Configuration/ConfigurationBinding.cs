using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Reads the settings of a node from its configuration section and its connection string.</summary>
internal sealed class ConfigurationBinding(
    string name,
    IConfiguration configuration,
    IReadOnlyList<string> nodeSections
) : IConfigureNamedOptions<PaxtorOptions>
{
    public void Configure(PaxtorOptions options) => Configure(Options.DefaultName, options);

    public void Configure(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return;
        // Two clusters of one application must have different names.
        if (name.Length > 0)
            options.Cluster = name;
        options.Sources.Name = name;
        options.Sources.Section = configuration as IConfigurationSection;
        options.Sources.Findings.Errors.AddRange(FindMarkedVariables());
        try
        {
            Bind(ApplyConnectionString(options), options);
        }
        catch (PaxtorConfigurationException e)
        {
            throw new OptionsValidationException(name, typeof(PaxtorOptions), [e.Message]);
        }
    }

    /// <summary>
    /// A variable whose name begins with a file's byte order mark lies outside the section, so no other check sees it.
    /// Without it, the node could join or found another cluster.
    /// </summary>
    private IEnumerable<string> FindMarkedVariables()
    {
        if (configuration is not IConfigurationSection section || ConfigurationLayer.RootOf(section) is not { } root)
            return [];
        return from path in (string[])[section.Path, ConnectionString.KeyOf(name)]
            from variable in root.GetSection('\uFEFF' + path).AsEnumerable()
            where variable.Value is not null
            select $"The name of {variable.Key[1..]} begins with a byte order mark, so .NET ignores it. Save the "
                + "environment file as UTF-8 without BOM.";
    }

    private IConfiguration ApplyConnectionString(PaxtorOptions options)
    {
        try
        {
            return ConnectionString.Apply(name, configuration, options);
        }
        catch (PaxtorConfigurationException e)
        {
            options.Sources.ConnectionError =
                $"{e.Message} If this connection string is not meant for Paxtor, rename it.";
            return configuration;
        }
    }

    private void Bind(IConfiguration section, PaxtorOptions options)
    {
        SettingBinder binder = new(options.Sources.Findings, nodeSections);
        options.Sources.UnknownKeys.AddRange(binder.BindKnown(section, options));
        if (options.Locks is not null)
        {
            // The record is immutable to the application, which may therefore share it between nodes.
            options.Locks = options.Locks with { };
            binder.Bind(section.GetSection(nameof(options.Locks)), options.Locks);
        }

        binder.Bind(section.GetSection(nameof(options.Processes)), options.Processes);
    }
}

/// <summary>A node of the application, with the name of its options and its configuration section.</summary>
internal sealed record NodeRegistration(string Name, string Section)
{
    public static string[] SectionsOf(IServiceProvider services) =>
        [.. services.GetServices<NodeRegistration>().Select(static node => node.Section)];
}
