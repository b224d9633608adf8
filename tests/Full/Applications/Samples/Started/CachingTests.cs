using System.Net.Http.Json;

namespace Samples.Tests.Started;

/// <summary>The caching sample, started by its launch profiles.</summary>
public sealed class CachingTests : IDisposable
{
    private readonly Sample sample = new();
    private readonly HttpClient http = new();

    [Fact]
    public async Task AChange_ReachesAllInstances_AlsoAfterOneIsKilled()
    {
        await using ChildProcess first = Start(1);
        await using ChildProcess second = Start(2);
        await using ChildProcess third = Start(3);
        Task<string>[] logs = [.. new[] { first, second, third }.Select(static p => p.Output.ReadToEndAsync())];
        int[] all = [1, 2, 3];
        foreach (int instance in all)
            Assert.Null((await Wait.RetryAsync(() => GetAsync(instance), static e => e is HttpRequestException)).Cents);

        // The first change may arrive as the clearing at the subscription.
        await ChangeAsync(1, 100, all);
        await ChangeAsync(2, 200, all);

        Price cached = await GetAsync(1);
        (await http.DeleteAsync(UrlOf(3, "cache"))).EnsureSuccessStatusCode();
        await Wait.ForAsync(() => GetAsync(1), price => price.LoadedAt != cached.LoadedAt);

        third.Signal(Signals.SIGKILL);
        await third.ExitAsync();
        await ChangeAsync(2, 300, [1, 2]);

        first.Signal(Signals.SIGTERM);
        int code = await first.ExitAsync();
        string log = await logs[0];
        Assert.True(code == 0 && !log.Contains("fail:", StringComparison.Ordinal), log);
    }

    public void Dispose()
    {
        http.Dispose();
        sample.Dispose();
    }

    private ChildProcess Start(int instance) =>
        sample.StartProfile(
            "Caching",
            $"cache{instance}",
            "--shutdownTimeoutSeconds=3600",
            $"--Paxtor:RequestTimeout={TestOptions.RequestTimeout}",
            $"--Paxtor:SessionTimeToLive={TestOptions.SessionTimeToLive}"
        );

    private string UrlOf(int instance, string path) => sample.FreePorts($"http://localhost:513{instance}/{path}");

    private async Task<Price> GetAsync(int instance) =>
        (await http.GetFromJsonAsync<Price>(UrlOf(instance, "prices/7")))!;

    private async Task ChangeAsync(int instance, int cents, int[] readers)
    {
        (await http.PutAsync(UrlOf(instance, $"prices/7/{cents}"), null)).EnsureSuccessStatusCode();
        foreach (int reader in readers)
            await Wait.ForAsync(() => GetAsync(reader), price => price.Cents == cents);
    }

    private sealed record Price(int? Cents, DateTimeOffset LoadedAt);
}
