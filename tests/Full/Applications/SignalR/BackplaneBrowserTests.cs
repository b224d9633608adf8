using Microsoft.Playwright;
using Paxtor.Dashboard.Tests;
using static Microsoft.Playwright.Assertions;

namespace Paxtor.SignalR.Tests;

/// <summary>SignalR's JavaScript client, on each of its transports.</summary>
[Collection(nameof(Site))]
public sealed class BackplaneBrowserTests(Site site)
{
    private const string Connect = """
        async transport => {
            const type = signalR.HttpTransportType[transport];
            window.hub = new signalR.HubConnectionBuilder().withUrl("/hub", type).build();
            hub.on("Line", (sender, number) => {
                const line = document.querySelector("ul").appendChild(document.createElement("li"));
                line.textContent = `${sender} ${number}`;
            });
            hub.on("Twice", number => 2 * number);
            await hub.start();
            return await hub.invoke("GetId");
        }
        """;

    [Fact]
    public async Task PagesOnThreeInstances_SeeAndAskEachOther_AlsoAfterOneHasStopped()
    {
        using TempFolder packages = new();
        string script = await InstallClientAsync(packages);
        await using HubInstances instances = await HubInstances.StartAsync("postgres", HubInstances.Patient);
        await using IBrowserContext browser = await site.NewContextAsync();
        List<IPage> pages = [];
        List<string> ids = [];
        foreach (
            (int instance, string transport) in HubInstances.All.Zip(["WebSockets", "ServerSentEvents", "LongPolling"])
        )
        {
            IPage page = await browser.NewPageAsync();
            await page.GotoAsync(instances.UrlOf(instance));
            await page.AddScriptTagAsync(new() { Path = script });
            pages.Add(page);
            ids.Add(await page.EvaluateAsync<string>(Connect, transport));
        }

        await SayAsync(pages[0], "ada", 1);
        await SayAsync(pages[0], "ada", 2);
        await Task.WhenAll(pages.Select(static page => Expect(page.Locator("li")).ToHaveTextAsync(["ada 1", "ada 2"])));
        Assert.Equal(42, await pages[1].EvaluateAsync<int>("id => hub.invoke('Ask', id, 21)", ids[2]));

        Assert.Equal(0, await instances.StopAsync(0, Signals.SIGTERM));

        await SayAsync(pages[2], "bob", 1);
        await Expect(pages[1].Locator("li")).ToHaveTextAsync(["ada 1", "ada 2", "bob 1"]);
    }

    private static Task SayAsync(IPage page, string sender, int number) =>
        page.EvaluateAsync($"hub.invoke('Say', 'lobby', '{sender}', {number}, 0)");

    private static async Task<string> InstallClientAsync(TempFolder folder)
    {
        foreach (string file in (string[])["package.json", "package-lock.json"])
            await File.WriteAllTextAsync(folder[file], Tree.Read($"tests/Workers/HubApp/{file}"));
        (int code, _, string errors) = await ChildProcess.RunAsync(
            Installed.Require("npm"),
            ["ci", "--prefix", folder.Path, "--ignore-scripts", "--no-audit", "--no-fund"]
        );
        Assert.True(code == 0, errors);
        return folder["node_modules/@microsoft/signalr/dist/browser/signalr.js"];
    }
}
