using System.Text.RegularExpressions;

namespace Release;

internal enum Treatment
{
    Fails,
    Skip,
    Loses,
}

/// <summary>A line of <see cref="List"/>, which explains the format.</summary>
internal sealed class Exemption(Treatment treatment, string pattern)
{
    public const string List = "tests/Release/exceptions.txt";

    private readonly Regex names = new(Regex.Escape(pattern).Replace(@"\*", ".*"));

    public bool WasUsed { get; private set; }

    /// <exception cref="FormatException">A line lacks a part.</exception>
    public static Exemption[] Read() =>
        [
            .. from line in File.ReadLines(List)
            where line is not ([] or ['#', ..])
            let parts = Regex.Match(line, @"^(fails|skip|loses) +(\S.*?) +# +\S")
            select parts.Success
                ? new Exemption(Enum.Parse<Treatment>(parts.Groups[1].Value, ignoreCase: true), parts.Groups[2].Value)
                : throw new FormatException($"{List}: expected 'KIND NAME # REASON', but found: {line}"),
        ];

    public bool Covers(Treatment wanted, string test)
    {
        if (wanted != treatment || !names.IsMatch(test))
            return false;
        WasUsed = true;
        return true;
    }

    public override string ToString() => pattern;
}
