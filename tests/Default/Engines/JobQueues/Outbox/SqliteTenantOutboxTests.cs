using System.Diagnostics.Metrics;
using Microsoft.EntityFrameworkCore;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

/// <summary>Also has the tests that do not depend on the database.</summary>
[Trait("Run", "Full")]
public sealed class SqliteTenantOutboxTests : TenantOutboxTests
{
    private readonly TempFolder folder = new();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        folder.Dispose();
    }

    [Theory]
    [InlineData("throws", "The catalog is down.")]
    [InlineData("hangs", "has not returned within 30 s")]
    [InlineData("null", "has returned null")]
    public async Task ListThatFails_IsLogged_AndThePreviousOneStaysInUse(string fault, string error)
    {
        await CreateAsync("a", "b");
        Catalog = ["a"];
        bool fails = false;
        OutboxApp app = await StartAsync(s => s.AddJobOutbox((_, _) => ListAsync(), Resolve), polls: true);
        await UntilAsync(app, new OutboxCounts(Relayed: 1, Failing: 0, Unlisted: 0));
        Volatile.Write(ref fails, true);
        await AdvanceUntilAsync(() => app.Log.Has(error));
        Assert.Equal(new OutboxCounts(Relayed: 1, Failing: 1, Unlisted: 0), CountsOf(app));
        await SaveAsync(app, "a");
        Assert.Equal("a", (await app.NextAsync()).Text);

        Catalog = ["a", "b"];
        Volatile.Write(ref fails, false);
        await AdvanceUntilAsync(() => CountsOf(app) == new OutboxCounts(Relayed: 2, Failing: 0, Unlisted: 0));

        Task<IEnumerable<string>> ListAsync() =>
            (Volatile.Read(ref fails) ? fault : null) switch
            {
                "throws" => throw new IOException(error),
                "hangs" => new TaskCompletionSource<IEnumerable<string>>().Task,
                "null" => Task.FromResult<IEnumerable<string>>(null!),
                _ => Task.FromResult<IEnumerable<string>>(Catalog),
            };
    }

    [Fact]
    public async Task EndlessList_IsCutOff()
    {
        IEnumerable<int> endless = Enumerable.InfiniteSequence(0, 1);
        OutboxApp app = await StartAsync(
            s => s.AddJobOutbox((_, _) => Task.FromResult(endless), (_, _) => Open("a")),
            polls: true
        );
        await app.Log.UntilAsync("more than 100000 tenants");
        await app.Host.StopAsync().WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task TenantWithoutAContext_IsLoggedByItsIndex_AndStopsNoOther()
    {
        await CreateAsync("good");
        await SaveAndCrashAsync("good");
        IEnumerable<string> tenants = [$"Password={Password}", "good"];
        OutboxApp app = await StartAsync(s =>
            s.AddJobOutbox(
                (_, _) => Task.FromResult(tenants),
                (_, t) => t == "good" ? Open(t) : throw new IOException()
            )
        );
        Assert.Equal("good", (await app.NextAsync()).Text);
        Assert.Equal(new OutboxCounts(Relayed: 1, Failing: 1, Unlisted: 0), CountsOf(app));
        Assert.True(app.Log.Has("the tenant at index 0"));
        Assert.False(app.Log.Has(Password));
    }

    [Fact]
    public async Task PollsThatHang_AreLimited_AndDoNotDelayASave()
    {
        await CreateAsync("busy");
        Openings hanging = new(new TaskCompletionSource().Task);
        Catalog = [.. Enumerable.Range(0, 20).Select(static i => $"hanging{i}")];
        foreach (string tenant in Catalog)
            Interceptors[tenant] = hanging;
        OutboxApp app = await StartAsync(AddTenants, polls: true);
        await Wait.UntilAsync(() => hanging.Count == 8);
        Catalog = [.. Catalog, "busy"];
        await AdvanceUntilAsync(() => CountsOf(app).Relayed == 21);
        await SaveAsync(app, "busy");
        Assert.Equal("busy", (await app.NextAsync()).Text);
        Assert.Equal(8, hanging.Count);
    }

    [Fact]
    public async Task DatabasesThatFailedAndHang_DoNotDelayThePollsOfOthers()
    {
        await CreateAsync("good");
        string[] failing = [.. Enumerable.Range(0, 10).Select(static i => $"unmigrated{i}")];
        Catalog = [.. failing, "good"];
        OutboxApp app = await StartAsync(AddTenants, polls: true);
        await UntilAsync(app, new OutboxCounts(Relayed: 1, Failing: 10, Unlisted: 0));
        Openings hanging = new(new TaskCompletionSource().Task);
        foreach (string tenant in failing)
            Interceptors[tenant] = hanging;
        await AdvanceUntilAsync(() => hanging.Count == 8);
        await SaveAndCrashAsync("good");
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Equal("good", (await app.NextAsync()).Text);
    }

    [Fact]
    public async Task SharedAddress_WithAConnectionInterceptor_IsReported()
    {
        await CreateAsync("shared");
        Interceptors["shared"] = new Openings();
        Catalog = ["shared/1", "shared/2"];
        OutboxApp app = await StartAsync(AddTenants);
        await app.Log.UntilAsync("connection interceptor selects a database or schema");
    }

    [Fact]
    [NeedsLinux("symbolic links")]
    public async Task SingleDatabaseUnderAnotherName_IsStillRelayedWithoutAPoll()
    {
        await CreateAsync("main");
        await SaveAndCrashAsync("main");
        OutboxApp app = await StartAsync(s => s.AddJobOutbox(_ => Open("main")));
        await app.NextAsync();
        File.CreateSymbolicLink(folder["alias"], folder["main"]);
        await SaveAsync(app, "alias");
        Assert.Equal("alias", (await app.NextAsync()).Text);
    }

    [Fact]
    public async Task Gauge_CountsTheUnlistedDatabase()
    {
        await CreateAsync("main", "acme");
        OutboxApp app = await StartAsync(static s => s.AddJobOutbox<PostOffice>());
        await SaveAsync(app, "acme");
        await app.Log.UntilAsync(NotListed);
        Dictionary<object, long> byState = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == "paxtor.outbox.databases")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => byState[tags[0].Value!] = value);
        listener.Start();
        listener.RecordObservableInstruments();
        Assert.InRange(byState["unlisted"], 1, long.MaxValue); // Other tests' hosts count too.
    }

    protected override void Use(DbContextOptionsBuilder options, string database) =>
        options.UseSqlite($"Data Source={folder[database]};Pooling=false");
}
