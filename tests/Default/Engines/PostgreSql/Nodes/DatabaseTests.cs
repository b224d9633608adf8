using Npgsql;
using Paxtor.Coordination;
using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.Tests.Names;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Tests the engine in a database that it shares with others, and whose settings are theirs.</summary>
[Trait("Run", "Full")]
public sealed class DatabaseTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Fact]
    public async Task References_AreEqual_OnlyInTheSameDatabaseAndSchema()
    {
        string database = EngineServer.At(server.Port, await server.CreateDatabaseAsync());
        string alias = new NpgsqlConnectionStringBuilder(database) { Host = "localhost" }.ConnectionString;
        await using EngineNodes nodes = new();
        PaxtorNode[] all = await Task.WhenAll(
            nodes.StartAsync("node", database),
            nodes.StartAsync("same", alias),
            nodes.StartAsync("schema", new PostgreSqlEngineOptions { ConnectionString = database, Schema = "other" }),
            nodes.StartAsync("database", EngineServer.At(server.Port, await server.CreateDatabaseAsync()))
        );
        await Task.WhenAll(all.Select(static n => n.UntilSessionAsync()));

        IClerk[] clerks = [.. all.Select(n => n.Processes.Get<IClerk>(ProcessRef.Named("clerk", all[0].Name)))];
        Assert.Equal([true, false, false], clerks.Skip(1).Select(clerks[0].Equals));
    }

    /// <summary>Runs alone: the nodes' first commits take turns, and one that waits for a second is reported.</summary>
    [Theory]
    [Trait("Run", "Alone")]
    [InlineData("read committed")]
    [InlineData("serializable")]
    public async Task ManyNodesAtOnce_SetTheSchemaUp_WithoutAWarning(string isolation)
    {
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync($"ALTER DATABASE {database} SET default_transaction_isolation = '{isolation}'");
        await using EngineNodes nodes = new();
        PaxtorNode[] all = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(i => nodes.StartAsync($"n{i}", EngineServer.At(server.Port, database)))
        );
        long[] tokens = await Task.WhenAll(all.Select(static n => n.PairAsync("k")));
        Assert.Distinct(tokens);
        Assert.All(all, n =>
            Assert.DoesNotContain(nodes.LogOf(n).Lines, static l =>
                l.Contains("PostgreSQL") && !l.StartsWith("Information")
            )
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UnusualSettings_ChangeNothing(bool isPooled)
    {
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync(
            database,
            $"""
            CREATE PUBLICATION everything FOR ALL TABLES;
            ALTER DATABASE {database} SET default_transaction_isolation = serializable;
            ALTER DATABASE {database} SET synchronous_commit = off;
            ALTER DATABASE {database} SET statement_timeout = '20s';
            ALTER DATABASE {database} SET idle_in_transaction_session_timeout = '10s';
            ALTER DATABASE {database} SET search_path = '';
            ALTER DATABASE {database} SET bytea_output = escape;
            ALTER DATABASE {database} SET DateStyle = German;
            ALTER DATABASE {database} SET TimeZone = 'Pacific/Kiritimati';
            ALTER DATABASE {database} SET standard_conforming_strings = off;
            """
        );
        await using PgBouncer pooler = new(server.Port);
        if (isPooled)
            await pooler.StartAsync();
        string unusual = EngineServer.At(isPooled ? pooler.Port : server.Port, database);
        await using Workload load = new();
        await load.StartAsync([unusual, unusual, unusual], static o => o.Patient());

        // Under this isolation, a write that has waited for another would fail.
        WriteOracle writes = new("contended/");
        for (int i = 0; i < 20; i++)
            Assert.DoesNotContain(false, await Task.WhenAll(load.Nodes.Select(writes.WriteAsync)));

        // Asynchronous commits are in the server's memory, and would be lost.
        server.Kill();
        server.Start();
        await load.CheckAsync();
        await writes.CheckAsync(load.Nodes[0]);
        Assert.All(load.Kept, static held => Assert.True(held.IsHeld));
    }

    [Fact]
    public async Task StatementsTimeOut_WhileATableIsLocked_AndAllResumes()
    {
        string database = await server.CreateDatabaseAsync();
        string hasty = EngineServer.At(server.Port, database);
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create());
        await server.ExecuteAsync($"ALTER DATABASE {database} SET statement_timeout = 300");
        await using Workload load = new();
        await load.StartAsync([hasty, hasty], static o => o.Patient());
        await using (NpgsqlConnection admin = new($"{hasty};Pooling=false;Options=-c statement_timeout=0"))
        {
            await admin.OpenAsync();
            await using NpgsqlCommand command = new("BEGIN; LOCK paxtor.paxtor_kv", admin);
            await command.ExecuteNonQueryAsync();
            Assert.False(await new WriteOracle("blocked/").WriteAsync(load.Nodes[0]));
        }

        await load.CheckAsync();
        Assert.All(load.Kept, static held => Assert.True(held.IsHeld));
    }

    [Fact]
    public async Task WriterThatStalls_IsReported_AndWaitedFor()
    {
        string database = await server.CreateDatabaseAsync();
        string address = EngineServer.At(server.Port, database);
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", address, Deadlines.Hasty);
        await node.PairAsync("k");
        Task<long> pair;
        await using (NpgsqlConnection writer = new($"{address};Pooling=false"))
        {
            await writer.OpenAsync();
            await using NpgsqlCommand stall = new(
                "BEGIN; SELECT paxtor.paxtor_lock(cluster) FROM paxtor.paxtor_head",
                writer
            );
            await stall.ExecuteNonQueryAsync();
            pair = node.PairAsync("k");

            // A node has two connections for calls, so the third wait follows a lock timeout.
            string latest =
                "SELECT max(query_start) FROM pg_stat_activity "
                + $"WHERE datname = '{database}' AND wait_event = 'advisory'";
            HashSet<DateTime> waits = [];
            await Wait.UntilAsync(async () =>
                await server.ExecuteAsync(latest) is DateTime at && waits.Add(at) && waits.Count == 3
            );
            await nodes.LogOf(node).UntilAsync("is blocked");
        }

        await pair;
    }

    [Fact]
    public async Task AThousandWaiters_NeedThreeConnections()
    {
        string database = await server.CreateDatabaseAsync();
        using FaultyLink link = new(server.Port);
        await using EngineNodes nodes = new();
        PaxtorNode owner = await nodes.StartAsync("owner", EngineServer.At(server.Port, database));
        LockHandle[] held = await Task.WhenAll(
            Enumerable.Range(0, 100).Select(i => owner.Locks.AcquireAsync(i, Wait.Limit))
        );
        PaxtorNode node = await nodes.StartAsync("waiter", EngineServer.At(link.Port, database));
        LockOracle oracle = new();
        Task[] waiters =
        [
            .. Enumerable
                .Range(0, 1_000)
                .Select(async i =>
                {
                    await using LockHandle mine = await node.Locks.AcquireAsync(i % held.Length, Wait.Limit);
                    oracle.Granted(mine);
                }),
        ];
        await Wait.UntilAsync(async () =>
            await owner.ListLocksAsync().Select(static q => q.Entries.Count).ToArrayAsync() is var queues
            && queues.Sum() == 1_100
        );
        await Task.WhenAll(held.Select(static h => h.DisposeAsync().AsTask()));
        await Task.WhenAll(waiters);
        Assert.InRange(link.Accepted, 1, 3);
    }

    [Fact]
    public async Task ClustersAndSchemas_AreApart()
    {
        string database = EngineServer.At(server.Port, await server.CreateDatabaseAsync());
        await using EngineNodes nodes = new();
        (string Schema, string Cluster)[] places = [("paxtor", "shop"), ("paxtor", "shop2"), ("other", "shop")];
        List<(PaxtorNode Node, LockHandle Held)> owners = [];
        foreach ((string schema, string cluster) in places)
        {
            PaxtorNode node = await nodes.StartAsync(
                $"n{owners.Count}",
                new PostgreSqlEngineOptions { ConnectionString = database, Schema = schema },
                options => options.Cluster = cluster
            );
            owners.Add((node, await node.Locks.AcquireAsync("k", TestOptions.RequestTimeout)));
        }

        // A cluster that deletes all its keys leaves those of the others.
        await owners[0]
            .Node.OnStoreAsync(static store =>
                store.CommitAsync(Transaction.Of(Operation.Delete(KeyRange.Prefix(default))))
            );
        await Wait.UntilAsync(() => owners[0].Held.Lost.IsCancellationRequested);
        foreach ((PaxtorNode node, LockHandle held) in owners.Skip(1))
        {
            Assert.Equal(held.Pid, Assert.Single(await node.Locks.GetQueueAsync("k")).Pid);
            Assert.Single(await node.ListLocksAsync().ToArrayAsync());
            Assert.True(held.IsHeld);
        }
    }
}
