using System.Globalization;
using System.Text;
using Paxtor.Foundation.Text;
using Paxtor.Hosting;

namespace Paxtor.Cli.Parsing;

/// <summary>Finds out whether two texts look the same to a person.</summary>
internal static class Spelling
{
    /// <summary>Removes the spaces and quotation marks around a word, and its invisible characters.</summary>
    public static string Clean(string word) =>
        string.Concat(
                word.EnumerateRunes()
                    .Select(static r =>
                        Rune.IsWhiteSpace(r) ? " "
                        : IsJunk(r) ? ""
                        : r.ToString()
                    )
            )
            .Trim(' ', '"', '\'', '`', '‘', '’', '“', '”', '„');

    /// <summary>
    /// Whether words differ at most in what <see cref="Clean"/> removes, in case, and in Unicode normalization.
    /// </summary>
    public static bool IsSame(IEnumerable<string> a, IEnumerable<string> b)
    {
        ReadOnlySpan<char> first = string.Join(' ', a.Select(Clean));
        ReadOnlySpan<char> second = string.Join(' ', b.Select(Clean));
        while (!first.IsEmpty && !second.IsEmpty)
        {
            ReadOnlySpan<char> one = first[..StringInfo.GetNextTextElementLength(first)];
            ReadOnlySpan<char> other = second[..StringInfo.GetNextTextElementLength(second)];
            if (
                !one.Equals(other, StringComparison.OrdinalIgnoreCase)
                && !Composes(one, other)
                && !Composes(other, one)
            )
                return false;
            first = first[one.Length..];
            second = second[other.Length..];
        }

        return first.IsEmpty && second.IsEmpty;
    }

    /// <summary>
    /// Whether the name of a class could be mistyped for another: <c>Cart</c> or <c>crat.v1</c> for <c>cart.v1</c>.
    /// </summary>
    public static bool IsNear(string given, string known)
    {
        (given, known) = (Clean(given).ToLowerInvariant(), Clean(known).ToLowerInvariant());
        return IsTypo(given, known) || IsTypo(given, known.Split('.')[0]) || given == known.Split('.')[^1];
    }

    /// <summary>Whether a name is a class in another case, with letters swapped, or without its version.</summary>
    public static bool IsSameClass(string given, string known)
    {
        (given, known) = (Clean(given).ToLowerInvariant(), Clean(known).ToLowerInvariant());
        return known.Split('.').Contains(given) || given.Order().SequenceEqual(known.Order());
    }

    /// <summary>Whether two words are equal but for a slip or two, the fewer the shorter they are.</summary>
    private static bool IsTypo(string a, string b)
    {
        int most =
            a.Length < 4 ? 0
            : a.Length < 8 ? 1
            : 2;
        // Two letters that are swapped count as two changes.
        if (most == 1 && a.Order().SequenceEqual(b.Order()))
            most = 2;
        return Math.Abs(a.Length - b.Length) <= most && SettingNames.Distance(a, b) <= most;
    }

    /// <summary>Returns a long option without its dashes, which users may omit: --dryrun, --pipepart.</summary>
    public static string WithoutDashes(string name) => name.Replace("-", "", StringComparison.Ordinal);

    private static bool IsJunk(Rune rune) => rune.Value is < ' ' or > '~' && VisibleText.IsHidden(rune);

    /// <summary>
    /// Whether a letter could be the composed form of another letter with accents. The command runs without ICU, where
    /// <see cref="string.Normalize()"/> does nothing. So any accent matches, which is enough to ask the user.
    /// </summary>
    private static bool Composes(ReadOnlySpan<char> composed, ReadOnlySpan<char> parts) =>
        composed is [> '\u007f' and var letter]
        && char.IsLetter(letter)
        && parts
            is [var bare, .., (>= '\u0300' and <= '\u036f') or '\u3099' or '\u309a' or (>= '\u1161' and <= '\u11c2')]
        && bare != letter;
}
