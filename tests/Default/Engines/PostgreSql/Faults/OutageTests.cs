using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests three nodes under load whose server or network fails for less than a TTL. No lock may be lost.</summary>
[Trait("Run", "Full")]
public sealed class OutageTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private static readonly int Rounds = TestOptions.Scale(1, 5);

    [Fact]
    public async Task ServerKilled_Restarted_AndCrashed()
    {
        await using Workload load = new();
        await load.StartAsync(Three(server.ConnectionString));
        for (int i = 0; i < Rounds; i++)
        {
            foreach (Action stop in (Action[])[server.Kill, server.Stop])
            {
                stop();
                await load.UntilOutageAsync();
                server.Start();
                await load.ProgressAsync();
            }

            await server.CrashAsync();
            await load.ProgressAsync();
        }

        await CheckAsync(load);
    }

    [Fact]
    public async Task ServerPaused()
    {
        await using Workload load = new();
        await load.StartAsync(Three(server.ConnectionString));
        for (int i = 0; i < Rounds; i++)
        {
            using (server.Pause())
                await load.UntilOutageAsync();
            await load.ProgressAsync();
        }

        await CheckAsync(load);
    }

    [Fact]
    public async Task BackendsCancelledAndTerminated()
    {
        await using Workload load = new();
        await load.StartAsync(Three(server.ConnectionString));
        for (int i = 0; i < Rounds * 2; i++)
        {
            // Repeated, since a signal rarely meets a running statement.
            for (int j = 0; j < 10; j++)
                await server.SignalBackendsAsync(j < 7 ? "cancel" : "terminate");
            await load.ProgressAsync();
        }

        await CheckAsync(load);
    }

    [Fact]
    public async Task NetworkRefuses_ThenSwallows()
    {
        using FaultyLink link = new(server.Port);
        await using Workload load = new();
        await load.StartAsync(Three(link.ConnectionString));
        for (int i = 0; i < Rounds; i++)
        {
            foreach (Action cut in (Action[])[link.Refuse, link.Swallow])
            {
                cut();
                await load.UntilOutageAsync();
                link.Heal();
                await load.ProgressAsync();
            }
        }

        await CheckAsync(load);
    }

    [Fact]
    public async Task ConnectionsCutInRequestsAndAnswers()
    {
        const int Never = int.MinValue;
        int pieces = Never;
        using CuttingProxy proxy = new(server.Port, () =>
            Interlocked.Increment(ref pieces) is > 0 and int n && n % 97 == 0
        );
        await using Workload load = new();
        await load.StartAsync(Three(PostgreSqlServer.ConnectionStringOf(proxy.Port)));
        Volatile.Write(ref pieces, 0);
        await Wait.UntilAsync(() => Volatile.Read(ref pieces) > 97 * 15 * Rounds);
        Volatile.Write(ref pieces, Never);
        await CheckAsync(load);
    }

    [Fact]
    public async Task AnswerLost_IsNoRefusal_AndTheWriteIsNotRepeated()
    {
        string database = await server.CreateDatabaseAsync();
        using FaultyLink link = new(server.Port);
        // With long timeouts, so that it is the closed connection that fails the write.
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", EngineServer.At(link.Port, database));
        await node.PairAsync("k");
        WriteOracle writes = new("unanswered/");
        Task frozen = link.FreezeAsync("unanswered/"u8.ToArray(), withheld: 0);
        Task<bool> write = writes.WriteAsync(node);
        await frozen;
        const string Written = "SELECT true FROM paxtor.paxtor_kv WHERE key = 'unanswered/1'";
        await Wait.UntilAsync(async () => await server.ExecuteAsync(database, Written) is true);
        link.Refuse();
        link.Heal();
        Assert.False(await write);
        await writes.CheckAsync(node);
    }

    [Fact]
    public async Task ThroughPgBouncer_WhichIsKilled_AndLosesItsServer()
    {
        await using PgBouncer pooler = new(server.Port);
        await pooler.StartAsync();
        await using Workload load = new();
        await load.StartAsync([pooler.ConnectionString, pooler.ConnectionString, server.ConnectionString]);
        for (int i = 0; i < Rounds; i++)
        {
            await pooler.KillAsync();
            await pooler.StartAsync();
            await load.ProgressAsync();
            server.Kill();
            server.Start();
            await load.ProgressAsync();
        }

        await CheckAsync(load);
    }

    private static string[] Three(string connectionString) => [connectionString, connectionString, connectionString];

    private static async Task CheckAsync(Workload load)
    {
        await load.CheckAsync();
        Assert.All(load.Kept, static held => Assert.True(held.IsHeld, $"{held.Key} was lost."));
    }
}
