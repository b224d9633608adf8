using Npgsql;
using Paxtor.Tests.Fences;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests;

/// <summary>PostgreSQL reports success when a statement is cancelled that only waits for its replicas.</summary>
[Trait("Run", "Full")]
public sealed class ReplicaWaitTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IAsyncLifetime
{
    private const string Update = "UPDATE bills SET token = @token WHERE id = 1 AND token <= @token";
    private const string Quiet = ";Options=-c client_min_messages=error";

    public async ValueTask InitializeAsync() =>
        await server.ExecuteAsync(
            """
            DROP TABLE IF EXISTS bills, paxtor_state;
            CREATE TABLE bills AS SELECT 1 AS id, 0::bigint AS token;
            ALTER ROLE postgres RESET ALL;
            ALTER DATABASE postgres RESET ALL;
            """
        );

    public async ValueTask DisposeAsync() => await SetStandbyAsync("");

    [Theory]
    [InlineData("", "SELECT", "cancel")]
    [InlineData(Quiet, "SELECT", "cancel")]
    [InlineData(Quiet, "SELECT", "terminate")]
    [InlineData(";Pooling=false", "ALTER ROLE postgres SET client_min_messages = error", "cancel")]
    [InlineData(";Pooling=false", "ALTER DATABASE postgres SET client_min_messages = error", "cancel")]
    [InlineData(";Pooling=false", "ALTER ROLE postgres SET synchronous_commit = local", "cancel")]
    public async Task SaveOfAState_WhoseWaitIsInterrupted_IsNoSuccess(string options, string setting, string how)
    {
        using PostgreSqlStateStore store = new(server.ConnectionString + options);
        await store.GetIdAsync();
        await store.OpenAsync("ada", 1);
        await server.ExecuteAsync(setting);
        await RequireMissingStandbyAsync();
        await Assert.ThrowsAnyAsync<NpgsqlException>(() =>
            InterruptAsync(store.SaveAsync("ada", 1, 1, new byte[] { 1 }).AsTask(), how)
        );
        await SetStandbyAsync("");
        Assert.True(await store.SaveAsync("ada", 1, 1, new byte[] { 1 }));
    }

    [Theory]
    [InlineData(Update, "", "cancel")]
    [InlineData(Update, Quiet, "cancel")]
    [InlineData(Update, Quiet, "terminate")]
    [InlineData($"WITH u AS ({Update}) SELECT", Quiet, "cancel")]
    public async Task GuardedStatement_WhoseWaitIsInterrupted_IsNoSuccess(string sql, string options, string how)
    {
        await RequireMissingStandbyAsync();
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(server.ConnectionString + options);
        await using NpgsqlConnection connection = await source.OpenConnectionAsync();
        await using NpgsqlCommand command = new(sql, connection);
        await Assert.ThrowsAnyAsync<NpgsqlException>(() =>
            InterruptAsync(command.ExecuteNonQueryAsync(new Owner(5)), how)
        );
    }

    /// <summary>Returns when commits wait. The server applies the setting some time after the reload.</summary>
    private async Task RequireMissingStandbyAsync()
    {
        await SetStandbyAsync("missing");
        while (!await InterruptAsync(server.ExecuteAsync("SET synchronous_commit = on; UPDATE bills SET id = 1"))) { }
    }

    private async Task SetStandbyAsync(string name)
    {
        await server.ExecuteAsync($"ALTER SYSTEM SET synchronous_standby_names = '{name}'");
        await server.ExecuteAsync("SELECT pg_reload_conf()");
    }

    /// <returns>Whether the write has waited for the standby.</returns>
    private async Task<bool> InterruptAsync(Task write, string how = "cancel")
    {
        string signal = $"SELECT pg_{how}_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        bool hasWaited = false;
        await Wait.UntilAsync(async () => write.IsCompleted || (hasWaited = await server.ExecuteAsync(signal) is true));
        await write.WaitAsync(Wait.Limit);
        return hasWaited;
    }
}
