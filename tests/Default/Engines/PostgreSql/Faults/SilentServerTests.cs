using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Foundation.Unix;
using Paxtor.PostgreSql.Tests.Connections;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

public sealed class SilentServerTests
{
    private const string Closed = "connections of this process to the database";

    private static readonly LockOptions FailFast = new() { OnLost = OnLost.FailFast };

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1")]
    [InlineData("127.0.0.1", "::ffff:127.0.0.1")]
    [InlineData("localhost", "127.0.0.1")]
    [InlineData("::1", "::1")]
    [NeedsLinux("/proc")]
    public async Task Interruption_EndsOnlyConnectionsToTheAddressAndPort(string host, string dialed)
    {
        IPAddress address = IPAddress.Parse(dialed);
        Assert.SkipWhen(address.AddressFamily == AddressFamily.InterNetworkV6 && !HasIPv6(), "IPv6 is turned off.");
        int port = OwnPorts.Take();
        using Pair own = new(new IPEndPoint(address, port));
        using Pair otherAddress = new(new IPEndPoint(IPAddress.Parse("127.0.0.2"), port));
        using Pair otherPort = new(new IPEndPoint(address, OwnPorts.Take()));

        Assert.Equal(1, await InterruptAsync(host, port));
        Assert.Equal(0, own.Client.Receive(new byte[1]));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("@", "\0")]
    [NeedsLinux("/proc")]
    public async Task Interruption_EndsOnlyConnectionsToTheSocketPath(string hostPrefix, string pathPrefix)
    {
        using TempFolder folder = new();
        using TempFolder otherFolder = new();
        using Pair own = new(new UnixDomainSocketEndPoint(pathPrefix + folder[".s.PGSQL.5432"]));
        using Pair other = new(new UnixDomainSocketEndPoint(pathPrefix + otherFolder[".s.PGSQL.5432"]));

        Assert.Equal(1, await InterruptAsync($"{hostPrefix}{folder.Path}/", 5432));
        Assert.Equal(0, own.Client.Receive(new byte[1]));
    }

    [Fact]
    public void Silence_CountsFromTheFirstUnansweredRequest_AndEndsWithAnAnswer()
    {
        ManualTime time = new();
        ServerContact contact = new("db", 5432, time, NullLogger.Instance);
        time.Advance(TimeSpan.FromHours(1));
        contact.BeginWait();
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(contact.IsSilent);
        contact.BeginWait();
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(contact.IsSilent);
        contact.EndWait();
        time.Advance(TimeSpan.FromHours(1));
        Assert.False(contact.IsSilent);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    [InlineData("127.0.0.3,127.0.0.1")]
    public async Task AnotherServerWithTheSamePort_KeepsItsConnections(string hosts)
    {
        using PostgreSqlServer server = new();
        using FaultyLink own = new(server.Port);
        using FaultyLink other = new(server.Port, new IPEndPoint(IPAddress.Parse("127.0.0.2"), own.Port));
        await using NpgsqlConnection toOwn = await OpenAsync(own.ConnectionString);
        await using NpgsqlConnection toOther = await OpenAsync($"{own.ConnectionString};Host=127.0.0.2");
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await nodes.StartAsync("a", $"{own.ConnectionString};Host={hosts}", ShortenSession);
        LockHandle held = (await node.Locks.LockAsync("k", FailFast)).Handle!;

        own.Swallow();
        await Assert.ThrowsAsync<NpgsqlException>(() => QueryAsync(toOwn));
        await nodes.LogOf(node).UntilAsync(Closed);
        await QueryAsync(toOther);
        Assert.False(held.IsHeld);
    }

    /// <summary>Runs alone, since a server that stalls for 2 s is silent.</summary>
    [Theory]
    [Trait("Run", "Alone")]
    [InlineData("resumes")]
    [InlineData("refuses the node")]
    public async Task ServerThatAnswers_KeepsItsConnections_AlthoughAnOwnerDoesNotStop(string fault)
    {
        using PostgreSqlServer server = new();
        await server.ExecuteAsync("CREATE ROLE node LOGIN SUPERUSER");
        await using NpgsqlConnection request = await OpenAsync(server.ConnectionString);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        TaskCompletionSource terminated = new();
        PaxtorNode node = await nodes.StartAsync("a", $"{server.ConnectionString};Username=node", options =>
        {
            ShortenSession(options);
            options.SessionGrace = TimeSpan.FromSeconds(8);
            options.OnFatal = _ => terminated.TrySetResult();
        });
        LockHandle held = (await node.Locks.LockAsync("k", FailFast)).Handle!;

        if (fault == "resumes")
        {
            using (server.Pause())
                await Wait.UntilAsync(() => held.Lost.IsCancellationRequested);
        }
        else
        {
            Account account = new(server, "node", "postgres");
            await account.UntilBackendAsync(EngineServer.Listener);
            await account.AlterAsync("NOLOGIN");
            await account.TerminateAsync();
        }

        await terminated.Task.WaitAsync(Wait.Limit);
        await QueryAsync(request);
        Assert.False(nodes.LogOf(node).Has(Closed));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task OwnersThatAwaitQueries_StopWhileTheServerIsSilent_AndTheProcessSurvives()
    {
        using PostgreSqlServer server = new();
        // The margin gives the owners 4 s more, for a stall.
        await using ChildProcess app = ChildProcess.Start(
            "TestWorker",
            "query",
            $"--ConnectionStrings:paxtor={server.ConnectionString}",
            "--Actors=4",
            "--Paxtor:SessionTimeToLive=20s",
            "--Paxtor:SessionMargin=10s",
            "--Paxtor:SessionRenewal=1s",
            "--Paxtor:SessionGrace=3s"
        );
        await ExpectAsync("started", 6);
        using (server.Pause())
            await ExpectAsync("stopped", 6);
        await Wait.UntilAsync(() => app.HasSaid(Closed));
        await app.LineAsync(static line => line == "started");

        async Task ExpectAsync(string line, int count)
        {
            for (int i = 0; i < count; i++)
                Assert.Equal(line, await app.LineAsync());
        }
    }

    private static bool HasIPv6() =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(static network => network.GetIPProperties().UnicastAddresses)
            .Any(static own => own.Address.Equals(IPAddress.IPv6Loopback));

    private static async Task<int> InterruptAsync(string host, int port)
    {
        ServerContact contact = new(host, port, TimeProvider.System, NullLogger.Instance);
        await contact.LocateAsync();
        return OwnSockets.ShutDown(contact.Peers);
    }

    private static void ShortenSession(PaxtorOptions options)
    {
        options.SessionTimeToLive = TimeSpan.FromSeconds(20);
        options.SessionMargin = TimeSpan.FromSeconds(10);
        options.SessionRenewal = TimeSpan.FromSeconds(1);
        options.SessionGrace = TimeSpan.FromSeconds(3);
    }

    private static async Task<NpgsqlConnection> OpenAsync(string connectionString)
    {
        NpgsqlConnection connection = new(
            $"{connectionString};Pooling=false;Command Timeout=0;Cancellation Timeout=-1"
        );
        await connection.OpenAsync();
        return connection;
    }

    private static async Task QueryAsync(NpgsqlConnection connection)
    {
        // A query that is only abandoned would make the connection's disposal wait for its answer.
        await using NpgsqlCommand command = new("SELECT 1", connection);
        using CancellationTokenSource limit = new(Wait.Limit);
        await command.ExecuteScalarAsync(limit.Token);
    }

    /// <summary>A listener and a client that is connected to it.</summary>
    private sealed class Pair : IDisposable
    {
        private readonly Socket listener;

        public Pair(EndPoint address)
        {
            listener = new Socket(address.AddressFamily, SocketType.Stream, default);
            Client = new Socket(address.AddressFamily, SocketType.Stream, default);
            if (address.AddressFamily == AddressFamily.InterNetworkV6)
                listener.DualMode = Client.DualMode = true;
            listener.Bind(address);
            listener.Listen();
            Client.Connect(address);
        }

        public Socket Client { get; }

        public void Dispose()
        {
            Client.Dispose();
            listener.Dispose();
        }
    }
}
