using System.Globalization;
using System.Text.RegularExpressions;

namespace Paxtor.State;

/// <summary>Reads times with units, such as <c>30s</c>, <c>1h30m</c> or <c>1.5 min</c>.</summary>
internal static partial class DurationText
{
    private const int MaxLength = 256;

    /// <summary>Returns the time in whole milliseconds, or null if the text is no such time.</summary>
    public static TimeSpan? Read(string text)
    {
        if (text.Length > MaxLength || Pattern().Match(text) is not { Success: true } parts)
            return null;
        double milliseconds = parts
            .Groups["count"]
            .Captures.Zip(parts.Groups["unit"].Captures)
            .Sum(static p => double.Parse(p.First.ValueSpan, CultureInfo.InvariantCulture) * Unit(p.Second.Value));
        return milliseconds < TimeSpan.MaxValue.TotalMilliseconds
            ? TimeSpan.FromMilliseconds((long)Math.Round(milliseconds))
            : TimeSpan.MaxValue;
    }

    private static double Unit(string unit) =>
        unit.ToUpperInvariant() switch
        {
            ['D', ..] => TimeSpan.MillisecondsPerDay,
            ['H', ..] => TimeSpan.MillisecondsPerHour,
            ['S', ..] => TimeSpan.MillisecondsPerSecond,
            "M" or ['M', 'I', 'N', ..] => TimeSpan.MillisecondsPerMinute,
            _ => 1,
        };

    // A capital M is left out, since it often means months.
    [GeneratedRegex(
        @"^((?<count>[0-9]+(\.[0-9]+)?)\s?"
            + @"(?<unit>ms|milliseconds?|s(ec(ond)?s?)?|min(ute)?s?|(?-i:m)|h((ou)?rs?)?|d(ays?)?)\s?)+$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex Pattern();
}
