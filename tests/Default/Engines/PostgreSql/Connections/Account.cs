using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Connections;

/// <summary>A user with the script's grants, in a database of its own.</summary>
internal sealed record Account(PostgreSqlServer Server, string User, string Database)
{
    public string ConnectionString => EngineServer.At(Server.Port, Database, User);

    public string AsAdministrator => EngineServer.At(Server.Port, Database);

    public static async Task<Account> CreateAsync(PostgreSqlServer server)
    {
        Account account = new(server, EngineServer.NewName("app"), await server.CreateDatabaseAsync());
        await server.ExecuteAsync($"CREATE ROLE {account.User} LOGIN PASSWORD 'first'");
        await server.ExecuteAsync(account.Database, PostgreSqlEngineScript.Create(user: account.User));
        return account;
    }

    public Task AlterAsync(string how) => Server.ExecuteAsync($"ALTER ROLE {User} {how}");

    /// <summary>Returns the process ids of the user's connections that meet a condition, the last used first.</summary>
    public async Task<int[]> BackendsAsync(string condition = "true") =>
        (int[])
            (
                await Server.ExecuteAsync(
                    $"SELECT array(SELECT pid FROM pg_stat_activity WHERE usename = '{User}' AND {condition} "
                        + "ORDER BY query_start DESC)"
                )
            )!;

    public async Task<int> UntilBackendAsync(string query) =>
        (await Wait.ForAsync(() => BackendsAsync($"query ~ '{query}'"), static all => all.Length > 0))[0];

    public Task TerminateAsync(string condition = "true") =>
        Server.ExecuteAsync(
            "SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity "
                + $"WHERE usename = '{User}' AND {condition}"
        );
}
