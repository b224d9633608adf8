using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>Everyone can use the page: with a screen reader, by keyboard, on a phone.</summary>
[Collection(nameof(Site))]
public sealed class AccessibilityTests(Site site)
{
    /// <summary>All views, and those with the details of a node, a lock, a name and a job.</summary>
    private static readonly string[] Views =
    [
        "overview",
        "overview?node_=web2%40127.0.0.1",
        "locks",
        "locks?lock_=%22invoices%2F2026-12%22",
        "locks?search=nothing",
        "names",
        "names?name_=(%22cart.v1%22%2C+%22ada%22)",
        "services",
        "services?job_=%22report%22",
        "pools",
        "events",
    ];

    /// <summary>Remembers what a screen reader would say by itself.</summary>
    private const string Listen = """
        () => {
            window.said = [];
            new MutationObserver(changes => {
                for (const { target } of changes) {
                    const region = (target.closest ? target : target.parentElement)?.closest('[role=status]');
                    if (region) window.said.push(region.innerText);
                }
            }).observe(document.body, { subtree: true, childList: true, characterData: true });
        }
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Views_BreakNoRuleOfAccessibility(bool onPhone) =>
        site.VisitAsync(
            "overview",
            async page =>
            {
                List<string> violations = [];
                // Each check costs about a second. By default, the desktop and the phone check every other view.
                int step = TestOptions.Scale(2, 1);
                foreach (string view in Views.Where((_, i) => (i + (onPhone ? 1 : 0)) % step == 0))
                {
                    await ShowAsync(page, view);
                    violations.AddRange((await FindViolationsAsync(page)).Select(v => $"{view}: {v}"));
                    if (await page.EvaluateAsync<bool>("() => document.documentElement.scrollWidth > innerWidth"))
                        violations.Add($"{view} is wider than the screen");
                }

                Assert.Empty(violations);
            },
            look: onPhone ? Look.Phone with { Colors = ColorScheme.Dark } : Look.Desktop
        );

    /// <summary>Checks what the page shows now.</summary>
    internal static async Task CheckAsync(IPage page) => Assert.Empty(await FindViolationsAsync(page));

    private static async Task<IEnumerable<string>> FindViolationsAsync(IPage page) =>
        from rule in (await page.RunAxe()).Violations
        from node in rule.Nodes
        let reasons = node.Any.Concat(node.All).Select(static c => c.Message)
        select $"{rule.Id}: {node.Html}: {string.Join(' ', reasons)}";

    [Fact]
    public async Task Lock_IsReleasedByKeyboardAlone()
    {
        await using LockHandle handle = await site.Shop["web2"].Locks.AcquireAsync("orders/by-keyboard");
        await site.VisitAsync("overview", async page =>
        {
            await Assertions.Expect(page.GetByRole(AriaRole.Table)).ToBeVisibleAsync();
            await PressToAsync(page, "Tab", "Locks");
            await page.Keyboard.PressAsync("Enter");
            await Assertions.Expect(page.GetByRole(AriaRole.Searchbox)).ToBeVisibleAsync();
            await PressToAsync(page, "Tab", "Search locks");
            await page.Keyboard.TypeAsync("ORDERS/");
            // The next frame removes the rows of "ORDERS", with their focus. The list is empty until the new ones come.
            await page.EvaluateAsync("() => new Promise(done => requestAnimationFrame(done))");
            await Assertions.Expect(page.GetByText("orders/by-keyboard")).ToBeVisibleAsync();
            await Assertions
                .Expect(page.GetByRole(AriaRole.Row).Filter(new() { HasText = "stock/apples" }))
                .ToHaveCountAsync(0);
            await PressToAsync(page, "Tab", "orders/4711");
            await PressToAsync(page, "ArrowDown", "orders/by-keyboard");
            await page.Keyboard.PressAsync("Enter");
            await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Release" })).ToBeVisibleAsync();
            await PressToAsync(page, "Tab", "Release");
            await page.Keyboard.PressAsync("Enter");

            // The safe answer is the first one, and Escape gives it too.
            await PressToAsync(page, null, "Cancel");
            await page.Keyboard.PressAsync("Escape");
            await PressToAsync(page, null, "Release");
            Assert.True(handle.IsHeld);
            await page.Keyboard.PressAsync("Enter");
            await PressToAsync(page, "Tab", "Release");
            await page.Keyboard.PressAsync("Enter");
            await Assertions.Expect(page.GetByText("Released orders/by-keyboard")).ToBeVisibleAsync();
            await page.Keyboard.PressAsync("Escape");
            await Assertions.Expect(page.GetByRole(AriaRole.Complementary)).ToBeHiddenAsync();
        });
    }

    [Fact]
    public async Task Focus_StaysWithItsLock()
    {
        LockHandle handle = await site.Shop["web2"].Locks.AcquireAsync("focus/2");
        await using LockHandle next = await site.Shop["web2"].Locks.AcquireAsync("focus/3");
        await site.VisitAsync("locks?search=focus", async page =>
        {
            ILocator focus = page.Locator(":focus");
            await page.GetByRole(AriaRole.Row).Filter(new() { HasText = "focus/2" }).FocusAsync();
            await using (await site.Shop["web2"].Locks.AcquireAsync("focus/1"))
            {
                await Assertions.Expect(page.GetByText("focus/1")).ToBeVisibleAsync();
                await Assertions.Expect(focus).ToContainTextAsync("focus/2");
                await page.Keyboard.PressAsync("Enter");
                await Assertions.Expect(focus).ToHaveTextAsync("focus/2");
                await Assertions.Expect(page.GetByRole(AriaRole.Complementary)).ToBeVisibleAsync();
                await page.Keyboard.PressAsync("Escape");
                await Assertions.Expect(page.GetByRole(AriaRole.Complementary)).ToBeHiddenAsync();
                await Assertions.Expect(focus).ToHaveRoleAsync(AriaRole.Row);
                await Assertions.Expect(focus).ToContainTextAsync("focus/2");
            }

            // The button that released the lock goes with it.
            await page.Keyboard.PressAsync("Enter");
            await ActionTests.DoAsync(page, "Release");
            await Assertions.Expect(page.GetByText("This lock is free")).ToBeVisibleAsync();
            await Assertions.Expect(focus).ToHaveTextAsync("focus/2");
            await page.Keyboard.PressAsync("Escape");
            await Assertions.Expect(focus).ToContainTextAsync("focus/3");
        });
        await handle.DisposeAsync();
    }

    [Fact]
    public Task ScreenReader_SaysWhatWasFound_AndNothingWhenLocksChange() => site.VisitAsync("locks", async page =>
        {
            await Assertions
                .Expect(page.GetByRole(AriaRole.Main))
                .ToMatchAriaSnapshotAsync(
                    """
                    - heading "Locks" [level=1]
                    - searchbox "Search locks"
                    - grid "Locks":
                      - row "Lock Owner Since Waiting Token":
                        - columnheader "Lock"
                      - rowgroup:
                        - row /orders.4711 web1/:
                          - rowheader "orders/4711"
                    """
                );
            await page.EvaluateAsync(Listen);
            foreach (string key in (string[])["said/1", "said/2"])
            {
                await using LockHandle handle = await site.Shop["web2"].Locks.AcquireAsync(key);
                await Assertions.Expect(page.GetByText(key)).ToBeAttachedAsync();
            }

            Assert.Empty(await page.EvaluateAsync<string[]>("() => window.said"));
            await page.GetByRole(AriaRole.Searchbox).FillAsync("stock");
            await page.WaitForFunctionAsync("() => window.said.length > 0");
            Assert.Equal(["2 found"], await page.EvaluateAsync<string[]>("() => window.said"));
        });

    [Fact]
    public Task NothingMoves_ForThoseWhoDoNotWantIt() =>
        site.VisitAsync(
            "overview",
            async page =>
            {
                foreach (string view in Views)
                {
                    await ShowAsync(page, view);
                    Assert.Equal(0, await page.EvaluateAsync<int>("() => document.getAnimations().length"));
                }
            },
            look: Look.Desktop with
            {
                Motion = ReducedMotion.Reduce,
            }
        );

    /// <summary>
    /// Presses a key until an element with this text or label has the focus, and checks that each stop on the way can
    /// be seen.
    /// </summary>
    private static async Task PressToAsync(IPage page, string? key, string text)
    {
        const string Focused = """
            () => {
                const element = document.activeElement;
                const style = getComputedStyle(element);
                return [element.ariaLabel ?? element.innerText, element === document.body || style.outlineStyle !== 'none' ? '' : 'hidden'];
            }
            """;
        if (key is null)
        {
            await Assertions.Expect(page.Locator(":focus")).ToContainTextAsync(text);
            return;
        }

        List<string> stops = [];
        while (stops.Count < 40)
        {
            await page.Keyboard.PressAsync(key);
            string[] focused = await page.EvaluateAsync<string[]>(Focused);
            stops.Add(focused[0]);
            Assert.True(focused[1].Length == 0, $"It cannot be seen that '{focused[0]}' has the focus.");
            if (focused[0].StartsWith(text, StringComparison.Ordinal))
                return;
        }

        Assert.Fail($"'{text}' cannot be reached by {key}, only: {string.Join(", ", stops)}");
    }

    /// <summary>Shows a view, and waits until it has its content.</summary>
    private static async Task ShowAsync(IPage page, string view)
    {
        await page.EvaluateAsync("view => { location.hash = view; }", view);
        await Assertions
            .Expect(page.Locator("nav [aria-current]"))
            .ToHaveAttributeAsync("href", "#" + view.Split('?')[0]);
        await Assertions.Expect(page.GetByText("Loading …")).ToHaveCountAsync(0);
        await Assertions.Expect(page.GetByText("Connecting …")).ToHaveCountAsync(0);
    }
}
