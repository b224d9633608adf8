using Paxtor.Cli.Tests.Etcd;
using Paxtor.Etcd;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Cli.Tests.Processes;

public enum EngineKind
{
    Quorum,
    Etcd,
    Postgres,
}

/// <summary>The real servers of an engine, for tests that run on each.</summary>
internal sealed class AnyEngine : IAsyncDisposable
{
    private LocalQuorum? quorum;
    private EtcdServer? etcd;
    private PostgreSqlServer? postgres;

    private AnyEngine() { }

    /// <summary>The voters, the URL or the connection string, as the workers take them.</summary>
    public string Address => quorum?.Address ?? etcd?.Url ?? postgres!.ConnectionString;

    /// <summary>The options with which a command finds it.</summary>
    public string[] Arguments =>
        quorum is not null ? ["--quorum", Address]
        : etcd is not null ? ["--engine", "etcd", "--endpoints", Address]
        : ["--engine", "postgres", "--connection-string", Address];

    public static async Task<AnyEngine> StartAsync(EngineKind kind) =>
        kind switch
        {
            EngineKind.Quorum => new AnyEngine { quorum = await LocalQuorum.StartAsync() },
            EngineKind.Etcd => new AnyEngine { etcd = new EtcdServer() },
            _ => new AnyEngine { postgres = new PostgreSqlServer() },
        };

    public PaxtorOptions ClientOptions(string name) => Configure(new PaxtorOptions(), name);

    public PaxtorOptions Configure(PaxtorOptions options, string name)
    {
        options.Name = $"{name}@127.0.0.1";
        options.Patient();
        if (quorum is null)
            return etcd is null ? options.UsePostgreSql(Address) : options.UseEtcd(Address);
        options.Quorum.Add(Address);
        return options;
    }

    public async ValueTask DisposeAsync()
    {
        etcd?.Dispose();
        postgres?.Dispose();
        if (quorum is not null)
            await quorum.DisposeAsync();
    }
}
