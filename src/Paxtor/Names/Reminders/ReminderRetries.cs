using Paxtor.Foundation.Time;
using static Paxtor.NameOptions;

namespace Paxtor.Names;

/// <summary>
/// Decides when a failed reminder is retried. A value is the policy of a class that has set one, whose pauses are
/// stored. Other classes get <see cref="DefaultPauseMs"/>.
/// </summary>
/// <param name="MaxRetries">The retries of one due time; null for no limit.</param>
/// <param name="BackOff">The pause after the first failure.</param>
/// <param name="MaxBackOff">The longest pause.</param>
internal readonly record struct ReminderRetries(int? MaxRetries, TimeSpan BackOff, TimeSpan MaxBackOff)
{
    public const long LongestDefaultPauseMs = 30_000;
    private const long ShortestDefaultPauseMs = 1_000;

    private static readonly TimeSpan Longest = TimeSpan.FromDays(365);

    /// <summary>Returns a pause as long as the reminder is late, so it doubles with each failure.</summary>
    public static long DefaultPauseMs(long lateMs) => Math.Clamp(lateMs, ShortestDefaultPauseMs, LongestDefaultPauseMs);

    /// <summary>Returns the pause after one more failure; null if the due time is given up.</summary>
    /// <param name="earlier">The failures before this one.</param>
    public TimeSpan? PauseAfter(int earlier) =>
        earlier >= MaxRetries ? null : new Backoff(BackOff, MaxBackOff).Delay(earlier);

    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    public void Validate()
    {
        if (MaxRetries < 0)
            throw Invalid(nameof(NameOptions.MaxReminderRetries), MaxRetries, "0 or more, or null for no limit");
        if (BackOff <= TimeSpan.Zero || BackOff > Longest)
            throw Invalid(nameof(NameOptions.ReminderBackOff), BackOff, "greater than zero, and at most 365 days");
        if (MaxBackOff < BackOff || MaxBackOff > Longest)
            throw Invalid(
                nameof(NameOptions.MaxReminderBackOff),
                MaxBackOff,
                $"between {nameof(NameOptions.ReminderBackOff)} ({BackOff}) and 365 days"
            );
    }
}
