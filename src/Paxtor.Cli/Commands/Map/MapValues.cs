using System.Globalization;
using System.Text.RegularExpressions;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Commands;

/// <summary>Reads the values of <c>paxtor pool map</c>, as GNU parallel writes them.</summary>
/// <remarks>Each method throws <see cref="PaxtorConfigurationException"/> for a text that it cannot read.</remarks>
internal static partial class MapValues
{
    /// <summary>The number of commands at a time with <c>--jobs 0</c>.</summary>
    private const int ManySlots = 256;

    /// <summary>The most commands at a time. Each has a thread.</summary>
    private const int MaxSlots = 10_000;

    /// <summary>Reads a number of slots. Null if it equals the number of processors, which is not known.</summary>
    public static int? Slots(string text, int? processors)
    {
        text = TypedText.Unpad(text) ?? "";
        int sign =
            text is ['+', ..] ? 1
            : text is ['-', ..] ? -1
            : 0;
        bool isShare = text.EndsWith('%');
        string digits = text[Math.Abs(sign)..].TrimEnd('%');
        if (
            !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            || sign != 0 && isShare
        )
            throw new PaxtorConfigurationException(
                $"--jobs is '{text}'; expected a number such as 8, +1, -1 or 50%.{TypedText.Hint(text)}"
            );
        if (sign == 0 && !isShare)
            return number == 0 ? ManySlots : Math.Min(number, MaxSlots);
        if (processors is { } count)
            return (int)
                Math.Clamp(isShare ? (((long)count * number) + 99) / 100 : count + ((long)sign * number), 1, MaxSlots);
        return number == (isShare ? 100 : 0)
            ? null
            : throw new PaxtorConfigurationException(
                $"--jobs {text} needs the number of processors of each host. Specify a plain number, or add that to "
                    + "each host, as in -S 8/host."
            );
    }

    /// <summary>Reads a time such as 90, 0.5 or 1h30m.</summary>
    public static TimeSpan Time(string option, string text, bool allowsZero)
    {
        Match match = Times().Match(TypedText.Unpad(text) ?? "");
        double seconds = match
            .Groups["number"]
            .Captures.Zip(match.Groups["unit"].Captures)
            .Sum(static part =>
                double.Parse(part.First.Value, CultureInfo.InvariantCulture)
                * part.Second.Value.ToUpperInvariant() switch
                {
                    "D" => 86_400,
                    "H" => 3_600,
                    "M" => 60,
                    _ => 1,
                }
            );
        int days = allowsZero ? 20 : 40;
        return match.Success && (seconds > 0 || allowsZero) && seconds < days * 86_400
            ? TimeSpan.FromSeconds(seconds)
            : throw new PaxtorConfigurationException(
                $"{option} is '{text}'; expected a fixed time up to {days} days, such as 90, 5m or 2h."
                    + TypedText.Hint(text)
            );
    }

    /// <summary>Reads a size: 10k is 10,000 bytes, and 10K or 10Ki is 10,240. It may be negative.</summary>
    public static long Size(string text)
    {
        Match match = Sizes().Match(TypedText.Unpad(text) ?? "");
        string unit = match.Groups["unit"].Value;
        double size = match.Success ? double.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture) : 0;
        if (unit.Length > 0)
            size *= Math.Pow(
                unit.Length == 1 && char.IsLower(unit[0]) ? 1000 : 1024,
                "KMGT".IndexOf(unit[0], StringComparison.OrdinalIgnoreCase) + 1
            );
        return Math.Abs(size) is >= 1 and < 1e15
            ? (long)size
            : throw new PaxtorConfigurationException(
                $"--block is '{text}'; expected a size such as 500k, 10M or 1G.{TypedText.Hint(text)}"
            );
    }

    /// <summary>Reads the names of variables.</summary>
    public static string[] Names(string list) =>
        list.Split(',') is var names && !names.Contains("_")
            ? names
            : throw new PaxtorConfigurationException("--env _ is not supported. Name each variable: --env A,B.");

    [GeneratedRegex(@"\A((?<number>(?>[0-9]{1,9}(\.[0-9]{0,9})?|\.[0-9]{1,9}))(?<unit>[smhdSMHD]|\z)){1,4}\z")]
    private static partial Regex Times();

    [GeneratedRegex(@"\A(?<number>-?[0-9]{1,15}(\.[0-9]{1,9})?)(?<unit>[kmgtKMGT]i?)?B?\z")]
    private static partial Regex Sizes();
}
