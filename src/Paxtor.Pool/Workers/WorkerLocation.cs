namespace Paxtor.Pool.Workers;

/// <summary>The host of a worker, and the name of its node.</summary>
/// <param name="Settings">The host as it was set.</param>
/// <param name="Node">The name of its node.</param>
/// <param name="IsHere">Whether the host is this machine.</param>
internal sealed record WorkerLocation(PoolHost Settings, string Node, bool IsHere)
{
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

    /// <summary>Removes the user before a host.</summary>
    private static string HostOf(string host) => host[(host.IndexOf('@', StringComparison.Ordinal) + 1)..];
}
