using System.Globalization;

namespace Paxtor.Cli.Pools;

/// <summary>The placeholders of <c>--plus</c> that change a value. Their patterns are regular expressions.</summary>
internal static class PlusPlaceholders
{
    /// <summary>Reads the text between the braces, after any position. Null if it is no such placeholder.</summary>
    /// <exception cref="PaxtorConfigurationException">Its pattern is not valid.</exception>
    public static Func<string, string>? Parse(string kind)
    {
        switch (kind)
        {
            case "+/":
                return static v => v[..Math.Max(v.LastIndexOf('/'), 0)];
            case "+." or "+.." or "+...":
                return v =>
                    Placeholder.WithoutExtensions(v, kind.Length - 1).Length is var stem && stem < v.Length
                        ? v[(stem + 1)..]
                        : "";
            case ".." or "...":
                return v => Placeholder.WithoutExtensions(v, kind.Length);
            case "/.." or "/...":
                return v => Placeholder.WithoutExtensions(Placeholder.NameOf(v), kind.Length - 1);
            case [':', '-', _, ..]:
                return v => v.Length > 0 ? v : kind[2..];
            case [':', ..]:
                return Substring(kind[1..].Split(':'));
            case ['#', '#', _, ..]:
                return Change($@"\A(?:{kind[2..]})", static _ => "");
            case ['#', not '#', ..]:
                return Change($@"\A(?:{Shortest(kind[1..])})", static _ => "");
            case ['%', '%', _, ..]:
                return Change($@"(?:{kind[2..]})\z", static _ => "");
            case ['%', not '%', ..]:
                return Change($@"(?!.+(?:{kind[1..]})\z)(?:{kind[1..]})\z", static _ => "");
            case ['^' or ',', _, ..]:
                bool isAll = kind.Length > 2 && kind[1] == kind[0];
                return Change(
                    isAll ? kind[2..] : $@"\A(?:{kind[1..]})",
                    m => kind[0] == '^' ? m.ToUpperInvariant() : m.ToLowerInvariant(),
                    isAll
                );
            case ['/', _, ..] when kind.IndexOf('/', 2) is > 0 and var slash && (kind[1] != '/' || slash > 2):
                string pattern = kind[1] switch
                {
                    '/' => kind[2..slash],
                    '#' => $@"\A(?:{kind[2..slash]})",
                    '%' => $@"(?:{kind[2..slash]})\z",
                    _ => kind[1..slash],
                };
                return Change(pattern, _ => kind[(slash + 1)..], all: kind[1] == '/');
            default:
                return null;
        }

        Func<string, string> Change(string pattern, Func<string, string> change, bool all = false)
        {
            PerlPattern regex = new(pattern, ByteText.ToText($"{{{kind}}}"));
            return v => regex.Replace(v, change, all);
        }
    }

    private static string Shortest(string pattern) => pattern.Replace("*", "*?", StringComparison.Ordinal);

    private static Func<string, string>? Substring(string[] numbers)
    {
        int length = int.MaxValue;
        if (
            numbers.Length > 2
            || !IsNumber(numbers[0], out int start)
            || numbers.Length == 2 && !IsNumber(numbers[1], out length)
        )
            return null;
        return v => start >= v.Length ? "" : v.Substring(start, Math.Min(length, v.Length - start));

        static bool IsNumber(string text, out int number) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
