using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>The standbys of a singleton wait by design, and need no attention.</summary>
[Collection(nameof(Site))]
public sealed class StandbyTests(Site site)
{
    [Fact]
    public async Task Standbys_AreNotAmber_ButAWaiterAmongThemIs()
    {
        // Each request has a caller of its own. Otherwise one would wait for itself, which is a deadlock.
        await using LockHandle owner = await Task.Run(() => site.Shop.Web.Locks.AcquireAsync("elected"));
        using CancellationTokenSource end = new();
        LockOptions standby = new() { IsStandby = true };
        List<Task> waits =
        [
            Task.Run(() => site.Shop["web2"].Locks.LockAsync("elected", standby, end.Token)),
            Task.Run(() => site.Shop["web3"].Locks.LockAsync("elected", standby, end.Token)),
        ];
        await site.VisitAsync("locks?search=elected&lock_=%22elected%22", async page =>
        {
            ILocator row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "elected" });
            await Assertions.Expect(row).ToContainTextAsync("2 standbys");
            await Assertions.Expect(page.GetByText("on standby for")).ToHaveCountAsync(2);
            await Assertions.Expect(row.Locator(".warn")).ToHaveCountAsync(0);
            await page.GetByLabel("with waiters").CheckAsync();
            await Assertions.Expect(page.GetByText("No matches")).ToBeVisibleAsync();

            waits.Add(Task.Run(() => site.Shop["web2"].Locks.AcquireAsync("elected", cancellationToken: end.Token)));
            await Assertions.Expect(row.Locator(".warn")).ToHaveTextAsync("1");
            await Assertions.Expect(page.GetByText("1 waiting, 2 standbys")).ToBeVisibleAsync();
        });
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waits));
    }
}
