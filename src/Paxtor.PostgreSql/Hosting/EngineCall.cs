using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Npgsql;
using Paxtor.Hosting;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>A call of <c>UsePaxtorPostgreSql</c>. Its meaning is known only once all nodes are registered.</summary>
/// <param name="Node">The node that it is for.</param>
/// <param name="Argument">The database that it has passed, if any.</param>
internal sealed record EngineCall(string Node, Func<DatabaseChoice, Database>? Argument = null)
{
    public static Func<IServiceProvider, EngineCall> ForConfiguredDatabase() => static _ => new EngineCall("");

    public static Func<IServiceProvider, EngineCall> ForNodeOrDatabase(string? text) =>
        services =>
            text is { Length: > 0 } && NodesOf(services).Contains(text, StringComparer.Ordinal)
                ? new EngineCall(text)
                : new EngineCall("", choice => choice.Read(text));

    public static Func<IServiceProvider, EngineCall> For(string name, string? connectionString)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _ => new EngineCall(name, choice => choice.Read(connectionString));
    }

    public static Func<IServiceProvider, EngineCall> For(
        string name,
        Func<IServiceProvider, NpgsqlDataSource> dataSource
    )
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(dataSource);
        return services =>
        {
            Lazy<NpgsqlDataSource> once = new(() =>
                dataSource(services)
                ?? throw new PaxtorConfigurationException(
                    "The function passed to UsePaxtorPostgreSql returned null. Register the data source first."
                )
            );
            return new EngineCall(name, _ => Database.Of(once.Value, SettingOrigin.Code));
        };
    }

    /// <summary>Registers a call. Without a builder's configuration, the node reads the registered one.</summary>
    public static void AddTo(
        IServiceCollection services,
        Func<IServiceProvider, EngineCall> read,
        IConfiguration? configuration
    )
    {
        EnsureCreatedFilter.Shared.Hold();
        new NodeNeed("UsePaxtorPostgreSql", Cluster: null).AddTo(services);
        services.AddSingleton<IConfigureOptions<PaxtorOptions>>(s =>
        {
            // In other environments, tests and developers recreate the database at any time.
            bool isProduction = s.GetService<IHostEnvironment>()?.IsProduction() == true;
            if (isProduction && s.GetService<IHostApplicationLifetime>() is { } lifetime)
                lifetime.ApplicationStarted.Register(EnsureCreatedFilter.Shared.Release);
            return read(s).CreateCallback(s, configuration ?? ApplicationConfiguration.Of(s));
        });
    }

    private static string[] NodesOf(IServiceProvider services) =>
        [.. services.GetServices<NodeRegistration>().Select(static node => node.Name)];

    private ConfigureNamedOptions<PaxtorOptions> CreateCallback(IServiceProvider services, IConfiguration configuration)
    {
        string[] nodes = NodesOf(services);
        // Otherwise the node that was meant would, in Development, be a cluster by itself.
        if (!nodes.Contains(Node, StringComparer.Ordinal))
            return new ConfigureNamedOptions<PaxtorOptions>(null, o => o.Sources.Findings.Errors.Add(Unmatched(nodes)));
        return new ConfigureNamedOptions<PaxtorOptions>(Node, options =>
        {
            options.Sources.Name = Node;
            options.Sources.Section ??= configuration.GetSection(ApplicationConfiguration.PathOf(Node));
            options.Use(
                new EngineSources(options.Sources)
                {
                    Argument = Argument,
                    Registered = services.GetService<NpgsqlDataSource>,
                }
            );
        });
    }

    /// <summary>The name is not shown, since it is the connection string if the arguments are swapped.</summary>
    private string Unmatched(string[] nodes)
    {
        string meant = Node.Length > 0 ? "a name that no node has" : "the node without a name";
        IEnumerable<string> added = nodes.Select(static n => n.Length > 0 ? $"AddPaxtor(\"{n}\")" : "AddPaxtor()");
        return $"UsePaxtorPostgreSql is called for {meant}, but the application calls only "
            + $"{string.Join(" and ", added)}. Pass the same name as the first argument of both.";
    }
}
