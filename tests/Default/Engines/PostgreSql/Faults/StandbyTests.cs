using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests a primary with a standby.</summary>
[Trait("Run", "Full")]
public sealed class StandbyTests : IDisposable
{
    private readonly PostgreSqlServer primary = new();

    public void Dispose() => primary.Dispose();

    [Fact]
    [Trait("Run", "Long")]
    public async Task Standby_IsRefused_AndAListOfHostsFindsThePrimary()
    {
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode owner = await nodes.StartAsync("owner", primary.ConnectionString);
        LockHandle held = await owner.Locks.AcquireAsync("k", Wait.Limit);
        using PostgreSqlServer standby = primary.StartStandby();

        PaxtorNode wrong = await nodes.StartAsync("wrong", standby.ConnectionString);
        await wrong.UntilProblemAsync("standby");
        Assert.False(wrong.Status.HasQuorum || wrong.Status.SessionValid);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => wrong.Locks.WhereIsAsync("k"));

        PaxtorNode listed = await nodes.StartAsync("listed", Both(standby, primary));
        Assert.True(await listed.PairAsync("another") > held.Token);
        Assert.Equal(held.Pid, await Wait.ForQuorumAsync(() => listed.Locks.WhereIsAsync("k")));
        Assert.True(held.IsHeld);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task SynchronousStandby_PromotedUnderLoad_HasEachAcknowledgedWrite()
    {
        using PostgreSqlServer standby = primary.StartStandby();
        await primary.SetAsync("synchronous_standby_names", "*");
        await primary.SetAsync("synchronous_commit", "local");
        string both = Both(primary, standby);
        await using Workload load = new();
        await load.StartAsync([both, both, both], Deadlines.Expiring);
        primary.Kill();
        await standby.PromoteAsync();
        await load.UntilLostAsync(load.Kept);
        await load.CheckAsync();
    }

    /// <summary>PostgreSQL reports success when a statement is cancelled that only waits for its standby.</summary>
    [Theory]
    [InlineData("cancel")]
    [InlineData("terminate")]
    public async Task WaitForAMissingSynchronousStandby_ThatIsInterrupted_AcknowledgesNothing(string how)
    {
        await primary.ExecuteAsync("ALTER ROLE postgres SET client_min_messages = error");
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await nodes.StartAsync("a", primary.ConnectionString);
        await node.PairAsync("k");
        await primary.LoseStandbyAsync();
        string interrupt = $"SELECT pg_{how}_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

        Task<LockHandle> request = node.Locks.AcquireAsync("k");
        Task<bool> write = new WriteOracle().WriteAsync(node);
        for (int i = 0; i < 5 || !write.IsCompleted; i++)
            await Wait.UntilAsync(async () => request.IsCompleted || await primary.ExecuteAsync(interrupt) is true);
        Assert.False(await write, "A write was acknowledged that no standby has.");
        Assert.False(request.IsCompleted, "A lock was granted that no standby has.");
        await primary.SetAsync("synchronous_standby_names", "");
        Assert.True((await request.WaitAsync(Wait.Limit)).IsHeld);
    }

    private static string Both(PostgreSqlServer first, PostgreSqlServer second) =>
        $"Host=127.0.0.1:{first.Port},127.0.0.1:{second.Port};Username=postgres;Database=postgres";
}
