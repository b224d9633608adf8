namespace Paxtor.Cli.Running;

/// <summary>
/// At its first output, .NET switches a terminal's keypad to application mode, and never back. A user's program would
/// then read other codes for the arrow keys.
/// </summary>
internal static class TerminalMode
{
    private const string Variable = "TERM";

    /// <summary>Prevents that, and the colours of <see cref="Console"/> too. Call it before any output.</summary>
    public static void Keep()
    {
        if (OperatingSystem.IsWindows() || Console.IsOutputRedirected)
            return;
        // .NET looks up the terminal's codes only once.
        string? terminal = Environment.GetEnvironmentVariable(Variable);
        Environment.SetEnvironmentVariable(Variable, null);
        _ = Console.WindowWidth;
        Environment.SetEnvironmentVariable(Variable, terminal);
    }
}
