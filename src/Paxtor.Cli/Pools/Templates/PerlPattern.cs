using System.Text.RegularExpressions;

namespace Paxtor.Cli.Pools;

/// <summary>A regular expression as GNU parallel takes it, for <see cref="ByteText"/>.</summary>
internal sealed class PerlPattern
{
    /// <summary>
    /// Bytes above 127 are moved to private characters. Otherwise <c>\s</c> would match the second byte of 'à'.
    /// </summary>
    private const int Private = 0xE000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private static readonly (string Name, string Members)[] Classes =
    [
        ("alnum", "0-9A-Za-z"),
        ("alpha", "A-Za-z"),
        ("ascii", @"\x00-\x7f"),
        ("blank", @" \t"),
        ("cntrl", @"\x00-\x1f\x7f"),
        ("digit", "0-9"),
        ("graph", "!-~"),
        ("lower", "a-z"),
        ("print", " -~"),
        ("punct", @"!-/:-@\[-`{-~"),
        ("space", @"\s"),
        ("upper", "A-Z"),
        ("word", @"\w"),
        ("xdigit", "0-9A-Fa-f"),
    ];

    private readonly Regex regex;
    private readonly string owner;

    /// <param name="pattern">The expression.</param>
    /// <param name="owner">The option or placeholder, for messages.</param>
    /// <exception cref="PaxtorConfigurationException">It is not valid.</exception>
    public PerlPattern(string pattern, string owner)
    {
        this.owner = owner;
        foreach ((string name, string members) in Classes)
            pattern = pattern.Replace($"[:{name}:]", members, StringComparison.Ordinal);
        try
        {
            regex = new Regex(Shift(pattern, Private), RegexOptions.CultureInvariant, Limit);
        }
        catch (ArgumentException e)
        {
            throw new PaxtorConfigurationException($"{owner} is not a valid regular expression: {e.Message}", e);
        }
    }

    /// <summary>Splits a line. As in Perl, an empty match at either end separates nothing.</summary>
    public string[] Split(string line) =>
        Timed(() =>
        {
            List<string> parts = [];
            int start = 0;
            foreach (Match match in regex.Matches(Shift(line, Private)))
            {
                if (match.Length == 0 && match.Index == start)
                    continue;
                parts.Add(line[start..match.Index]);
                parts.AddRange(match.Groups.Values.Skip(1).Select(g => line.Substring(g.Index, g.Length)));
                start = match.Index + match.Length;
            }

            return (string[])[.. parts, line[start..]];
        });

    /// <summary>Replaces the first match, or all of them.</summary>
    public string Replace(string value, Func<string, string> change, bool all = false) =>
        Timed(() => Shift(regex.Replace(Shift(value, Private), m => change(m.Value), all ? -1 : 1), 0));

    private static string Shift(string text, int to) =>
        System.Text.Ascii.IsValid(text) ? text : new string([.. text.Select(c => c < 128 ? c : (char)(to + (byte)c))]);

    private T Timed<T>(Func<T> match)
    {
        try
        {
            return match();
        }
        catch (RegexMatchTimeoutException e)
        {
            throw new PaxtorConfigurationException(
                $"{owner} takes more than {Limit.TotalSeconds} s for one input. Simplify the regular expression.",
                e
            );
        }
    }
}
