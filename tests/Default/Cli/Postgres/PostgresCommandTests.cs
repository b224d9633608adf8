using System.Text.Json;
using Paxtor.Cli.Tests.Commands;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Cli.Tests.Postgres;

/// <summary>Commands over a real PostgreSQL, without any other node. Each test has a schema of its own.</summary>
public sealed class PostgresCommandTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private const string Password = "hunter2";

    private readonly string schema = $"s{Guid.NewGuid():N}";

    [Fact]
    [Trait("Run", "Full")]
    public async Task CommandsThatLook_CreateNothing_AndLockSaysThatItDoes()
    {
        await ExpectAsync(78, "paxtor status --timeout 60", "There is no cluster 'paxtor' in the schema");
        Assert.Equal(0L, await server.ExecuteAsync($"SELECT count(*) FROM pg_namespace WHERE nspname = '{schema}'"));
        string locks = await ExpectAsync(0, "paxtor lock k -- $0 locks", "creating the new cluster 'paxtor'");
        Assert.Contains("\"k\"", locks, StringComparison.Ordinal);
        await ExpectAsync(78, "paxtor state --cluster paxtro", "The schema has 'paxtor'.");
        Assert.Matches(
            @"^Cluster paxtor on PostgreSQL at 127.0.0.1:\d+: healthy; \d+ sessions, revision \d+\n$",
            await ExpectAsync(0, "paxtor status --engine postgresql --timeout 60")
        );
        Assert.Equal(1L, await server.ExecuteAsync($"SELECT count(*) FROM {schema}.paxtor_head"));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Command_OnAnIdleCluster_LeavesItsTokensAlone()
    {
        string tokens = await ExpectAsync(0, "paxtor lock k -- $0 tokens show --json");
        Assert.Equal(0, JsonDocument.Parse(tokens).RootElement.GetProperty("base").GetInt64());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Script_SetsUpAUserWithoutCreate_WhosePasswordStaysHidden()
    {
        await server.ExecuteAsync($"CREATE ROLE {schema} LOGIN PASSWORD '{Password}'");
        string rules = (string)(await server.ExecuteAsync("SHOW hba_file"))!;
        await File.WriteAllTextAsync(
            rules,
            $"host all {schema} all scram-sha-256\n{await File.ReadAllTextAsync(rules)}"
        );
        await server.ExecuteAsync("SELECT pg_reload_conf()");
        await server.ExecuteAsync(await ExpectAsync(0, $"paxtor postgres script --user {schema}"));

        string user = $"PAXTOR_POSTGRES_CONNECTION_STRING='{PostgreSqlServer.ConnectionStringOf(server.Port, schema)}";
        string[] outputs = await Task.WhenAll(
            ExpectAsync(0, $"{user}' PAXTOR_POSTGRES_PASSWORD={Password} paxtor lock a --log Trace -- env"),
            ExpectAsync(0, $"{user};Password={Password}' paxtor lock b -- env"),
            ExpectAsync(77, $"{user};Password={Password}x' paxtor locks", "refused the login"),
            ExpectAsync(
                0,
                $"PAXTOR_POSTGRES_CONNECTION_STRING=postgres://{schema}@127.0.0.1:{server.Port}/postgres PAXTOR_POSTGRES_PASSWORD={Password} paxtor lock c -- true"
            ),
            ExpectAsync(78, "PAXTOR_POSTGRES_SCHEMA= paxtor lock d -- true", "must have 1 to 63")
        );
        Assert.Contains("PAXTOR_POSTGRES_CONNECTION_STRING=", outputs[0], StringComparison.Ordinal);
        Assert.Contains("PAXTOR_TOKEN=", outputs[1], StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(78, "status --endpoints http://127.0.0.1:1", "--endpoints applies only to etcd")]
    [InlineData(78, "status --engine quorum --postgres-schema s", "use --engine postgres")]
    [InlineData(78, "backup file", "pg_dump")]
    [InlineData(64, "status --conection-string 'Host=db;Password=" + Password + "'", "Password=***")]
    [InlineData(64, "lock --conection-string='Host=db;Password=" + Password + "' k true", "Password=***")]
    public Task WrongUse_GetsItsRemedy(int code, string line, string says) => ExpectAsync(code, $"paxtor {line}", says);

    [Fact]
    [Trait("Run", "Long")]
    public async Task UnusableServer_EndsWith69()
    {
        string down = $"--connection-string '{PostgreSqlServer.ConnectionStringOf(OwnPorts.Take())}'";
        string[] outputs = await Task.WhenAll(
            ExpectAsync(69, $"paxtor status {down}"),
            ExpectAsync(69, $"paxtor lock {down} -n k true", "PostgreSQL"),
            ExpectAsync(69, $"paxtor locks --connection-string '{server.ConnectionString}x'", "lacks the database")
        );
        Assert.Contains(": UNAVAILABLE\n", outputs[0], StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("lock -n --no-quorum retry k true")]
    [InlineData("lock -w 0.1 k true", Traits = ["Run", "Long"])]
    [InlineData("state set --singleton k 1", Traits = ["Run", "Long"])]
    public async Task CrashedRun_DoesNotBlockTheNext(string line)
    {
        PaxtorOptions options = new PaxtorOptions().Patient();
        options.UsePostgreSql(
            new PostgreSqlEngineOptions { ConnectionString = server.ConnectionString, Schema = schema }
        );
        await using PaxtorNode crashed = await PaxtorNode.StartAsync(options);
        LockResult held = await crashed
            .Locks.LockAsync("k", new LockOptions { OnLost = OnLost.Fence })
            .WaitAsync(Wait.Limit);
        Assert.True(held.IsAcquired);
        await crashed.KillAsync();
        // As if it had had a short TTL, and had crashed an hour ago.
        await server.ExecuteAsync($"UPDATE {schema}.paxtor_leases SET ttl = 3, renewed_at = now() - interval '1 hour'");

        await ExpectAsync(0, $"paxtor {line}");
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task EmbeddedEngine_LoadsNothingOfPostgreSql()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        // The command's parent is the guard, whose parent is paxtor.
        string maps = await single.ExpectAsync(
            0,
            "paxtor lock k -- sh -c 'cat /proc/$(awk \"/^PPid/ { print \\$2 }\" /proc/$PPID/status)/maps'"
        );
        Assert.Contains("Paxtor.Quorum.dll", maps, StringComparison.Ordinal);
        Assert.DoesNotMatch("Npgsql|Paxtor.PostgreSql", maps);
    }

    /// <summary>Runs a line of the shell, and returns its output. No output may contain the password.</summary>
    private async Task<string> ExpectAsync(int exitCode, string line, string says = "")
    {
        await using ChildProcess shell = ChildProcess.Start(
            "bash",
            ["-c", $"paxtor() {{ \"$0\" \"$@\"; }}; {line}", Path.Combine(AppContext.BaseDirectory, "Paxtor.Cli")],
            info =>
            {
                info.Environment["PAXTOR_ENGINE"] = "postgres";
                info.Environment["PAXTOR_POSTGRES_CONNECTION_STRING"] = server.ConnectionString;
                info.Environment["PAXTOR_POSTGRES_SCHEMA"] = schema;
            }
        );
        (int code, string output, string errors) = await shell.EndAsync();
        Assert.True(code == exitCode, $"{line} exits with {code}: {output}{errors}");
        Assert.Contains(says, errors, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, output + errors, StringComparison.Ordinal);
        return output;
    }
}
