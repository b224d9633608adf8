using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Pool.Hosts;

/// <summary>
/// Reads the text of a hosts file. A line has a host, perhaps after a user (<c>user@host</c>), perhaps with a slot
/// count (<c>host 4</c>, <c>host*4</c>, <c>host:4</c>, <c>4/host</c>), and then settings (<c>workers=2 memory=64G
/// labels=gpu,ssd</c>). Erlang's terms are read too, however they are spread over lines. <c>#</c> and <c>%</c> begin
/// comments.
/// </summary>
/// <remarks>A line never names a program: a file in the working directory is used without being asked for.</remarks>
internal sealed partial class HostsParser(string path)
{
    /// <summary>A larger number after a colon is more likely a port.</summary>
    private const int MaxSlotsAfterColon = 1024;

    private readonly HostList list = new();
    private Expected expected;
    private int number;

    /// <summary>The line on which the present Erlang term begins.</summary>
    private (int Number, string Text) term;

    /// <summary>What may come next among Erlang's terms.</summary>
    private enum Expected
    {
        Term,

        /// <summary>The last line had only a name, which may be an atom whose dot is still to come.</summary>
        TermOrDot,
        Dot,
        Element,
        CommaOrBracket,
    }

    /// <summary>Reads the hosts.</summary>
    /// <param name="text">The text.</param>
    /// <param name="path">The file's path, for messages.</param>
    /// <exception cref="PoolException">A line cannot be read, or there is no host.</exception>
    public static IReadOnlyList<PoolHost> Parse(string text, string path) => new HostsParser(path).Read(text);

    /// <summary>Removes the brackets around an IPv6 address, also after a user.</summary>
    public static string WithoutBrackets(string host) =>
        host.IndexOf('@', StringComparison.Ordinal) + 1 is var at && host[at..] is ['[', .. var address, ']']
            ? host[..at] + address
            : host;

    /// <summary>
    /// Splits a word into a host and what follows its colon, or null. The colons of an IPv6 address do not count,
    /// unless the address is in brackets and the colon follows them.
    /// </summary>
    public static (string Host, string? Suffix) SplitAtColon(string word) =>
        word.LastIndexOf(':') is > 0 and var colon
        && (word.IndexOf(':', StringComparison.Ordinal) == colon || word[colon - 1] == ']')
            ? (WithoutBrackets(word[..colon]), word[(colon + 1)..])
            : (WithoutBrackets(word), null);

    /// <summary>Whether a host is an IPv6 address, or has no colon and is more than punctuation.</summary>
    public static bool IsNameOrAddress(string host) =>
        host[(host.IndexOf('@', StringComparison.Ordinal) + 1)..] is var name
        && name.Contains(':', StringComparison.Ordinal)
            ? IPAddress.TryParse(name, out _)
            : name.Any(char.IsAsciiLetterOrDigit);

    private IReadOnlyList<PoolHost> Read(string text)
    {
        foreach (string whole in HostsFile.Lines(text))
        {
            number++;
            string line = WithoutComment(whole);
            if (line.Length == 0)
                continue;
            if (TypedText.Hint(line) is [_, ..] hint)
                throw Error($"'{line}' cannot be read.{hint}");
            if (expected == Expected.TermOrDot)
                expected = line[0] == '.' ? Expected.Dot : Expected.Term;
            if (expected != Expected.Term || ErlangLine().IsMatch(line))
                ReadTerms(line);
            else
                ReadLine(line);
        }

        if (expected is not (Expected.Term or Expected.TermOrDot))
            throw NoTerm();
        return list.Hosts is { Count: > 0 } hosts
            ? hosts
            : throw new PoolException(
                $"{path} lists no hosts. Add one per line, such as 'localhost', or 'worker1.example 4' for four slots."
            );
    }

    private string WithoutComment(string line)
    {
        int comment = line.AsSpan().IndexOfAny('#', '%');
        if (comment < 0)
            return line;
        return AddressWithZone().IsMatch(line)
            ? throw Error("an IPv6 address with a zone is not supported. Use another address, or a name.")
            : line[..comment].TrimEnd();
    }

    private void ReadTerms(string line)
    {
        foreach (ValueMatch match in ErlangToken().EnumerateMatches(line))
        {
            if (expected == Expected.Term)
                term = (number, line);
            string token = line.Substring(match.Index, match.Length);
            switch (expected, token)
            {
                case (Expected.Term, "["):
                case (Expected.CommaOrBracket, ","):
                    expected = Expected.Element;
                    break;
                case (Expected.Element or Expected.CommaOrBracket, "]"):
                    expected = Expected.Dot;
                    break;
                case (Expected.Dot, "."):
                    expected = Expected.Term;
                    break;
                case (Expected.Term or Expected.Element, ['\'' or '"', _, ..]):
                case (Expected.Term or Expected.Element, _) when token.Any(char.IsLetter):
                    Add(new PoolHost(token.Trim('\'', '"')));
                    expected = expected == Expected.Term ? Expected.Dot : Expected.CommaOrBracket;
                    break;
                default:
                    throw NoTerm();
            }
        }
    }

    private void ReadLine(string line)
    {
        string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words[0] == ".." || (words is [_, ['-', not (>= '0' and <= '9'), ..], _, ..]))
            throw Error(
                $"'{line}' is a login of GNU parallel. Read this file with --sshloginfile, or list only the host and "
                    + "put its options into ~/.ssh/config."
            );
        int settings = 1;
        while (settings < words.Length && !words[settings].Contains('=', StringComparison.Ordinal))
            settings++;
        string[] hosts = string.Join(' ', words[..settings])
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (hosts.Length != 1 && (hosts.Length == 0 || settings < words.Length || !hosts.All(IsListed)))
            throw Error($"'{line}' is not a list of hosts. Write one host per line, as in 'worker1.example 4'.");
        foreach (string host in hosts)
            Add(words[settings..].Aggregate(HostOf(host), Set));
        if (words.Length == 1 && !line.EndsWith('.'))
            (expected, term) = (Expected.TermOrDot, (number, line));

        // In 'a,4' and 'a,b 4', the meaning of the number is unclear.
        static bool IsListed(string host) =>
            !host.Contains(' ', StringComparison.Ordinal) && !host.All(char.IsAsciiDigit);
    }

    /// <summary>Reads a host, perhaps with GNU parallel's groups, and perhaps with its slot count.</summary>
    private PoolHost HostOf(string text)
    {
        if (Host().Match(text) is not { Success: true } match)
            throw Error(
                $"'{text}' is not a valid host: expected a name and an optional slot count, as in 'worker1.example "
                    + "4' or 'worker1.example*4'."
            );
        (string name, string? suffix) = SplitAtColon(match.Groups["name"].Value);
        // An atom without quotes, and a dot.
        if (name == text && name is [.. var atom, '.'])
            name = atom;
        PoolHost host = new(name == ":" ? "localhost" : name)
        {
            Labels = [.. match.Groups["group"].Captures.Select(static g => g.Value)],
        };
        if (suffix is not null)
            host = WithSlots(host, suffix);
        if (host.Slots > MaxSlotsAfterColon)
            throw Error(
                $"a number after a colon is a slot count, but {suffix} looks like a port. Set the port in "
                    + $"~/.ssh/config, or write '{name} {suffix}' for that many slots."
            );
        return match.Groups["slots"].Captures.Select(static s => s.Value).Aggregate(host, WithSlots);
    }

    private PoolHost WithSlots(PoolHost host, string count)
    {
        if (CountOf(count) is not { } slots)
            throw Error($"'{count}' is not a valid slot count. Write one host per line, as in 'worker1.example 4'.");
        return host.Slots is null
            ? host with
            {
                Slots = slots,
            }
            : throw Error(
                $"{host.Name} has two slot counts, {host.Slots} and {slots}. Keep one; a port belongs in "
                    + "~/.ssh/config."
            );
    }

    /// <summary>Adds a setting that follows the host.</summary>
    private PoolHost Set(PoolHost host, string setting)
    {
        string[] parts = setting.Split('=', 2);
        return (parts[0].ToUpperInvariant(), parts is [_, var given] ? given : "") switch
        {
            ("SLOTS", var value) => WithSlots(host, value),
            ("WORKERS", var value) when CountOf(value) is { } workers => host with { Workers = workers },
            ("MEMORY", var value) when BytesOf(value) is { } bytes => host with { MemoryBytes = bytes },
            ("LABELS", [_, ..] value) => host with { Labels = [.. host.Labels, .. value.Split(',')] },
            _ => throw Error(
                $"'{setting}' is not a valid host setting, such as slots=8, workers=2, memory=64G or labels=gpu,ssd."
            ),
        };
    }

    private static int? CountOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : null;

    /// <summary>Reads a number of bytes: <c>500M</c>, <c>64GB</c>, <c>1TiB</c>. Null if it is none.</summary>
    private static long? BytesOf(string text)
    {
        GroupCollection parts = Bytes().Match(text).Groups;
        int shift = parts["unit"].Value is [var unit]
            ? 10 * ("KMGT".IndexOf(unit, StringComparison.OrdinalIgnoreCase) + 1)
            : 0;
        return
            long.TryParse(parts["count"].Value, NumberStyles.None, CultureInfo.InvariantCulture, out long count)
            && count <= long.MaxValue >> shift
            ? count << shift
            : null;
    }

    private void Add(PoolHost host)
    {
        if (!IsNameOrAddress(host.Name))
            throw Error($"'{host.Name}' is not a valid host name or address.");
        if (list.Add(host) is { } problem)
            throw Error(problem);
    }

    private PoolException NoTerm()
    {
        number = term.Number;
        return Error(
            $"'{term.Text}' looks like a line of an Erlang hosts file, which requires a quoted host followed by a "
                + "dot: 'host'."
        );
    }

    // The text may quote a line of any length.
    private PoolException Error(string text) =>
        new($"{path}, line {number}: {SettingText.Show(text.Length > 500 ? $"{text[..200]}…{text[^200..]}" : text)}");

    /// <summary>
    /// Begins with a quote, with a bracket that holds no IPv6 address, or with an atom whose dot is followed by another
    /// term or stands apart.
    /// </summary>
    [GeneratedRegex("""\A(['"]|\[(?![0-9a-fA-F]*:)|[^ =]+(\. *['"\[]|\. +[a-zA-Z][^=]*\z| +\.))""")]
    private static partial Regex ErlangLine();

    [GeneratedRegex("""'[^']*'|"[^"]*"|[^ '"\[\],.]+(\.[^ '"\[\],.]+)*|[^ ]""")]
    private static partial Regex ErlangToken();

    [GeneratedRegex(
        @"\A(@(?<group>[^/+ ]+)(\+(?<group>[^/+ ]+))*/)?((?<slots>[0-9]+)/)?"
            + @"(?<name>[^ *]+)((?> *\* *| +)(?<slots>[^ *]+))?\z"
    )]
    private static partial Regex Host();

    [GeneratedRegex(@"\A(?<count>[0-9]+)((?<unit>[KMGTkmgt])(i?[Bb])?)?\z")]
    private static partial Regex Bytes();

    [GeneratedRegex(@"\A[^ #%:]*:[0-9a-fA-F]*:[0-9a-fA-F:]*%[^ ]")]
    private static partial Regex AddressWithZone();
}
