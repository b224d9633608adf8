using System.Text;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Files;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>Reads the files that settings name.</summary>
internal static class SettingFile
{
    private const int MaxCharacters = 4 << 20;

    /// <summary>Reads a file that is not secret.</summary>
    /// <exception cref="PaxtorConfigurationException">The file cannot be read.</exception>
    public static string Read(string setting, string path) => Read(setting, path, static (_, _) => { }, ReadAny);

    /// <summary>
    /// Reads a file that contains a secret. As with PostgreSQL's key files, the group may read it if it belongs to
    /// root. So a service can use a file that it cannot change.
    /// </summary>
    /// <exception cref="PaxtorConfigurationException">
    /// The file cannot be read, or other users can read it too.
    /// </exception>
    public static string ReadSecret(string setting, string path) => Read(setting, path, RequirePrivate, ReadAny);

    /// <summary>Reads a secret in which every character counts, so that invalid bytes must not be replaced.</summary>
    /// <exception cref="PaxtorConfigurationException">As for <see cref="ReadSecret"/>, or it is no text.</exception>
    public static string ReadPassword(string setting, string path) =>
        Read(setting, path, RequirePrivate, static file => TextFile.ReadAll(file, "It", MaxCharacters));

    /// <summary>Whether an exception means that a file cannot be read.</summary>
    public static bool IsUnreadable(Exception e) =>
        e is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException;

    /// <summary>Returns a path that errors may quote.</summary>
    /// <exception cref="PaxtorConfigurationException">It names no file, and may be a credential itself.</exception>
    public static string CheckPath(string setting, string path) =>
        Secrets.MayBePassword(path)
            ? throw new PaxtorConfigurationException(
                $"{setting} cannot be used: no such file was found. Set it to the path of a file, not to its content. "
                    + "The value is not shown, since it may be a secret."
            )
            : path;

    private static string Read(
        string setting,
        string path,
        Action<string, SafeFileHandle> check,
        Func<Stream, string> read
    )
    {
        try
        {
            using FileStream file = File.OpenRead(CheckPath(setting, path));
            check(path, file.SafeFileHandle);
            return read(file);
        }
        catch (Exception e) when (IsUnreadable(e) || e is InvalidDataException)
        {
            throw new PaxtorConfigurationException($"{setting} '{path}' cannot be used: {e.Message}", e);
        }
    }

    /// <summary>Replaces invalid bytes, as .NET does: the text around a PEM block may be in any encoding.</summary>
    private static string ReadAny(Stream file)
    {
        using StreamReader reader = new(file);
        StringBuilder text = new();
        Span<char> part = stackalloc char[4096];
        for (int count; (count = reader.Read(part)) > 0; text.Append(part[..count]))
        {
            if (text.Length + count > MaxCharacters)
                throw new IOException($"It is longer than {MaxCharacters >> 20} MiB. Check the path.");
        }

        return text.ToString();
    }

    private static void RequirePrivate(string path, SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
            return;
        UnixFileMode mode = File.GetUnixFileMode(file);
        bool isOfRoot = FileOwner.Of(file) is { User: 0 };
        if (!OwnerOnly.HasOthers(isOfRoot ? mode & ~UnixFileMode.GroupRead : mode))
            return;
        throw new UnauthorizedAccessException(
            isOfRoot
                ? $"Other users may read it (mode {OwnerOnly.Octal(mode)}). Run: chmod 640 '{Path.GetFullPath(path)}' or, for a secret that Kubernetes mounts, set defaultMode: 0440 and an fsGroup."
                : $"Other users may read it (mode {OwnerOnly.Octal(mode)}). Run: chmod 600 '{Path.GetFullPath(path)}'"
        );
    }
}
