using System.Buffers;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Pool.Hosts;

/// <summary>
/// Collects hosts. One that is named several times gets the workers of all entries, and the sum of the slot counts that
/// they state, but at least a slot for each worker. Entries with different users or remote shells stay apart.
/// </summary>
internal sealed class HostList
{
    private const int MaxWorkers = 1_000;
    private const int MaxSlots = 100_000;

    private static readonly SearchValues<char> HostChars = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:"
    );

    private readonly OrderedDictionary<(string User, string Host, RemoteShell? Shell), PoolHost> sums = [];

    /// <summary>The hosts, in the order of their first entries.</summary>
    public IReadOnlyList<PoolHost> Hosts => [.. sums.Values.Select(WithEnoughSlots)];

    /// <summary>Checks hosts that were set in code.</summary>
    /// <exception cref="PoolException">A host cannot be used.</exception>
    public static IReadOnlyList<PoolHost> Check(IEnumerable<PoolHost> hosts)
    {
        HostList list = new();
        foreach (PoolHost host in hosts)
        {
            if (list.Add(host) is { } error)
                throw new PoolException($"PoolOptions.Hosts: {error}");
        }

        return list.Hosts;
    }

    /// <summary>Adds an entry.</summary>
    /// <returns>What is wrong with it, or null.</returns>
    public string? Add(PoolHost host)
    {
        if (Problem(host) is { } error)
            return error;
        int name = host.Name.IndexOf('@', StringComparison.Ordinal) + 1;
        (string, string, RemoteShell?) key = (host.Name[..name], host.Name[name..].ToUpperInvariant(), host.Shell);
        if (sums.TryAdd(key, host))
            return null;
        PoolHost known = sums[key];
        PoolHost sum = sums[key] = known with
        {
            Slots = known.Slots + host.Slots ?? known.Slots ?? host.Slots,
            Workers = known.Workers + host.Workers,
            MemoryBytes = known.MemoryBytes ?? host.MemoryBytes,
            Labels = [.. known.Labels.Union(host.Labels, StringComparer.Ordinal)],
        };
        return Problem(WithEnoughSlots(sum)) is { } tooMany
            ? $"{tooMany} The entries of a host add up: list it once, with its slot count."
            : null;
    }

    /// <summary>
    /// Returns what is wrong with a host, or null. A name that begins with a dash would be an option of the remote
    /// shell.
    /// </summary>
    public static string? Problem(PoolHost host)
    {
        int at = host.Name.IndexOf('@', StringComparison.Ordinal);
        string name = host.Name[(at + 1)..];
        if (name.Length > NodeName.MaxHostChars || !IsWord(name) || (at >= 0 && !IsWord(host.Name[..at])))
            return $"'{SettingText.Show(host.Name)}' is not a valid host name or address.{TypedText.Hint(host.Name)}";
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

    private static PoolHost WithEnoughSlots(PoolHost host) =>
        host.Slots < host.Workers ? host with { Slots = host.Workers } : host;
}
