using Paxtor.Foundation.Text;

namespace Paxtor.State;

/// <summary>
/// A cron expression and its time zone, as they are stored. The texts are interpreted only when a due time is needed,
/// so a record is read and written unchanged by a node that does not understand them.
/// </summary>
/// <remarks>Two are equal if they have the same times in the same zone, however they are spelled.</remarks>
internal sealed class CronSchedule : IEquatable<CronSchedule>
{
    private readonly Lazy<(CronTimes? Times, string? Problem)> meaning;

    /// <summary>Takes stored texts, without a check.</summary>
    public CronSchedule(string expression, string timeZone)
    {
        Expression = expression;
        TimeZone = timeZone;
        meaning = new(Interpret);
    }

    /// <exception cref="ArgumentException">The expression is wrong.</exception>
    public CronSchedule(string expression, CronZone zone)
    {
        Expression = expression;
        TimeZone = zone.Id;
        meaning = new((new CronTimes(expression, zone), null));
    }

    public string Expression { get; }

    public string TimeZone { get; }

    /// <summary>The due times; null if there is a <see cref="Problem"/>.</summary>
    public CronTimes? Times => meaning.Value.Times;

    /// <summary>Why this node cannot compute the due times; null if it can.</summary>
    public string? Problem => meaning.Value.Problem;

    /// <exception cref="ArgumentException">No such zone is known.</exception>
    public static CronZone FindZone(string id) =>
        CronZone.Find(id)
        ?? throw new ArgumentException(
            $"'{CronText.Show(id)}' is not a time zone known to this machine or to Paxtor. Use an IANA id such as "
                + "Europe/Berlin, or a Windows id such as \"W. Europe Standard Time\"."
                + TypedText.Hint(id)
        );

    public bool Equals(CronSchedule? other) =>
        other is not null
        && (Expression == other.Expression || (Times is { } times && times.Fields == other.Times?.Fields))
        && CronZone.AreSame(TimeZone, other.TimeZone);

    public override bool Equals(object? obj) => Equals(obj as CronSchedule);

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Times?.Fields ?? "");

    public override string ToString() => $"{CronText.Show(Expression)} ({CronText.Show(TimeZone)})";

    private (CronTimes?, string?) Interpret()
    {
        try
        {
            return (new CronTimes(Expression, FindZone(TimeZone)), null);
        }
        catch (ArgumentException e)
        {
            return (null, e.Message);
        }
    }
}
