using Paxtor.Etcd;
using Paxtor.PostgreSql;

namespace Paxtor.Bench;

/// <summary>The system that clients use, as arguments for a client process.</summary>
/// <param name="System">Its name in tables.</param>
/// <param name="Kind"><c>quorum</c>, <c>etcd</c>, <c>postgres</c> or <c>redis</c>.</param>
/// <param name="Address">Voters, endpoints, a connection string, or a port.</param>
internal sealed record Target(string System, string Kind, string Address)
{
    /// <summary>
    /// The environment variable in which child processes find the secret. Without it, connections are plain TCP.
    /// </summary>
    public const string SecretVariable = "PAXTOR_BENCH_SECRET";

    public static Target Quorum(IEnumerable<string> voters) => new("Paxtor", "quorum", string.Join(',', voters));

    public static Target Etcd(IEnumerable<string> endpoints) => new("on etcd", "etcd", string.Join(',', endpoints));

    public static Target Postgres(string connectionString) => new("on PostgreSQL", "postgres", connectionString);

    public static Target Redis(int port) =>
        new("Redis", "redis", port.ToString(global::System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Starts a node of our client library.</summary>
    /// <param name="name">The part of its name before the host.</param>
    /// <param name="secret">The cluster's secret, or null.</param>
    /// <param name="configure">Further settings.</param>
    public Task<PaxtorNode> StartNodeAsync(string name, string? secret, Action<PaxtorOptions>? configure = null)
    {
        PaxtorOptions options = new() { Name = $"{name}@127.0.0.1" };
        UseEngine(options, secret);
        configure?.Invoke(options);
        return PaxtorNode.StartAsync(options);
    }

    /// <summary>Makes this system the engine of a node.</summary>
    public void UseEngine(PaxtorOptions options, string? secret)
    {
        if (Kind == "etcd")
        {
            options.UseEtcd(Address.Split(','));
        }
        else if (Kind == "postgres")
        {
            options.UsePostgreSql(Address);
        }
        else
        {
            options.Quorum.Add(Address);
            options.Secret = secret;
        }
    }
}
