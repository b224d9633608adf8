using System.Globalization;
using Npgsql;
using Paxtor.Bench.Peers;

namespace Paxtor.Bench.Postgres;

/// <summary>A new PostgreSQL server as the engine of nodes in this process. Disposal removes it.</summary>
internal sealed class Database : IAsyncDisposable
{
    private const int Connections = 10;

    private const string Sizes = """
        SELECT relname::text, pg_total_relation_size(oid) / 1024 FROM pg_class
          WHERE relkind = 'r' AND relnamespace = 'paxtor'::regnamespace ORDER BY relname
        """;

    /// <summary>Tells the connections of the measurement from those of the nodes.</summary>
    private const string Observer = "observer";

    private readonly PostgresServer server;
    private readonly NpgsqlDataSource source;

    private Database(PostgresServer server)
    {
        this.server = server;
        source = NpgsqlDataSource.Create($"{server.ConnectionString(Connections)};Application Name={Observer}");
    }

    /// <inheritdoc cref="PostgresServer.ProcessorTime"/>
    public TimeSpan ProcessorTime => server.ProcessorTime;

    public static async Task<Database> StartAsync() => new(await PostgresServer.StartInstalledAsync());

    /// <summary>Starts a node, and waits until it has acquired and released a lock.</summary>
    public async Task<PaxtorNode> StartNodeAsync(int number)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"client{number}");
        PaxtorNode node = await Target.Postgres(server.ConnectionString(Connections)).StartNodeAsync(name, null);
        await (await node.Locks.AcquireAsync(name)).DisposeAsync();
        return node;
    }

    /// <summary>Opens a connection that belongs to no node.</summary>
    public ValueTask<NpgsqlConnection> ConnectAsync() => source.OpenConnectionAsync();

    /// <summary>Returns the number of connections that the nodes have.</summary>
    public async Task<long> CountConnectionsAsync()
    {
        await using NpgsqlCommand command = source.CreateCommand(
            "SELECT count(*) FROM pg_stat_activity "
                + $"WHERE backend_type = 'client backend' AND application_name <> '{Observer}'"
        );
        return (long)(await command.ExecuteScalarAsync())!;
    }

    /// <summary>Returns how often a page of the engine's tables or indexes was read, also from the cache.</summary>
    public async Task<long> CountPagesAsync()
    {
        await using NpgsqlCommand command = source.CreateCommand(
            "SELECT sum(pg_stat_get_blocks_fetched(oid))::bigint FROM pg_class "
                + "WHERE relnamespace = 'paxtor'::regnamespace"
        );
        return (long)(await command.ExecuteScalarAsync())!;
    }

    /// <summary>Returns the size of each table of the engine with its indexes, in KiB.</summary>
    public async Task<List<(string Table, long KiB)>> ReadSizesAsync()
    {
        await using NpgsqlCommand command = source.CreateCommand(Sizes);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync();
        List<(string, long)> sizes = [];
        while (await reader.ReadAsync())
            sizes.Add((reader.GetString(0).Replace("paxtor_", "", StringComparison.Ordinal), reader.GetInt64(1)));
        return sizes;
    }

    public async ValueTask DisposeAsync()
    {
        await source.DisposeAsync();
        await server.DisposeAsync();
    }
}
