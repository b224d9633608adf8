namespace Paxtor.Tests;

/// <summary>
/// Skips a test on macOS and Windows. A helper that needs Linux calls this, so the tests that use it need no mark.
/// </summary>
public static class Linux
{
    /// <summary>Skips the current test on another system. A fixture cannot skip its tests.</summary>
    /// <param name="need">What the test needs of Linux, such as <c>/proc</c>.</param>
    public static void Require(string need) => Assert.SkipUnless(OperatingSystem.IsLinux(), $"Needs Linux: {need}.");
}
