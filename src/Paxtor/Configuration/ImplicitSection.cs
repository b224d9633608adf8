using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Creates the options of an application that calls <c>services.AddPaxtor(configure)</c>, which names no configuration.
/// It reads the section <c>Paxtor</c> before all of the application's callbacks.
/// </summary>
/// <remarks>
/// The callbacks first run without the section. If they select the voters or the engine, the node reads none of the
/// section's <see cref="Deployment"/> settings, which could move it away from the cluster and data of their choice.
/// </remarks>
internal sealed class ImplicitSection(IServiceProvider services) : IOptionsFactory<PaxtorOptions>
{
    private const string Remedy = "services.AddPaxtor(configuration, options => …)";

    /// <summary>The settings that could move a node to other data, or cut it off from its peers.</summary>
    private static readonly string[] Deployment =
    [
        nameof(PaxtorOptions.Quorum),
        nameof(PaxtorOptions.Cluster),
        nameof(PaxtorOptions.Name),
        nameof(PaxtorOptions.DataDirectory),
        nameof(PaxtorOptions.Durability),
        nameof(PaxtorOptions.Found),
        nameof(PaxtorOptions.Listen),
        nameof(PaxtorOptions.Advertise),
        nameof(PaxtorOptions.Secret),
        nameof(PaxtorOptions.SecretFile),
        nameof(PaxtorOptions.CertificateFile),
        nameof(PaxtorOptions.CertificateKeyFile),
        nameof(PaxtorOptions.AuthorityFile),
        nameof(PaxtorOptions.RevocationFile),
    ];

    private static readonly string[] EngineSections = [ConnectionStringSyntax.Etcd, "PostgreSql"];

    private readonly IConfigureOptions<PaxtorOptions>[] callbacks =
    [
        .. services.GetServices<IConfigureOptions<PaxtorOptions>>(),
    ];
    private readonly IConfigurationSection section = ApplicationConfiguration.SectionOf(services, Options.DefaultName);
    private readonly string[] nodeSections = NodeRegistration.SectionsOf(services);

    private ConfigurationBinding Binding => new(Options.DefaultName, section, nodeSections);

    public PaxtorOptions Create(string name)
    {
        if (name != Options.DefaultName || IsBoundElsewhere())
            return RunCallbacks(name, new PaxtorOptions());
        if (services.GetServices<SectionRequest>().Any(static request => request.Node == Options.DefaultName))
            return CreateAsBuilderDoes();
        bool hasConnectionString = ConfigurationLayer.RootOf(section)?[ConnectionString.KeyOf(name)] is not null;
        if (!section.Exists() && !hasConnectionString)
            return RunCallbacks(name, new PaxtorOptions());

        if (!CodeSelectsCluster())
            return CreateAsBuilderDoes();
        try
        {
            return CreateWithoutDeployment();
        }
        catch (OptionsValidationException e)
        {
            string note =
                "The code selects the voters or the engine, so the node reads no names, addresses, credentials, "
                + $"storage or connection strings from the configuration. To read them, call {Remedy}.";
            throw new OptionsValidationException(name, typeof(PaxtorOptions), [.. e.Failures, note]);
        }
    }

    private static bool Differs(PropertyInfo setting, PaxtorOptions a, PaxtorOptions b)
    {
        if (setting.Name != nameof(PaxtorOptions.Quorum))
            return !Equals(setting.GetValue(a), setting.GetValue(b));
        return !SettingText.Split(a.Quorum).ToHashSet(StringComparer.Ordinal).SetEquals(SettingText.Split(b.Quorum));
    }

    /// <summary>Whether another call has passed this node's configuration, or this section for a named node.</summary>
    private bool IsBoundElsewhere() =>
        callbacks
            .OfType<ConfigurationBinding>()
            .Any(binding => binding.Name == Options.DefaultName || binding.Reads(section));

    private PaxtorOptions CreateAsBuilderDoes()
    {
        PaxtorOptions options = new();
        Binding.Configure(options);
        return RunCallbacks(Options.DefaultName, options);
    }

    /// <summary>Reads the other settings of the section, and warns of those that it withholds.</summary>
    private PaxtorOptions CreateWithoutDeployment()
    {
        PaxtorOptions options = new();
        Binding.BindExcept(Deployment, options);
        List<IConfigurationSection> engineSections = options.Sources.UnknownKeys.FindAll(IsEngineSection);
        options.Sources.UnknownKeys.RemoveAll(IsEngineSection);
        RunCallbacks(Options.DefaultName, options);

        string? read = options.Engine is { LacksSection: false } engine ? engine.Setting : null;
        string[] withheld =
        [
            .. FindWithheld(options),
            .. engineSections
                .Select(static key => key.Path)
                .Where(path => !path.Equals(read, StringComparison.OrdinalIgnoreCase)),
        ];
        if (withheld.Length > 0)
            options.Sources.Findings.Warnings.Add(
                $"The node ignores {string.Join(", ", withheld)}, because the code selects the voters or the engine. "
                    + $"Remove what is obsolete, and call {Remedy} to apply the rest. With another cluster name, "
                    + "directory or schema, the node no longer sees its earlier data."
            );
        return options;
    }

    private bool IsEngineSection(IConfigurationSection key) =>
        EngineSections.Contains(key.Key, StringComparer.OrdinalIgnoreCase)
        && !nodeSections.Contains(key.Path, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the keys that were not read, unless the code has set the same values.</summary>
    private List<string> FindWithheld(PaxtorOptions options)
    {
        PaxtorOptions configured = new();
        string connection = ConnectionString.KeyOf(Options.DefaultName);
        try
        {
            Binding.Configure(configured);
        }
        catch (OptionsValidationException)
        {
            // The layers of the voters' list are ambiguous, which does not matter to a node that has its own.
            return [.. Deployment.Select(section.GetSection).Where(static s => s.Exists()).Select(static s => s.Path)];
        }

        PaxtorOptions defaults = new();
        List<string> keys = [];
        foreach (PropertyInfo setting in SettingNames.PropertiesOf<PaxtorOptions>())
        {
            if (!Deployment.Contains(setting.Name, StringComparer.Ordinal))
                continue;
            IConfigurationSection key = section.GetSection(setting.Name);
            if (Differs(setting, configured, defaults) && Differs(setting, configured, options))
                keys.Add(key.Exists() ? key.Path : connection);
        }

        if (configured.Engine is not null)
            keys.Add(connection);
        return [.. keys.Distinct(StringComparer.Ordinal)];
    }

    private bool CodeSelectsCluster()
    {
        PaxtorOptions options = new();
        try
        {
            RunCallbacks(Options.DefaultName, options);
            return SelectsCluster();
        }
#pragma warning disable CA1031 // A callback may rely on the section. If it fails with that too, the caller sees why.
        catch (Exception)
#pragma warning restore CA1031
        {
            return SelectsCluster();
        }

        // The defaults for Development, tests and tools name themselves as the source of their voter.
        bool SelectsCluster() =>
            options.Engine is not null
            || (!options.QuorumList.IsBlank && options.QuorumList.FindOrigin().Source == SettingOrigin.Code);
    }

    /// <exception cref="OptionsValidationException">The result is invalid.</exception>
    private PaxtorOptions RunCallbacks(string name, PaxtorOptions options) =>
        new Pipeline(options, callbacks, services).Create(name);

    /// <summary>.NET's steps of configuration and validation, on given options.</summary>
    private sealed class Pipeline(
        PaxtorOptions options,
        IConfigureOptions<PaxtorOptions>[] callbacks,
        IServiceProvider services
    )
        : OptionsFactory<PaxtorOptions>(
            callbacks,
            services.GetServices<IPostConfigureOptions<PaxtorOptions>>(),
            services.GetServices<IValidateOptions<PaxtorOptions>>()
        )
    {
        protected override PaxtorOptions CreateInstance(string name) => options;
    }
}

/// <summary>Makes a node read its whole section, as with <c>builder.AddPaxtor</c>.</summary>
/// <param name="Node">The name given to <c>AddPaxtor</c>.</param>
/// <remarks>
/// An engine's extension of <see cref="IServiceCollection"/> registers it. Those are newer than
/// <see cref="ImplicitSection"/>, so none of their callers depends on an unread section.
/// </remarks>
internal sealed record SectionRequest(string Node);
