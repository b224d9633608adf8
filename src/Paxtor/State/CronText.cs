using System.Text.RegularExpressions;
using Cronos;
using Paxtor.Foundation.Text;

namespace Paxtor.State;

/// <summary>Reads the text of a cron expression, and says what to write instead of a wrong one.</summary>
internal static partial class CronText
{
    private const int MaxLength = 200;
    private const string Remedy =
        "Specify minute, hour, day of month, month and day of week, as in \"0 7 * * MON\": Mondays at 7:00. "
        + "A field for the second may precede them.";

    /// <summary>Takes a leading <c>CRON_TZ=</c> or <c>TZ=</c> off, and leaves one space between the fields.</summary>
    /// <returns>The expression, and the zone of the prefix; null without one.</returns>
    /// <exception cref="ArgumentException">The text is too long, or not ASCII.</exception>
    public static (string Expression, string? Zone) Split(string text)
    {
        string[] words = (TypedText.Unpad(text) ?? "").Split(
            [' ', '\t', '\r', '\n'],
            StringSplitOptions.RemoveEmptyEntries
        );
        text = string.Join(' ', words);
        CheckLength(text);
        if (TypedText.Hint(text) is [_, ..] hint)
            throw new ArgumentException($"'{Show(text)}' is not a cron expression.{hint}");
        Match prefix = ZonePrefix().Match(text);
        text = text[prefix.Length..];
        // "MON - FRI" and "1, 15" are one field each. With five fields, a trailing comma is valid as it stands.
        if (text.AsSpan().Count(' ') > 4)
            text = text.Replace(" - ", "-", StringComparison.Ordinal).Replace(", ", ",", StringComparison.Ordinal);
        return (text, prefix.Success ? prefix.Groups["zone"].Value.Trim() : null);
    }

    /// <summary>Returns the time span of <c>@every 1h30m</c>; null for other kinds of expression.</summary>
    /// <exception cref="ArgumentException">The time span is malformed.</exception>
    public static TimeSpan? ReadEvery(string expression)
    {
        if (expression.Split(' ', 2) is not [var macro, .. var rest] || !Is(macro, "@every"))
            return null;
        return (rest is [var span] ? DurationText.Read(span) : null)
            ?? throw new ArgumentException(
                $"'{Show(expression)}' has no valid interval. Write numbers with the units d, h, m, s or ms, as in "
                    + "\"@every 5m\" or \"@every 1h30m\", or use Schedule.Every."
            );
    }

    /// <exception cref="ArgumentException">It is not five or six fields, or a macro like <c>@daily</c>.</exception>
    public static CronExpression Parse(string expression)
    {
        CheckLength(expression);
        string[] fields = expression.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string wrong = $"'{Show(expression)}' is not a cron expression";
        if (fields is [var first, ..] && Is(first, "@reboot"))
            throw new ArgumentException(
                $"{wrong} with due times. To run work at every start, use AddClusterSingleton without a schedule, or "
                    + "IProcessStart."
            );
        int length = LengthOfTimes(fields);
        if (length < fields.Length)
            throw new ArgumentException(
                $"{wrong}: it has {fields.Length} fields. Write only the times, without a year or the command of a "
                    + $"crontab line: \"{string.Join(' ', fields[..length])}\"."
            );
        bool isComplete = expression.StartsWith('@') ? fields.Length == 1 : fields.Length is 5 or 6;
        if (!isComplete)
            throw new ArgumentException($"{wrong}: it has {fields.Length} fields. {Remedy}");
        return TryParse(fields, out string? problem)
            ?? throw new ArgumentException($"{wrong}. {Remedy} {Show(problem!)}");
    }

    /// <summary>Returns a text that is safe in a terminal or a log. A stored one may hold anything.</summary>
    public static string Show(string text) =>
        string.Concat(text.Take(MaxLength).Select(static c => c is >= ' ' and <= '~' ? $"{c}" : $"\\u{(int)c:x4}"));

    /// <summary>Returns the number of fields that precede a year or a command, or else of all.</summary>
    private static int LengthOfTimes(string[] fields)
    {
        // Any other sixth field is a day of the week, even if it is misspelled.
        if (fields.Length == 6 && !YearOrPath().IsMatch(fields[5]))
            return fields.Length;
        bool hasSecondAndYear = fields.Length == 7 && char.IsAsciiDigit(fields[6][0]);
        int[] lengths = hasSecondAndYear ? [6] : [1, 6, 5];
        return lengths.FirstOrDefault(
            n => n < fields.Length && TryParse(fields[..n], out _) is not null,
            fields.Length
        );
    }

    public static CronExpression? TryParse(string[] fields, out string? problem)
    {
        try
        {
            problem = null;
            CronFormat format = fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            return CronExpression.Parse(string.Join(' ', fields), format);
        }
        catch (Exception e) when (e is CronFormatException or MissingSeedException)
        {
            problem = e.Message;
            return null;
        }
    }

    private static void CheckLength(string text)
    {
        if (text.Length > MaxLength)
            throw new ArgumentException($"The cron expression has {text.Length} characters; the limit is {MaxLength}.");
    }

    private static bool Is(string field, string macro) => field.Equals(macro, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(
        """^(CRON_)?TZ ?= ?("(?<zone>[^"]*)"|'(?<zone>[^']*)'|(?<zone>[^ ]*)) ?""",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex ZonePrefix();

    [GeneratedRegex("^([0-9]{4}|[/.~$])", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex YearOrPath();
}
