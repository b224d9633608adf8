namespace Paxtor.Tests;

/// <summary>
/// The home directory of the tests: caches and output files of workers go there, and not to the user's own.
/// </summary>
internal static class Home
{
    private static readonly TempFolder Folder = new();

    public static string Path => Folder.Path;

    /// <summary>A test program that starts pools calls this before its first test.</summary>
    public static void Use()
    {
        Environment.SetEnvironmentVariable("HOME", Path);
        Environment.SetEnvironmentVariable("XDG_CACHE_HOME", null);
        // For the processes that the tests start: they exit before optimized code would pay for its compilation.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCounting", "0");
        AppDomain.CurrentDomain.ProcessExit += static (_, _) => Folder.Dispose();
    }

    /// <summary>What the workers of a host have printed.</summary>
    public static string OutputOf(string host, string? home = null) =>
        string.Concat(Directory.EnumerateFiles(home ?? Path, $".paxtor.worker.out.{host}*").Select(File.ReadAllText));
}
