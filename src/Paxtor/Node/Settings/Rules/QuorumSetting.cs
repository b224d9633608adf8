using System.Globalization;
using Paxtor.Foundation.Text;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>Reads <see cref="PaxtorOptions.Quorum"/>.</summary>
internal static class QuorumSetting
{
    /// <summary>The most voters. More of them would make every change slower and nothing safer.</summary>
    public const int MaxVoters = 9;

    private const string Example = "'n1@n1.example:4700, n2@n2.example:4700, n3@n3.example:4700'";

    /// <summary>Whether the entries are neither blank nor <c>single</c>, so that the node joins other nodes.</summary>
    public static bool ListsVoters(IEnumerable<string?> setting)
    {
        string[] entries = SettingText.Split(setting);
        return entries.Length > 0 && !entries.Contains(PaxtorOptions.SingleQuorum, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Whether the only entry is <c>single</c>.</summary>
    public static bool IsSingle(IEnumerable<string?> setting) =>
        SettingText.Split(setting).SequenceEqual([PaxtorOptions.SingleQuorum], StringComparer.OrdinalIgnoreCase);

    /// <summary>Reads the voters. Returns null for <see cref="PaxtorOptions.SingleQuorum"/>.</summary>
    /// <exception cref="PaxtorConfigurationException">The voters are missing or wrong.</exception>
    public static IReadOnlyList<VoterAddress>? Read(IEnumerable<string> setting)
    {
        string[] entries = SettingText.Split(setting);
        if (entries.Length == 0)
            throw new PaxtorConfigurationException(
                $"Paxtor:Quorum is missing: list all voters, such as {Example}, the same on every node. If this node "
                    + $"is the only voter, set it to '{PaxtorOptions.SingleQuorum}'. To use a PostgreSQL database "
                    + $"instead of voters, {EngineSetting.PostgreSqlRemedy}"
            );
        if (Array.Exists(entries, static e => e.Equals(PaxtorOptions.SingleQuorum, StringComparison.OrdinalIgnoreCase)))
        {
            return entries.Length == 1
                ? null
                : throw new PaxtorConfigurationException(
                    $"Paxtor:Quorum contains '{PaxtorOptions.SingleQuorum}' and voters: use only one of them."
                );
        }

        VoterAddress[] voters = [.. entries.Select(ReadVoter)];
        if (voters.Length > MaxVoters)
            throw new PaxtorConfigurationException(
                $"Paxtor:Quorum lists {voters.Length} voters, but at most {MaxVoters} are supported. The other nodes "
                    + "join as clients: give them the same Paxtor:Quorum, without listing them in it."
            );
        string? twice = Repeated(static v => v.Name, StringComparer.Ordinal);
        if (twice is not null)
            throw new PaxtorConfigurationException(
                $"Paxtor:Quorum lists the voter {twice} twice. List each voter once."
            );
        string? shared = Repeated(static v => v.Endpoint, StringComparer.OrdinalIgnoreCase);
        if (shared is not null)
            throw new PaxtorConfigurationException(
                $"Paxtor:Quorum gives two voters the endpoint {shared}: each needs its own."
            );
        return voters;

        string? Repeated(Func<VoterAddress, string> part, StringComparer comparer) =>
            voters.CountBy(part, comparer).FirstOrDefault(static g => g.Value > 1).Key;
    }

    private static VoterAddress ReadVoter(string entry)
    {
        // The address of a voter may change, and its name never does.
        int equals = entry.IndexOf('=', StringComparison.Ordinal);
        if (equals > 0)
        {
            string former = entry[..equals].TrimEnd();
            string formerHost = NodeName.IsValid(former) ? NodeName.HostOf(former) : throw Malformed(entry);
            VoterAddress moved = ReadVoter($"{former[..^formerHost.Length]}{entry[(equals + 1)..].TrimStart()}");
            return moved with { Name = former };
        }

        int at = entry.IndexOf('@', StringComparison.Ordinal);
        int colon = entry.LastIndexOf(':');
        if (
            at <= 0
            || colon < at
            || !ushort.TryParse(
                entry.AsSpan(colon + 1),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out ushort port
            )
            || port == 0
        )
            throw Malformed(entry);
        string host = entry[(at + 1)..colon];
        bool bracketed = host.StartsWith('[') && host.EndsWith(']');

        // Without brackets, the last group of an IPv6 address would be read as the port.
        if (host.Contains(':', StringComparison.Ordinal) != bracketed)
            throw Malformed(entry);
        string name = string.Concat(entry.AsSpan(0, at), "@", bracketed ? host[1..^1] : host);
        return NodeName.IsValid(name) ? new VoterAddress(name, entry[(at + 1)..]) : throw Malformed(entry);
    }

    private static PaxtorConfigurationException Malformed(string entry) =>
        new(
            $"'{entry}' in Paxtor:Quorum is not a valid voter: expected 'name@host:port', such as 'n1@n1.example:4700' "
                + "(an IPv6 address goes in brackets). If a voter's address differs from the host in its name, write "
                + $"'n1@n1.example=10.1.0.1:4700'.{TypedText.Hint(entry)}"
        );
}
