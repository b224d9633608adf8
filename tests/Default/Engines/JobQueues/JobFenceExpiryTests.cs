using Npgsql;
using Paxtor.JobQueues;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.JobQueues;

[Collection(nameof(PostgreSqlServer))]
[Trait("Run", "Full")]
public sealed class JobFenceExpiryTests(PostgreSqlServer server) : IAsyncLifetime
{
    private const long OldJobs = 10_050;
    private static readonly LockFence Fence = new JobAttempt
    {
        Queue = "mail",
        Id = "new",
        Token = 5,
    }.Fence;

    private readonly string table = $"fences{Guid.NewGuid():N}";

    public async ValueTask InitializeAsync() =>
        await server.ExecuteAsync(
            $"""
            CREATE TABLE {table} (key text COLLATE "C" PRIMARY KEY, token bigint NOT NULL, used timestamptz NOT NULL);
            INSERT INTO {table} SELECT format('{JobFence.KeyOf("mail", "%s")}', i), 1, now() - interval '8 days'
              FROM generate_series(1, {OldJobs}) i
            """
        );

    public async ValueTask DisposeAsync() => await server.ExecuteAsync($"DROP TABLE {table}");

    [Fact]
    public async Task GuardOfAJob_DeletesOnlyOldUnlockedRowsOfJobs_OutsideItsTransaction()
    {
        await server.ExecuteAsync(
            $"""
            INSERT INTO {table} VALUES ('"lock"', 2, '2000-01-01'), ('("paxtor.jobs", 1)', 2, '2000-01-01'),
              ('{JobFence.KeyOf("mail", "recent")}', 2, now() - interval '6 days')
            """
        );
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(server.ConnectionString);
        await using NpgsqlConnection connection = await source.OpenConnectionAsync();
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
        await Statements.RunAsync(connection, $"SELECT FROM {table} WHERE token = 1 LIMIT 1 FOR UPDATE");
        await transaction.GuardAsync(Fence, table);
        await Wait.ForAsync(() => CountAsync(token: 1), static count => count == 1);
        await transaction.CommitAsync();
        Assert.Equal(3, await CountAsync(token: 2));
        Assert.Equal(1, await CountAsync(Fence.Token));
    }

    [Fact]
    public async Task UserWhoMayNotDelete_IsNotDisturbed_AndIsTriedAgainAfterAnHour()
    {
        await server.ExecuteAsync($"CREATE ROLE {table} LOGIN; GRANT SELECT, INSERT, UPDATE ON {table} TO {table}");
        await using NpgsqlConnection connection = new(PostgreSqlServer.ConnectionStringOf(server.Port, table));
        await connection.OpenAsync();
        ManualTime time = new();
        JobFenceExpiry expiry = new(time);
        await using (NpgsqlTransaction transaction = await connection.BeginTransactionAsync())
        {
            await expiry.RunIfDueAsync(connection, table);
            await transaction.GuardAsync(new LockFence("lock", 5), table);
            await transaction.CommitAsync();
        }

        await server.ExecuteAsync($"GRANT DELETE ON {table} TO {table}");
        await expiry.RunIfDueAsync(connection, table);
        Assert.Equal(OldJobs, await CountAsync(token: 1));
        time.Advance(TimeSpan.FromHours(1));
        await expiry.RunIfDueAsync(connection, table);
        Assert.Equal(0, await CountAsync(token: 1));
    }

    private async Task<long> CountAsync(long token) =>
        (long)(await server.ExecuteAsync($"SELECT count(*) FROM {table} WHERE token = {token}"))!;
}
