using System.Reflection;
using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>The browser of this machine, without a window. All tests share it.</summary>
public sealed class Browser : IAsyncDisposable
{
    internal static readonly string[] Programs = ["chromium", "chromium-browser", "google-chrome"];

    private readonly IPlaywright driver;
    private readonly IBrowser browser;

    private Browser(IPlaywright driver, IBrowser browser)
    {
        this.driver = driver;
        this.browser = browser;
    }

    public static async Task<Browser> StartAsync()
    {
        string package = typeof(Browser)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(static a => a.Key == "Driver")
            .Value!;
        Environment.SetEnvironmentVariable("PLAYWRIGHT_DRIVER_SEARCH_PATH", package);
        IPlaywright driver = await Playwright.CreateAsync();
        // Without a graphics card, Chromium emulates one, which costs more than all else that it does.
        IBrowser browser = await driver.Chromium.LaunchAsync(
            new()
            {
                ExecutablePath = Installed.Require(Programs),
                Args = ["--disable-gpu", "--disable-software-rasterizer"],
            }
        );
        return new Browser(driver, browser);
    }

    /// <summary>Makes a window with its own cookies and storage.</summary>
    internal Task<IBrowserContext> NewContextAsync(BrowserNewContextOptions options) =>
        browser.NewContextAsync(options);

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        driver.Dispose();
    }
}
