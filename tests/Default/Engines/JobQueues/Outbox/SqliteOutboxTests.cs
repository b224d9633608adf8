using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

/// <summary>Also has the tests that do not depend on the database.</summary>
[Trait("Run", "Full")]
public sealed class SqliteOutboxTests : OutboxTests
{
    private readonly TempFolder folder = new();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task ForgottenSetUp_IsNamed()
    {
        OutboxApp app = Build(static _ => { });
        await using PostOffice db = Open();
        Exception error = Assert.Throws<InvalidOperationException>(() => db.Enqueue(app.Queue, new Mail("a")));
        Assert.Contains("services.AddJobOutbox<PostOffice>()", error.Message, StringComparison.Ordinal);

        await using Shop shop = new(new DbContextOptionsBuilder<Shop>().UseSqlite().Options);
        error = Assert.Throws<InvalidOperationException>(() => shop.Enqueue(app.Queue, new Mail("a")));
        Assert.Contains("modelBuilder.AddJobOutbox()", error.Message, StringComparison.Ordinal);

        OutboxApp withoutContext = Build(static s => s.AddJobOutbox<PostOffice>());
        error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => withoutContext.Host.StartAsync());
        Assert.Contains("AddDbContext", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task JobsBeforeTheHostStarts_AreCheckedAtOnce_AndRelayedAfterIt()
    {
        OutboxApp app = Build(s => s.AddJobOutbox(_ => Open()));
        await using PostOffice db = Open();
        await db.Database.EnsureCreatedAsync();
        Assert.Throws<ArgumentException>(() => db.Enqueue(app.Queue, new Mail("a"), new() { Id = "" }));
        Assert.Throws<LimitReachedException>(() => db.Enqueue(app.Queue, new Mail(new string('a', 70_000))));
        db.Enqueue(app.Queue, new Mail("seed"), new() { Id = "'é\"😀 ", Key = "tenant" });
        Assert.Equal(1, await db.SaveChangesAsync());
        await app.Host.StartAsync();
        OutboxApp.Run run = await app.NextAsync();
        Assert.Equal(("'é\"😀 ", "tenant"), (run.Attempt.Id, run.Attempt.Key));
    }

    [Fact]
    public async Task SharedConnection_IsNotRelayed()
    {
        await using SqliteConnection connection = new("Data Source=:memory:");
        OutboxApp app = Build(s => s.AddDbContext<PostOffice>(o => o.UseSqlite(connection)).AddJobOutbox<PostOffice>());
        await app.Host.StartAsync();
        await app.Log.UntilAsync("share one connection");
    }

    protected override void Use(DbContextOptionsBuilder options, string database) =>
        options.UseSqlite($"Data Source={folder[database]};Pooling=false", o =>
        {
            if (Retries)
                o.ExecutionStrategy(static d => new RetryOnTimeout(d));
        });

    private sealed class RetryOnTimeout(ExecutionStrategyDependencies dependencies)
        : ExecutionStrategy(dependencies, 1, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }
}
