using System.Net;
using System.Net.NetworkInformation;

namespace Paxtor.Pool.Workers;

/// <summary>The host of a worker, and the name of its node.</summary>
/// <param name="Settings">The host as it was set.</param>
/// <param name="Node">The name of its node.</param>
/// <param name="IsHere">Whether the host is this machine.</param>
internal sealed record WorkerLocation(PoolHost Settings, string Node, bool IsHere)
{
    private static readonly Lazy<HashSet<string>> Local = new(LocalNames);

    /// <summary>Whether the worker takes no jobs, and becomes the master when that is lost.</summary>
    public bool IsStandby { get; init; }

    /// <summary>Whether the worker replaces a lost one. Then the caller repeats a start that fails.</summary>
    public bool IsRestart { get; init; }

    /// <summary>The name or address of the host, with a user before it if one was set.</summary>
    public string Host => Settings.Name;

    /// <summary>The host in the name of the node.</summary>
    public string NodeHost => HostOf(Node);

    /// <summary>The host in the name of the output file. It has only characters that a file name can contain.</summary>
    public string FileHost => HostOf(Host).Replace(':', '-');

    /// <summary>The path of the output file, for people.</summary>
    public string OutputFile => $"~/.paxtor.worker.out.{FileHost}";

    /// <summary>
    /// Returns the locations of all workers. A host may be named in two ways: this machine by two of its names, or
    /// another one with two users. Then it has the workers of both, and their names differ.
    /// </summary>
    /// <param name="hosts">The hosts.</param>
    /// <param name="pool">The pool's name.</param>
    /// <param name="here">The name or address by which others reach this machine.</param>
    public static IEnumerable<WorkerLocation> Of(IEnumerable<PoolHost> hosts, string pool, string here)
    {
        Dictionary<string, int> taken = new(StringComparer.OrdinalIgnoreCase);
        foreach (PoolHost host in hosts)
        {
            bool isHere = host.IsHere;
            string name = isHere ? here : HostOf(host.Name);
            for (int i = 0; i < host.Workers; i++)
            {
                int number = taken[name] = taken.GetValueOrDefault(name) + 1;
                yield return new WorkerLocation(
                    host,
                    number == 1 ? $"{pool}@{name}" : $"{pool}-{number}@{name}",
                    isHere
                );
            }
        }
    }

    /// <summary>Returns a worker's number on its host, which <see cref="Of"/> has put into its name.</summary>
    public static int NumberOf(string node, string pool) =>
        node.Split('@')[0] is var name
        && name.StartsWith(pool + "-", StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(pool.Length + 1), out int number)
            ? number
            : 1;

    /// <summary>Whether a host is this machine. Compares its names and addresses, without asking a server.</summary>
    public static bool IsThisMachine(string host) =>
        host is "localhost" or "127.0.0.1" or "::1" || Local.Value.Contains(host);

    /// <summary>Removes the user before a host.</summary>
    private static string HostOf(string host) => host[(host.IndexOf('@', StringComparison.Ordinal) + 1)..];

    private static HashSet<string> LocalNames()
    {
        string name = Dns.GetHostName();
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase)
        {
            "localhost",
            "127.0.0.1",
            "::1",
            name,
            name.Split('.')[0],
        };
        foreach (NetworkInterface card in NetworkInterface.GetAllNetworkInterfaces())
            names.UnionWith(card.GetIPProperties().UnicastAddresses.Select(static a => a.Address.ToString()));
        return names;
    }
}

/// <summary>
/// Finds the directories of a user. The master, which puts files there, and the shells on this machine, which look for
/// them, follow the same rules.
/// </summary>
internal static class UserHome
{
    /// <summary>The directory of the user's caches, in a script after <see cref="Script"/>.</summary>
    public const string CacheInScript = "${XDG_CACHE_HOME:-$h/.cache}";

    /// <summary>
    /// Returns the home directory of this process's user: HOME, or the system's entry for the user if HOME is not set,
    /// as in a service of systemd. To most shells, <c>~</c> means the same. The shell is not asked, because dash leaves
    /// <c>~</c> as it is if HOME is not set.
    /// </summary>
    /// <exception cref="PoolException">There is neither.</exception>
    public static string Directory()
    {
        // Only on Unix does .NET read it.
        if (
            OperatingSystem.IsWindows()
            && Environment.GetEnvironmentVariable("HOME") is { } set
            && Path.IsPathFullyQualified(set)
        )
            return set;
        string home = Environment.GetFolderPath(
            Environment.SpecialFolder.UserProfile,
            Environment.SpecialFolderOption.DoNotVerify
        );
        // The values that .NET returns for a user that the system does not know.
        if (home is "" or "/" && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")))
            throw new PoolException("This user has no home directory for the workers' cache and output. Set HOME.");
        return home;
    }

    /// <summary>
    /// Returns the directory of the user's caches: XDG_CACHE_HOME, or else <c>.cache</c> in the home directory.
    /// </summary>
    /// <exception cref="PoolException">There is no home directory.</exception>
    public static string Cache() =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } set
            ? set
            : Path.Combine(Directory(), ".cache");

    /// <summary>
    /// Finds the home directory in the language of <c>sh</c>. Sets <c>h</c> to it, and ends with an error if there is
    /// none.
    /// </summary>
    /// <param name="known">
    /// The home directory, if the shell runs on this machine. Null for another machine, where the shell finds it.
    /// </param>
    public static string Script(string? known) =>
        known is not null
            ? $"h={ShellScript.Quote(known)}; "
            : $"h=$HOME; if [ -z \"$h\" ]; then eval \"h=~$(id -un)\"; case $h in /*) ;; *) echo {ShellScript.Mark} {ShellScript.Error} the user there has no home directory: set HOME; exit 78;; esac; fi; ";
}
