namespace Paxtor.Pool.Platform;

/// <summary>
/// Finds the directories of a user. The master, which puts files there, and the shells on this machine, which look for
/// them, follow the same rules.
/// </summary>
internal static class UserHome
{
    /// <summary>
    /// Returns the home directory of this process's user: HOME, or the system's entry for the user if HOME is not set,
    /// as in a service of systemd. To most shells, <c>~</c> means the same. The shell is not asked, because dash leaves
    /// <c>~</c> as it is if HOME is not set.
    /// </summary>
    /// <exception cref="PoolException">There is neither.</exception>
    public static string Directory()
    {
        // Only on Unix does .NET read it.
        if (
            OperatingSystem.IsWindows()
            && Environment.GetEnvironmentVariable("HOME") is { } set
            && Path.IsPathFullyQualified(set)
        )
            return set;
        string home = Environment.GetFolderPath(
            Environment.SpecialFolder.UserProfile,
            Environment.SpecialFolderOption.DoNotVerify
        );
        // The values that .NET returns for a user that the system does not know.
        if (home is "" or "/" && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")))
            throw new PoolException("This user has no home directory for the workers' cache and output. Set HOME.");
        return home;
    }

    /// <summary>
    /// Returns the directory of the user's caches: XDG_CACHE_HOME, or else <c>.cache</c> in the home directory.
    /// </summary>
    /// <exception cref="PoolException">There is no home directory.</exception>
    public static string Cache() =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } set
            ? set
            : Path.Combine(Directory(), ".cache");
}
