using Npgsql;
using Paxtor.Tests.PostgreSql;
using Paxtor.Tests.States;

namespace Paxtor.PostgreSql.Tests;

/// <summary>Saves while connections break, and while the server ends.</summary>
[Trait("Run", "Full")]
public sealed class PostgreSqlFaultTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private static readonly LockKey Ada = ("cart.v1", "ada");

    [Fact]
    public async Task ConnectionsCutAnywhere_EachAcknowledgedSaveStays_AndNoRefusedOneShows()
    {
        int pieces = 0;
        using CuttingProxy proxy = new(server.Port, () => Interlocked.Increment(ref pieces) % 17 == 0);
        using PostgreSqlStateStore store = new(PostgreSqlServer.ConnectionStringOf(proxy.Port)) { Table = "cut" };
        using PostgreSqlStateStore direct = new(server.ConnectionString) { Table = "cut" };
        await direct.GetIdAsync();
        OwnerRun run = new(store, Ada);
        await run.RunAsync(() => run.Saves >= 300 && run.Errors >= 30);
    }

    [Fact]
    public async Task ServerKilledAndRestarted_EachAcknowledgedSaveStays_AndNoRefusedOneShows()
    {
        using PostgreSqlServer killed = new();
        using PostgreSqlStateStore store = new(killed.ConnectionString);
        await store.GetIdAsync();
        OwnerRun run = new(store, Ada);
        int kills = 0;
        Task killing = Task.Run(async () =>
        {
            for (; kills < 3; kills++)
            {
                await Wait.UntilAsync(() => run.Saves >= 50 * (kills + 1));
                killed.Kill();
                killed.Start();
            }
        });
        await run.RunAsync(() => killing.IsFaulted || (kills == 3 && run.Saves >= 200));
        await killing;
        Assert.NotEqual(0, run.Errors);
    }

    [Theory]
    [InlineData("RAISE EXCEPTION 'no'", true)]
    [InlineData("PERFORM pg_terminate_backend(pg_backend_pid())", false)]
    public async Task CommitFails_AfterTheRowWasReturned_NothingIsSaved(string fault, bool isRefusal)
    {
        string table = isRefusal ? "refused" : "terminated";
        using PostgreSqlStateStore store = new(server.ConnectionString) { Table = table };
        await store.GetIdAsync();
        await store.OpenAsync(Ada, 1);
        await server.ExecuteAsync(
            $"""
            CREATE FUNCTION {table}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {fault}; RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER fault AFTER UPDATE ON {table} DEFERRABLE INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION {table}();
            """
        );
        Exception error = await Assert.ThrowsAnyAsync<Exception>(async () =>
            await store.SaveAsync(Ada, 1, 1, new byte[] { 1 })
        );
        Assert.Equal(isRefusal, error is StateStoreException);
        await server.ExecuteAsync($"DROP TRIGGER fault ON {table}");
        Assert.Equal(0, (await store.OpenAsync(Ada, 1))!.Number);
        Assert.True(await store.SaveAsync(Ada, 1, 1, new byte[] { 1 }));
    }

    [Fact]
    public async Task ServerAway_NothingWasSent()
    {
        using PostgreSqlStateStore store = new(PostgreSqlServer.ConnectionStringOf(port: 1));
        StateStoreException error = await Assert.ThrowsAsync<StateStoreException>(async () =>
            await store.SaveAsync(Ada, 1, 1, new byte[] { 1 })
        );
        Assert.Contains("Could not connect to PostgreSQL:", error.Message, StringComparison.Ordinal);
    }
}
