using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>Pages of other sites, and users without the role, can do nothing with the dashboard.</summary>
[Collection(nameof(Site))]
public sealed class ProtectionTests(Site site)
{
    private static readonly string[] Actions =
    [
        "release-lock",
        "end-process",
        "remove-name",
        "move-names",
        "take-names",
        "replace-voter",
        "run-job",
        "cancel-job",
        "pause-job",
        "resume-job",
    ];

    /// <summary>Posts an action as the page does, and returns the status; 0 if the browser refuses.</summary>
    private const string Post = """
        async ([url, mode, header]) => {
            const body = JSON.stringify({ key: '"orders/4711"', token: 1, node: 'web2@127.0.0.1', voter: 'web2', by: 'web3' });
            const options = { method: 'POST', mode, credentials: 'include', body, headers: {} };
            if (header) options.headers = { 'Paxtor-Action': '1', 'Content-Type': 'application/json' };
            try { return (await fetch(url, options)).status; } catch { return 0; }
        }
        """;

    [Fact]
    public async Task ActionOfViewer_IsRefused()
    {
        await using IBrowserContext window = await site.NewContextAsync();
        IPage page = await window.NewPageAsync();
        await page.GotoAsync(site.For(DashboardRole.Viewer));
        foreach (string action in Actions)
            Assert.Equal(
                403,
                await page.EvaluateAsync<int>(Post, new object[] { $"api/actions/{action}", "cors", true })
            );
    }

    [Fact]
    public async Task ActionFromAnotherSite_IsRefused()
    {
        await using IBrowserContext window = await site.NewContextAsync();
        IPage page = await window.NewPageAsync();
        List<int> answers = [];
        page.Response += (_, response) =>
        {
            if (response.Url.Contains("/api/", StringComparison.Ordinal))
                answers.Add(response.Status);
        };
        await page.GotoAsync($"{site.Shop.OtherSite}/empty");
        string url = $"{site.For(DashboardRole.Operator)}api/actions/{Actions[0]}";
        // The browser asks first whether it may send the header, and may not.
        Assert.Equal(0, await page.EvaluateAsync<int>(Post, new object[] { url, "cors", true }));
        // It sends a request without it, and does not show the answer.
        Assert.Equal(0, await page.EvaluateAsync<int>(Post, new object[] { url, "no-cors", false }));
        IResponse answer = await page.RunAndWaitForResponseAsync(
            () =>
                page.EvaluateAsync(
                    """
                    url => {
                        const form = Object.assign(document.createElement('form'), { method: 'POST', action: url });
                        document.body.append(form);
                        form.submit();
                    }
                    """,
                    url
                ),
            static r => r.Request.IsNavigationRequest
        );
        Assert.Equal(403, answer.Status);
        Assert.NotEmpty(answers);
        Assert.All(answers, static status => Assert.InRange(status, 400, 499));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Page_StandsInNoFrame(bool sameSite)
    {
        await using IBrowserContext window = await site.NewContextAsync();
        IPage page = await window.NewPageAsync();
        await page.GotoAsync($"{(sameSite ? site.Shop.Address : site.Shop.OtherSite)}/empty");
        await page.RunAndWaitForConsoleMessageAsync(
            () =>
                page.EvaluateAsync(
                    "url => document.body.append(Object.assign(document.createElement('iframe'), { src: url }))",
                    site.For(DashboardRole.Operator)
                ),
            new() { Predicate = static m => m.Text.Contains("frame-ancestors", StringComparison.Ordinal) }
        );
        Assert.DoesNotContain(page.Frames, f =>
            f.Url.StartsWith(site.Shop.Address, StringComparison.Ordinal) && f != page.MainFrame
        );
    }
}
