using System.Net.Sockets;
using Paxtor.Foundation.Files;
using Paxtor.Node;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The socket of a pool that <c>paxtor pool start</c> runs, for the same user on the same machine. It is in a directory
/// that no other user may enter. It carries no secret, and no secret is kept in a file.
/// </summary>
internal sealed class PoolSocket
{
    private const string Variable = "PAXTOR_POOLS";

    private PoolSocket(string pool, string path)
    {
        Pool = pool;
        Path = path;
    }

    /// <summary>The pool's name.</summary>
    public string Pool { get; }

    public string Path { get; }

    public UnixDomainSocketEndPoint EndPoint => new(Path);

    /// <summary>Returns the socket of a pool.</summary>
    /// <exception cref="PaxtorConfigurationException">There is no directory for it, or no such sockets.</exception>
    public static PoolSocket Of(string pool)
    {
        if (
            pool.Length == 0
            || pool.Any(static c => !char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_' or '.'))
            || pool.StartsWith('.')
        )
            throw new PaxtorConfigurationException(
                $"'{pool}' is not a valid pool name: use only letters, digits, '-', '_' and '.'."
            );
        if (!Socket.OSSupportsUnixDomainSockets)
            throw new PaxtorConfigurationException(
                "Pools are controlled through Unix domain sockets, which this system lacks. On Windows, run this in "
                    + "the Windows Subsystem for Linux."
            );
        string folder = Folder();
        try
        {
            OwnerOnly.CreateDirectory(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new PaxtorConfigurationException(
                $"Cannot create the pool socket directory {folder}: {e.Message} Set {Variable} to another directory."
            );
        }

        if (OwnerOnly.ModeIfOpen(folder) is not null)
            throw new PaxtorConfigurationException(
                $"The pool socket directory {folder} is accessible to other users. Run chmod 700 {folder}, or set "
                    + $"{Variable} to another directory."
            );
        return new PoolSocket(pool, System.IO.Path.Combine(folder, $"{pool}.sock"));
    }

    /// <summary>
    /// Returns the sockets that are there. A pool whose process was killed has left its own. Empty if other users may
    /// enter the directory.
    /// </summary>
    public static IReadOnlyList<PoolSocket> All()
    {
        string folder = Folder();
        try
        {
            if (!Directory.Exists(folder) || OwnerOnly.ModeIfOpen(folder) is not null)
                return [];
            return
            [
                .. Directory
                    .EnumerateFiles(folder, "*.sock")
                    .Order(StringComparer.Ordinal)
                    .Select(static path => new PoolSocket(System.IO.Path.GetFileNameWithoutExtension(path), path)),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static string Folder()
    {
        if (SettingText.CleanPath(Environment.GetEnvironmentVariable(Variable)) is { } set)
            return System.IO.Path.GetFullPath(set);
        if (Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR") is { Length: > 0 } runtime)
            return System.IO.Path.Combine(runtime, "paxtor");
        return System.IO.Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
            ".paxtor",
            "pools"
        );
    }
}
