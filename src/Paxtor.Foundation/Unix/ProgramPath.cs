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
    public static string? Find(string program) =>
        Path.GetFileName(program) != program
            ? program
            : Find(program, (Environment.GetEnvironmentVariable("PATH") ?? "/bin:/usr/bin").Split(Path.PathSeparator));

    public static string? Find(string program, string[] folders)
    {
        string[] names = OperatingSystem.IsWindows() ? [program + ".exe", program] : [program];
        return folders
            .Where(static folder => folder.Length > 0)
            .SelectMany(folder => names.Select(name => Path.GetFullPath(Path.Combine(folder, name))))
            .FirstOrDefault(static file => CanRun(file));
    }

    public static bool CanRun(string file, UnixFileMode anyOf = Executable)
    {
        try
        {
            return File.Exists(file)
                && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(file) & anyOf) > UnixFileMode.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // A link that leads nowhere, which a shell skips too.
        }
    }
}
