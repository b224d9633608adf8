using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;
using Paxtor.JobQueues;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlOutboxTests(PostgreSqlServer server) : OutboxTests
{
    private readonly string prefix = $"outbox{Guid.NewGuid():N}";

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (!PostgreSqlServer.IsInstalled)
            return; // A test that is skipped twice fails.
        await server.ExecuteAsync($"DROP DATABASE IF EXISTS {prefix}main WITH (FORCE)");
        await server.ExecuteAsync($"DROP DATABASE IF EXISTS {prefix}second WITH (FORCE)");
    }

    [Fact, Trait("Run", "Full")]
    public async Task TransactionThatCommitsAfterALaterOne_IsRelayed()
    {
        OutboxApp app = await StartAsync();
        await using PostOffice slow = Open();
        await using IDbContextTransaction transaction = await slow.Database.BeginTransactionAsync();
        await SaveAsync(slow, app, "slow");
        await SaveAsync(app, "fast");
        OutboxRelay relay = app.CreateRelay(() => Open());
        await relay.RunOnceAsync(isPoll: true, default);
        await transaction.CommitAsync();
        await relay.RunOnceAsync(isPoll: true, default);
        Assert.Equal(["fast", "slow"], await app.DrainAsync());
    }

    [Fact, Trait("Run", "Full")]
    public async Task AmbientTransaction_IsRelayedWithoutAPoll()
    {
        OutboxApp app = await StartAsync(relays: true);
        using (TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled))
        {
            await SaveAsync(app, "ambient");
            using (new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled))
                await SaveAsync(app, "outside");
            Assert.Equal("outside", (await app.NextAsync()).Text);
            scope.Complete();
        }

        Assert.Equal("ambient", (await app.NextAsync()).Text);
    }

    [Fact, Trait("Run", "Full")]
    public async Task Guard_AcceptsEachAttempt_AndThenRejectsTheEarlierOne()
    {
        OutboxApp app = await StartAsync();
        await app.Queue.EnqueueAsync(new Mail("fails once"));
        JobAttempt first = (await app.NextAsync()).Attempt;
        await GuardAsync(first);
        await GuardAsync((await app.NextAsync()).Attempt);
        await Assert.ThrowsAsync<StaleTokenException>(() => GuardAsync(first));
        await GuardAsync(first with { Id = "another job" });

        async Task GuardAsync(JobAttempt attempt)
        {
            await using PostOffice db = Open();
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
            await transaction.GetDbTransaction().GuardAsync(attempt.Fence);
            await transaction.CommitAsync();
        }
    }

    protected override void Use(DbContextOptionsBuilder options, string database) =>
        options.UseNpgsql(
            new NpgsqlConnectionStringBuilder(server.ConnectionString)
            {
                Database = prefix + database,
            }.ConnectionString,
            o =>
            {
                if (Retries)
                    o.EnableRetryOnFailure();
            }
        );
}
