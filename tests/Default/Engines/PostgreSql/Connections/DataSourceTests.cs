using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Foundation.Unix;
using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.PostgreSql.Tests.Hosting;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Connections;

/// <summary>Tests nodes that are given the application's data source.</summary>
[Trait("Run", "Full")]
public sealed class DataSourceTests(DataSourceTests.Secured secured) : IClassFixture<DataSourceTests.Secured>
{
    private const int PoolSize = 4;

    private readonly PostgreSqlServer server = secured.Server;

    [Theory]
    [InlineData("password")]
    [InlineData("hosts")]
    [InlineData("provider")]
    [InlineData("asynchronous provider")]
    [InlineData("periodic provider")]
    public async Task FullPool_PreventsNoReconnection(string kind)
    {
        Account account = await Account.CreateAsync(server);
        string password = "first";
        bool rotates = kind is "provider" or "asynchronous provider";
        NpgsqlDataSourceBuilder builder = Builder(
            account,
            kind == "hosts" ? $"Host=127.0.0.1:{OwnPorts.Take()},127.0.0.1" : ""
        );
        if (kind.EndsWith("provider", StringComparison.Ordinal))
            builder.ConnectionStringBuilder.Password = null;
        if (rotates)
            builder.UsePasswordProvider(
                _ => kind == "provider" ? password : throw new NotSupportedException(),
                (_, _) => new(password)
            );
        else if (kind == "periodic provider")
            builder.UsePeriodicPasswordProvider((_, _) => new(password), Wait.Limit, Wait.Limit);
        await using NpgsqlDataSource source = builder.Build();
        await using EngineNodes nodes = new();
        PaxtorNode node = await StartAsync(nodes, source);
        LockHandle held = await node.Locks.AcquireAsync("held", Wait.Limit);
        await account.UntilBackendAsync(EngineServer.Listener);

        NpgsqlConnection[] requests = await FillAsync(source);
        if (rotates)
            await account.AlterAsync($"PASSWORD '{password = "second; =\""}'");
        await account.TerminateAsync();
        await node.PairAsync("k");
        Assert.True(held.IsHeld);
        Array.ForEach(requests, static r => r.Dispose());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CertificateCallback_DecidesForTheNodeToo(bool isObsolete)
    {
        bool trusts = true;
        NpgsqlDataSourceBuilder builder = Builder(await Account.CreateAsync(server), "SSL Mode=Require");
        if (isObsolete)
#pragma warning disable CS0618 // Npgsql turns it into the other callback, which alone the node copies.
            builder.UseUserCertificateValidationCallback((_, _, _, _) => trusts);
#pragma warning restore CS0618
        else
            builder.UseSslClientAuthenticationOptionsCallback(tls =>
                tls.RemoteCertificateValidationCallback = (_, _, _, _) => trusts
            );
        await using NpgsqlDataSource source = builder.Build();
        await using EngineNodes nodes = new();
        trusts = false;
        PaxtorNode node = await StartAsync(nodes, source);
        await node.UntilProblemAsync("certificate");
        trusts = true;
        await node.PairAsync("k");
    }

    [Fact]
    public async Task RoleOfTheInitializer_IsTheNodes_AndTheLoggerSeesNoCall()
    {
        Account granted = await Account.CreateAsync(server);
        Account login = granted with { User = EngineServer.NewName("login") };
        await server.ExecuteAsync($"CREATE ROLE {login.User} LOGIN NOINHERIT PASSWORD 'first' IN ROLE {granted.User}");
        TestLog log = new();
        await using NpgsqlDataSource source = Builder(login)
            .UseLoggerFactory(log)
            .UsePhysicalConnectionInitializer(
                static _ => throw new NotSupportedException(),
                async connection =>
                {
                    await using NpgsqlCommand command = new($"SET ROLE {granted.User}", connection);
                    await command.ExecuteNonQueryAsync();
                }
            )
            .Build();
        await using EngineNodes nodes = new();
        await (await StartAsync(nodes, source)).UntilSessionAsync();
        Assert.True(log.Has("SET ROLE"));
        Assert.False(log.Has("paxtor_commit"));
    }

    [Theory]
    [InlineData("VerifyCA")]
    [InlineData("VerifyFull")]
    public async Task RootCertificateInCode_UsesThePool_ButNoReadOnlyConnectionTwice(string mode)
    {
        Account account = await Account.CreateAsync(server);
        await account.AlterAsync("SET default_transaction_read_only = on");
        await using NpgsqlDataSource source = Builder(account, $"SSL Mode={mode}")
            .UseRootCertificate(secured.Certificate)
            .Build();
        Array.ForEach(await FillAsync(source), static r => r.Dispose());
        await account.AlterAsync("RESET ALL");
        await using EngineNodes nodes = new();
        PaxtorNode node = await StartAsync(nodes, source);
        await node.PairAsync("k");
        await nodes.LogOf(node).UntilAsync("from the application's pool");
    }

    /// <summary>The node needs the pool for its root certificate, or the server has no other connection.</summary>
    [Theory]
    [InlineData("VerifyFull", -1, true)]
    [InlineData("Disable", PoolSize, true)]
    [InlineData("Disable", PoolSize, false)]
    public async Task WaitersThatHoldEveryConnection_Fail_AndTheNodeRecovers(string mode, int limit, bool sharesSource)
    {
        Account account = await Account.CreateAsync(server);
        await account.AlterAsync($"CONNECTION LIMIT {limit}");
        await using NpgsqlDataSource source = Builder(account, $"SSL Mode={mode}")
            .UseRootCertificate(secured.Certificate)
            .Build();
        string text = $"{account.ConnectionString};Password=first";
        NpgsqlConnection[] requests =
        [
            .. Enumerable.Range(0, PoolSize).Select(_ => sharesSource ? source.CreateConnection() : new(text)),
        ];
        await Task.WhenAll(requests.Select(static r => r.OpenAsync()));
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync(
            "a",
            sharesSource ? new() { DataSource = source } : new PostgreSqlEngineOptions { ConnectionString = text },
            // Shorter than the 15 s that the pool takes to report that it is full.
            static options =>
                options.RequestTimeout = TimeSpan.FromSeconds(10)
        );
        // A start ends with the first failure, which must not be a timeout.
        Assert.Contains(
            "no free connection",
            await node.OnStoreAsync<string>(static s => new(((PostgreSqlStore)s).Problem)),
            StringComparison.Ordinal
        );
        AccessDeniedException error = await Assert.ThrowsAsync<AccessDeniedException>(() => node.PairAsync("k"));
        Assert.Contains("before opening a connection", error.Message, StringComparison.Ordinal);
        Array.ForEach(requests, static r => r.Dispose());
        // The node leaves a pool alone that it does not use, and Npgsql keeps idle connections for minutes.
        if (!sharesSource)
            NpgsqlConnection.ClearPool(requests[0]);
        await node.UntilSessionAsync();
        await node.PairAsync("k");
    }

    /// <summary>Runs alone, since EF Core's <c>EnsureDeleted</c> in other tests clears all pools.</summary>
    [Fact]
    [Trait("Run", "Alone")]
    public async Task FullServer_IsWaitedFor_UnlessConnectionsOfThisProcessShutTheNodeOut()
    {
        Account account = await Account.CreateAsync(server);
        await account.AlterAsync("CONNECTION LIMIT 0");
        using FaultyLink link = new(server.Port);
        string text = $"{account.ConnectionString};Password=first;Port={link.Port}";
        EngineSettings settings = new([() => NpgsqlDataSource.Create(text)], null, "db", "paxtor", "c", Wait.Limit);
        using PrimaryConnector connector = new(settings, new RacingClock(60), NullLogger.Instance);
        Assert.Throws<PostgresException>(connector.Open);

        NpgsqlConnection[] requests =
        [
            .. Enumerable.Range(0, PoolSize).Select(_ => new NpgsqlConnection(link.ConnectionString)),
        ];
        await Task.WhenAll(requests.Select(static r => r.OpenAsync()));
        connector.HasConnection = true;
        Assert.Throws<PostgresException>(connector.Open);
        connector.HasConnection = false;
        Assert.Throws<PaxtorConfigurationException>(connector.Open);

        // The idle connections stay in the application's pool.
        Array.ForEach(requests, static r => r.Dispose());
        Assert.Throws<PaxtorConfigurationException>(connector.Open);
        Assert.Equal(PoolSize, OwnSockets.To([$"127.0.0.1:{link.Port}"]).Count());
        NpgsqlConnection.ClearPool(requests[0]);
        Assert.Throws<PostgresException>(connector.Open);

        using FaultyLink other = new(server.Port, new IPEndPoint(IPAddress.Parse("127.0.0.2"), link.Port));
        requests = [.. requests.Select(_ => new NpgsqlConnection($"{link.ConnectionString};Host=127.0.0.2"))];
        await Task.WhenAll(requests.Select(static r => r.OpenAsync()));
        Assert.Throws<PostgresException>(connector.Open);
        Array.ForEach(requests, static r => r.Dispose());
    }

    private static NpgsqlDataSourceBuilder Builder(Account account, string more = "") =>
        new($"{account.ConnectionString};Password=first;Maximum Pool Size={PoolSize};{more}");

    private static Task<PaxtorNode> StartAsync(EngineNodes nodes, NpgsqlDataSource source) =>
        nodes.StartAsync("a", new PostgreSqlEngineOptions { DataSource = source });

    private static Task<NpgsqlConnection[]> FillAsync(NpgsqlDataSource source) =>
        Task.WhenAll(Enumerable.Range(0, PoolSize).Select(_ => source.OpenConnectionAsync().AsTask()));

    private sealed class RacingClock(int step) : TimeProvider
    {
        private long steps;

        public override long GetTimestamp() => ++steps * step * TimestampFrequency;
    }

    /// <summary>A server with TLS, on which all users but the administrator need a password.</summary>
    public sealed class Secured : IAsyncLifetime
    {
        public PostgreSqlServer Server { get; } = new();

        public X509Certificate2? Certificate { get; private set; }

        public async ValueTask InitializeAsync()
        {
            if (!PostgreSqlServer.IsInstalled)
                return;
            using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            CertificateRequest request = new("CN=127.0.0.1", key, HashAlgorithmName.SHA256);
            SubjectAlternativeNameBuilder names = new();
            names.AddIpAddress(IPAddress.Loopback);
            request.CertificateExtensions.Add(names.Build());
            Certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
            string data = Server.DataDirectory;
            App.WriteSecret($"{data}/server.key", key.ExportPkcs8PrivateKeyPem());
            App.WriteSecret($"{data}/server.crt", Certificate.ExportCertificatePem());
            await ChildProcess.RunAsync("chown", $"--reference={data}", $"{data}/server.key", $"{data}/server.crt");
            await File.WriteAllTextAsync(
                $"{data}/pg_hba.conf",
                "host all postgres all trust\nhost all all all password"
            );
            await Server.SetAsync("ssl", "on");
            Server.Stop();
            Server.Start();
        }

        public ValueTask DisposeAsync()
        {
            Server.Dispose();
            Certificate?.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
