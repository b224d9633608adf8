using Microsoft.Playwright;
using Warehouse;

namespace Paxtor.Dashboard.Tests;

/// <summary>An operator acts on the page, and each action asks first.</summary>
[Collection(nameof(Site))]
public sealed class ActionTests(Site site)
{
    [Fact]
    public async Task ReleasedLock_IsLostForItsOwner()
    {
        await using LockHandle handle = await site.Shop["web2"].Locks.AcquireAsync("orders/stuck");
        await site.VisitAsync("locks?search=stuck", async page =>
        {
            await page.GetByRole(AriaRole.Row).Filter(new() { HasText = "orders/stuck" }).ClickAsync();
            await DoAsync(page, "Release", isConfirmed: false);
            Assert.True(handle.IsHeld);
            await DoAsync(page, "Release");
            await UntilAsync(handle.Lost);
            await Assertions
                .Expect(page.GetByText("No locks held").Or(page.GetByText("No matches")))
                .ToBeVisibleAsync();
        });
    }

    [Fact]
    public async Task EndedProcess_StartsAnewAtItsNextUse()
    {
        ICart cart = site.Shop.Web.Names.Get<ICart>("hedy");
        Assert.Equal(2, await cart.AddAsync(2));
        await site.VisitAsync("names?search=hedy", async page =>
        {
            await page.GetByRole(AriaRole.Row).Filter(new() { HasText = "hedy" }).ClickAsync();
            await DoAsync(page, "Stop", isConfirmed: false);
            Assert.Equal(3, await cart.AddAsync(1));
            await DoAsync(page, "Stop");
            await Assertions.Expect(page.GetByText("No matches")).ToBeVisibleAsync();
            Assert.Equal(1, await cart.AddAsync(1));
        });
    }

    [Fact]
    public Task NamesOfANode_MoveBeforeItsMaintenance() => site.VisitAsync("overview", async page =>
        {
            INames names = site.Shop.Web.Names;
            for (int i = 0; i < 12; i++)
                await names.Get<IOrder>($"moving-{i}").WhereAsync();
            string node = await names.Get<IOrder>("moving-0").WhereAsync();
            ILocator row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = node.Split('@')[0] });
            await row.GetByRole(AriaRole.Link).First.ClickAsync();
            await DoAsync(page, "Move actors off", isConfirmed: false);
            Assert.Equal(node, await names.Get<IOrder>("moving-0").WhereAsync());
            await DoAsync(page, "Move actors off");
            for (int i = 0; i < 12; i++)
                Assert.NotEqual(node, await names.Get<IOrder>($"moving-{i}").WhereAsync());
            await Assertions.Expect(row).ToContainTextAsync("maintenance");
            await DoAsync(page, "Accept actors again");
            await Assertions.Expect(row).Not.ToContainTextAsync("maintenance");
        });

    [Fact]
    public async Task DrainedWorker_LeavesThePool()
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions { Name = "routes", Hosts = [new PoolHost("localhost") { Workers = 2 }] }
        );
        await site.VisitAsync("pools", async page =>
        {
            ILocator drain = page.GetByRole(AriaRole.Button, new() { Name = "Drain" });
            await Assertions.Expect(drain).ToHaveCountAsync(2);
            await AccessibilityTests.CheckAsync(page);
            await DoAsync(page, "Drain", within: page.GetByRole(AriaRole.Row).Filter(new() { Has = drain }).First);
            await Assertions.Expect(drain).ToHaveCountAsync(1);
            await pool.RunAsync(() => Routes.PlanAsync("van 1", 10));
        });
    }

    [Fact]
    public Task Viewer_SeesNoActions() =>
        site.VisitAsync(
            "locks?lock_=%22invoices%2F2026-12%22",
            async page =>
            {
                await Assertions.Expect(page.GetByText("3 waiting")).ToBeVisibleAsync();
                await Assertions.Expect(page.GetByText("read only")).ToBeVisibleAsync();
                // That of the details.
                await Assertions.Expect(page.GetByRole(AriaRole.Button)).ToHaveCountAsync(1);
                await Assertions.Expect(page.GetByRole(AriaRole.Button)).ToHaveAccessibleNameAsync("Close");
            },
            DashboardRole.Viewer
        );

    /// <summary>Clicks a button, and answers the question that it asks. Returns when the action is done.</summary>
    internal static async Task DoAsync(IPage page, string button, bool isConfirmed = true, ILocator? within = null)
    {
        await (within ?? page.GetByRole(AriaRole.Complementary))
            .GetByRole(AriaRole.Button, new() { Name = button, Exact = true })
            .ClickAsync();
        ILocator dialog = page.GetByRole(AriaRole.Dialog);
        await dialog
            .GetByRole(AriaRole.Button, new() { Name = isConfirmed ? button : "Cancel", Exact = true })
            .ClickAsync();
        await Assertions.Expect(dialog).ToBeHiddenAsync();
    }

    private static async Task UntilAsync(CancellationToken signal)
    {
        TaskCompletionSource done = new();
        await using (signal.Register(done.SetResult))
            await done.Task.WaitAsync(Wait.Limit);
    }
}
