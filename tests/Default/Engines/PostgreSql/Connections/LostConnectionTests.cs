using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Npgsql;
using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Connections;

/// <summary>Tests a node that lacks some of its connections, or cannot use them.</summary>
[Trait("Run", "Full")]
public sealed class LostConnectionTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task OneConnectionLeft_AtTheLimit_DoesAllTheWork(int survivor)
    {
        Account account = await Account.CreateAsync(server);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode other = await nodes.StartAsync("other", account.AsAdministrator);
        // It must not lose its quorum, as it would in a stall of 2 s.
        PaxtorNode node = await nodes.StartAsync("a", account.ConnectionString, static o => o.Patient());
        int listener = await account.UntilBackendAsync(EngineServer.Listener);
        LockHandle kept = await node.Locks.AcquireAsync("kept", Wait.Limit);
        LockHandle released = await node.Locks.AcquireAsync("k", Wait.Limit);
        int spared = (await account.BackendsAsync($"pid <> {listener}")).Append(listener).ElementAt(survivor);
        await account.AlterAsync("CONNECTION LIMIT 0");
        await account.TerminateAsync($"pid <> {spared}");

        await released.DisposeAsync();
        LockHandle taken = await other.Locks.AcquireAsync("k", TestOptions.RequestTimeout);
        Task<long> waiter = node.PairAsync("k");
        await Wait.UntilAsync(async () => (await Wait.ForQuorumAsync(() => other.Locks.GetQueueAsync("k"))).Count == 2);
        await taken.DisposeAsync();
        await waiter;
        await nodes.LogOf(node).UntilAsync("no free connection");
        Assert.True(node.Status.HasQuorum);

        await account.AlterAsync("CONNECTION LIMIT -1");
        await account.UntilBackendAsync(EngineServer.Listener);
        Assert.True(kept.IsHeld);
    }

    [Fact]
    public async Task OnlyConnection_RenewsUnderLoad()
    {
        Account account = await Account.CreateAsync(server);
        await account.AlterAsync("CONNECTION LIMIT 1");
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await nodes.StartAsync("a", account.ConnectionString, Deadlines.Expiring);
        LockHandle kept = await node.Locks.AcquireAsync("kept", TestOptions.RequestTimeout);
        Task renewed = UntilRenewedAsync(account, kept);
        await Task.WhenAll(
            Enumerable
                .Range(0, 32)
                .Select(async key =>
                {
                    while (!renewed.IsCompleted)
                        await node.PairAsync(key);
                })
        );
        await renewed;
    }

    [Fact]
    public async Task SilentConnection_CostsNoSession()
    {
        Account account = await Account.CreateAsync(server);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await nodes.StartAsync("a", account.ConnectionString, Deadlines.Expiring);
        await account.UntilBackendAsync(EngineServer.Listener);
        LockHandle kept = await node.Locks.AcquireAsync("kept", Wait.Limit);
        int silent = await account.UntilBackendAsync("paxtor_(poll|renew)");
        try
        {
            // Within a renewal, it would keep the lease's row locked.
            await Wait.UntilAsync(async () =>
            {
                Signals.Send(silent, Signals.SIGSTOP);
                if (await account.BackendsAsync($"pid = {silent} AND state = 'idle'") is [_])
                    return true;
                Signals.Send(silent, Signals.SIGCONT);
                return false;
            });
            await UntilRenewedAsync(account, kept);
        }
        finally
        {
            Signals.Send(silent, Signals.SIGCONT);
        }
    }

    [Theory]
    [InlineData("insufficient_privilege")]
    [InlineData("query_canceled")]
    public async Task NodeThatCannotWrite_GivesUpItsSession(string error)
    {
        Account account = await Account.CreateAsync(server);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode other = await nodes.StartAsync("other", account.AsAdministrator);
        PaxtorNode node = await nodes.StartAsync("a", account.ConnectionString, Deadlines.Expiring);
        LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        await server.ExecuteAsync(
            account.Database,
            $"""
            CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE {error}; END';
            CREATE TRIGGER refuse BEFORE INSERT OR UPDATE OR DELETE ON paxtor.paxtor_kv
              WHEN (current_user = '{account.User}') EXECUTE FUNCTION refuse()
            """
        );
        await held.DisposeAsync();
        await other.PairAsync("k");

        await server.ExecuteAsync(account.Database, "DROP FUNCTION refuse CASCADE");
        await node.UntilSessionAsync();
        await node.PairAsync("k");
    }

    [Fact]
    public async Task SaturatedPgBouncer_IsAnOutage_ExceptForAPoolOfItsOwn()
    {
        string database = await server.CreateDatabaseAsync();
        await using PgBouncer pooler = new(server.Port);
        await pooler.StartAsync();
        string crowded = EngineServer.At(pooler.Port, database);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode apart = await nodes.StartAsync("apart", pooler.ConnectionString);
        PaxtorNode node = await nodes.StartAsync("a", crowded, Deadlines.Expiring);
        LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        NpgsqlConnection[] requests =
        [
            .. Enumerable.Range(0, 3).Select(_ => new NpgsqlConnection($"{crowded};Pooling=false")),
        ];
        foreach (NpgsqlConnection request in requests)
        {
            await request.OpenAsync();
            await using NpgsqlCommand begin = new("BEGIN", request);
            await begin.ExecuteNonQueryAsync();
        }

        await node.UntilProblemAsync("has not answered");
        await Wait.UntilAsync(() => held.Lost.IsCancellationRequested);
        await apart.PairAsync("k");
        foreach (NpgsqlConnection request in requests)
            await request.DisposeAsync();
        Assert.True(await node.PairAsync("k") > held.Token);
    }

    [Fact]
    public async Task Metrics_OfTheManual_AreMeasured()
    {
        const string Prefix = "paxtor.postgresql.";
        ConcurrentDictionary<(string Name, int Sign), bool> seen = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, l) =>
        {
            if (instrument.Name.StartsWith(Prefix, StringComparison.Ordinal))
                l.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((i, value, _, _) => seen[(i.Name, Math.Sign(value))] = true);
        listener.SetMeasurementEventCallback<long>((i, value, _, _) => seen[(i.Name, Math.Sign(value))] = true);
        listener.SetMeasurementEventCallback<double>((i, value, _, _) => seen[(i.Name, Math.Sign(value))] = true);
        listener.Start();
        Account account = await Account.CreateAsync(server);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        await (await nodes.StartAsync("a", account.ConnectionString)).PairAsync("k");
        await account.TerminateAsync();

        string[] listed =
        [
            .. Tree.Read("docs/reference/metrics.md")
                .Split('`')
                .Where(static n => n.StartsWith(Prefix, StringComparison.Ordinal)),
        ];
        await Wait.UntilAsync(() =>
            listed.All(n => seen.ContainsKey((n, 1))) && seen.ContainsKey(($"{Prefix}connections", -1))
        );
        Assert.Empty(seen.Keys.Select(static k => k.Name).Except(listed));
    }

    private async Task UntilRenewedAsync(Account account, LockHandle kept)
    {
        HashSet<object?> renewals = [];
        await Wait.UntilAsync(async () =>
        {
            Assert.True(kept.IsHeld);
            renewals.Add(await server.ExecuteAsync(account.Database, "SELECT max(renewal) FROM paxtor.paxtor_leases"));
            return renewals.Count > 4;
        });
    }
}
