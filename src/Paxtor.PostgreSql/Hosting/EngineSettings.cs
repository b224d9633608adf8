using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>The checked settings of the engine.</summary>
/// <param name="Hosts">For each host, creates a source of unpooled connections. Does not block.</param>
/// <param name="Login">That of the application's data source, or null.</param>
/// <param name="Server">The hosts and ports, for messages.</param>
/// <param name="Schema">The schema, not quoted.</param>
/// <param name="Cluster">The name of the cluster.</param>
/// <param name="RequestTimeout">The longest time for one request.</param>
internal sealed record EngineSettings(
    IReadOnlyList<Func<NpgsqlDataSource>> Hosts,
    ApplicationLogin? Login,
    string Server,
    string Schema,
    string Cluster,
    TimeSpan RequestTimeout
)
{
    /// <summary>Short, so that a node soon finds the new primary when the old one has vanished.</summary>
    private const int ConnectSeconds = 5;

    /// <summary>
    /// Called with some other clusters of the schema before the node creates its own. It throws a
    /// <see cref="PaxtorConfigurationException"/> to prevent that. On the thread of a connection.
    /// </summary>
    public Action<IReadOnlyList<string>>? OnAbsent { get; init; }

    /// <summary>The TTL of the node's session, whose lease can be longer.</summary>
    public TimeSpan? TimeToLive { get; init; }

    public DatabaseReset Reset { get; init; } = new(isDevelopment: false);

    public StoreIdentity Identity { get; } = new();

    /// <summary>The value of the column <c>cluster</c>. It is stored.</summary>
    public long ClusterId => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(Cluster)));

    /// <summary>The request time-out, as Npgsql takes it.</summary>
    public int CommandSeconds => Math.Max(2, (int)Math.Ceiling(RequestTimeout.TotalSeconds));

    /// <summary>Reads settings that come from code alone.</summary>
    /// <exception cref="PaxtorConfigurationException">A setting is wrong.</exception>
    public static EngineSettings Read(PostgreSqlEngineOptions options, string cluster, TimeSpan requestTimeout) =>
        Read(
            new EngineSources(new SettingSources()) { Options = options },
            cluster,
            requestTimeout,
            NullLogger.Instance
        );

    /// <exception cref="PaxtorConfigurationException">A setting is wrong.</exception>
    public static EngineSettings Read(EngineSources sources, string cluster, TimeSpan requestTimeout, ILogger log)
    {
        EngineChoice choice = sources.Read();
        Database database = choice.Database;
        ApplicationLogin? login = database.DataSource is { } source ? new(source, TimeProvider.System) : null;
        // Without one, Npgsql looks in PGPASSWORD and the password file of libpq.
        Func<string>? password =
            login is not null && database.Keywords.Passfile is null ? login.ReadPassword
            : choice.ReadPassword() is { } first ? new RenewedPassword(sources, choice, first, log).Read
            : null;
        return new EngineSettings(
            [.. database.Split().Select(host => new Func<NpgsqlDataSource>(() => CreateOwnSource(host, password)))],
            login,
            database.Server,
            choice.Schema,
            cluster,
            requestTimeout
        );
    }

    /// <summary>The application may use the string for a pool too, so unfit keywords are no errors.</summary>
    private static NpgsqlDataSource CreateOwnSource(NpgsqlConnectionStringBuilder parts, Func<string>? password)
    {
        NpgsqlSlimDataSourceBuilder builder = new(parts.ConnectionString);
        NpgsqlConnectionStringBuilder own = builder.ConnectionStringBuilder;
        // The store asks for the primary, and Npgsql refuses this keyword for a single host.
        own.TargetSessionAttributes = null;
        own.Pooling = false;
        own.Enlist = false;
        own.MaxAutoPrepare = 0;
        own.KeepAlive = 0;
        own.ApplicationName ??= "paxtor";
        if (!parts.ShouldSerialize("Timeout"))
            own.Timeout = ConnectSeconds;
        if (!parts.ShouldSerialize("GSS Encryption Mode"))
            own.GssEncryptionMode = GssEncryptionMode.Disable;
        if (password is not null)
        {
            own.Password = own.Passfile = null;
            builder.UsePasswordProvider(_ => password(), (_, _) => ValueTask.FromResult(password()));
        }

        // The polls of a node would fill the application's traces.
        builder.ConfigureTracing(static t =>
            t.ConfigureCommandFilter(static _ => false).EnablePhysicalOpenTracing(false)
        );
        builder.ConfigureTypeLoading(static types => types.EnableTypeLoading(false));
        return builder.EnableArrays().EnableTransportSecurity().EnableIntegratedSecurity().Build();
    }
}
