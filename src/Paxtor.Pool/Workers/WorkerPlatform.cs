using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Refuses workers on a machine that cannot run them. <c>sh</c> starts and watches each worker, which leads a process
/// group of Unix. The master and attached nodes need neither.
/// </summary>
internal static class WorkerPlatform
{
    /// <summary>Checks this machine, before it starts a worker.</summary>
    /// <exception cref="PoolException">It cannot run workers.</exception>
    public static void Check()
    {
        if (Problem() is { } problem)
            throw new PoolException($"No worker can run on this machine: {problem}");
    }

    /// <summary>Returns why none of these hosts can run a worker; null if one may, or if there are none.</summary>
    public static string? ProblemOfAll(IReadOnlyList<PoolHost> hosts) =>
        hosts.Count > 0 && hosts.All(static h => h.IsHere) && Problem() is { } problem
            ? $"No worker can run on this machine ({hosts[0].Name}): {problem}"
            : null;

    private static string? Problem()
    {
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsMacOS())
            return "workers require Linux or macOS. On Windows, run this in the Windows Subsystem for Linux.";
        // As ShellProcess searches.
        return ProgramPath.Find("sh") is null && !File.Exists(Path.Combine(AppContext.BaseDirectory, "sh"))
            ? "workers are started by sh, which is not in PATH. Add its directory to PATH, or use an image with a "
                + "shell instead of a chiseled or distroless one."
            : null;
    }
}
