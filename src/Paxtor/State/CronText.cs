using System.Text.RegularExpressions;
using Cronos;
using Paxtor.Foundation.Text;

namespace Paxtor.State;

/// <summary>Reads the text of a cron expression, and says what to write instead of other dialects.</summary>
internal static partial class CronText
{
    private const int MaxLength = 200;
    private const string Remedy =
        "Specify minute, hour, day of month, month and day of week, as in \"0 7 * * MON\": Mondays at 7:00.";

    /// <summary>Takes a leading <c>CRON_TZ=</c> or <c>TZ=</c> off, and leaves one space between the fields.</summary>
    /// <returns>The expression, and the zone of the prefix; null without one.</returns>
    /// <exception cref="ArgumentException">The text is too long.</exception>
    public static (string Expression, string? Zone) Split(string text)
    {
        text = TypedText.Clean(text);
        CheckLength(text);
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

    /// <exception cref="ArgumentException">It is neither five fields nor a macro such as <c>@daily</c>.</exception>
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
        if (fields.Length != (expression.StartsWith('@') ? 1 : 5))
            throw new ArgumentException($"{wrong}: it has {fields.Length} fields. {Instead(fields)}");
        return TryParse(fields, out string? problem)
            ?? throw new ArgumentException($"{wrong}. {Remedy} {Show(problem!)}");
    }

    /// <summary>Returns a text that is safe in a terminal or a log. A stored one may hold anything.</summary>
    public static string Show(string text) =>
        string.Concat(text.Take(MaxLength).Select(static c => c is >= ' ' and <= '~' ? c : '\uFFFD'));

    /// <summary>Says what to write instead of an expression with the wrong number of fields.</summary>
    private static string Instead(string[] fields)
    {
        // EventBridge has no seconds and ends with the year, so its '?' stands one field earlier than that of Quartz.
        if (
            fields.Length is 6 or 7
            && fields is not ([_, _, "?", ..] or [_, _, _, _, "?", _])
            && TryParse(fields[1..6], out _) is not null
        )
            return "Seconds and years, as in Quartz, are not supported. "
                + $"Write \"{string.Join(' ', fields[1..6])}\", where Sunday is 0 or SUN. "
                + "For less than a minute, write for example \"@every 30s\".";
        string[] times = [.. fields.Take(fields is [['@', ..], ..] ? 1 : 5)];
        return times.Length < fields.Length && TryParse(times, out _) is not null
            ? "Write only the times, without a year or the command of a crontab line: "
                + $"\"{string.Join(' ', times)}\", where Sunday is 0 or SUN."
            : Remedy;
    }

    private static CronExpression? TryParse(string[] fields, out string? problem)
    {
        try
        {
            problem = null;
            return CronExpression.Parse(string.Join(' ', fields));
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
}
