using Paxtor.PostgreSql.Tests.Connections;
using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Tests users with few privileges, and passwords.</summary>
[Trait("Run", "Full")]
public sealed class AccessTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Fact]
    public async Task UserWithoutCreate_IsToldOfTheScript_AndWorksAfterIt()
    {
        string user = await CreateUserAsync(password: null);
        string database = await server.CreateDatabaseAsync();
        string limited = EngineServer.At(server.Port, database, user);
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", limited);
        Assert.Contains("postgres script", await DenialAsync(node), StringComparison.Ordinal);

        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create(user: user));
        await node.UntilSessionAsync();
        await using Workload load = new();
        await load.StartAsync([limited, limited]);

        // A deployment may run it each time.
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create(user: user));
        await load.CheckAsync();
        Assert.All(load.Kept, static held => Assert.True(held.IsHeld));
    }

    [Fact]
    public async Task PrivilegesRevokedAndGrantedAgain_KeepTheSession()
    {
        string user = await CreateUserAsync(password: null);
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create(user: user));
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", EngineServer.At(server.Port, database, user));
        LockHandle held = await node.Locks.AcquireAsync("held", Wait.Limit);

        await server.ExecuteAsync(database, $"REVOKE ALL ON ALL TABLES IN SCHEMA paxtor FROM {user}");
        Assert.Contains("permission denied", await DenialAsync(node), StringComparison.Ordinal);
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create(user: user));
        await Wait.RetryAsync(() => node.PairAsync("k"), static e => e is AccessDeniedException);
        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task WrongPassword_IsDenied_AndAppearsNowhere()
    {
        string user = await CreateUserAsync("right");
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync(
            "a",
            $"{EngineServer.At(server.Port, "postgres", user)};Password=hunter2"
        );
        string denial = await DenialAsync(node);
        Assert.Contains("password", denial, StringComparison.Ordinal);
        await node.UntilProblemAsync("password");
        Assert.DoesNotContain("hunter2", $"{denial} {node.Status} {nodes.LogOf(node)}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task RotatedPassword_IsReadFromItsFile_AndTheSessionGoesOn()
    {
        string user = await CreateUserAsync("first");
        string database = await server.CreateDatabaseAsync($"OWNER {user}");
        using TempFolder folder = new();
        WriteSecret(folder["password"], "first\n");
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync(
            "a",
            new PostgreSqlEngineOptions
            {
                ConnectionString = EngineServer.At(server.Port, database, user),
                PasswordFile = folder["password"],
            }
        );
        LockHandle held = await node.Locks.AcquireAsync("held", Wait.Limit);
        // The listener connects last. A login that is under way would survive both the rotation and the signal.
        await new Account(server, user, database).UntilBackendAsync(EngineServer.Listener);

        // The file follows late, and is missing in between.
        await server.ExecuteAsync($"ALTER ROLE {user} PASSWORD 'second; with=''signs'");
        await server.SignalBackendsAsync("terminate");
        await node.UntilProblemAsync("password");
        File.Delete(folder["password"]);
        await nodes.LogOf(node).UntilAsync(folder["password"]);
        WriteSecret(folder["password"], "second; with='signs\n");
        await Wait.RetryAsync(() => node.PairAsync("k"), static e => e is AccessDeniedException);
        await Wait.UntilAsync(() => node.Status.Problem is null);
        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task MissingDatabase_IsNamed_UntilItIsCreated()
    {
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", EngineServer.At(server.Port, "late"));
        await node.UntilProblemAsync("\"late\" does not exist");
        await server.ExecuteAsync("CREATE DATABASE late");
        Assert.True(await node.PairAsync("k") > 0);
    }

    private static async Task<string> DenialAsync(PaxtorNode node) =>
        (await Assert.ThrowsAsync<AccessDeniedException>(() => node.Locks.AcquireAsync("k", Wait.Limit))).Message;

    private async Task<string> CreateUserAsync(string? password)
    {
        string user = EngineServer.NewName("app");
        await server.ExecuteAsync($"CREATE ROLE {user} LOGIN PASSWORD {(password is null ? "NULL" : $"'{password}'")}");
        if (password is null)
            return user;
        string rules = Path.Combine(server.DataDirectory, "pg_hba.conf");
        await File.WriteAllTextAsync(rules, $"host all {user} all scram-sha-256\n{await File.ReadAllTextAsync(rules)}");
        server.Stop();
        server.Start();
        return user;
    }

    private static void WriteSecret(string file, string text)
    {
        File.WriteAllText(file + ".new", text);
#pragma warning disable CA1416 // The tests run on Linux only.
        File.SetUnixFileMode(file + ".new", UnixFileMode.UserRead | UnixFileMode.UserWrite);
#pragma warning restore CA1416
        File.Move(file + ".new", file);
    }
}
