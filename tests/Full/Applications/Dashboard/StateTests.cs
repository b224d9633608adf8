using System.Text;
using Microsoft.Playwright;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Dashboard.Tests;

/// <summary>The page shows the state and reminders of an actor, to those who may read them and ask for it.</summary>
[Collection(nameof(Site))]
public sealed class StateTests(Site site)
{
    [Fact]
    public async Task State_IsReadOnDemand_AndStaysText()
    {
        const string Markup = "<img src=x onerror=alert(1)>";
        IWishList wishes = site.Shop.Web.Names.Get<IWishList>("hopper");
        await wishes.AddAsync(Markup);
        await site.VisitAsync("names?search=hopper", async page =>
        {
            int reads = 0;
            page.Request += (_, request) =>
                reads += request.Url.Contains("api/state", StringComparison.Ordinal) ? 1 : 0;
            await page.GetByRole(AriaRole.Row).Filter(new() { HasText = "hopper" }).ClickAsync();
            ILocator panel = page.GetByRole(AriaRole.Complementary);
            await ClickAsync(page, "Show state");
            await Assertions.Expect(panel).ToContainTextAsync($"\"Id\": {long.MaxValue},");
            await Assertions.Expect(panel).ToContainTextAsync("1 reminder");
            await Assertions
                .Expect(panel.GetByRole(AriaRole.Listitem))
                .ToContainTextAsync($"{Markup} is due in 30 days");
            await Assertions.Expect(panel.Locator("img")).ToHaveCountAsync(0);
            await wishes.AddAsync("a kite");
            await ClickAsync(page, "Refresh");
            await Assertions.Expect(panel.Locator("pre")).ToContainTextAsync("a kite");
            Assert.Equal(2, reads);
        });
    }

    [Fact]
    public async Task InactiveActor_IsFound_AndShownInPartIfItIsLarge()
    {
        LockKey key = ("wishes.v1", 1906);
        DateTimeOffset due = DateTimeOffset.UtcNow.AddYears(1);
        await StoreAsync(
            key,
            new StateRecord
            {
                Value = Encoding.UTF8.GetBytes($"[\"<b>{new string('x', 200_000)}\"]"),
                Reminders =
                [
                    .. Enumerable
                        .Range(1, 3_000)
                        .Select(i => new ReminderRecord($"r{i}", Schedule.At(due), due.ToUnixTimeMilliseconds() - i)),
                ],
            }
        );
        await site.VisitAsync(
            "names?search=1906",
            async page =>
            {
                await ClickAsync(page, "Find inactive actors");
                await page.GetByRole(AriaRole.Link, new() { Name = key.ToString() }).ClickAsync();
                ILocator panel = page.GetByRole(AriaRole.Complementary);
                await Assertions.Expect(panel).ToContainTextAsync("This actor is not active");
                await ClickAsync(page, "Show state");
                await Assertions.Expect(panel).ToContainTextAsync("The first 65,536 bytes.");
                await Assertions.Expect(panel.Locator("pre")).ToContainTextAsync("\"<b>xxx");
                await Assertions.Expect(panel).ToContainTextAsync("3,000 reminders");
                await Assertions.Expect(panel.GetByRole(AriaRole.Listitem)).ToHaveCountAsync(100);
                await Assertions.Expect(panel.GetByRole(AriaRole.Listitem).First).ToContainTextAsync("r3000");
                Assert.False(await panel.EvaluateAsync<bool>("panel => panel.scrollWidth > panel.clientWidth"));
                await AccessibilityTests.CheckAsync(page);
            },
            look: Look.Phone with
            {
                Colors = ColorScheme.Dark,
            }
        );
        Assert.Null(await site.Shop.Web.NameService.Public.HolderAsync(key, null, CancellationToken.None));
    }

    [Fact]
    public async Task BinaryExternalAndAbsentStates_AreNamed()
    {
        await StoreAsync(("binary.v1", 1), new StateRecord { Value = new byte[] { 0x08, 0xff, 0x01 } });
        await site.Shop.Web.OnStoreAsync(static store =>
            store.CommitAsync(Transaction.Of(Operation.Put(StateKeys.StoreOf("large.v1"), "orders-db"u8.ToArray())))
        );
        await site.VisitAsync("names", async page =>
        {
            foreach (
                (string name, string text) in new[]
                {
                    ("binary.v1", "08 ff 01"),
                    ("large.v1", "orders-db"),
                    ("none.v1", "No state"),
                }
            )
            {
                await page.EvaluateAsync(
                    "key => { location.hash = 'names?name_=' + encodeURIComponent(key); }",
                    $"(\"{name}\", 1)"
                );
                await ClickAsync(page, "Show state");
                await Assertions.Expect(page.GetByRole(AriaRole.Complementary)).ToContainTextAsync(text);
            }
        });
    }

    [Fact]
    public Task UserWithoutThePermission_IsOfferedNoState() =>
        site.VisitAsync(
            "names?name_=(%22cart.v1%22%2C+%22ada%22)",
            async page =>
            {
                await Assertions.Expect(page.GetByText("CanReadState")).ToBeVisibleAsync();
                await Assertions
                    .Expect(Button(page, "Show state").Or(Button(page, "Find inactive actors")))
                    .ToHaveCountAsync(0);
            },
            DashboardRole.Member
        );

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name });

    private static Task ClickAsync(IPage page, string name) => Button(page, name).ClickAsync();

    private async Task StoreAsync(LockKey key, StateRecord record) =>
        Assert.Null(
            await site.Shop.Web.Admin.States.ChangeAsync(new StateAddress(key, IsSingleton: false), _ => record)
        );
}
