using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.JobQueues;
using Paxtor.Testing;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

/// <summary>Enqueueing in a transaction, on each database.</summary>
public abstract class OutboxTests : IAsyncDisposable
{
    private readonly List<OutboxApp> apps = [];

    protected TestCluster Cluster { get; } = new();

    /// <summary>Whether contexts get an execution strategy that retries after a timeout.</summary>
    protected bool Retries { get; private set; }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (OutboxApp app in apps)
            await app.DisposeAsync();
        await Cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Job_RunsWithoutAPoll_IfAndOnlyIfItsTransactionCommits()
    {
        OutboxApp app = await StartAsync(relays: true);
        await using PostOffice db = Open();
        await using (await db.Database.BeginTransactionAsync())
            await SaveAsync(db, app, "rolled back");
        await using (IDbContextTransaction transaction = await db.Database.BeginTransactionAsync())
        {
            db.ChangeTracker.Clear(); // SQLite reuses the keys of a rolled-back transaction.
            await SaveAsync(db, app, "committed");
            Assert.Empty(await app.DrainAsync());
            await transaction.CommitAsync();
        }

        Assert.Equal("committed", (await app.NextAsync()).Text);
        Assert.Empty(await app.DrainAsync());
    }

    [Fact]
    public async Task Job_RunsInTheContextOfItsEnqueue_NotThatOfTheSave()
    {
        OutboxApp app = await StartAsync(relays: true);
        await using PostOffice db = Open();
        string?[] tenants = ["acme", null, "globex"];
        foreach (string? tenant in tenants)
        {
            PaxtorRequestContext.Set("tenant", tenant);
            db.Enqueue(app.Queue, new Mail("a"), OutboxApp.InOrder);
        }

        PaxtorRequestContext.Set("tenant", "saver");
        await db.SaveChangesAsync();
        foreach (string? tenant in tenants)
            Assert.Equal(tenant, (await app.NextAsync()).Tenant);
    }

    [Theory, Trait("Run", "Full")]
    [InlineData("scoped")]
    [InlineData("pool")]
    [InlineData("pooled factory")]
    public async Task RegisteredContext_IsRelayedAfterEachSave(string kind)
    {
        await CreateAsync();
        OutboxApp app = Build(services =>
        {
            if (kind == "scoped")
                services.AddDbContext<PostOffice>(o => Use(o, "main"));
            else if (kind == "pool")
                services.AddDbContextPool<PostOffice>(o => Use(o, "main"));
            else
                services.AddPooledDbContextFactory<PostOffice>(o => Use(o, "main"));
            services.AddJobOutbox<PostOffice>();
        });
        app.Get<OutboxService>().PollInterval = TimeSpan.FromDays(1);
        await app.Host.StartAsync();
        for (int i = 0; i < 3; i++)
        {
            await using AsyncServiceScope scope = app.Host.Services.CreateAsyncScope();
            await using PostOffice db =
                kind == "pooled factory"
                    ? await app.Get<IDbContextFactory<PostOffice>>().CreateDbContextAsync()
                    : scope.ServiceProvider.GetRequiredService<PostOffice>();
            string id = db.Enqueue(app.Queue, new Mail("hello"));
            await db.SaveChangesAsync();
            Assert.Equal(id, (await app.NextAsync()).Attempt.Id);
        }

        await app.Host.StopAsync();
        Assert.False(app.Log.Has("job outbox"), app.Log.ToString());
    }

    [Theory, Trait("Run", "Full")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SaveThatIsRepeatedAfterItsCommit_EnqueuesOnce(bool completesMeanwhile)
    {
        Retries = true;
        OutboxApp app = await StartAsync();
        List<string> runs = [];
        await using PostOffice db = Open(
            new LostAnswer(async () =>
            {
                if (!completesMeanwhile)
                    return;
                await RelayAsync(app);
                runs.AddRange(await app.DrainAsync());
                Assert.Equal(0, await app.CountReceiptsAsync());
            })
        );
        db.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        db.Enqueue(app.Queue, new Mail("once"), OutboxApp.InOrder);
        await db.SaveChangesAsync();
        Assert.Equal(2, (await MarksAsync()).Count);

        await new OutboxTable(db).DeleteAsync(long.MaxValue, default);
        await RelayAsync(app);
        runs.AddRange(await app.DrainAsync());
        Assert.Equal(["once"], runs);
        Assert.DoesNotContain(0, await MarksAsync());
    }

    /// <summary>A round opens its connection for each statement, so this stops it before and after each.</summary>
    [Theory, Trait("Run", "Full")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RelayThatCrashesOrPausesAtAnyStep_EnqueuesOnce(bool resumes)
    {
        OutboxApp app = await StartAsync();
        for (int step = 1; ; step++)
        {
            await SaveAsync(app, "a", "b");
            List<string> runs = [];
            Interruption interruption = new(step, resumes, async () =>
            {
                runs.AddRange(await app.DrainAsync());
                await RelayAsync(app);
                runs.AddRange(await app.DrainAsync());
            });
            await app.CreateRelay(() => Open(interruption)).RunOnceAsync(isPoll: true, default);
            runs.AddRange(await app.DrainAsync());
            Assert.Equal(["a", "b"], runs);
            Assert.Equal(0, await app.CountReceiptsAsync());
            if (!interruption.HasHappened)
            {
                Assert.InRange(step, 10, 30);
                return;
            }
        }
    }

    [Fact, Trait("Run", "Full")]
    public async Task SeveralRelaysOfTwoDatabases_KeepTheOrderOfEach()
    {
        OutboxApp app = await StartAsync();
        OutboxApp other = Build(static s => s.Configure<JobQueueOptions>("mail", static o => o.Workers = 0));
        await other.Host.StartAsync();
        await CreateAsync("second");
        string[] databases = ["main", "second"];
        foreach (string database in databases)
        {
            foreach (string[] texts in TextsOf(database).Chunk(110))
            {
                await using PostOffice db = Open(database: database);
                await SaveAsync(db, app, texts);
            }
        }

        OutboxApp[] nodes = [app, other, other];
        await Task.WhenAll(databases.SelectMany(d => nodes.Select(node => Task.Run(() => RelayAsync(node, d)))));
        List<string> runs = await app.DrainAsync();
        foreach (string database in databases)
            Assert.Equal(TextsOf(database), runs.Where(text => text.StartsWith(database, StringComparison.Ordinal)));

        static IEnumerable<string> TextsOf(string database) => Enumerable.Range(0, 300).Select(i => $"{database} {i}");
    }

    [Fact, Trait("Run", "Full")]
    public async Task FullQueue_UnknownQueue_AndDamagedRow_AreKept_AndBlockNothingElse()
    {
        OutboxApp app = await StartAsync();
        await using PostOffice db = Open();
        string[] ids = [.. Enumerable.Range(0, 300).Select(_ => db.Enqueue(app.Get<IJobQueue<string>>(), "text"))];
        db.Enqueue(app.Get<PaxtorNode>().GetJobQueue<int>("elsewhere"), 1);
        db.Enqueue(app.Queue, new Mail("damaged"), new() { Id = "damaged" });
        await SaveAsync(db, app, "passes");
        byte[] garbage = [0xFF];
        await db.Database.ExecuteSqlAsync($"UPDATE paxtor_outbox SET job = {garbage} WHERE job_id = 'damaged'");

        await RelayAsync(app);
        Assert.Equal(["passes"], await app.DrainAsync());
        Assert.True(app.Log.Has("raise MaxBacklogBytes"));
        Assert.True(app.Log.Has("elsewhere, which this node lacks"));
        Assert.True(app.Log.Has("is damaged"));

        await Cluster.AdvanceAsync(TimeSpan.FromHours(2));
        await RelayAsync(app);
        Assert.Equal([-1, .. new long[300]], (await MarksAsync()).Order());
        Assert.True(await app.Get<IJobQueues>().DeleteAsync("full", ids[0]));
        await RelayAsync(app);
        Assert.NotNull(await app.Get<IJobQueues>().GetJobAsync("full", ids[1]));
    }

    [Fact, Trait("Run", "Full")]
    public async Task ReplacementThatFitsAFullQueue_DoesNotOvertakeOneThatWasRefused()
    {
        OutboxApp app = await StartAsync();
        await using PostOffice db = Open();
        foreach (string text in (string[])["first", "the longer second", "third"])
            db.Enqueue(app.Get<IJobQueue<string>>(), text, new() { Id = "id", Replace = true });
        await db.SaveChangesAsync();
        await RelayAsync(app);
        Assert.Equal(2, (await MarksAsync()).Count(static mark => mark == 0));
    }

    [Fact, Trait("Run", "Full")]
    public async Task ReceiptOfAVanishedRow_ExpiresAfter30Days()
    {
        OutboxApp app = await StartAsync();
        await using PostOffice db = Open();
        await SaveAsync(db, app, "a");
        await app.CreateRelay(() => Open()).RunOnceAsync(isPoll: false, default);
        await db.Database.ExecuteSqlAsync($"DELETE FROM paxtor_outbox");
        await Cluster.AdvanceAsync(TimeSpan.FromDays(29));
        await RelayAsync(app);
        Assert.Equal(1, await app.CountReceiptsAsync());
        await Cluster.AdvanceAsync(TimeSpan.FromDays(2));
        await RelayAsync(app);
        Assert.Equal(0, await app.CountReceiptsAsync());
    }

    [Fact, Trait("Run", "Full")]
    public async Task MissingTable_IsLogged_AndAPollFindsTheRowsOfAnotherNode()
    {
        OutboxApp app = Build(s => s.AddJobOutbox(_ => Open()));
        await app.Host.StartAsync();
        await app.Log.UntilAsync("that a migration has created the table");
        await CreateAsync();
        await using PostOffice db = Open();
        PaxtorNode other = await Cluster.StartNodeAsync();
        db.Enqueue(other.GetJobQueue<Mail>("mail"), new Mail("polled"));
        await db.SaveChangesAsync();
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Equal("polled", (await app.NextAsync()).Text);
    }

    [Fact, Trait("Run", "Full")]
    public async Task IdlePoll_LogsNothing()
    {
        OutboxApp app = await StartAsync();
        TestLog log = new();
        DbContextOptionsBuilder<PostOffice> options = new();
        Use(options.UseLoggerFactory(log), "main");
        await app.CreateRelay(() => new PostOffice(options.Options)).RunOnceAsync(isPoll: true, default);
        Assert.Empty(log.Lines);
        Assert.False(app.Log.Has("job outbox"), app.Log.ToString());
    }

    [Fact, Trait("Run", "Full")]
    public async Task Attempt_ContinuesTheTraceOfEnqueue()
    {
        OutboxApp app = await StartAsync();
        using Activity request = new Activity("request").Start();
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Paxtor",
            Sample = (ref span) =>
                span.Parent.TraceId == request.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
        };
        ActivitySource.AddActivityListener(listener);
        await using PostOffice db = Open();
        db.Enqueue(app.Queue, new Mail("traced"));
        Assert.Same(request, Activity.Current);
        request.Stop();
        await db.SaveChangesAsync();
        await RelayAsync(app);
        Assert.Equal(request.TraceId, (await app.NextAsync()).Trace);
    }

    [Fact, Trait("Run", "Full")]
    public async Task StaleAttempt_CanNeitherSaveNorEnqueue()
    {
        OutboxApp app = await StartAsync();
        await app.Queue.EnqueueAsync(new Mail("fails once"));
        JobAttempt stale = (await app.NextAsync()).Attempt;
        JobAttempt current = (await app.NextAsync()).Attempt;
        await using PostOffice late = Open();
        Note note = late.Add(new Note()).Entity;
        await late.SaveChangesAsync(stale.Token);
        await using PostOffice next = Open();
        (await next.Set<Note>().SingleAsync()).Text = "next";
        await next.SaveChangesAsync(current.Token);

        note.Text = "late";
        late.Enqueue(app.Queue, new Mail("late"));
        await Assert.ThrowsAsync<StaleTokenException>(() => late.SaveChangesAsync(stale.Token));
        Assert.Empty(await MarksAsync());
    }

    /// <summary>Sets one of the test's databases.</summary>
    protected abstract void Use(DbContextOptionsBuilder options, string database);

    protected PostOffice Open(IInterceptor? interceptor = null, string database = "main")
    {
        DbContextOptionsBuilder<PostOffice> options = new();
        Use(options, database);
        if (interceptor is not null)
            options.AddInterceptors(interceptor);
        return new PostOffice(options.UseFences().Options);
    }

    private protected static Task SaveAsync(PostOffice db, OutboxApp app, params string[] texts)
    {
        foreach (string text in texts)
            db.Enqueue(app.Queue, new Mail(text), OutboxApp.InOrder);
        return db.SaveChangesAsync();
    }

    private protected async Task SaveAsync(OutboxApp app, params string[] texts)
    {
        await using PostOffice db = Open();
        await SaveAsync(db, app, texts);
    }

    private protected OutboxApp Build(Action<IServiceCollection> configure, bool relays = true)
    {
        OutboxApp app = new(Cluster, configure, relays);
        apps.Add(app);
        return app;
    }

    private protected async Task<OutboxApp> StartAsync(bool relays = false)
    {
        await CreateAsync();
        OutboxApp app = Build(s => s.AddJobOutbox(_ => Open()), relays);
        app.Get<OutboxService>().PollInterval = TimeSpan.FromDays(1);
        await app.Host.StartAsync();
        return app;
    }

    private protected async Task RelayAsync(OutboxApp app, string database = "main")
    {
        OutboxRelay relay = app.CreateRelay(() => Open(database: database));
        using CancellationTokenSource limit = new(Wait.Limit);
        bool hasMore = true;
        while (hasMore)
            hasMore = await relay.RunOnceAsync(isPoll: true, limit.Token);
    }

    private async Task CreateAsync(string database = "main")
    {
        await using PostOffice db = Open(database: database);
        await db.Database.EnsureCreatedAsync();
    }

    private async Task<List<long>> MarksAsync()
    {
        await using PostOffice db = Open();
        return await db.Database.SqlQuery<long>($"SELECT relayed FROM paxtor_outbox").ToListAsync();
    }

    /// <summary>Reports a timeout after the first commit has succeeded.</summary>
    private sealed class LostAnswer(Func<Task> meanwhile) : DbTransactionInterceptor
    {
        private bool isLost;

        public override async Task TransactionCommittedAsync(
            DbTransaction transaction,
            TransactionEndEventData eventData,
            CancellationToken cancellationToken = default
        )
        {
            if (isLost)
                return;
            isLost = true;
            await meanwhile();
            throw new TimeoutException();
        }
    }

    /// <summary>Pauses at one opening or closing of a connection. Unless it resumes, all fails from there.</summary>
    private sealed class Interruption(int step, bool resumes, Func<Task> meanwhile) : DbConnectionInterceptor
    {
        private int steps;

        public bool HasHappened => steps >= step;

        public override Task ConnectionOpenedAsync(
            DbConnection connection,
            ConnectionEndEventData eventData,
            CancellationToken cancellationToken = default
        ) => StepAsync();

        public override Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData) =>
            StepAsync();

        private async Task StepAsync()
        {
            steps++;
            if (steps == step)
                await meanwhile();
            if (HasHappened && !resumes)
                throw new IOException("The relay has crashed.");
        }
    }
}
