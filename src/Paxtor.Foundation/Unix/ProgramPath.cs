namespace Paxtor.Foundation.Unix;

/// <summary>
/// Finds a program in PATH alone. Given a bare name, <see cref="System.Diagnostics.Process"/> prefers a file of that
/// name in the current directory.
/// </summary>
internal static class ProgramPath
{
    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns the full path of a program; null if PATH has none. A path is returned unchanged.</summary>
    public static string? Find(string program)
    {
        if (Path.GetFileName(program) != program)
            return program;
        string[] names = OperatingSystem.IsWindows() ? [program + ".exe", program] : [program];
        return (Environment.GetEnvironmentVariable("PATH") ?? "/bin:/usr/bin")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(folder => names.Select(name => Path.GetFullPath(Path.Combine(folder, name))))
            .FirstOrDefault(static file =>
                File.Exists(file)
                && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(file) & Executable) != UnixFileMode.None)
            );
    }
}
