namespace Paxtor;

/// <summary>Options for a node's session: the lease to which all its locks and virtual actors are attached.</summary>
internal sealed record SessionOptions
{
    /// <summary>The session TTL, in whole seconds from 2 s to 1 h. The default is 10 s.</summary>
    /// <remarks>
    /// A failed node keeps its locks and actors for this long. A shorter TTL speeds up failover, but a shorter pause is
    /// then enough to lose the session.
    /// </remarks>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The interval between renewals, at most (<see cref="TimeToLive"/> - <see cref="Margin"/>) / 2. The default, null,
    /// means a third of the TTL.
    /// </summary>
    public TimeSpan? RenewalInterval { get; init; }

    /// <summary>
    /// How much earlier than the store the node considers its session expired, to allow for clock drift and for owners
    /// to stop. The default is 1 s, and the maximum is half of <see cref="TimeToLive"/>.
    /// </summary>
    public TimeSpan Margin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest stall that the session survives, even if it begins just before a renewal.</summary>
    internal TimeSpan SurvivedStall => TimeToLive - Margin - (RenewalInterval ?? TimeToLive / 3);

    /// <summary>See <see cref="PaxtorOptions.SessionGrace"/>. Whole seconds.</summary>
    internal TimeSpan Grace { get; init; }

    /// <summary>See <see cref="PaxtorOptions.OnLost"/>.</summary>
    internal OnLost OnLost { get; init; } = OnLost.FailFast;

    /// <summary>See <see cref="PaxtorOptions.SessionCrashDelay"/>.</summary>
    internal TimeSpan CrashDelay { get; init; }

    /// <summary>
    /// How much longer than the session its lease lives: <see cref="CrashDelay"/>, in whole seconds. So the store keeps
    /// the delay by itself, also when the node's machine dies and no notice comes.
    /// </summary>
    internal TimeSpan LeaseExtension => TimeSpan.FromSeconds(Math.Ceiling(CrashDelay.TotalSeconds));

    /// <summary>
    /// How much longer again the lease lives, because the node's clock may leave out that much within a time to live.
    /// Whole seconds.
    /// </summary>
    internal TimeSpan PauseAllowance { get; init; }

    /// <summary>
    /// Tells by its name whether a node makes this one give up its <see cref="PauseAllowance"/>. Null if none does.
    /// </summary>
    internal Func<string, bool>? IsOfOtherMachine { get; init; }

    /// <summary>Whether the node may give a new store its token base, from the clock.</summary>
    internal bool SetsFirstTokenBase { get; init; }

    /// <summary>
    /// The time from the lost signal until the node is ended for code that goes on (<see cref="OnLost.FailFast"/>),
    /// without <see cref="Grace"/>.
    /// </summary>
    internal TimeSpan StopGrace => StopGraceOf(Margin);

    /// <summary>
    /// Returns two fifths of the margin. The rest allows for clocks. Counter-example with the whole margin: by this
    /// node's clock, another owner is granted the lock one margin after the signal. But the leader's clock may run
    /// faster. Then code that ignores the signal runs beside its successor, for as long as the clocks have drifted
    /// apart in one time to live.
    /// </summary>
    internal static TimeSpan StopGraceOf(TimeSpan margin) => margin * 0.4;

    /// <summary>Validates the options.</summary>
    /// <exception cref="ArgumentException">A value is invalid; the message names it.</exception>
    public void Validate()
    {
        if (
            TimeToLive < TimeSpan.FromSeconds(2)
            || TimeToLive > TimeSpan.FromHours(1)
            || TimeToLive.Ticks % TimeSpan.TicksPerSecond != 0
        )
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(SessionOptions)}.{nameof(TimeToLive)} is {TimeToLive}; it must be a whole number of seconds "
                    + "between 2 s and 1 h."
            );
        if (Margin <= TimeSpan.Zero || Margin > TimeToLive / 2)
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(SessionOptions)}.{nameof(Margin)} is {Margin}; it must be greater than zero and at most half "
                    + $"of {nameof(TimeToLive)} ({TimeToLive})."
            );
        if (RenewalInterval is { } interval && (interval <= TimeSpan.Zero || interval > (TimeToLive - Margin) / 2))
        {
            throw new ArgumentOutOfRangeException(
                null,
                $"{nameof(SessionOptions)}.{nameof(RenewalInterval)} is {interval}; it must be greater than zero and "
                    + $"at most half of {nameof(TimeToLive)} minus {nameof(Margin)} ({(TimeToLive - Margin) / 2}), so "
                    + "that one renewal can fail."
            );
        }
    }
}
