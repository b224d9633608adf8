using Npgsql;
using Paxtor.Tests.Fences;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests;

/// <summary>Transactions and statements that are guarded by a lock.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class FenceTests(PostgreSqlServer server) : IAsyncLifetime
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly NpgsqlDataSource source = NpgsqlDataSource.Create(server.ConnectionString);

    public async ValueTask InitializeAsync()
    {
        await server.ExecuteAsync("DROP TABLE IF EXISTS paxtor_fences, invoices");
        await server.ExecuteAsync("CREATE TABLE invoices (number int PRIMARY KEY, text text, token bigint DEFAULT 0)");
        await server.ExecuteAsync("INSERT INTO invoices VALUES (1, 'new')");
    }

    public ValueTask DisposeAsync() => source.DisposeAsync();

    [Fact]
    public async Task OwnerThatWasReplaced_IsRefused_WhateverItWrites()
    {
        await WriteAsync(new Owner(5), "first");
        await WriteAsync(new Owner(12), "next");
        await WriteAsync(new Owner(12), "again");
        StaleTokenException error = await Assert.ThrowsAsync<StaleTokenException>(() =>
            WriteAsync(new Owner(5), "late")
        );
        Assert.Equal(5, error.Token);
        Assert.Contains("\"invoice\"", error.Message, StringComparison.Ordinal);
        Assert.Equal("again", await TextAsync());
        await WriteAsync(new Owner(4, "another lock"), "other");
        Assert.Equal("other", await TextAsync());
    }

    [Fact]
    public async Task OwnerSentItsToken_IsGuardedTheSame()
    {
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using (NpgsqlTransaction next = await connection.BeginTransactionAsync(Stop))
        {
            await next.GuardAsync(new LockFence("invoice", 12), cancellationToken: Stop);
            await next.CommitAsync(Stop);
        }

        foreach (string fence in (string[])["5 \"invoice\"", "5 all [\"invoice\", \"stock\"]"])
        {
            await using NpgsqlTransaction late = await connection.BeginTransactionAsync(Stop);
            await Assert.ThrowsAsync<StaleTokenException>(() =>
                late.GuardAsync(LockFence.Parse(fence), cancellationToken: Stop)
            );
        }
    }

    [Fact]
    public async Task TransactionThatWasRefused_CanWriteNothing()
    {
        await WriteAsync(new Owner(12), "next");
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using (NpgsqlTransaction late = await connection.BeginTransactionAsync(Stop))
        {
            await Assert.ThrowsAsync<StaleTokenException>(() => late.GuardAsync(new Owner(5), cancellationToken: Stop));
            PostgresException error = await Assert.ThrowsAsync<PostgresException>(() =>
                UpdateAsync(connection, "late")
            );
            Assert.Equal(PostgresErrorCodes.InFailedSqlTransaction, error.SqlState);
            await late.RollbackAsync(Stop);
        }

        await UpdateAsync(connection, "usable");
        Assert.Equal("usable", await TextAsync());
    }

    [Fact]
    public async Task SeveralLocks_AreAllRaised_OrNone()
    {
        await WriteAsync(new Owner(12, "orders"), "next");
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(new Owner(5, "stock", "orders"), "late"));
        await WriteAsync(new Owner(4, "stock"), "stock");
        await WriteAsync(new Owner(13, "stock", "orders"), "both");
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(new Owner(12, "orders"), "late"));
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(new Owner(12, "stock"), "late"));
    }

    /// <summary>So the next owner reads all that the one before has written.</summary>
    [Fact]
    public async Task NextOwner_WaitsForTheEndOfATransactionThatHasPassed()
    {
        await WriteAsync(new Owner(4), "new");
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using NpgsqlTransaction first = await connection.BeginTransactionAsync(Stop);
        await first.GuardAsync(new Owner(5), cancellationToken: Stop);
        Task next = WriteAsync(new Owner(12), "read: ", append: true);
        while (await server.ExecuteAsync("SELECT count(*) FROM pg_locks WHERE NOT granted") is 0L)
            Assert.False(next.IsCompleted);
        await UpdateAsync(connection, "late");
        await first.CommitAsync(Stop);
        await next;
        Assert.Equal("read: late", await TextAsync());
    }

    [Fact]
    public async Task FirstUse_ByManyAtOnce_MakesOneTable()
    {
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => WriteAsync(new Owner(5, i), "many")));
        Assert.Equal(50L, await server.ExecuteAsync("SELECT count(*) FROM paxtor_fences"));
    }

    [Fact]
    public async Task UserWhoMayNotCreateTheTable_GetsTheStatement()
    {
        await server.ExecuteAsync("CREATE ROLE guest LOGIN; REVOKE CREATE ON SCHEMA public FROM public");
        await using NpgsqlConnection connection = new(PostgreSqlServer.ConnectionStringOf(server.Port, "guest"));
        await connection.OpenAsync(Stop);
        await using (NpgsqlTransaction refused = await connection.BeginTransactionAsync(Stop))
        {
            InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
                refused.GuardAsync(new Owner(5), "public.guests", Stop)
            );
            string statement = error.Message[error.Message.IndexOf("CREATE TABLE", StringComparison.Ordinal)..];
            await server.ExecuteAsync($"{statement} GRANT SELECT, INSERT, UPDATE ON guests TO guest");
        }

        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync(Stop);
        await transaction.GuardAsync(new Owner(5), "public.guests", Stop);
        await transaction.CommitAsync(Stop);
    }

    [Fact]
    public async Task SharedLocks_GuardNoWrites()
    {
        foreach (LockMode mode in (LockMode[])[LockMode.Shared, LockMode.Semaphore(3), LockMode.Upgradeable])
            await Assert.ThrowsAsync<ArgumentException>(() => WriteAsync(new Owner(5) { HeldIn = mode }, "shared"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ConditionalUpdate_TellsAnOldTokenFromAMissingRow(bool inTransaction)
    {
        const string update = "UPDATE invoices SET text = 'sent', token = @token WHERE number = @n AND token <= @token";
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using NpgsqlTransaction? transaction = inTransaction
            ? await connection.BeginTransactionAsync(Stop)
            : null;
        await using NpgsqlCommand command = new(update, connection) { Parameters = { new("n", 1) } };
        Assert.Equal(1, await command.ExecuteNonQueryAsync(new Owner(12), Stop));
        Assert.Equal(1, await command.ExecuteNonQueryAsync(new Owner(12), Stop));
        await Assert.ThrowsAsync<StaleTokenException>(() => command.ExecuteNonQueryAsync(new Owner(5), Stop));
        command.Parameters["n"].Value = 2;
        Assert.Equal(0, await command.ExecuteNonQueryAsync(new Owner(5), Stop));
        if (transaction is not null)
            await transaction.CommitAsync(Stop);
        Assert.Equal(12L, await server.ExecuteAsync("SELECT token FROM invoices"));
    }

    /// <summary>Its second try waits for the later owner, whose row it would change.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ConditionalUpdate_ThatIsCancelled_LeavesNothingBehind(bool inTransaction)
    {
        await server.ExecuteAsync("UPDATE invoices SET token = 12");
        await using NpgsqlConnection later = await source.OpenConnectionAsync(Stop);
        await using NpgsqlTransaction transaction = await later.BeginTransactionAsync(Stop);
        await UpdateAsync(later, "next");
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using NpgsqlTransaction? late = inTransaction ? await connection.BeginTransactionAsync(Stop) : null;
        await using NpgsqlCommand command = new(
            "UPDATE invoices SET text = 'late', token = @token WHERE token <= @token",
            connection
        );
        using CancellationTokenSource cancel = new();
        Task<int> write = command.ExecuteNonQueryAsync(new Owner(5), cancel.Token);
        while (await server.ExecuteAsync("SELECT count(*) FROM pg_locks WHERE NOT granted") is 0L)
            Assert.False(write.IsCompleted);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write);
        await transaction.CommitAsync(Stop);
        await UpdateAsync(connection, "usable");
        if (late is not null)
            await late.CommitAsync(Stop);
        Assert.Equal("usable", await TextAsync());
        Assert.Equal(12L, await server.ExecuteAsync("SELECT token FROM invoices"));
    }

    [Fact]
    public async Task StatementWithoutTheToken_IsRefused()
    {
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using NpgsqlCommand command = new("UPDATE invoices SET text = 'sent'", connection);
        await Assert.ThrowsAsync<ArgumentException>(() => command.ExecuteNonQueryAsync(new Owner(5), Stop));
        Assert.Equal("new", await TextAsync());
    }

    [Fact]
    public async Task ReleasedLock_IsRefusedBeforeAnythingIsSent()
    {
        using TempFolder data = new();
        PaxtorOptions options = new PaxtorOptions
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            DataDirectory = data.Path,
        }.Patient();
        await using (PaxtorNode node = await PaxtorNode.StartAsync(options, cancellationToken: Stop))
        {
            LockHandle first = await node.Locks.AcquireAsync("invoice", cancellationToken: Stop);
            await WriteAsync(first, "first");
            await first.DisposeAsync();
            await Assert.ThrowsAsync<LockLostException>(() => WriteAsync(first, "late"));
            await using LockHandle both = await node.Locks.AcquireAllAsync(
                ["invoice", "stock"],
                cancellationToken: Stop
            );
            await WriteAsync(both, "both");
            await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(new Owner(first.Token), "late"));
        }
    }

    private async Task WriteAsync(LockHandle owner, string text, bool append = false)
    {
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Stop);
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync(Stop);
        await transaction.GuardAsync(owner, cancellationToken: Stop);
        await UpdateAsync(connection, append ? text + await TextAsync() : text);
        await transaction.CommitAsync(Stop);
    }

    private static async Task UpdateAsync(NpgsqlConnection connection, string text)
    {
        await using NpgsqlCommand command = new("UPDATE invoices SET text = $1", connection)
        {
            Parameters = { new() { Value = text } },
        };
        Assert.Equal(1, await command.ExecuteNonQueryAsync(Stop));
    }

    private async Task<object?> TextAsync() => await server.ExecuteAsync("SELECT text FROM invoices");
}
