using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Paxtor.PostgreSql;
using Paxtor.Tests.Fences;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>Each test has a database of its own.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlFenceTests(PostgreSqlServer server) : FenceTests
{
    private readonly string database = $"shop{Guid.NewGuid():N}";

    protected override void Use(DbContextOptionsBuilder options) =>
        options.UseNpgsql(
            server.ConnectionString.Replace("Database=postgres", $"Database={database}", StringComparison.Ordinal)
                + ";Pooling=false",
            static o => o.EnableRetryOnFailure()
        );

    /// <summary>A guarded transaction also protects what does not go through <c>SaveChanges</c>.</summary>
    [Fact]
    public async Task GuardedTransaction_ProtectsExecuteUpdate()
    {
        await using Shop shop = Open();
        await WriteAsync(shop, new Owner(12), "next");
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(shop, new Owner(5), "late"));
        Assert.Equal("next", (await shop.Invoices.SingleAsync(static i => i.Number == 1)).Text);
    }

    [Fact]
    public async Task GuardedTransaction_ThatIsRetriedAfterTheNextOwnerHasWritten_IsRefused()
    {
        await using Shop next = Open();
        await using Shop late = Open(new FailedCommit(() => WriteAsync(next, new Owner(12), "next")));
        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync(late, new Owner(5), "late"));
        Assert.Equal("next", (await next.Invoices.SingleAsync(static i => i.Number == 1)).Text);
    }

    /// <summary>The example of docs/guides/fences.md.</summary>
    private static async Task WriteAsync(Shop shop, LockHandle held, string text)
    {
        IExecutionStrategy strategy = shop.Database.CreateExecutionStrategy();
        await strategy.ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await shop.Database.BeginTransactionAsync();
            await transaction.GetDbTransaction().GuardAsync(held);
            await shop.Invoices.ExecuteUpdateAsync(s => s.SetProperty(i => i.Text, text));
            await transaction.CommitAsync();
        });
    }

    /// <summary>Fails each commit with an error that EF Core retries.</summary>
    private sealed class FailedCommit(Func<Task> meanwhile) : DbTransactionInterceptor
    {
        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction,
            TransactionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default
        )
        {
            await transaction.RollbackAsync(cancellationToken);
            await meanwhile();
            throw new TimeoutException();
        }
    }
}
