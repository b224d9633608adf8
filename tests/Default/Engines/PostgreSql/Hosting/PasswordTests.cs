using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Paxtor.Node;
using Paxtor.Tests.PostgreSql;
using static Paxtor.PostgreSql.Tests.Hosting.App;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Which password each new connection sends to a server that asks for one.</summary>
[Trait("Run", "Full")]
public sealed class PasswordTests(PasswordTests.Server server) : IClassFixture<PasswordTests.Server>
{
    private readonly TestLog log = new();

    [Fact]
    public async Task File_IsReadForEachConnection_AndMayBeMissingMeanwhile()
    {
        using TempFolder folder = new();
        string file = folder["password"];
        WriteSecret(file, "\uFEFF first é \r\n  \r\n");
        await server.SetPasswordAsync(" first é ");
        await using NpgsqlDataSource source = SourceOf(
            Builder((Own, server.Text), ("Paxtor:PostgreSql:PasswordFile", file))
        );
        Connect(source);

        File.Delete(file);
        Connect(source);
        Connect(source);
        Assert.Equal(1, log.CountOf("keeps the previous password"));

        await server.SetPasswordAsync(Password);
        WriteSecret(file, Password);
        Connect(source);
        Assert.False(log.Has(Password));
    }

    [Fact]
    public async Task ReloadedConfiguration_ChangesThePassword_ButNotTheDatabase()
    {
        await server.SetPasswordAsync("first");
        HostApplicationBuilder builder = Builder((Own, $"{server.Text};Password=first"));
        await using NpgsqlDataSource source = SourceOf(builder);
        Connect(source);

        await server.SetPasswordAsync(Password);
        Assert.Equal(
            PostgresErrorCodes.InvalidPassword,
            Assert.Throws<PostgresException>(() => Connect(source)).SqlState
        );
        builder.Configuration[Own] = $"{server.Text};Password={Password}";
        Connect(source);

        builder.Configuration[Own] = $"{server.Text};Database=other;Password=third";
        Connect(source);
        Assert.True(log.Has("only after a restart"));
        Assert.False(log.Has(Password));
    }

    private static void Connect(NpgsqlDataSource source) => source.OpenConnection().Dispose();

    private NpgsqlDataSource SourceOf(HostApplicationBuilder builder) =>
        EngineSettings
            .Read(
                new EngineSources(new SettingSources { Section = builder.Configuration.GetSection("Paxtor") }),
                "paxtor",
                Wait.Limit,
                log
            )
            .Hosts[0]();

    /// <summary>A server with a user who needs a password.</summary>
    public sealed class Server : IAsyncLifetime
    {
        private readonly PostgreSqlServer server = new();

        public string Text => $"{PostgreSqlServer.ConnectionStringOf(server.Port, "app")};Timeout=60";

        public async ValueTask InitializeAsync()
        {
            if (!PostgreSqlServer.IsInstalled)
                return;
            await server.ExecuteAsync("CREATE ROLE app LOGIN");
            string rules = (string)(await server.ExecuteAsync("SHOW hba_file"))!;
            await File.WriteAllTextAsync(
                rules,
                "host all app 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n"
            );
            server.Kill();
            server.Start();
        }

        public Task SetPasswordAsync(string password) => server.ExecuteAsync($"ALTER ROLE app PASSWORD '{password}'");

        public ValueTask DisposeAsync()
        {
            server.Dispose();
            return default;
        }
    }
}
