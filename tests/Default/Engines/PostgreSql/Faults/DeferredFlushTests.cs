using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>A release that nobody waits for is answered before it is durable, and repeated if it is lost.</summary>
[Trait("Run", "Full")]
public sealed class DeferredFlushTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private const string Entries = "SELECT count(*) FROM paxtor.paxtor_kv WHERE substr(key, 1, 13) = 'paxtor/locks/'";
    private const string PendingRows = "SELECT count(*) FROM paxtor.paxtor_changes WHERE topics = 0";

    [Fact]
    public async Task ReleasedLock_IsFreeForAllNodesAtOnce_AndItsFlushNeedsNoFurtherRequest()
    {
        string database = await server.CreateDatabaseAsync();
        await using EngineNodes nodes = new();
        PaxtorNode[] both =
        [
            await nodes.StartAsync("a", EngineServer.At(server.Port, database)),
            await nodes.StartAsync("b", EngineServer.At(server.Port, database)),
        ];
        for (int i = 0; i < 100; i++)
        {
            await using LockHandle? held = await both[i % 2].Locks.TryAcquireAsync("k");
            Assert.NotNull(held);
        }

        await Wait.UntilAsync(async () => await server.ExecuteAsync(database, PendingRows) is 0L);
    }

    [Fact]
    public async Task ReleaseThatACrashUndoes_IsRepeated_AndEndsNoSession()
    {
        string database = await server.CreateDatabaseAsync();
        using FaultyLink link = new(server.Port);
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", EngineServer.At(link.Port, database));
        LockHandle kept = await node.Locks.AcquireAsync("kept", Wait.Limit);
        await server.ExecuteAsync(
            database,
            """
            CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS $$
              BEGIN PERFORM pg_sleep(3600); RETURN OLD; END $$
            """
        );
        // A renewal or a poll that comes just after the release flushes it.
        for (int attempt = 1; !await LoseReleaseAsync(node, link, database); attempt++)
            Assert.True(attempt < 5, "Each release was flushed before it was answered.");

        Task pair = node.PairAsync("other");
        await Wait.UntilAsync(() => pair.IsCompleted || !kept.IsHeld);
        Assert.True(kept.IsHeld, "A release that was lost has ended the session.");
        await pair;
        await using LockHandle? again = await node.Locks.TryAcquireAsync("released");
        Assert.True(again is not null, "A release that was lost was not repeated.");
        await kept.DisposeAsync();
    }

    /// <summary>Releases a lock and crashes the server. Returns whether that has brought the entry back.</summary>
    private async Task<bool> LoseReleaseAsync(PaxtorNode node, FaultyLink link, string database)
    {
        LockHandle released = await node.Locks.AcquireAsync("released", Wait.Limit);
        // Neither the node nor the server gets to flush the release.
        await server.ExecuteAsync(
            database,
            "CREATE TRIGGER stall BEFORE DELETE ON paxtor.paxtor_changes FOR EACH ROW EXECUTE FUNCTION stall()"
        );
        await server.StopWalWriterAsync();
        await released.DisposeAsync();
        link.Refuse();
        await server.CrashAsync();

        await server.ExecuteAsync(database, "DROP TRIGGER stall ON paxtor.paxtor_changes");
        bool isLost = await server.ExecuteAsync(database, Entries) is 2L;
        link.Heal();
        return isLost;
    }
}
