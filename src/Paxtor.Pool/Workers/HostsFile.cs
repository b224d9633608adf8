using System.Buffers;
using System.Globalization;
using Paxtor.Transport;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Finds and reads the hosts file of a pool. Each line has a host. A number after the host is the number of its slots
/// (<c>host 4</c> or <c>host*4</c>). Settings may follow (<c>workers=2 memory=64G labels=gpu,ssd</c>). A user may stand
/// before the host (<c>user@host</c>). <c>#</c> begins a comment. Erlang's files are read too: an atom, in quotes or
/// not, and a dot. Their comments begin with <c>%</c>. If a host is named twice, it gets the workers of both lines.
/// </summary>
internal static class HostsFile
{
    /// <summary>The names of the file, in the order of the search.</summary>
    public static readonly string[] Names = [".hosts.paxtor", ".hosts.erlang"];

    private const int MaxWorkers = 1_000;
    private const int MaxSlots = 100_000;
    private const int MaxBytes = 1 << 20;

    private static readonly SearchValues<char> HostChars = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:"
    );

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
        return Parse(ReadText(path), path);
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

    /// <summary>Reads the text of a hosts file.</summary>
    /// <param name="text">The text.</param>
    /// <param name="path">The file's path, for messages.</param>
    /// <exception cref="PoolException">A line cannot be read, or there is no host.</exception>
    public static IReadOnlyList<PoolHost> Parse(string text, string path)
    {
        List<PoolHost> hosts = [];
        int number = 0;
        foreach (string line in text.Split('\n'))
        {
            number++;
            if (ParseLine(line, out string? error) is { } host)
                Add(hosts, host);
            else if (error is not null)
                throw new PoolException($"{path}, line {number}: {error}");
        }

        return hosts.Count > 0
            ? hosts
            : throw new PoolException(
                $"{path} lists no hosts. Add one per line, such as 'localhost', or 'worker1.example 4' for four slots."
            );
    }

    /// <summary>Checks hosts that were set in code.</summary>
    /// <exception cref="PoolException">A host cannot be used.</exception>
    public static IReadOnlyList<PoolHost> Check(IEnumerable<PoolHost> hosts)
    {
        List<PoolHost> known = [];
        foreach (PoolHost host in hosts)
        {
            if (Problem(host) is { } error)
                throw new PoolException($"PoolOptions.Hosts: {error}");
            Add(known, host);
        }

        return known;
    }

    private static void Add(List<PoolHost> hosts, PoolHost host)
    {
        int at = hosts.FindIndex(h => h.Name.Equals(host.Name, StringComparison.OrdinalIgnoreCase));
        if (at < 0)
            hosts.Add(host);
        else
            hosts[at] = hosts[at] with
            {
                Slots = hosts[at].Slots + host.Slots,
                Workers = hosts[at].Workers + host.Workers,
                MemoryBytes = hosts[at].MemoryBytes ?? host.MemoryBytes,
                Labels = [.. hosts[at].Labels.Union(host.Labels, StringComparer.Ordinal)],
            };
    }

    private static PoolHost? ParseLine(string line, out string? error)
    {
        error = null;
        int comment = line.AsSpan().IndexOfAny('#', '%');
        string rest = (comment < 0 ? line : line[..comment]).Trim();
        if (rest.Length == 0)
            return null;
        if (rest is ['\'', ..])
        {
            // An atom in quotes, and a dot.
            int end = rest.IndexOf('\'', 1);
            if (end < 0 || rest[(end + 1)..].Trim() != ".")
            {
                error =
                    $"'{rest}' looks like a line of an Erlang hosts file, which requires a quoted host "
                    + "followed by a dot: 'host'.";
                return null;
            }

            return Checked(new PoolHost(rest[1..end]), ref error);
        }

        string[] words = rest.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        int settings = 1;
        while (settings < words.Length && !words[settings].Contains('=', StringComparison.Ordinal))
            settings++;
        PoolHost? host = ParseHost(string.Join(' ', words[..settings]), ref error);
        for (int i = settings; i < words.Length && host is not null; i++)
            host = Set(host, words[i], ref error);
        return host is null ? null : Checked(host, ref error);
    }

    /// <summary>Reads a host, and perhaps the number of its slots.</summary>
    private static PoolHost? ParseHost(string text, ref string? error)
    {
        string[] parts = text.Split((char[])[' ', '*'], StringSplitOptions.RemoveEmptyEntries);
        bool isOne = parts.Length == 1 && !text.Contains('*', StringComparison.Ordinal);
        // An atom without quotes, and a dot.
        if (isOne)
            return new PoolHost(parts[0].EndsWith('.') ? parts[0][..^1] : parts[0]);
        if (parts.Length != 2 || text.Count(static c => c == '*') > 1)
        {
            error =
                $"'{text}' is not a valid host: expected a name and an optional slot count, as in 'worker1.example "
                + "4' or 'worker1.example*4'.";
            return null;
        }

        if (int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out int slots))
            return new PoolHost(parts[0], slots);
        error = $"'{parts[1]}' is not a valid slot count.";
        return null;
    }

    /// <summary>Adds a setting that follows the host.</summary>
    private static PoolHost? Set(PoolHost host, string setting, ref string? error)
    {
        int equals = setting.IndexOf('=', StringComparison.Ordinal);
        (string name, string value) = equals < 0 ? (setting, "") : (setting[..equals], setting[(equals + 1)..]);
        switch (name)
        {
            case "workers" when int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int workers):
                return host with { Workers = workers };
            case "memory" when ParseBytes(value) is { } bytes:
                return host with { MemoryBytes = bytes };
            case "labels" when value.Length > 0:
                return host with { Labels = value.Split(',') };
            default:
                error = $"'{setting}' is not a valid host setting, such as workers=2, memory=64G or labels=gpu,ssd.";
                return null;
        }
    }

    /// <summary>Reads a number of bytes: <c>500M</c>, <c>64G</c>. Null if it is none.</summary>
    private static long? ParseBytes(string text)
    {
        int shift = text is [.., var unit] ? "KMGT".IndexOf(unit, StringComparison.OrdinalIgnoreCase) + 1 : 0;
        string number = shift > 0 ? text[..^1] : text;
        return
            long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long count)
            && count <= long.MaxValue >> (10 * shift)
            ? count << (10 * shift)
            : null;
    }

    private static PoolHost? Checked(PoolHost host, ref string? error)
    {
        error = Problem(host);
        return error is null ? host : null;
    }

    /// <summary>
    /// Returns what is wrong with a host, or null. A name that begins with a dash would be an option of the remote
    /// shell.
    /// </summary>
    private static string? Problem(PoolHost host)
    {
        int at = host.Name.IndexOf('@', StringComparison.Ordinal);
        string name = host.Name[(at + 1)..];
        if (name.Length > NodeName.MaxHostChars || !IsWord(name) || (at >= 0 && !IsWord(host.Name[..at])))
            return $"'{host.Name}' is not a valid host name or address.";
        if (host.Slots is < 1 or > MaxSlots)
            return $"{host.Slots} slots on {host.Name}: expected 1 to {MaxSlots}.";
        if (host.Workers is < 1 or > MaxWorkers)
            return $"{host.Workers} workers on {host.Name}: expected 1 to {MaxWorkers}.";
        if (host.Slots < host.Workers)
            return $"{host.Workers} workers cannot share {host.Slots} slots on {host.Name}: each needs at least one.";
        if (host.MemoryBytes < 0)
            return $"{host.MemoryBytes} bytes of memory on {host.Name}: the number cannot be negative.";
        return host.Labels.All(IsWord)
            ? null
            : $"A label of {host.Name} is invalid: use only letters, digits, '-', '_' and '.'.";
    }

    private static bool IsWord(string text) =>
        text.Length > 0 && text[0] != '-' && !text.AsSpan().ContainsAnyExcept(HostChars);

    private static string ReadText(string path)
    {
        try
        {
            return new FileInfo(path).Length <= MaxBytes
                ? File.ReadAllText(path)
                : throw new PoolException($"{path} is larger than {MaxBytes} bytes, so it is not a hosts file.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new PoolException($"The hosts file {path} cannot be read: {e.Message}", e);
        }
    }
}
