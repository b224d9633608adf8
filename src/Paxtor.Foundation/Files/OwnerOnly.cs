namespace Paxtor.Foundation.Files;

/// <summary>
/// Creates files and directories that other users cannot read, with any umask. On Windows they have the rights of their
/// parent directory.
/// </summary>
internal static class OwnerOnly
{
    private const UnixFileMode FileRights = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode DirectoryRights = FileRights | UnixFileMode.UserExecute;

    /// <summary>
    /// Creates a directory with mode 0700. Missing parent directories get the usual mode. An existing directory does
    /// not change.
    /// </summary>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, DirectoryRights);
    }

    /// <summary>Opens a file. A new file gets mode 0600.</summary>
    public static FileStream OpenFile(
        string path,
        FileMode mode,
        FileAccess access,
        FileShare share,
        long reservedBytes = 0
    )
    {
        FileStreamOptions options = new()
        {
            Mode = mode,
            Access = access,
            Share = share,
            PreallocationSize = reservedBytes,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = FileRights;
        return new FileStream(path, options);
    }

    /// <summary>
    /// Returns the mode of a directory in octal digits, if other users have rights to it; otherwise, and on Windows,
    /// null.
    /// </summary>
    public static string? ModeIfOpen(string directory) =>
        !OperatingSystem.IsWindows() && File.GetUnixFileMode(directory) is var mode && HasOthers(mode)
            ? Octal(mode)
            : null;

    /// <summary>Removes the rights of other users to a directory.</summary>
    /// <exception cref="UnauthorizedAccessException">The directory belongs to another user.</exception>
    public static void Narrow(string directory)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(directory, DirectoryRights);
    }

    /// <summary>Whether a mode gives rights to other users or to the owner's group.</summary>
    public static bool HasOthers(UnixFileMode mode) => (mode & (UnixFileMode)0b000_111_111) != UnixFileMode.None;

    /// <summary>Formats a mode for <c>chmod</c>.</summary>
    public static string Octal(UnixFileMode mode) => Convert.ToString((int)mode, toBase: 8).PadLeft(4, '0');
}
