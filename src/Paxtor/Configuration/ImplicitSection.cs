using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Creates the options of an application that calls <c>services.AddPaxtor(configure)</c>, which names no configuration.
/// It reads the section <c>Paxtor</c> before all of the application's callbacks.
/// </summary>
/// <remarks>
/// Programs were written for releases in which that call read no section. They may bind it themselves, keep their own
/// keys in it, or have settings there that never applied. So the callbacks first run without the section, and what they
/// achieve by themselves is kept: a node that could start still starts, and one whose code selects a cluster keeps it.
/// </remarks>
internal sealed class ImplicitSection(IServiceProvider services) : IOptionsFactory<PaxtorOptions>
{
    private const string Remedy = "services.AddPaxtor(configuration, options => …)";

    /// <summary>The settings that could move a node to other data, cut it off from its peers, or stop it.</summary>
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
        nameof(PaxtorOptions.Strict),
    ];

    private readonly IConfigureOptions<PaxtorOptions>[] callbacks =
    [
        .. services.GetServices<IConfigureOptions<PaxtorOptions>>(),
    ];
    private readonly IConfigurationSection section = ApplicationConfiguration.SectionOf(services, Options.DefaultName);
    private readonly string[] nodeSections = NodeRegistration.SectionsOf(services);

    private ConfigurationBinding Binding => new(Options.DefaultName, section, nodeSections);

    /// <summary>
    /// Whether the section has a setting that no such program knows. Then mistakes stay errors, since ignoring them
    /// could make a tool take work.
    /// </summary>
    private bool HasNewSetting =>
        section[nameof(PaxtorOptions.TakesWork)] is not null
        || section[nameof(PaxtorOptions.MaxQueueWorkers)] is not null;

    public PaxtorOptions Create(string name)
    {
        if (name != Options.DefaultName || IsBoundElsewhere())
            return RunCallbacks(name, new PaxtorOptions());
        if (services.GetServices<SectionRequest>().Any(static request => request.Node == Options.DefaultName))
            return CreateAsBuilderDoes();
        bool hasConnectionString = ConfigurationLayer.RootOf(section)?[ConnectionString.KeyOf(name)] is not null;
        if (!section.Exists() && !hasConnectionString)
            return RunCallbacks(name, new PaxtorOptions());

        PaxtorOptions ofCode = new();
        bool codeSuffices = TryRunCallbacks(ofCode);
        if (!codeSuffices && !SelectsCluster(ofCode))
            return CreateAsBuilderDoes();
        try
        {
            return CreateLeniently(ofCode);
        }
        catch (OptionsValidationException e) when (codeSuffices && !HasNewSetting)
        {
            ofCode.Sources.Findings.Warnings.Add(
                $"The node ignores the whole section {section.Path}, because it could not start with it. "
                    + string.Join(' ', e.Failures)
            );
            return ofCode;
        }
        catch (OptionsValidationException e) when (SelectsCluster(ofCode))
        {
            string note =
                "The code selects the voters or the engine, so the node reads no names, addresses, credentials, "
                + $"storage or connection strings from the configuration. To read them, call {Remedy}.";
            throw new OptionsValidationException(name, typeof(PaxtorOptions), [.. e.Failures, note]);
        }
    }

    /// <summary>The defaults for Development, tests and tools name themselves as the source of their voter.</summary>
    private static bool SelectsCluster(PaxtorOptions options) =>
        options.Engine is not null
        || (!options.QuorumList.IsBlank && options.QuorumList.FindOrigin().Source == SettingOrigin.Code);

    private static bool IsOf(StoreEngine engine, IConfigurationSection key) =>
        key.Path.Equals(engine.Setting, StringComparison.OrdinalIgnoreCase);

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

    /// <summary>Reads the section, and makes a warning of each key that is unknown, unreadable or withheld.</summary>
    private PaxtorOptions CreateLeniently(PaxtorOptions ofCode)
    {
        PaxtorOptions options = new();
        bool selectsCluster = SelectsCluster(ofCode);
        if (selectsCluster)
            Binding.BindExcept(Deployment, options);
        else
            Binding.Configure(options);

        SettingFindings findings = options.Sources.Findings;
        List<string> warnings = [.. findings.Tolerated];
        if (!HasNewSetting)
        {
            warnings.InsertRange(0, findings.Errors);
            findings.Errors.Clear();
        }

        List<IConfigurationSection> unknownKeys = [.. options.Sources.UnknownKeys];
        findings.Tolerated.Clear();
        options.Sources.UnknownKeys.Clear();
        RunCallbacks(Options.DefaultName, options);

        warnings.AddRange(SettingErrors.ExplainUnknownKeys(unknownKeys, options, section.Path, nodeSections));
        List<string> withheld = selectsCluster ? FindWithheld(options) : [];
        if (withheld.Count > 0)
            warnings.Add(
                $"The node ignores {string.Join(", ", withheld)}, because the code selects the voters or the engine. "
                    + $"Remove what is obsolete, and call {Remedy} to apply the rest. With another cluster name, "
                    + "directory or schema, the node no longer sees its earlier data."
            );
        findings.Warnings.AddRange(warnings.Select(static warning => Secrets.Redact(warning)));
        return options;
    }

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
        if (options.Engine is { LacksSection: true } engine && section.GetChildren().Any(key => IsOf(engine, key)))
            keys.Add(engine.Setting);
        return [.. keys.Distinct(StringComparer.Ordinal)];
    }

    private bool TryRunCallbacks(PaxtorOptions options)
    {
        try
        {
            RunCallbacks(Options.DefaultName, options);
            return true;
        }
#pragma warning disable CA1031 // A callback may rely on the section. If it fails with that too, the caller sees why.
        catch (Exception)
#pragma warning restore CA1031
        {
            return false;
        }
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
