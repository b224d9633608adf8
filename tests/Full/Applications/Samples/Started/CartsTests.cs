using System.Net;
using System.Net.Http.Json;

namespace Samples.Tests.Started;

/// <summary>The sample of a web API that shares carts: three instances, by their launch profiles.</summary>
public sealed class CartsTests
{
    [Fact]
    [Trait("Run", "Long")]
    public async Task WhatOneInstanceIsTold_AnotherAnswers_AndACartOutlivesItsNode()
    {
        using Sample sample = new();
        using HttpClient http = new();
        List<ChildProcess> instances = [];
        try
        {
            Task[] reading = new Task[3];
            for (int i = 0; i < reading.Length; i++)
            {
                instances.Add(sample.StartProfile("Carts", $"carts{i + 1}"));
                reading[i] = instances[i].Output.ReadToEndAsync();
            }

            string[] urls = [.. Enumerable.Range(1, 3).Select(i => sample.FreePorts($"http://localhost:509{i}"))];
            // By questions, which may be asked again: the first ones wait for the cluster, for connections and for code
            // that runs for the first time.
            foreach (string url in urls)
                Assert.Empty((await UntilOkAsync(http, HttpMethod.Get, $"{url}/carts/ada")).Items);
            Cart mine = await UntilOkAsync(http, HttpMethod.Post, $"{urls[0]}/carts/ada/apples?count=3");
            Assert.Equal(3, mine.Items["apples"]);
            Assert.Equal(
                5,
                (await UntilOkAsync(http, HttpMethod.Post, $"{urls[1]}/carts/ada/apples?count=2")).Items["apples"]
            );
            Cart seen = await UntilOkAsync(http, HttpMethod.Get, $"{urls[2]}/carts/ada");
            Assert.Equal((5, mine.Node), (seen.Items["apples"], seen.Node));
            Assert.Empty((await UntilOkAsync(http, HttpMethod.Get, $"{urls[2]}/carts/bob")).Items);

            int killed = mine.Node["carts".Length] - '1';
            await instances[killed].KillAsync();
            Cart next = await UntilOkAsync(http, HttpMethod.Get, $"{urls[(killed + 1) % 3]}/carts/ada");
            Assert.Equal(5, next.Items["apples"]);
            Assert.NotEqual(mine.Node, next.Node);

            foreach (ChildProcess instance in instances)
                await instance.KillAsync();
            await Task.WhenAll(reading);
        }
        finally
        {
            foreach (ChildProcess instance in instances)
                await instance.DisposeAsync();
        }
    }

    [Fact]
    public async Task OneInstance_ShowsItsDashboard_WithCarts()
    {
        using Sample sample = new();
        await using ChildProcess instance = sample.StartProfile("Carts", "Carts");
        Task reading = instance.Output.ReadToEndAsync();
        using HttpClient http = new() { BaseAddress = new Uri(sample.FreePorts("http://localhost:5090")) };
        Assert.Contains("<title>", await Probe.UntilOkAsync(http, "/"), StringComparison.Ordinal);
        await using (await http.GetStreamAsync("/paxtor/events")) // An open page has it. Without one, nothing is read.
            await Probe.UntilSaysAsync(http, "/paxtor/api/names", "ada");
        await instance.KillAsync();
        await reading;
    }

    /// <summary>
    /// Asks again, as a client does, while the answer is that surely nothing was done; or perhaps something, where that
    /// does no harm.
    /// </summary>
    private static Task<Cart> UntilOkAsync(HttpClient http, HttpMethod method, string url) =>
        Wait.RetryAsync(
            async () =>
            {
                using HttpRequestMessage request = new(method, url);
                using HttpResponseMessage response = await http.SendAsync(request);
                return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Cart>())!;
            },
            e =>
                e is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } // Not listening yet.
                || e is HttpRequestException { StatusCode: HttpStatusCode.ServiceUnavailable }
                || (
                    e is HttpRequestException { StatusCode: HttpStatusCode.GatewayTimeout } && method == HttpMethod.Get
                ),
            $"{method} {url}"
        );

    private sealed record Cart(Dictionary<string, int> Items, string Node);
}
