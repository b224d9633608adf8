using Paxtor.Foundation.Unix;

namespace Paxtor.Pool.Workers;

/// <summary>
/// A program that a user names without a path, and that lies beside this process's program or in the working directory.
/// It counts only if PATH has none, so that a stray file cannot replace an installed program.
/// </summary>
internal static class NearbyProgram
{
    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns its full path. Null if there is none, or if the name is a path or is found in PATH.</summary>
    public static string? Find(string program)
    {
        if (ProgramPath.Find(program) is not null)
            return null;
        string[] names = OperatingSystem.IsWindows() ? [program + ".exe", program] : [program];
        string[] folders = [Path.GetDirectoryName(Environment.ProcessPath) ?? ".", "."];
        return folders
            .SelectMany(_ => names, Path.Combine)
            .Where(static file =>
                File.Exists(file)
                && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(file) & Executable) != UnixFileMode.None)
            )
            .Select(Path.GetFullPath)
            .FirstOrDefault();
    }

    /// <summary>
    /// The same for a remote shell, which may also be shipped with the application. The default is never searched for,
    /// since the user has not named it.
    /// </summary>
    public static string? FindRemoteShell(string program) =>
        program == "ssh" || File.Exists(Path.Combine(AppContext.BaseDirectory, program)) ? null : Find(program);
}
