using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests a database that loses commits, among them the grant of a lock that is still held.</summary>
public abstract class HistoryTests : IAsyncDisposable
{
    private readonly EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
    private readonly LockOracle oracle = new();
    private readonly Stack<IDisposable> parts = [];
    private LockHandle? former;

    protected HistoryTests()
    {
        Server = Own(new PostgreSqlServer());
        Link = Own(new FaultyLink(Server.Port));
    }

    /// <summary>The server that nodes begin with.</summary>
    protected PostgreSqlServer Server { get; }

    /// <summary>How the owner reaches the server.</summary>
    private FaultyLink Link { get; }

    /// <summary>The session outlasts the test, so it cannot end by expiring.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task OwnerThatReconnects_LosesItsLockAtOnce_AndNothingIsGranted()
    {
        static void Lasting(PaxtorOptions options) => options.SessionTimeToLive = TimeSpan.FromMinutes(10);
        PaxtorNode owner = await nodes.StartAsync("owner", Link.ConnectionString, Lasting);
        await owner.UntilSessionAsync();
        await SnapshotAsync();
        LockHandle held = await HoldAsync(owner);
        PostgreSqlServer next = await RollBackAsync();
        Link.Redirect(next.Port);
        await Wait.UntilAsync(() => held.Lost.IsCancellationRequested, () => $"the loss: {owner.Status}");

        PaxtorNode fresh = await nodes.StartAsync("fresh", next.ConnectionString, Lasting);
        await Wait.UntilAsync(() => fresh.Status.Problem is not null || fresh.Status.SessionValid);
        await Assert.ThrowsAsync<TimeoutException>(() => fresh.Locks.AcquireAsync("k", TimeSpan.FromSeconds(1)));
        Assert.False(owner.Status.SessionValid || fresh.Status.SessionValid);
    }

    /// <summary>No node that knows the lost commits reaches the server, and the fresh node has the shorter TTL.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public Task OwnerCutOff_AndOnlyAFreshNodeConnects() => CutOffOwnerAsync();

    /// <summary>The snapshot has no lease at all.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task OwnerCutOff_WhoseSessionIsLostToo()
    {
        PaxtorOptions first = new PaxtorOptions { Name = "first@127.0.0.1" }.UsePostgreSql(Server.ConnectionString);
        await using (PaxtorNode node = await PaxtorNode.StartAsync(first))
            await node.PairAsync("k");
        await SnapshotAsync();
        await HoldAsync(await nodes.StartAsync("owner", Link.ConnectionString, Deadlines.Expiring));
        Link.Swallow();
        PostgreSqlServer next = await RollBackAsync();
        await TakeAsync(await nodes.StartAsync("fresh", next.ConnectionString, Deadlines.Expiring));
    }

    /// <summary>A node whose session the snapshot has, and which has seen nothing since, is the first to connect.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task OwnerCutOff_AndOnlyANodeThatMissedTheLostCommitsConnects()
    {
        FaultyLink other = Own(new FaultyLink(Server.Port));
        PaxtorNode owner = await nodes.StartAsync("owner", Link.ConnectionString, Lives(12));
        PaxtorNode behind = await nodes.StartAsync("behind", other.ConnectionString, Lives(20));
        await Task.WhenAll(owner.UntilSessionAsync(), behind.UntilSessionAsync());
        other.Refuse();
        await SnapshotAsync();
        await HoldAsync(owner);
        Link.Swallow();
        other.Redirect((await RollBackAsync()).Port);
        other.Heal();
        await TakeAsync(behind);
    }

    /// <summary>The second time, the nodes find what they have already repaired once.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task UnderLoad_Twice()
    {
        await using Workload load = new() { LosesCommits = true };
        await load.StartAsync(
            [Link.ConnectionString, Link.ConnectionString, Link.ConnectionString],
            Deadlines.Expiring
        );
        await SnapshotAsync();
        for (int i = 0; i < (CanRepeat ? 2 : 1); i++)
        {
            await load.ProgressAsync();
            string?[] sessions = [.. load.Nodes.Select(static n => n.Status.SessionId)];
            Link.Redirect((await RollBackAsync()).Port);
            await Wait.UntilAsync(() => load.Nodes.All(n => n.Status.SessionId is { } id && !sessions.Contains(id)));
        }

        await load.CheckAsync();
    }

    /// <summary>Whether the same snapshot can be restored again.</summary>
    protected virtual bool CanRepeat => false;

    /// <summary>
    /// Whether only a node that has seen the lost commits can tell the loss from a restart. While all those nodes are cut
    /// off, tokens still grow, but the lock is free before its owner has given it up.
    /// </summary>
    protected virtual bool LooksLikeARestart => false;

    public async ValueTask DisposeAsync()
    {
        await nodes.DisposeAsync();
        foreach (IDisposable part in parts)
            part.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Keeps the present state of the database.</summary>
    protected abstract Task SnapshotAsync();

    /// <summary>Goes back to the snapshot, and returns the server that has it. No other server runs then.</summary>
    protected abstract Task<PostgreSqlServer> RollBackAsync();

    protected T Own<T>(T part)
        where T : IDisposable
    {
        parts.Push(part);
        return part;
    }

    protected async Task CutOffOwnerAsync(int times = 1)
    {
        PaxtorNode owner = await nodes.StartAsync("owner", Link.ConnectionString, Lives(12));
        await owner.UntilSessionAsync();
        await SnapshotAsync();
        for (int i = 0; i < times; i++)
        {
            await HoldAsync(owner);
            Link.Swallow();
            PostgreSqlServer next = await RollBackAsync();
            PaxtorNode fresh = await nodes.StartAsync($"fresh{i}", next.ConnectionString, Lives(6));
            await TakeAsync(fresh);
            await fresh.DisposeAsync();
            Link.Redirect(next.Port);
            Link.Heal();
            await TakeAsync(owner);
        }
    }

    private static Action<PaxtorOptions> Lives(int seconds) =>
        options =>
        {
            options.SessionTimeToLive = TimeSpan.FromSeconds(seconds);
            options.SessionRenewal = TimeSpan.FromMilliseconds(500);
        };

    /// <summary>Takes the lock, with a token that is well above the revision of the snapshot.</summary>
    private async Task<LockHandle> HoldAsync(PaxtorNode owner)
    {
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => owner.PairAsync(i)));
        LockHandle held = await owner.Locks.AcquireAsync("k", Wait.Limit);
        oracle.Granted(held);
        return former = held;
    }

    private async Task TakeAsync(PaxtorNode node)
    {
        if (LooksLikeARestart)
            await Wait.UntilAsync(() => !former!.IsHeld);
        await using LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        oracle.Granted(held);
    }
}

/// <summary>An asynchronous standby is promoted, after it has been cut off from its primary.</summary>
[Trait("Run", "Full")]
public sealed class PromotedStandbyTests : HistoryTests
{
    private PostgreSqlServer? standby;

    [Fact]
    public Task OwnerCutOff_GivesNeitherTwoOwnersNorASmallerToken() => CutOffOwnerAsync();

    protected override async Task SnapshotAsync()
    {
        using FaultyLink replication = new(Server.Port);
        standby = Own(Server.StartStandby(replication.Port));
        await standby.CatchUpAsync(Server);
    }

    protected override async Task<PostgreSqlServer> RollBackAsync()
    {
        Server.Kill();
        await standby!.PromoteAsync();
        return standby!;
    }
}

/// <summary>A dump is restored into a new server.</summary>
public sealed class DumpIntoNewServerTests : HistoryTests
{
    private readonly Queue<PostgreSqlServer> restored = [];
    private PostgreSqlServer? current;

    protected override bool CanRepeat => true;

    protected override Task SnapshotAsync()
    {
        string dump = Server.Dump();
        for (int i = 0; i < 2; i++)
        {
            PostgreSqlServer next = Own(PostgreSqlServer.Unrelated());
            next.Restore(dump);
            restored.Enqueue(next);
        }

        return Task.CompletedTask;
    }

    protected override Task<PostgreSqlServer> RollBackAsync()
    {
        (current ?? Server).Kill();
        return Task.FromResult(current = restored.Dequeue());
    }
}

/// <summary>A dump is restored over the tables that running nodes use.</summary>
public sealed class DumpIntoSameDatabaseTests : HistoryTests
{
    private string dump = "";

    protected override bool CanRepeat => true;

    [Fact]
    [Trait("Run", "Long")]
    public Task OwnerCutOff_AndTheSameDumpIsRestoredTwice() => CutOffOwnerAsync(times: 2);

    protected override Task SnapshotAsync()
    {
        dump = Server.Dump();
        return Task.CompletedTask;
    }

    protected override Task<PostgreSqlServer> RollBackAsync()
    {
        Server.Restore(dump);
        return Task.FromResult(Server);
    }
}

/// <summary>
/// A copy of the data directory is started, as from a snapshot of the disk. It has the same system identifier, timeline
/// and tables as the original.
/// </summary>
public sealed class CopiedDataDirectoryTests : HistoryTests
{
    private readonly Queue<PostgreSqlServer> copies = [];
    private PostgreSqlServer? current;

    protected override bool LooksLikeARestart => true;

    protected override bool CanRepeat => true;

    protected override Task SnapshotAsync()
    {
        for (int i = 0; i < 2; i++)
        {
            PostgreSqlServer copy = Own(PostgreSqlServer.CopyOf(Server.Port));
            copy.Kill();
            copies.Enqueue(copy);
        }

        return Task.CompletedTask;
    }

    protected override Task<PostgreSqlServer> RollBackAsync()
    {
        (current ?? Server).Kill();
        current = copies.Dequeue();
        current.Start();
        return Task.FromResult(current);
    }
}
