using System.Globalization;
using System.Text.Json;
using System.Web;
using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>A list of a million locks is used like a short one. The answers of the server are made here.</summary>
[Collection(nameof(Site))]
public sealed class LongListTests(Site site)
{
    private const int Total = 1_000_000;

    /// <summary>Scrolls by a part of a row in each frame, and returns how long the frames took, sorted.</summary>
    private const string Scroll = """
        list => new Promise(done => {
            const times = [];
            let last;
            const frame = now => {
                if (last) times.push(now - last);
                last = now;
                if (times.length === 200) return done(times.sort((a, b) => a - b));
                list.scrollTop += 30;
                requestAnimationFrame(frame);
            };
            requestAnimationFrame(frame);
        })
        """;

    /// <summary>Holds back the bodies of answers until <c>window.release</c> is called.</summary>
    private const string HoldAnswers = """
        () => {
            const json = Response.prototype.json;
            const released = new Promise(done => { window.release = done; });
            Response.prototype.json = async function () {
                const body = await json.call(this);
                window.isHeld = true;
                await released;
                return body;
            };
        }
        """;

    /// <summary>Lets the answers pass when the page has drawn what the user did.</summary>
    private const string ReleaseAnswers = """
        () => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))).then(window.release)
        """;

    [Fact]
    public Task Scroll_WhileOtherRowsAreFetched_ShowsTheRowsInView() => site.VisitAsync("overview", async page =>
        {
            await page.RouteAsync("**/api/locks?*", AnswerAsync);
            await page.GetByRole(AriaRole.Navigation).GetByText("Locks").ClickAsync();
            await ExpectAsync(page, 0);
            ILocator list = page.Locator(".list");
            await page.EvaluateAsync(HoldAnswers);
            await list.EvaluateAsync("list => { list.scrollTop = list.scrollHeight; }");
            await page.WaitForFunctionAsync("() => window.isHeld");
            await list.EvaluateAsync("list => { list.scrollTop = (list.scrollHeight - list.clientHeight) / 2; }");
            await page.EvaluateAsync(ReleaseAnswers);
            await ExpectAsync(page, Total / 2);
        });

    [Fact]
    public Task Search_WhileAnotherIsAnswered_SaysWhatItHasFoundItself() => site.VisitAsync("locks", async page =>
        {
            await Assertions.Expect(page.GetByRole(AriaRole.Grid).GetByText("orders/4711")).ToBeVisibleAsync();
            await page.EvaluateAsync(HoldAnswers);
            await page.GetByRole(AriaRole.Searchbox).FillAsync("no such lock");
            await page.WaitForFunctionAsync("() => window.isHeld");
            await page.GetByRole(AriaRole.Searchbox).FillAsync("stock");
            await page.EvaluateAsync(ReleaseAnswers);
            await Assertions.Expect(page.GetByRole(AriaRole.Main).GetByText("2 found")).ToBeAttachedAsync();
        });

    [Fact]
    public Task MillionLocks_Scroll() => site.VisitAsync("overview", async page =>
        {
            await page.RouteAsync("**/api/locks?*", AnswerAsync);
            await page.GetByRole(AriaRole.Navigation).GetByText("Locks").ClickAsync();
            await ExpectAsync(page, 0);
            ILocator list = page.Locator(".list");
            double[] times = await list.EvaluateAsync<double[]>(Scroll);
            Console.WriteLine(
                $"figure: dashboard, a frame while a million locks scroll: {times[100]:0} ms (of 100, 95 take at most {times[190]:0} ms)"
            );
            // 200 steps of 30 points, and rows of 40 points, or a little less.
            await ExpectAsync(page, 160);

            await page.GetByRole(AriaRole.Row).Nth(3).FocusAsync();
            await page.Keyboard.PressAsync("End");
            await ExpectAsync(page, Total - 1);
            await page.Keyboard.PressAsync("Home");
            await ExpectAsync(page, 0);

            // As if the bar were dragged to the middle.
            await list.EvaluateAsync("list => { list.scrollTop = (list.scrollHeight - list.clientHeight) / 2; }");
            await ExpectAsync(page, Total / 2);
        });

    [Fact]
    public Task ThousandNodes_AreFound_AndOnlyThoseInViewAreDrawn() => site.VisitAsync("events", async page =>
        {
            object cluster = new
            {
                id = "1",
                hasVoters = true,
                hasQuorum = true,
                voters = new[]
                {
                    new
                    {
                        name = "n1@h",
                        isReached = true,
                        works = true,
                    },
                },
            };
            object[] nodes = [.. Enumerable.Range(1, 1000).Select(static i => new { name = $"n{i}@h", locks = i })];
            await page.RouteAsync("**/events", route =>
                route.FulfillAsync(
                    new()
                    {
                        ContentType = "text/event-stream",
                        Body =
                            $"retry: 3600000\n\nevent: cluster\ndata: {JsonSerializer.Serialize(cluster)}\n\n"
                            + $"event: nodes\ndata: {JsonSerializer.Serialize(nodes)}\n\n",
                    }
                )
            );
            await page.EvaluateAsync("() => { location.hash = 'overview'; }");
            await page.ReloadAsync();
            // The feed ends, so a banner comes. If it came later, it would push the focused row out of view.
            await Assertions.Expect(page.GetByText("Disconnected from the server")).ToBeVisibleAsync();
            await page.GetByText("Show all 1,000 nodes").ClickAsync();
            // The overview has a row of n1 too, until the next frame.
            ILocator rows = page.GetByRole(AriaRole.Grid).GetByRole(AriaRole.Row);
            await Assertions.Expect(rows.Nth(1)).ToContainTextAsync("n1");
            Assert.InRange(await rows.CountAsync(), 10, 40);
            await rows.Nth(1).FocusAsync();
            await page.Keyboard.PressAsync("End");
            await Assertions.Expect(page.Locator(":focus")).ToContainTextAsync("n1000");
            await page.GetByRole(AriaRole.Searchbox).FillAsync("N77");
            await Assertions.Expect(rows).ToHaveCountAsync(1 + 11);
            await rows.Last.ClickAsync();
            await Assertions.Expect(page.GetByRole(AriaRole.Complementary)).ToContainTextAsync("n779@h");
        });

    private static Task ExpectAsync(IPage page, int row) =>
        Assertions.Expect(page.GetByRole(AriaRole.Row).Filter(new() { HasText = Key(row) })).ToBeInViewportAsync();

    private static Task AnswerAsync(IRoute route)
    {
        System.Collections.Specialized.NameValueCollection query = HttpUtility.ParseQueryString(
            new Uri(route.Request.Url).Query
        );
        int offset = int.Parse(query["offset"]!, CultureInfo.InvariantCulture);
        int count = int.Parse(query["count"]!, CultureInfo.InvariantCulture);
        DateTimeOffset since = DateTimeOffset.UtcNow;
        object answer = new
        {
            total = Total,
            offset,
            rows = Enumerable
                .Range(offset, Math.Clamp(Total - offset, 0, count))
                .Select(i => new
                {
                    key = $"\"{Key(i)}\"",
                    holders = new[]
                    {
                        new
                        {
                            pid = $"<n{i % 9}@h#1.{i}>",
                            node = $"n{i % 9}@h",
                            token = i,
                            since,
                        },
                    },
                    holderCount = 1,
                    waiters = Array.Empty<object>(),
                    waiterCount = 0,
                }),
        };
        return route.FulfillAsync(new() { Json = answer });
    }

    private static string Key(int row) => $"orders/{row:0000000}";
}
