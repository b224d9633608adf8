using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Refuses workers on a machine that cannot run them. <c>sh</c> starts and watches each worker, which leads a process
/// group of Unix. The master and attached nodes need neither.
/// </summary>
internal static class WorkerPlatform
{
    /// <summary>Checks this machine, if it is one of the hosts.</summary>
    /// <exception cref="PoolException">It cannot run workers.</exception>
    public static void Check(IEnumerable<PoolHost> hosts)
    {
        if (ProblemOf(hosts) is { } problem)
            throw new PoolException(problem);
    }

    /// <summary>Returns the message of <see cref="Check"/>, or null.</summary>
    public static string? ProblemOf(IEnumerable<PoolHost> hosts) =>
        Problem() is { } problem && hosts.FirstOrDefault(static h => h.IsHere) is { } here
            ? $"No worker can run on this machine ({here.Name}): {problem}"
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
