using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor;

namespace Samples.Tests;

/// <summary>Tests that were written before the application used Paxtor keep passing.</summary>
public sealed class ExistingTestsTests : IDisposable
{
    private readonly TempFolder root = new();

    public void Dispose() => root.Dispose();

    [Theory]
    [InlineData("Development", false, false)]
    [InlineData("Development", false, true)]
    [InlineData("Development", true, false)]
    [InlineData("Testing", false, false)]
    public async Task FactoriesInParallel_AreHealthyAtOnce(string environment, bool usesKestrel, bool listens)
    {
        string listen = listens ? $"127.0.0.1:{OwnPorts.Take(1)[0]}" : "";
        Factory[] all = [.. Enumerable.Range(0, 4).Select(_ => new Factory(root.Path, environment, listen))];
        try
        {
            await Task.WhenAll(all.Select(web => Task.Run(() => UseAsync(web))));
        }
        finally
        {
            foreach (Factory web in all)
                await web.DisposeAsync();
        }

        async Task UseAsync(Factory web)
        {
            if (usesKestrel)
                web.UseKestrel();
            using HttpClient client = web.CreateClient();
            (await client.GetAsync("/ready")).EnsureSuccessStatusCode().Dispose();
            Assert.NotNull(await web.Services.GetRequiredService<ILocks>().TryAcquireAsync("same"));
        }
    }

    [Fact]
    public async Task InProduction_SettingsAreStillRequired()
    {
        await using Factory web = new(root.Path, "Production", "");
        Exception error = Assert.ThrowsAny<Exception>(web.CreateClient);
        // The factory may find the host already disposed by the failure.
        Assert.True(error is OptionsValidationException or ObjectDisposedException, error.ToString());
    }

    private sealed class Factory(string root, string environment, string listen) : WebApplicationFactory<SeatStore>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder) =>
            builder
                .UseContentRoot(root)
                .UseEnvironment(environment)
                .UseUrls("http://127.0.0.1:0")
                .UseSetting("Paxtor:Listen", listen)
                .ConfigureLogging(static l => l.ClearProviders())
                .ConfigureServices(static s => s.Configure<PaxtorOptions>(static o => o.Patient()));
    }
}
