using Paxtor.Foundation.Unix;

namespace Paxtor.Locks;

/// <summary>The file that a path leads to, so that all its names share one fencing token.</summary>
/// <param name="File">The path of the file, without symbolic links. The file need not exist.</param>
/// <param name="Links">The symbolic links that stand for the file itself, and not for a directory above it.</param>
internal sealed record FencedPath(string File, IReadOnlyList<string> Links)
{
    /// <summary>The limit of Linux.</summary>
    private const int MaxLinks = 40;

    /// <summary>
    /// Follows symbolic links part by part, as the operating system does. <c>File.ResolveLinkTarget</c> joins texts,
    /// and so finds another file when <c>..</c> follows a linked directory.
    /// </summary>
    /// <param name="path">A full path.</param>
    /// <exception cref="IOException">The links form a cycle.</exception>
    public static FencedPath Resolve(string path)
    {
        List<string> links = [];
        Stack<string> parts = [];
        string resolved = Follow("", path, parts);
        int followed = 0;
        while (parts.TryPop(out string? part))
        {
            string next = Path.GetFullPath(Path.Join(resolved, part));
            if (new FileInfo(next).LinkTarget is not { } target)
            {
                resolved = next;
                continue;
            }

            if (++followed > MaxLinks)
                throw new IOException($"{path} has more than {MaxLinks} symbolic links. Check them for a cycle.");
            if (parts.Count == 0)
                links.Add(next);
            resolved = Follow(resolved, target, parts);
        }

        return new FencedPath(resolved, links);
    }

    /// <summary>Checks that a file may be replaced, and counts its hard links. Only Linux is asked.</summary>
    /// <returns>The number of names of the file. 0 if it does not exist, or the system does not tell.</returns>
    /// <exception cref="IOException">It is a directory, a device or a pipe.</exception>
    /// <exception cref="UnauthorizedAccessException">Linux does not let this user follow the path.</exception>
    public static long Inspect(string path)
    {
        const int AccessDenied = 13;
        if (!OperatingSystem.IsLinux())
            return 0;
        // fs.protected_symlinks stops at the links of other users in /tmp. Resolve would follow them.
        if (LinuxFileStatus.Read(path, out LinuxFileStatus status) is not 0 and var error)
            return error == AccessDenied
                ? throw new UnauthorizedAccessException($"Access to the path '{path}' is denied.")
                : 0;
        return status.IsRegularFile
            ? status.Links
            : throw new IOException($"{path} is not a regular file, so it is not replaced. Write to a file.");
    }

    /// <summary>Puts the parts of a path before those that remain.</summary>
    /// <returns>The directory in which they begin.</returns>
    private static string Follow(string directory, string path, Stack<string> parts)
    {
        string root = Path.GetPathRoot(path) ?? "";
        char[] separators = [Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar];
        foreach (string part in path[root.Length..].Split(separators, StringSplitOptions.RemoveEmptyEntries).Reverse())
            parts.Push(part);
        return root.Length > 0 ? root : directory;
    }
}
