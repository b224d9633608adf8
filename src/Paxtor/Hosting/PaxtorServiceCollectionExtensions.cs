using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Adds Paxtor nodes to a service collection, as in a <c>Startup</c> class. The nodes are the same as those of
/// <see cref="PaxtorHostApplicationBuilderExtensions.AddPaxtor{TBuilder}(TBuilder, Action{PaxtorOptions})"/>.
/// </summary>
public static class PaxtorServiceCollectionExtensions
{
    /// <summary>
    /// Adds a Paxtor node with the settings of the application's configuration: its section <c>Paxtor</c>, and
    /// <c>ConnectionStrings:paxtor</c>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    public static IServiceCollection AddPaxtor(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return AddFromServices(services, Options.Options.DefaultName, configure: null);
    }

#pragma warning disable RS0026 // No call fits two of the overloads.
    /// <summary>Adds a Paxtor node with the settings of a configuration.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configuration">
    /// The application's configuration, whose section <c>Paxtor</c> is read; or any section with the settings.
    /// </param>
    /// <param name="configure">Overrides the options read from the configuration. May be null.</param>
    public static IServiceCollection AddPaxtor(
        this IServiceCollection services,
        IConfiguration configuration,
        Action<PaxtorOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configuration);
        return AddFrom(services, Options.Options.DefaultName, configuration, configure);
    }

    /// <summary>Adds a Paxtor node that is configured in code, on top of the section <c>Paxtor</c>.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">
    /// Overrides the options read from the application's configuration. If that has settings for the node, the
    /// callback runs twice: first without them.
    /// </param>
    /// <remarks>
    /// <para>If the callback selects the voters or the engine, the node takes its deployment from code alone:
    /// <c>Quorum</c>, <c>Cluster</c>, <c>Name</c>, <c>DataDirectory</c>, <c>Durability</c>, <c>Found</c>,
    /// <c>Listen</c>, <c>Advertise</c>, the credentials, the engine's section and the connection string. A warning
    /// names those that the configuration sets differently. Pass the configuration to read them too.</para>
    /// <para>With <c>services.UsePaxtorPostgreSql()</c> or <c>services.UsePaxtorEtcd()</c>, the node reads all of its
    /// settings.</para>
    /// </remarks>
    public static IServiceCollection AddPaxtor(this IServiceCollection services, Action<PaxtorOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.TryAddTransient<IOptionsFactory<PaxtorOptions>>(static s => new ImplicitSection(s));
        return Add(services, Options.Options.DefaultName, PaxtorOptions.SectionName, configure);
    }

    /// <summary>Adds a named node, for an application that joins several clusters.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="name">
    /// The service key, and the default of <see cref="PaxtorOptions.Cluster"/>. The settings are in the section
    /// <c>Paxtor:name</c> of the application's configuration, and in <c>ConnectionStrings:name</c>.
    /// </param>
    /// <param name="configure">Overrides the options read from the configuration. May be null.</param>
    /// <exception cref="ArgumentException">
    /// The name is reserved for a setting, or is not a valid cluster name.
    /// </exception>
    public static IServiceCollection AddPaxtor(
        this IServiceCollection services,
        string name,
        Action<PaxtorOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        CheckName(name);
        return AddFromServices(services, name, configure);
    }

    /// <summary>Adds a named node with the settings of a configuration.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The service key, and the default of <see cref="PaxtorOptions.Cluster"/>.</param>
    /// <param name="configuration">
    /// The application's configuration, whose section <c>Paxtor:name</c> is read; or any section with the settings.
    /// </param>
    /// <param name="configure">Overrides the options read from the configuration. May be null.</param>
    /// <exception cref="ArgumentException">
    /// The name is reserved for a setting, or is not a valid cluster name.
    /// </exception>
    public static IServiceCollection AddPaxtor(
        this IServiceCollection services,
        string name,
        IConfiguration configuration,
        Action<PaxtorOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configuration);
        CheckName(name);
        return AddFrom(services, name, configuration, configure);
    }
#pragma warning restore RS0026

    private static void CheckName(string name)
    {
        if (!NodeName.IsValidCluster(name))
            throw new ArgumentException(
                $"'{name}' is not a valid cluster name: use at most {NodeName.MaxNameChars} ASCII letters, digits, "
                    + "'-', '_' and '.'.",
                nameof(name)
            );
        if (SettingNames.IsReserved(name))
            throw new ArgumentException(
                $"A cluster cannot be named '{name}', because that is the name of a Paxtor setting. Choose a different "
                    + "name.",
                nameof(name)
            );
    }

    private static IServiceCollection AddFrom(
        IServiceCollection services,
        string name,
        IConfiguration configuration,
        Action<PaxtorOptions>? configure
    )
    {
        if (ApplicationConfiguration.IsWhole(configuration))
            configuration = configuration.GetSection(ApplicationConfiguration.PathOf(name));
        AddBinding(services, name, _ => configuration);
        string section = (configuration as IConfigurationSection)?.Path ?? PaxtorOptions.SectionName;
        return Add(services, name, section, configure);
    }

    private static IServiceCollection AddFromServices(
        IServiceCollection services,
        string name,
        Action<PaxtorOptions>? configure
    )
    {
        AddBinding(services, name, s => ApplicationConfiguration.SectionOf(s, name));
        return Add(services, name, ApplicationConfiguration.PathOf(name), configure);
    }

    private static void AddBinding(
        IServiceCollection services,
        string name,
        Func<IServiceProvider, IConfiguration> find
    ) =>
        services.AddSingleton<IConfigureOptions<PaxtorOptions>>(s => new ConfigurationBinding(
            name,
            find(s),
            NodeRegistration.SectionsOf(s)
        ));

    private static IServiceCollection Add(
        IServiceCollection services,
        string name,
        string section,
        Action<PaxtorOptions>? configure
    )
    {
        if (configure is not null)
            services.Configure(name, configure);
        string? key = NodeLookup.KeyOf(name);
        if (services.Any(d => d.ServiceType == typeof(HostedNode) && Equals(d.ServiceKey, key)))
            return services;

        NodeNeed.RemovePlaceholders(services, name);
        NodeRegistration node = new(name, section);
        services.AddSingleton(node);
        // A test cluster registers its clock, so an application that injects one would pass its tests and then fail.
        services.TryAddSingleton(TimeProvider.System);
        services
            .AddOptions<PaxtorOptions>(name)
            .Configure<IServiceProvider>((o, s) => o.Host = HostKinds.Of(services, s.GetService<IHostEnvironment>()))
            .ValidateOnStart();
        services.AddSingleton<IPostConfigureOptions<PaxtorOptions>>(Settings);
        services.AddSingleton<IValidateOptions<PaxtorOptions>>(Settings);
        services.AddKeyedSingleton(key, (s, _) =>
        {
            PaxtorOptions options = s.GetRequiredService<IOptionsMonitor<PaxtorOptions>>().Get(name);
            if (!options.HealthChecks)
                NodeHealth.RemoveChecks(s, name);
            ILoggerFactory loggers = s.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
            return new HostedNode(options, section, s.GetService<IHostEnvironment>(), loggers, s)
            {
                IsNamed = key is not null,
            };
        });
        services.AddSingleton<IHostedService>(s => new NodeLifetime(Hosted(s)));
        RegistrationCheck.Add(services);
        ScopeProcess.AddTo(services);
        services.AddKeyedSingleton(key, (s, _) => Hosted(s).Node);
        services.AddKeyedTransient(key, (s, _) => Hosted(s).LocksFor(ScopeProcess.Find(s)));
        services.AddKeyedTransient(key, (s, _) => Hosted(s).ProcessesFor(ScopeProcess.Find(s)));
        services.AddKeyedSingleton(key, (s, _) => Hosted(s).Names);
        services.AddKeyedSingleton(key, (s, _) => Hosted(s).Node.Jobs);

        NodeHealth.AddCheck(services, name, "live", ["live", "paxtor"], s => new LiveCheck(
            Hosted(s).Node,
            s.GetService<IHostEnvironment>()?.IsProduction() == true
        ));
        NodeHealth.AddCheck(services, name, "ready", ["ready", "paxtor"], s => new ReadyCheck(Hosted(s).Node));
        return services;

        HostSettings Settings(IServiceProvider provider) =>
            new(node, NodeRegistration.SectionsOf(provider), provider.GetService<IHostEnvironment>());

        HostedNode Hosted(IServiceProvider provider) => provider.GetNode(name);
    }
}
