using Npgsql;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>Counts what the server reads for one lock while another transaction stays open.</summary>
[Trait("Run", "Full")]
public sealed class OpenTransactionTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private const int Pairs = 400;
    private const string OfKeys = "WHERE relname = 'paxtor_kv'";

    public enum Use
    {
        Exclusive,
        Try,
        FailedTry,
        Shared,
        Semaphore,
        TwoKeys,
    }

    [Theory]
    [InlineData(2, 1, Use.Exclusive)]
    [InlineData(2, 4, Use.Exclusive)]
    [InlineData(1, 8, Use.Exclusive)]
    [InlineData(2, 1, Use.Try)]
    [InlineData(2, 1, Use.FailedTry)]
    [InlineData(2, 1, Use.Shared)]
    [InlineData(2, 1, Use.Semaphore)]
    [InlineData(2, 2, Use.Semaphore)]
    [InlineData(2, 1, Use.TwoKeys)]
    public async Task HotLock_ReadsFewDeadEntries(int nodes, int callers, Use use)
    {
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create());
        using NpgsqlConnection dump = server.Begin(database, "SELECT 1");

        await UseLockAsync(database, nodes, callers, use);

        string entries = $"SELECT sum(idx_tup_read)::int FROM pg_stat_user_indexes {OfKeys}";
        Assert.InRange((int)(await server.ExecuteAsync(database, entries))!, Pairs, Pairs * 50);
    }

    [Fact]
    public async Task IndexThatIsBuiltBesideAWriter_IsNotReliedOn()
    {
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync(database, $"{PostgreSqlEngineScript.Create()} DROP INDEX paxtor.paxtor_kv_queue");
        await server.ExecuteAsync(database, "INSERT INTO paxtor.paxtor_kv VALUES (1, 1, 1, 1, 0, 'k', NULL, 'old')");
        using NpgsqlConnection writer = server.Begin(database, "SELECT pg_current_xact_id()");
        await server.ExecuteAsync(database, "UPDATE paxtor.paxtor_kv SET value = 'new'");

        await UseLockAsync(database, nodeCount: 1, callers: 1, Use.Exclusive);

        const string IsIgnored =
            "SELECT indcheckxmin FROM pg_index WHERE indexrelid = 'paxtor.paxtor_kv_queue'::regclass";
        Assert.Equal(true, await server.ExecuteAsync(database, IsIgnored));
        // Each index is built with a scan of the table.
        string scans = $"SELECT seq_scan::int FROM pg_stat_user_tables {OfKeys}";
        Assert.InRange((int)(await server.ExecuteAsync(database, scans))!, 0, 10);
    }

    /// <summary>Acquires and releases one lock, and waits until the server's statistics include that.</summary>
    private async Task UseLockAsync(string database, int nodeCount, int callers, Use use)
    {
        await using (EngineNodes nodes = new())
        {
            string address = EngineServer.At(server.Port, database);
            PaxtorNode[] started = await Task.WhenAll(
                Enumerable.Range(0, nodeCount).Select(i => nodes.StartAsync($"n{i}", address))
            );
            await Task.WhenAll(Enumerable.Range(0, callers).Select(CallAsync));

            async Task CallAsync(int caller)
            {
                for (int i = caller; i < Pairs; i += callers)
                {
                    ILocks locks = started[i % nodeCount].Locks;
                    LockHandle? held = use switch
                    {
                        Use.Try => await locks.TryAcquireAsync("k"),
                        Use.Shared => await locks.AcquireAsync("k", LockMode.Shared),
                        Use.Semaphore => await locks.AcquireAsync("k", LockMode.Semaphore(1)),
                        Use.TwoKeys => await locks.AcquireAllAsync(["k", "l"]),
                        _ => await locks.AcquireAsync("k"),
                    };
                    if (use == Use.FailedTry)
                        Assert.Null(await started[(i + 1) % nodeCount].Locks.TryAcquireAsync("k"));
                    await held!.DisposeAsync();
                }
            }
        }

        // A server process publishes its counts when it exits.
        int deleted = use == Use.TwoKeys ? 2 * Pairs : Pairs;
        string isCounted = $"SELECT n_tup_del >= {deleted} FROM pg_stat_user_tables {OfKeys}";
        await Wait.UntilAsync(async () => await server.ExecuteAsync(database, isCounted) is true);
    }
}
