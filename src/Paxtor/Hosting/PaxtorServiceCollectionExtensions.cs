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

/// <summary>Adds Paxtor nodes to a service collection. With a host builder, use <c>builder.AddPaxtor()</c>.</summary>
public static class PaxtorServiceCollectionExtensions
{
    /// <summary>
    /// Adds a Paxtor node that is configured from a section. See
    /// <see cref="PaxtorHostApplicationBuilderExtensions.AddPaxtor{TBuilder}(TBuilder, Action{PaxtorOptions})"/>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configuration">
    /// The configuration section with the settings, such as <c>configuration.GetSection("Paxtor")</c>.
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
        return Add(services, Options.Options.DefaultName, configuration, configure);
    }

    /// <summary>Adds a Paxtor node that is configured in code.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    public static IServiceCollection AddPaxtor(this IServiceCollection services, Action<PaxtorOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return Add(services, Options.Options.DefaultName, null, configure);
    }

    /// <summary>Adds a named node, for an application that joins several clusters.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="name">The service key, and the default of <see cref="PaxtorOptions.Cluster"/>.</param>
    /// <param name="configuration">The configuration section with the settings of this node.</param>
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
        return Add(services, name, configuration, configure);
    }

    private static string[] SectionsOf(IServiceProvider services) =>
        [.. services.GetServices<NodeRegistration>().Select(static r => r.Section)];

    private static IServiceCollection Add(
        IServiceCollection services,
        string name,
        IConfiguration? configuration,
        Action<PaxtorOptions>? configure
    )
    {
        if (configuration is not null)
            services.AddSingleton<IConfigureOptions<PaxtorOptions>>(s => new ConfigurationBinding(
                name,
                configuration,
                SectionsOf(s)
            ));
        if (configure is not null)
            services.Configure(name, configure);
        if (services.Any(d => d.IsKeyedService && d.ServiceType == typeof(HostedNode) && Equals(d.ServiceKey, name)))
            return services;

        string section = (configuration as IConfigurationSection)?.Path ?? PaxtorOptions.SectionName;
        bool named = name.Length > 0;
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
        services.AddKeyedSingleton(name, (s, _) =>
        {
            PaxtorOptions options = s.GetRequiredService<IOptionsMonitor<PaxtorOptions>>().Get(name);
            if (!options.HealthChecks)
                NodeHealth.RemoveChecks(s, name);
            ILoggerFactory loggers = s.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
            return new HostedNode(options, section, s.GetService<IHostEnvironment>(), loggers, s);
        });
        services.AddSingleton<IHostedService>(s => new NodeLifetime(Hosted(s)));
        RegistrationCheck.Add(services);
        // The factory of a singleton gets the services outside of any scope.
        services.TryAddSingleton(static s => new ScopeProcess.RootServices(s));
        services.TryAddScoped<ScopeProcess>();
        // Without a key, these are ordinary services.
        string? key = named ? name : null;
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
            new(node, SectionsOf(provider), provider.GetService<IHostEnvironment>());

        HostedNode Hosted(IServiceProvider provider) => provider.GetRequiredKeyedService<HostedNode>(name);
    }
}
