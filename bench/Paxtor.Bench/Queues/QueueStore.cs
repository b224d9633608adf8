using System.Data;
using Npgsql;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;

namespace Paxtor.Bench.Queues;

/// <summary>
/// The servers under one queue. Each system gets new ones with the same settings, so that none pays for another's dead
/// rows or checkpoints.
/// </summary>
internal sealed class QueueStore(Target target, IAsyncDisposable servers) : IAsyncDisposable
{
    /// <summary>Npgsql's default, which no process reaches.</summary>
    private const int Connections = 100;

    public Target Target => target;

    /// <summary>The processor time of the whole benchmark, with PostgreSQL's processes.</summary>
    public TimeSpan ProcessorTime =>
        Reporting.ProcessorTime.Total() + (servers is PostgresServer server ? server.ProcessorTime : TimeSpan.Zero);

    public static async Task<QueueStore> StartAsync(QueueSystem system, BenchOptions options)
    {
        if (system == QueueSystem.Embedded)
            return await WhenHealthyAsync(new NodeCluster(options));
        if (system == QueueSystem.Etcd)
        {
            string program = PeerPrograms.Etcd ?? throw new PeerMissingException(PeerPrograms.NoEtcd);
            return await WhenHealthyAsync(new EtcdCluster(program));
        }

        PostgresServer server = await PostgresServer.StartInstalledAsync();
        return new QueueStore(Target.Postgres(server.ConnectionString(Connections)), server);
    }

    /// <summary>
    /// Does the work of autovacuum, which comes only once a minute. Otherwise queries would keep the plans that were
    /// made for empty tables, and each round would scan the dead rows of all rounds before it.
    /// </summary>
    public async Task VacuumAsync()
    {
        if (servers is not PostgresServer)
            return;
        await using NpgsqlConnection connection = await ConnectAsync();
        await using NpgsqlCommand list = new(
            "SELECT string_agg(relid::regclass::text, ', ') FROM pg_stat_user_tables",
            connection
        );
        object? tables = await list.ExecuteScalarAsync();
        await using NpgsqlCommand vacuum = new($"VACUUM (ANALYZE, TRUNCATE false) {tables}", connection);
        await vacuum.ExecuteNonQueryAsync();
    }

    /// <summary>Returns how many pages PostgreSQL has read, up to about a second ago.</summary>
    public async Task<long> CountPagesReadAsync()
    {
        await using NpgsqlConnection connection = await ConnectAsync();
        await using NpgsqlCommand count = new(
            "SELECT blks_hit + blks_read FROM pg_stat_database WHERE datname = current_database()",
            connection
        );
        return (long)(await count.ExecuteScalarAsync())!;
    }

    /// <summary>Begins a transaction that keeps PostgreSQL from removing dead rows until it is disposed.</summary>
    public async Task<IAsyncDisposable> OpenTransactionAsync()
    {
        NpgsqlConnection connection = await ConnectAsync();
        await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead);
        await using NpgsqlCommand begin = new("SELECT pg_current_xact_id()", connection);
        await begin.ExecuteNonQueryAsync();
        return connection;
    }

    public ValueTask DisposeAsync() => servers.DisposeAsync();

    private static async Task<QueueStore> WhenHealthyAsync(ICluster cluster)
    {
        try
        {
            await cluster.HealthyAsync();
            return new QueueStore(cluster.Target, cluster);
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private async Task<NpgsqlConnection> ConnectAsync()
    {
        // The server's shutdown would wait for a pooled connection.
        NpgsqlConnection connection = new($"{target.Address};Pooling=false;Command Timeout=0");
        await connection.OpenAsync();
        return connection;
    }
}
