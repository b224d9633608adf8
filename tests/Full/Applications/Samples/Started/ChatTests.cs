using System.Net;
using System.Net.Http.Json;
using Microsoft.Playwright;
using Paxtor;
using Paxtor.Dashboard.Tests;
using static Microsoft.Playwright.Assertions;

namespace Samples.Tests.Started;

/// <summary>The chat sample, started by its launch profiles, in the browser of the dashboard's tests.</summary>
[Collection(nameof(Site))]
public sealed class ChatTests(Site site) : IAsyncDisposable
{
    private const string Gap = "Some messages may be missing here.";

    private readonly Sample sample = new();
    private readonly HttpClient http = new();
    private readonly Dictionary<int, (ChildProcess Process, Task<string> Log)> instances = [];
    private int rooms;

    [Fact]
    public async Task Users_KeepReceivingInOrder_WhicheverOtherInstanceIsKilled()
    {
        await using IBrowserContext browser = await site.NewContextAsync();
        IPage[] moved = [await browser.NewPageAsync(), await browser.NewPageAsync()];
        IPage[] stayed = [await browser.NewPageAsync(), await browser.NewPageAsync()];
        int[] all = [1, 2, 3];
        await StartAsync(all);
        PaxtorOptions options = new() { Name = "observer@127.0.0.1" };
        options.Quorum.Add(sample.FreePorts(string.Join(',', all.Select(static i => $"chat{i}@127.0.0.1:482{i}"))));
        await using PaxtorNode observer = await PaxtorNode.StartAsync(options.Patient());
        foreach (int victim in all)
        {
            int[] others = [.. all.Except([victim])];
            await StartAsync(all);
            await JoinAsync(moved, others, await FindRoomAsync(observer, [victim]));
            await JoinAsync(stayed, others, await FindRoomAsync(observer, others));
            await TalkAsync(moved, "before");
            await TalkAsync(stayed, "before");
            await ShowAsync(moved, "ada before", "bob before");

            await StopAsync(victim, Signals.SIGKILL);

            await TalkAsync(stayed, "after");
            await ShowAsync(stayed, "ada before", "bob before", "ada after", "bob after");
            await ShowAsync(moved, "ada before", "bob before", Gap);
            await TalkAsync(moved, "after");
            await ShowAsync(moved, "ada before", "bob before", Gap, "ada after", "bob after");
        }
    }

    [Fact]
    public async Task ThePage_ShowsTextAsText_AndKeepsAMessageUntilItsInstanceIsBack()
    {
        const string Markup = "<img src=x> &amp; <b>é</b>";
        await using IBrowserContext browser = await site.NewContextAsync();
        IPage page = await browser.NewPageAsync();
        await StartAsync(0);
        await JoinAsync([page], [0], "a/b & <c>?");
        await SayAsync(page, "<i>ada", Markup);
        await ShowAsync([page], $"<i>ada {Markup}");
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(0, "lobby", new string('x', 501)));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(0, "lobby", null));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(0, new string('x', 31), "hello"));
        await SubmitAsync(page, "ada", " ");
        await Expect(page.Locator("#error")).ToContainTextAsync("1 to 500");

        (int code, string log) = await StopAsync(0, Signals.SIGTERM);
        Assert.True(code == 0 && !log.Contains("fail:", StringComparison.Ordinal), log);
        await SubmitAsync(page, "ada", "anyone?");
        await Expect(page.Locator("#error")).ToContainTextAsync("may not have been sent");

        await StartAsync(0);
        await ShowAsync([page], $"<i>ada {Markup}", Gap);
        await page.PressAsync("#text", "Enter");
        await ShowAsync([page], $"<i>ada {Markup}", Gap, "ada anyone?");
        await Expect(page.Locator("#error")).ToBeEmptyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (int instance in instances.Keys.ToArray())
            await StopAsync(instance, Signals.SIGKILL);
        http.Dispose();
        sample.Dispose();
    }

    private static async Task SubmitAsync(IPage page, string user, string text)
    {
        await page.FillAsync("#user", user);
        await page.FillAsync("#text", text);
        await page.PressAsync("#text", "Enter");
    }

    private static async Task SayAsync(IPage page, string user, string text)
    {
        await SubmitAsync(page, user, text);
        await Expect(page.Locator("#text")).ToBeEmptyAsync();
    }

    private static async Task TalkAsync(IPage[] pages, string text)
    {
        await SayAsync(pages[0], "ada", text);
        await SayAsync(pages[1], "bob", text);
    }

    private static Task ShowAsync(IPage[] pages, params string[] lines) =>
        Task.WhenAll(pages.Select(page => Expect(page.Locator("#log > div")).ToHaveTextAsync(lines)));

    private string UrlOf(int instance) => sample.FreePorts($"http://localhost:511{instance}");

    /// <summary>Starts the missing ones, and waits until all are in the cluster. 0 is the single one.</summary>
    private async Task StartAsync(params int[] wanted)
    {
        foreach (int instance in wanted.Where(i => !instances.ContainsKey(i)))
        {
            // With this timeout, a shutdown that waits for an open page fails the test.
            ChildProcess process = sample.StartProfile(
                "Chat",
                instance == 0 ? "Chat" : $"chat{instance}",
                "--shutdownTimeoutSeconds=3600",
                $"--Paxtor:RequestTimeout={TestOptions.RequestTimeout}",
                $"--Paxtor:Processes:CallTimeout={TestOptions.RequestTimeout}",
                $"--Paxtor:SessionTimeToLive={TestOptions.SessionTimeToLive}"
            );
            instances[instance] = (process, process.Output.ReadToEndAsync());
        }

        // The answer begins once the instance has subscribed.
        foreach (int instance in wanted)
        {
            await using Stream events = await Wait.RetryAsync(
                () => http.GetStreamAsync($"{UrlOf(instance)}/lines?room=ready"),
                static e => e is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }
            );
            await events.ReadExactlyAsync(new byte[1]).AsTask().WaitAsync(Wait.Limit);
        }
    }

    private async Task<(int Code, string Log)> StopAsync(int instance, int signal)
    {
        instances.Remove(instance, out (ChildProcess Process, Task<string> Log) running);
        await using ChildProcess process = running.Process;
        if (!process.HasExited)
            process.Signal(signal);
        int code = await process.ExitAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"Instance {instance}:\n{await running.Log}");
        return (code, await running.Log);
    }

    private async Task JoinAsync(IPage[] pages, int[] at, string room)
    {
        foreach ((IPage page, int instance) in pages.Zip(at))
        {
            await page.GotoAsync($"{UrlOf(instance)}/?room={Uri.EscapeDataString(room)}");
            await Expect(page.Locator("#state")).ToHaveTextAsync("Connected");
        }
    }

    /// <summary>Opens new rooms until the topic of one is placed on one of these instances.</summary>
    private async Task<string> FindRoomAsync(PaxtorNode observer, int[] hosts)
    {
        await Wait.UntilAsync(async () =>
        {
            Assert.Equal(HttpStatusCode.NoContent, await PostAsync(hosts[0], $"room {++rooms}", "opened"));
            LockKey key = LockKey.Tuple("chat.v1", "topic", $"room {rooms}");
            NameInfo topic = await observer.Names.ListAsync().SingleAsync(name => name.Key == key);
            return hosts.Any(host => topic.Pid?.Node == $"chat{host}@127.0.0.1");
        });
        return $"room {rooms}";
    }

    private async Task<HttpStatusCode> PostAsync(int instance, string room, string? text)
    {
        using HttpResponseMessage reply = await http.PostAsJsonAsync(
            $"{UrlOf(instance)}/lines?room={room}",
            new { user = "eve", text }
        );
        return reply.StatusCode;
    }
}
