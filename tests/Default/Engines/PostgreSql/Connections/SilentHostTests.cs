using System.Net;
using System.Net.Sockets;
using Npgsql;
using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Connections;

/// <summary>Tests lists of hosts. Their connect timeout outlasts the test, so a node that waits for it fails.</summary>
[Trait("Run", "Full")]
public sealed class SilentHostTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SilentHosts_HoldUpNoConnection(bool isDataSource)
    {
        // Linux drops a SYN while the backlog is full.
        using TcpListener deaf = new(IPAddress.Loopback, OwnPorts.Take());
        deaf.Start(0);
        using TcpClient backlog = new();
        await backlog.ConnectAsync((IPEndPoint)deaf.LocalEndpoint);
        using FaultyLink mute = new(server.Port);
        mute.Swallow();
        Account account = await Account.CreateAsync(server);
        string hosts = Hosts(account, ((IPEndPoint)deaf.LocalEndpoint).Port, mute.Port, server.Port);
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(hosts);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PostgreSqlEngineOptions engine = isDataSource
            ? new() { DataSource = source }
            : new() { ConnectionString = hosts };
        await (await nodes.StartAsync("a", engine)).Locks.AcquireAsync("k", TestOptions.RequestTimeout);
        await account.UntilBackendAsync(EngineServer.Listener);
    }

    [Fact]
    public async Task PrimaryFallsSilent_AndAllConnectionsFollowALatePromotion()
    {
        Account account = await Account.CreateAsync(server);
        using PostgreSqlServer standby = server.StartStandby();
        using FaultyLink toPrimary = new(server.Port);
        using FaultyLink toStandby = new(standby.Port);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await nodes.StartAsync(
            "a",
            Hosts(account, toStandby.Port, toPrimary.Port),
            Deadlines.Expiring
        );
        long token = await node.PairAsync("k");
        await account.UntilBackendAsync(EngineServer.Listener);
        await standby.CatchUpAsync(server);

        toPrimary.Swallow();
        int asked = toStandby.Accepted;
        await Wait.UntilAsync(() => toStandby.Accepted > asked + 2);
        await standby.PromoteAsync();
        Assert.True(await node.PairAsync("k") > token);
        await (account with { Server = standby }).UntilBackendAsync(EngineServer.Listener);
    }

    [Fact]
    public async Task RefusalOfOneHost_IsNamed_BesideOneThatIsDown()
    {
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await nodes.StartAsync(
            "a",
            Hosts(new Account(server, "nobody", "postgres"), OwnPorts.Take(), server.Port)
        );
        await node.UntilProblemAsync("refused the login");
    }

    private static string Hosts(Account account, params int[] ports) =>
        $"{account.ConnectionString};Timeout=600;Host={string.Join(',', ports.Select(static p => $"127.0.0.1:{p}"))}";
}
