using System.Globalization;
using System.Text.RegularExpressions;

namespace Paxtor.State;

/// <summary>
/// Translates expressions with more than five fields, as other schedulers write them, and rejects those that the
/// schedulers read differently.
/// </summary>
/// <remarks>
/// Hangfire, Azure Functions and Spring start with the second, and count Sunday as 0. Quartz counts it as 1, needs a
/// <c>?</c> in one day field, and allows a year. Amazon EventBridge is like Quartz, with the year and without seconds.
/// </remarks>
internal static partial class CronDialects
{
    private const RegexOptions Options = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private static readonly string[] Days = DateTimeFormatInfo.InvariantInfo.DayNames;
    private static readonly string[] Months = DateTimeFormatInfo.InvariantInfo.MonthNames;

    /// <summary>Returns the expression to store: five fields if they suffice, so that equal schedules match.</summary>
    /// <exception cref="ArgumentException">The expression is ambiguous, or of Amazon EventBridge.</exception>
    public static string Translate(string expression)
    {
        string[] fields = Word().Replace(expression, Abbreviate).Split(' ');
        if (fields.Length == 6 && (fields[2] == "?" || fields[4] == "?"))
            throw Ambiguous(expression, AboutEventBridge(fields));
        bool hasEveryYear = fields.Length == 7 && fields[6] == "*";
        if (hasEveryYear)
            fields = fields[..6];
        if (fields.Length == 6)
            fields = [Once(fields[0], 60), Once(fields[1], 60), Once(fields[2], 24), .. fields[3..]];
        // CronText.Parse says what is wrong with the others.
        if (fields.Length != 6 || CronText.TryParse(fields, out _) is not { } parsed)
            return string.Join(' ', fields);

        bool mayBeQuartz = hasEveryYear || fields.Contains("?");
        // Cronos lists the values of each field, and omits a second of 0.
        string[] values = ["0", .. parsed.ToString().Split(' ')];
        values = values[^6..];
        string? doubt = AboutOpenStep(fields[5])
            ?? (mayBeQuartz ? AboutDayNumbers(fields) : null)
            ?? (fields.Contains("?") ? null : AboutRanges(fields, values));
        if (doubt is not null)
            throw Ambiguous(expression, doubt);
        return string.Join(' ', values[0] == "0" ? fields[1..] : fields);
    }

    /// <summary>Rewrites a step over a whole field, such as every 60th minute, which Cronos rejects.</summary>
    private static string Once(string field, int size) => field == $"*/{size}" || field == $"0/{size}" ? "0" : field;

    private static ArgumentException Ambiguous(string expression, string reason) =>
        new($"The cron expression '{CronText.Show(expression)}' is ambiguous: {reason}");

    private static string AboutEventBridge(string[] fields)
    {
        string[] times = [fields[0].Replace("cron(", "", StringComparison.Ordinal), .. fields[1..5]];
        return "six fields start with the second, but its '?' is placed as in Amazon EventBridge, where they end with "
            + $"the year. For that meaning, in every year, write: {WithDayNames(times, sunday: 1)}.";
    }

    private static string? AboutDayNumbers(string[] fields)
    {
        MatchCollection numbers = DayNumber().Matches(fields[5]);
        // Quartz has no day 0, and 1-7 is the whole week in all dialects.
        if (numbers.Count == 0 || fields[5] == "1-7" || numbers.Any(static n => ValueOf(n.Value) == 0))
            return null;
        return "day 1 of the week is Sunday in Quartz, but Monday in Hangfire and Spring. Write "
            + $"{WithDayNames(fields, sunday: 1)} for Quartz, or {WithDayNames(fields, sunday: 0)} for the others.";
    }

    private static string? AboutOpenStep(string days) =>
        OpenStep().IsMatch(days)
            ? $"a step such as '{days}' runs until Sunday in Hangfire, but until Saturday in Azure Functions and "
                + "Quartz. List the days, as in MON,WED,FRI."
            : null;

    private static string? AboutRanges(string[] fields, string[] values)
    {
        int field = Array.FindIndex(fields, static f => ValueRange().Matches(f).Any(IsDescending));
        if (field < 0)
            return null;
        string[] listed = [.. fields];
        listed[field] = values[field];
        return $"'{fields[field]}' wraps around in Hangfire, but Azure Functions swaps its ends. Write "
            + $"\"{string.Join(' ', listed)}\" for Hangfire, or put the lower value first; SUN is 0.";

        static bool IsDescending(Match range) =>
            ValueOf(range.Groups["from"].Value) > ValueOf(range.Groups["to"].Value);
    }

    /// <summary>Quotes an expression, with names instead of numbers in its last field.</summary>
    private static string WithDayNames(string[] fields, int sunday)
    {
        string days = DayNumber().Replace(fields[^1], n => Days[(ValueOf(n.Value) - sunday + 7) % 7][..3]);
        return CronText.Show($"\"{string.Join(' ', fields[..^1])} {days.ToUpperInvariant()}\"");
    }

    /// <summary>Azure Functions also accepts names such as <c>Monday</c> and <c>Sept</c>.</summary>
    private static string Abbreviate(Match word) =>
        IndexIn(Days, word.Value) >= 0 || IndexIn(Months, word.Value) >= 0 ? word.Value[..3] : word.Value;

    /// <summary>Returns the value of a number or name; 0 for the <c>L</c> of <c>L-3</c>, which is no range.</summary>
    private static int ValueOf(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int number)
            ? number
            : Math.Max(IndexIn(Days, text), IndexIn(Months, text) + 1);

    private static int IndexIn(string[] names, string start) =>
        Array.FindIndex(names, name => name.StartsWith(start, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex("[A-Za-z]{4,}", Options, Timeout.Infinite)]
    private static partial Regex Word();

    // The numbers after '#' and '/' are counts.
    [GeneratedRegex("(?<![#/0-9])[0-9]{1,2}", Options, Timeout.Infinite)]
    private static partial Regex DayNumber();

    [GeneratedRegex(@"(^|,)\w+/", Options, Timeout.Infinite)]
    private static partial Regex OpenStep();

    [GeneratedRegex(@"(?<from>\w+)-(?<to>\w+)", Options, Timeout.Infinite)]
    private static partial Regex ValueRange();
}
