using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>What the user has: the size of the window, and the settings of the system.</summary>
public sealed record Look(int Width, int Height, ColorScheme Colors = ColorScheme.Light)
{
    public static readonly Look Desktop = new(1280, 800);
    public static readonly Look Phone = new(375, 667);

    public ReducedMotion Motion { get; init; } = ReducedMotion.NoPreference;

    /// <summary>The number of the screen's pixels for each of the page.</summary>
    public float Density { get; init; } = 1;

    internal BrowserNewContextOptions Options =>
        new()
        {
            ViewportSize = new() { Width = Width, Height = Height },
            ColorScheme = Colors,
            ReducedMotion = Motion,
            DeviceScaleFactor = Density,
            HasTouch = Width < 600,
            IsMobile = Width < 600,
            Locale = "en-GB",
        };
}
