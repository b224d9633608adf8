using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.Names;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class KeyViewsTests : IAsyncLifetime
{
    private static readonly RowQuery All = new(0, RowQuery.MaxRows);

    private readonly TestCluster cluster = new();
    private PaxtorNode node = null!;
    private KeyViews views = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        node = await cluster.StartNodeAsync("a@x");
        views = new KeyViews(node, TimeProvider.System);
    }

    public async ValueTask DisposeAsync()
    {
        views.Dispose();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task Window_HasTheRowsAsTheyAreNow_InTheOrderOfTheirNumbers()
    {
        LockHandle[] held = await Task.WhenAll(
            Enumerable.Range(1, 120).Select(i => node.Locks.AcquireAsync($"order-{i}"))
        );
        LockRows rows = await views.GetLocksAsync(new RowQuery(98, 4), Cancellation);
        Assert.Equal((120, 98), (rows.Total, rows.Offset));
        Assert.Equal(
            ["\"order-99\"", "\"order-100\"", "\"order-101\"", "\"order-102\""],
            rows.Rows.Select(static r => r.Key)
        );
        OwnerRow owner = Assert.Single(rows.Rows[0].Holders);
        Assert.Equal((held[98].Token, "a@x", "exclusive"), (owner.Token, owner.Node, owner.Mode));

        // The list may still have the locks, but their rows are read again.
        foreach (LockHandle handle in held)
            await handle.DisposeAsync();
        rows = await views.GetLocksAsync(new RowQuery(98, 4), Cancellation);
        Assert.All(rows.Rows, static r => Assert.Equal(0, r.HolderCount));
        await Wait.UntilAsync(() => views.Locks.Total == 0);
    }

    [Fact]
    public async Task Keys_AreShownAsTheirText()
    {
        LockKey[] keys = ["plain ~", "with \"quotes\"", "back\\slash", "Ünïcode", "", 42, ("order", 7), "tab\t"];
        await using LockHandle held = await node.Locks.AcquireAllAsync(keys);
        LockRows rows = await views.GetLocksAsync(All, Cancellation);
        Assert.Equal(
            keys.Select(static k => k.ToString()).Order(StringComparer.Ordinal),
            rows.Rows.Select(static r => r.Key).Order(StringComparer.Ordinal)
        );
        Assert.All(rows.Rows, static r => Assert.Equal(1, r.HolderCount));
    }

    [Fact]
    public async Task Deadlock_IsFound_AndItsLocksAreThoseThatWait()
    {
        PaxtorNode other = await cluster.StartNodeAsync("b@y");
        await using LockHandle free = await other.Locks.AcquireAsync("free");
        LockOwner[] owners = [node.Locks.CreateOwner(), other.Locks.CreateOwner()];
        TaskCompletionSource[] has = [new(), new()];
        async Task AcquireAsync(int index, string first, string second)
        {
            await owners[index].AcquireAsync(first);
            has[index].SetResult();
            await has[1 - index].Task;
            await owners[index].AcquireAsync(second);
        }

        // Two callers. Otherwise each request would also wait for the other one's lock of the same caller.
        Task[] waiting =
        [
            Task.Run(() => AcquireAsync(0, "x", "y"), Cancellation),
            Task.Run(() => AcquireAsync(1, "y", "x"), Cancellation),
        ];
        await Wait.UntilAsync(() => views.Deadlocks.Count > 0);
        DeadlockRow deadlock = Assert.Single(views.Deadlocks);
        Assert.Equal(["\"x\"", "\"y\""], deadlock.Members.Select(static m => m.WaitsFor).Order());
        Assert.Contains("same order", deadlock.Remedy, StringComparison.Ordinal);

        LockRows rows = await views.GetLocksAsync(All with { OnlyWaiting = true }, Cancellation);
        Assert.Equal(["\"x\"", "\"y\""], rows.Rows.Select(static r => r.Key));
        Assert.All(rows.Rows, static r => Assert.True(r is { IsDeadlocked: true, HolderCount: 1, WaiterCount: 1 }));
        Assert.Equal("\"y\"", Assert.Single(Assert.Single(rows.Rows[0].Waiters).Holds));
        rows = await views.GetLocksAsync(All with { Node = "b@y" }, Cancellation);
        Assert.Equal(["\"free\"", "\"y\""], rows.Rows.Select(static r => r.Key));
        rows = await views.GetLocksAsync(All with { Search = owners[1].Pid.ToString() }, Cancellation);
        Assert.Equal("\"y\"", Assert.Single(rows.Rows).Key);
        Assert.Equal((1, 2), (views.ByNode["a@x"].Locks, views.ByNode["b@y"].Locks));
        Assert.Equal((3, 2), (views.Locks.Total, views.Locks.Waiting));

        foreach (LockOwner owner in owners)
            await owner.DisposeAsync();
        foreach (Task wait in waiting)
            await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Wait.UntilAsync(() => views.Deadlocks.Count == 0 && views.Locks.Total == 1);
        Assert.Null(await views.GetLockAsync("\"x\"", Cancellation));
    }

    [Fact]
    public async Task Names_HaveTheirProcesses_AndWaitWithoutOne()
    {
        Pid pid = new("b@y", 1, 2);
        LeaseId lease = new(7);
        byte[] spec = new SpecRecord("Shop.Report", [], OnLost.Fence, 0).Encode();
        await node.OnStoreAsync(async store =>
        {
            await store.GrantLeaseAsync(lease, TimeSpan.FromHours(1));
            return await store.CommitAsync(
                Transaction.Of(
                    Operation.Put(NameKeys.Spec("lost"), spec),
                    Operation.Put(NameKeys.Spec("runs"), spec),
                    Operation.Put(
                        NameKeys.PermanentClaim("runs"),
                        new ClaimRecord(pid, "Shop.Report", 1, 3).Encode(),
                        lease
                    ),
                    Operation.Put(
                        NameKeys.TemporaryClaim("cart"),
                        new ClaimRecord(pid, "Shop.Cart", 1, 0).Encode(),
                        lease
                    )
                )
            );
        });
        try
        {
            await CheckNamesAsync(pid);
        }
        finally
        {
            // The cluster waits for the end of all leases.
            await node.OnStoreAsync(async store =>
            {
                await store.RevokeLeaseAsync(lease);
                return true;
            });
        }
    }

    private async Task CheckNamesAsync(Pid pid)
    {
        NameRows rows = await views.GetNamesAsync(All, Cancellation);
        Assert.Equal(
            [
                ("\"cart\"", "Shop.Cart", "b@y", 0, false),
                ("\"lost\"", "Shop.Report", null, 0, true),
                ("\"runs\"", "Shop.Report", "b@y", 3, true),
            ],
            rows.Rows.Select(static r => (r.Key, r.Class, r.Node, r.Restarts, r.IsPermanent))
        );
        Assert.True(rows.Rows[0].Token > 0);
        rows = await views.GetNamesAsync(All with { OnlyWaiting = true }, Cancellation);
        Assert.Equal("\"lost\"", Assert.Single(rows.Rows).Key);
        Assert.Equal((3, 1), (views.Names.Total, views.Names.Waiting));
        Assert.Equal(2, views.ByNode["b@y"].Names);
        Assert.Equal(pid.ToString(), (await views.GetNameAsync("\"cart\"", Cancellation))?.Pid);
        Assert.Null(await views.GetNameAsync("\"other\"", Cancellation));
    }

    [Fact]
    public async Task Lists_AreDropped_WhenTheyAreNotUsed()
    {
        using KeyViews idle = new(node, cluster.Time);
        await idle.GetLocksAsync(All, Cancellation);
        await cluster.AdvanceAsync(KeyViews.IdleTime / 2);
        Assert.Equal(0, idle.Locks.Total);
        await cluster.AdvanceAsync(KeyViews.IdleTime * 0.9);
        Assert.True(idle.IsOpen);
        await cluster.AdvanceAsync(KeyViews.IdleTime);
        Assert.False(idle.IsOpen);
        await idle.GetLocksAsync(All, Cancellation);
        Assert.True(idle.IsOpen);
    }
}
