using Paxtor.Foundation.Text;

namespace Paxtor.Pool.Hosts;

/// <summary>Finds and reads the hosts file of a pool. <see cref="HostsParser"/> knows its syntax.</summary>
internal static class HostsFile
{
    /// <summary>The names of the file, in the order of the search.</summary>
    public static readonly string[] Names = [".hosts.paxtor", ".hosts.erlang"];

    private const int MaxBytes = 1 << 20;

    /// <summary>The directories that are searched, in this order.</summary>
    public static IReadOnlyList<string> Directories =>
        [
            Environment.CurrentDirectory,
            Environment.GetEnvironmentVariable("HOME")
                ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
            AppContext.BaseDirectory,
        ];

    /// <summary>Finds the file and reads it.</summary>
    /// <param name="set">The path that was set. Null to search for the file.</param>
    /// <exception cref="PoolException">
    /// There is no file, it cannot be read, or it names no host. The message says which file, which line and why.
    /// </exception>
    public static IReadOnlyList<PoolHost> Read(string? set)
    {
        string path = Find(set, Directories);
        return HostsParser.Parse(ReadText(path, () => File.OpenRead(path)), path);
    }

    /// <summary>Finds the file.</summary>
    /// <exception cref="PoolException">There is no file.</exception>
    public static string Find(string? set, IReadOnlyList<string> directories) =>
        set
        ?? Search(directories)
        ?? throw new PoolException(
            $"No hosts file found: looked for {string.Join(" or ", Names)} in "
                + $"{string.Join(", then in ", directories)}. List the hosts there, one per line, or set "
                + "PoolOptions.Hosts or HostsFile."
        );

    /// <summary>Searches for the file in some directories. Null if there is none.</summary>
    public static string? Search(IReadOnlyList<string> directories) =>
        directories
            .Where(static d => d.Length > 0)
            .SelectMany(static _ => Names, Path.Combine)
            .FirstOrDefault(File.Exists);

    /// <summary>Reads a list of hosts as text. It may be a pipe, whose length is unknown.</summary>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="open">Opens it.</param>
    /// <exception cref="PoolException">It cannot be read, is too large, or is no text.</exception>
    public static string ReadText(string path, Func<Stream> open)
    {
        using MemoryStream bytes = new();
        try
        {
            using Stream stream = open();
            Span<byte> piece = stackalloc byte[4096];
            while (bytes.Length <= MaxBytes && stream.Read(piece) is > 0 and var count)
                bytes.Write(piece[..count]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            string reason = Directory.Exists(path) ? "it is a directory." : e.Message;
            throw new PoolException($"The hosts file {path} cannot be read: {reason}", Secrets.SafeCause(e));
        }

        if (bytes.Length > MaxBytes)
            throw new PoolException($"{path} is larger than {MaxBytes} bytes, so it is not a hosts file.");
        bytes.Position = 0;
        try
        {
            return TextFile.ReadAll(bytes, path, MaxBytes);
        }
        catch (InvalidDataException e)
        {
            throw new PoolException(e.Message, e);
        }
    }

    /// <summary>Splits a text at any line end, and replaces tabs by spaces.</summary>
    public static string[] Lines(string text) =>
        text.ReplaceLineEndings("\n").Replace('\t', ' ').Split('\n', StringSplitOptions.TrimEntries);
}
