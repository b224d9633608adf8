using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Node;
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

    /// <summary>Adds a Paxtor node with the settings of the application's configuration, and of code.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">
    /// Overrides the options read from the section <c>Paxtor</c> and from <c>ConnectionStrings:paxtor</c>.
    /// </param>
    public static IServiceCollection AddPaxtor(this IServiceCollection services, Action<PaxtorOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return AddFromServices(services, Options.Options.DefaultName, configure);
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
        // Reading the section again would undo what an earlier call has set.
        if (!HasNode(services, name))
            AddBinding(services, name, s => ApplicationConfiguration.SectionOf(s, name));
        return Add(services, name, ApplicationConfiguration.PathOf(name), configure);
    }

    private static bool HasNode(IServiceCollection services, string name) =>
        services.Any(d => d.ServiceType == typeof(HostedNode) && Equals(d.ServiceKey, NodeLookup.KeyOf(name)));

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
        if (HasNode(services, name))
            return services;

        string? key = NodeLookup.KeyOf(name);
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
            ILoggerFactory loggers = s.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
            return new HostedNode(options, section, s.GetService<IHostEnvironment>(), loggers, s);
        });
        services.AddSingleton<IHostedService>(s => new NodeLifetime(Hosted(s)));
        RegistrationCheck.Add(services);
        services.AddKeyedSingleton(key, (s, _) => Hosted(s).Node);
        NodeLookup.AddService(services, name, static (hosted, actor) => hosted.LocksFor(actor));
        NodeLookup.AddService(services, name, static (hosted, actor) => hosted.ProcessesFor(actor));
        NodeLookup.AddService(services, name, static (hosted, _) => hosted.Names);
        NodeLookup.AddService(services, name, static (hosted, _) => hosted.Node.Jobs);
        return services;

        HostSettings Settings(IServiceProvider provider) =>
            new(node, NodeRegistration.SectionsOf(provider), provider.GetService<IHostEnvironment>());

        HostedNode Hosted(IServiceProvider provider) => provider.GetNode(name);
    }
}
