using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Coordination;
using Paxtor.JobQueues;
using Paxtor.Testing;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

/// <summary>An outbox in each tenant's database, on each kind of database.</summary>
public abstract class TenantOutboxTests : IAsyncDisposable
{
    protected const string Password = "hunter2";
    protected const string NotListed = "which this node does not relay";

    private readonly List<OutboxApp> apps = [];

    protected TestCluster Cluster { get; } = new();

    /// <summary>What the application lists. A tenant "a/1" is in the database "a".</summary>
    protected string[] Catalog { get; set; } = [];

    protected ConcurrentDictionary<string, IInterceptor> Interceptors { get; } = new();

    public virtual async ValueTask DisposeAsync()
    {
        foreach (OutboxApp app in apps)
            await app.DisposeAsync();
        await Cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task DatabaseThatNoCallServes_IsReportedByName_Once()
    {
        await CreateAsync("main", "acme");
        OutboxApp app = await StartAsync(static s => s.AddJobOutbox<PostOffice>());
        await SaveAsync(app, "acme");
        await app.Log.UntilAsync(NotListed);
        await SaveAsync(app, "acme");
        await SaveAsync(app, "main");
        Assert.Equal("main", (await app.NextAsync()).Text);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        string warning = Assert.Single(app.Log.Lines, static line =>
            line.Contains(NotListed, StringComparison.Ordinal)
        );
        Assert.StartsWith("Warning", warning, StringComparison.Ordinal);
        Assert.Contains("acme", warning, StringComparison.Ordinal);
        Assert.False(app.Log.Has(Password));
    }

    [Fact, Trait("Run", "Full")]
    public async Task OneCallPerDatabase_RelaysEach_AndNamesTheOneThatFails()
    {
        await CreateAsync("a", "b");
        string[] databases = ["unmigrated", "a", "b"];
        OutboxApp app = await StartAsync(s => Array.ForEach(databases, name => s.AddJobOutbox(_ => Open(name))));
        await SaveAsync(app, "b");
        Assert.Equal("b", (await app.NextAsync()).Text);
        await SaveAsync(app, "a");
        Assert.Equal("a", (await app.NextAsync()).Text);
        await app.Log.UntilAsync("cannot be used");
        string error = Assert.Single(app.Log.Lines, static line =>
            line.Contains("job outbox", StringComparison.Ordinal)
        );
        Assert.Matches("unmigrated.* cannot be used", error);
    }

    [Fact, Trait("Run", "Full")]
    public async Task Polls_DoNotSearchForOtherDatabasesReceipts_AndDeleteTheirOwnTogether()
    {
        string[] databases = [.. Enumerable.Range(0, 6).Select(static i => $"t{i}")];
        await CreateAsync([.. databases, "idle"]);
        OutboxApp app = Build(static s => s.AddJobOutbox<PostOffice>(), relays: false);
        await app.Host.StartAsync();
        OutboxTarget[] targets = [.. OutboxTarget.AllOf(app.Host.Services)];
        OutboxRelay[] relays = [.. databases.Select(RelayOf)];
        OutboxRelay idle = RelayOf("idle");
        await PollAsync([.. relays, idle]);
        foreach (string database in databases)
            await SaveAsync(app, database);
        foreach (OutboxRelay relay in relays)
            await relay.RunOnceAsync(isPoll: false, default);
        Assert.Equal(6, await app.CountReceiptsAsync());

        Openings statements = new();
        Interceptors["idle"] = statements;
        await PollAsync(idle);
        Assert.Equal(2, statements.Count); // For waiting rows, and for old ones.

        long start = Cluster.Time.GetTimestamp();
        await PollAsync(relays);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        await PollAsync(idle);
        Assert.Equal(0, await app.CountReceiptsAsync());
        Transaction read = Transaction.Of(Operation.Get(new QueueKeys("mail").Relayed));
        TransactionResult result = await ((JobQueue)app.Queue).Queues.RunAsync(n => n.Store.CommitAsync(read), default);
        double periods = Cluster.Time.GetElapsedTime(start) / TimeSpan.FromSeconds(4);
        Assert.InRange(result.Results[0].First!.Version, 1, 1 + (long)periods);

        OutboxRelay RelayOf(string database) => new(OutboxDatabase.Of(app.Host.Services, _ => Open(database)), targets);

        static async Task PollAsync(params OutboxRelay[] some)
        {
            foreach (OutboxRelay relay in some)
                await relay.RunOnceAsync(isPoll: true, default);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TenantThatSignsUp_IsRelayedWithoutAPoll(bool inTransaction)
    {
        await CreateAsync("old");
        Catalog = ["old"];
        await SaveAndCrashAsync("old");
        OutboxApp app = await StartAsync(AddTenants);
        Assert.Equal("old", (await app.NextAsync()).Text);

        await CreateAsync("new");
        Catalog = ["old", "new"];
        await using PostOffice db = Open("new");
        await using IDbContextTransaction? transaction = inTransaction
            ? await db.Database.BeginTransactionAsync()
            : null;
        db.Enqueue(app.Queue, new Mail("new"));
        await db.SaveChangesAsync();
        await UntilAsync(app, new OutboxCounts(Relayed: 2, Failing: 0, Unlisted: 0));
        if (transaction is not null)
            await transaction.CommitAsync();
        Assert.Equal("new", (await app.NextAsync()).Text);
        Assert.False(app.Log.Has("job outbox"), app.Log.ToString());
    }

    [Fact, Trait("Run", "Full")]
    public async Task TenantThatSavesBeforeItIsListed_IsReported_AndThenRelayedWithoutAPoll()
    {
        await CreateAsync("early");
        OutboxApp app = await StartAsync(AddTenants);
        await SaveAsync(app, "early");
        await UntilAsync(app, new OutboxCounts(Relayed: 0, Failing: 0, Unlisted: 1));
        Assert.Matches($"early.*{NotListed}", app.Log.ToString());
        Catalog = ["early"];
        Assert.Equal("early", (await app.NextAsync()).Text);
        await UntilAsync(app, new OutboxCounts(Relayed: 1, Failing: 0, Unlisted: 0));
        Assert.True(app.Log.Has("is now listed"));
    }

    [Fact, Trait("Run", "Full")]
    public async Task NewTenantOfACrashedNode_IsRelayedOnce_BySeveralOthers()
    {
        await CreateAsync("a", "b");
        Catalog = ["a"];
        OutboxApp app = await StartAsync(AddTenants, polls: true);
        OutboxApp other = await StartAsync(
            s => AddTenants(s.Configure<JobQueueOptions>("mail", static o => o.Workers = 0)),
            polls: true
        );
        await UntilAsync(app, new OutboxCounts(Relayed: 1, Failing: 0, Unlisted: 0));
        await SaveAndCrashAsync("b");
        Catalog = ["a", "b"];
        await AdvanceUntilAsync(() => CountsOf(app).Relayed == 2 && CountsOf(other).Relayed == 2);
        Assert.Equal("b", (await app.NextAsync()).Text);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Empty(await app.DrainAsync());
    }

    [Fact, Trait("Run", "Full")]
    public async Task TenantsThatShareADatabase_HaveOneRelay_UntilTheLastIsRemoved()
    {
        await CreateAsync("shared");
        Catalog = [.. Enumerable.Range(0, 50).Select(static i => $"shared/{i}")];
        OutboxApp app = await StartAsync(AddTenants, polls: true);
        await UntilAsync(app, new OutboxCounts(Relayed: 1, Failing: 0, Unlisted: 0));
        await SaveAsync(app, "shared/49");
        Assert.Equal("shared/49", (await app.NextAsync()).Text);

        Catalog = [];
        await AdvanceUntilAsync(() => CountsOf(app).Relayed == 0);
        await app.Log.UntilAsync("no longer listed");
        await SaveAsync(app, "shared/1");
        await UntilAsync(app, new OutboxCounts(Relayed: 0, Failing: 0, Unlisted: 1));
        Assert.Empty(await app.DrainAsync());
        Catalog = ["shared/1"];
        Assert.Equal("shared/1", (await app.NextAsync()).Text);
    }

    [Fact, Trait("Run", "Full")]
    public async Task UnmigratedAndHangingDatabases_DelayNoOther()
    {
        await CreateAsync("good");
        await SaveAndCrashAsync("good");
        Interceptors["hanging"] = new Openings(new TaskCompletionSource().Task);
        Catalog = ["hanging", "unmigrated", "good"];
        OutboxApp app = await StartAsync(AddTenants);
        Assert.Equal("good", (await app.NextAsync()).Text);
        await UntilAsync(app, new OutboxCounts(Relayed: 2, Failing: 1, Unlisted: 0));
        Assert.Matches("unmigrated.* cannot be used", app.Log.ToString());
        Assert.False(app.Log.Has(Password));
        await app.Host.StopAsync().WaitAsync(Wait.Limit);
    }

    private protected static OutboxCounts CountsOf(OutboxApp app) => app.Get<OutboxService>().Count();

    private protected static Task UntilAsync(OutboxApp app, OutboxCounts expected) =>
        Wait.UntilAsync(() => CountsOf(app) == expected, () => $"{expected}, but there are {CountsOf(app)}\n{app.Log}");

    /// <summary>Skips from one listing to the next.</summary>
    protected Task AdvanceUntilAsync(Func<bool> holds) =>
        Wait.UntilAsync(async () =>
        {
            await Cluster.AdvanceAsync(TimeSpan.FromSeconds(10));
            return holds();
        });

    protected void AddTenants(IServiceCollection services) =>
        services.AddJobOutbox((_, _) => Task.FromResult<IEnumerable<string>>(Catalog), Resolve);

    protected abstract void Use(DbContextOptionsBuilder options, string database);

    protected PostOffice Open(string tenant)
    {
        DbContextOptionsBuilder<PostOffice> options = new();
        Configure(options, tenant);
        return new PostOffice(options.Options);
    }

    protected virtual async Task CreateAsync(params string[] databases)
    {
        foreach (string database in databases)
        {
            await using PostOffice db = Open(database);
            await db.Database.EnsureCreatedAsync();
        }
    }

    /// <summary>Enqueues the tenant's name, as a request would.</summary>
    private protected static async Task SaveAsync(OutboxApp app, string tenant)
    {
        await using AsyncServiceScope scope = app.Host.Services.CreateAsyncScope();
        PostOffice db = Resolve(scope.ServiceProvider, tenant);
        db.Enqueue(app.Queue, new Mail(tenant));
        await db.SaveChangesAsync();
    }

    /// <summary>Leaves a row that no relay is told of, as a node that crashes after its commit.</summary>
    private protected async Task SaveAndCrashAsync(params string[] tenants)
    {
        await using PaxtorNode node = await Cluster.StartNodeAsync();
        foreach (string tenant in tenants)
        {
            await using PostOffice db = Open(tenant);
            db.Enqueue(node.GetJobQueue<Mail>("mail"), new Mail(tenant));
            await db.SaveChangesAsync();
        }
    }

    /// <summary>Starts an application whose scoped service picks the database. By default, it polls once.</summary>
    private protected async Task<OutboxApp> StartAsync(Action<IServiceCollection> addOutbox, bool polls = false)
    {
        OutboxApp app = Build(addOutbox, relays: true);
        if (!polls)
            app.Get<OutboxService>().PollInterval = TimeSpan.FromDays(1);
        await app.Host.StartAsync();
        return app;
    }

    protected static PostOffice Resolve(IServiceProvider scope, string tenant)
    {
        scope.GetRequiredService<CurrentTenant>().Name = tenant;
        return scope.GetRequiredService<PostOffice>();
    }

    private OutboxApp Build(Action<IServiceCollection> addOutbox, bool relays)
    {
        OutboxApp app = new(Cluster, AddServices, relays);
        apps.Add(app);
        return app;

        void AddServices(IServiceCollection services)
        {
            services.AddScoped<CurrentTenant>();
            services.AddDbContext<PostOffice>((s, o) => Configure(o, s.GetRequiredService<CurrentTenant>().Name));
            addOutbox(services);
        }
    }

    private void Configure(DbContextOptionsBuilder options, string tenant)
    {
        string database = tenant.Split('/')[0];
        Use(options, database);
        if (Interceptors.TryGetValue(database, out IInterceptor? interceptor))
            options.AddInterceptors(interceptor);
    }

    /// <summary>Counts the attempts to open a connection, and makes them wait for a task.</summary>
    protected sealed class Openings(Task? reachable = null) : DbConnectionInterceptor
    {
        private int count;

        public int Count => Volatile.Read(ref count);

        public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection,
            ConnectionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default
        )
        {
            Interlocked.Increment(ref count);
            if (reachable is not null)
                await reachable.WaitAsync(cancellationToken);
            return result;
        }
    }

    private sealed class CurrentTenant
    {
        public string Name { get; set; } = "main";
    }
}
