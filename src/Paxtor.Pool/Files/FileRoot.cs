namespace Paxtor.Pool.Files;

/// <summary>
/// The directory on the master in which jobs may read and write files. Refuses paths that lead out of it, by <c>..</c>
/// or by links.
/// </summary>
internal sealed class FileRoot
{
    private static readonly StringComparison Comparison = OperatingSystem.IsWindows()
        ? StringComparison.OrdinalIgnoreCase
        : StringComparison.Ordinal;

    private readonly string? root;
    private readonly string realRoot = "";
    private Action? onFirstUse;

    /// <param name="directory">The directory. Null if the master shares no files.</param>
    /// <param name="fileBytesMax">The maximum length of a file that a job writes, in bytes.</param>
    public FileRoot(string? directory, long fileBytesMax)
    {
        FileBytesMax = fileBytesMax;
        if (directory is null)
            return;
        root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        realRoot = Real(root);
    }

    public long FileBytesMax { get; }

    /// <summary>Called when a job first names a path.</summary>
    public Action? OnFirstUse
    {
        get => onFirstUse;
        init => onFirstUse = value;
    }

    /// <summary>Returns the full path of a path that a job sent.</summary>
    /// <exception cref="UnauthorizedAccessException">The path is outside, or the master shares no files.</exception>
    public string Resolve(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        Interlocked.Exchange(ref onFirstUse, null)?.Invoke();
        if (root is null)
            throw new UnauthorizedAccessException(
                $"Access to '{path}' is denied: the master shares no files with jobs. Set PoolOptions.FilesDirectory "
                    + "to the directory that they may use."
            );
        if (path.Contains('\0', StringComparison.Ordinal))
            throw new UnauthorizedAccessException("The path contains a null character.");
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, root));
        if (!IsInside(full, root) || !IsInside(Real(full), realRoot))
            throw new UnauthorizedAccessException(
                $"'{path}' is outside of {root}, the directory that jobs may use on the master (PoolOptions.FilesDirectory)."
            );
        // A job on Linux may put a time into a name. Windows would take what follows the colon for a hidden stream.
        if (OperatingSystem.IsWindows() && full.AsSpan(root.Length).ContainsAny(":*?\"<>|"))
            throw new ArgumentException(
                $"'{path}' is not a valid path on the master, which runs on Windows: remove the characters :*?\"<>|"
            );
        return full;
    }

    /// <summary>Returns a path as jobs write it.</summary>
    public string Relative(string full) => Portable(Path.GetRelativePath(root!, full));

    /// <summary>Writes a path of this system with slashes, which all systems understand.</summary>
    public static string Portable(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    private static bool IsInside(string path, string directory) =>
        string.Equals(path, directory, Comparison)
        || path.StartsWith(
            directory.EndsWith(Path.DirectorySeparatorChar) ? directory : directory + Path.DirectorySeparatorChar,
            Comparison
        );

    // Resolves the links in a path, as far as the path exists.
    private static string Real(string path)
    {
        string? parent = Path.GetDirectoryName(path);
        if (parent is null)
            return path;
        string here = Path.Combine(Real(parent), Path.GetFileName(path));
        FileSystemInfo info = Directory.Exists(here) ? new DirectoryInfo(here) : new FileInfo(here);
        if (info.LinkTarget is null)
            return here;
        FileSystemInfo target = info.ResolveLinkTarget(returnFinalTarget: true) ?? info;
        return string.Equals(target.FullName, here, StringComparison.Ordinal)
            ? here
            : Real(Path.TrimEndingDirectorySeparator(target.FullName));
    }
}
