using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>The charts of the overview describe the whole cluster, from before the page was opened.</summary>
[Collection(nameof(Site))]
public sealed class ChartTests(Site site)
{
    [Fact]
    public async Task Charts_ShowWhatAnotherNodeHasDone()
    {
        await WorkAsync(site.Shop["web2"]);
        await site.VisitAsync("overview", ExpectWorkAsync);
    }

    internal static async Task WorkAsync(PaxtorNode node)
    {
        await using LockHandle handle = await node.Locks.AcquireAsync("charted");
        await node.Names.Get<ICart>("charted").AddAsync(1);
    }

    /// <summary>Each chart has a bar, and a text for screen readers with a peak that is not zero.</summary>
    internal static async Task ExpectWorkAsync(IPage page)
    {
        foreach (string title in (string[])["Locks acquired", "Mean lock wait", "Actor calls", "Mean commit latency"])
        {
            ILocator chart = page.GetByRole(
                AriaRole.Img,
                new() { NameRegex = new Regex($@"^{title}: .* peak [<0.]*[1-9]") }
            );
            await Assertions.Expect(chart.Locator("path")).ToBeVisibleAsync();
        }

        await Assertions.Expect(page.GetByText("No recent data")).ToHaveCountAsync(0);
    }
}
