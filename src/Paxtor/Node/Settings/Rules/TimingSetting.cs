using System.Globalization;

namespace Paxtor.Node;

/// <summary>Checks the times in <see cref="PaxtorOptions"/>, one by one and together.</summary>
internal static class TimingSetting
{
    /// <summary>The longest time to live of a session, and of its lease.</summary>
    public static readonly TimeSpan LargestTimeToLive = TimeSpan.FromHours(1);

    private static readonly TimeSpan SmallestTimeToLive = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);

    /// <exception cref="PaxtorConfigurationException">
    /// A time is out of range, or two times contradict each other.
    /// </exception>
    public static void Check(PaxtorOptions options, SettingFindings findings)
    {
        TimeSpan timeToLive = options.SessionTimeToLive;
        TimeSpan margin = options.SessionMargin;
        Require(
            timeToLive >= SmallestTimeToLive
                && timeToLive <= LargestTimeToLive
                && timeToLive.Ticks % TimeSpan.TicksPerSecond == 0,
            "SessionTimeToLive",
            timeToLive,
            "expected a whole number of seconds between 2 s and one hour"
        );
        Require(margin > TimeSpan.Zero, "SessionMargin", margin, "it must be positive, because clocks drift");
        Require(
            margin <= timeToLive / 2,
            "SessionMargin",
            margin,
            $"it must be at most half of Paxtor:SessionTimeToLive, which is {Text(timeToLive)}; a tenth of that is "
                + "typical"
        );
        TimeSpan renewal = Renewal(options);
        Require(
            renewal > TimeSpan.Zero && renewal <= (timeToLive - margin) / 2,
            "SessionRenewal",
            renewal,
            "it must be positive and at most half of Paxtor:SessionTimeToLive minus Paxtor:SessionMargin, which is "
                + $"{Text((timeToLive - margin) / 2)}, so that one renewal can fail; a third of the TTL is typical"
        );
        Require(
            options.SessionCrashDelay >= TimeSpan.Zero && options.SessionCrashDelay <= LargestTimeToLive - timeToLive,
            "SessionCrashDelay",
            options.SessionCrashDelay,
            $"it must be between zero and one hour minus Paxtor:SessionTimeToLive, which is {Text(timeToLive)}, "
                + "because a lease lasts at most one hour"
        );
        Require(
            options.Heartbeat >= TimeSpan.FromMilliseconds(1) && options.Heartbeat <= TimeSpan.FromSeconds(30),
            "Heartbeat",
            options.Heartbeat,
            "it must be between 1 ms and 30 s"
        );
        Require(
            options.ElectionTimeout >= options.Heartbeat * 2 && options.ElectionTimeout <= TimeSpan.FromMinutes(1),
            "ElectionTimeout",
            options.ElectionTimeout,
            $"it must be at least twice Paxtor:Heartbeat, which is {Text(options.Heartbeat)}, and at most one minute; "
                + "ten times the heartbeat is typical"
        );
        Require(
            options.RequestTimeout >= TimeSpan.FromMilliseconds(100)
                && options.RequestTimeout <= TimeSpan.FromMinutes(1),
            "RequestTimeout",
            options.RequestTimeout,
            "it must be between 100 ms and one minute"
        );
        Require(
            options.StopTimeout > TimeSpan.Zero && options.StopTimeout <= TimeSpan.FromMinutes(10),
            "StopTimeout",
            options.StopTimeout,
            "it must be greater than zero and at most ten minutes"
        );
        if (options.RequestTimeout > TimeSpan.FromSeconds(2))
            findings.Warnings.Add(
                $"Paxtor:RequestTimeout is {Text(options.RequestTimeout)}: the 'no quorum' error may take longer than "
                    + "the usual 2 s to be reported."
            );
        if (options.ElectionTimeout > TimeSpan.FromSeconds(1.8))
            findings.Warnings.Add(
                $"Paxtor:ElectionTimeout is {Text(options.ElectionTimeout)}: quorum loss is detected only after this "
                    + "time, which is longer than the usual 2 s."
            );
        TimeSpan slack = timeToLive - margin - renewal;
        bool elects = options.Engine is null;
        if (slack < (elects ? options.ElectionTimeout * 3 : TimeSpan.FromSeconds(1.5)))
            findings.Warnings.Add(
                $"Paxtor:SessionTimeToLive, {Text(timeToLive)}, is short"
                    + (elects ? $" compared with Paxtor:ElectionTimeout, {Text(options.ElectionTimeout)}" : "")
                    + $": when the leader fails, nodes may lose their sessions and locks. "
                    + $"They survive only {Text(slack)} without a renewal. "
                    + "For a TTL of 2 s, set SessionMargin and SessionRenewal to 200ms"
                    + (elects ? ", and ElectionTimeout to 500ms." : ".")
            );
    }

    /// <summary>Returns how often to renew the session: the setting or its default.</summary>
    public static TimeSpan Renewal(PaxtorOptions options)
    {
        TimeSpan half = (options.SessionTimeToLive - options.SessionMargin) / 2;
        TimeSpan third = options.SessionTimeToLive / 3;
        return options.SessionRenewal ?? (third < half ? third : half);
    }

    /// <summary>Returns the checked grace or its default, within what the longest lease leaves for it.</summary>
    public static TimeSpan Grace(PaxtorOptions options, bool mayTerminate)
    {
        // A short TTL asks for fast takeovers.
        bool isNeeded = mayTerminate && options.SessionTimeToLive >= DefaultGrace;
        TimeSpan grace = options.SessionGrace ?? (isNeeded ? DefaultGrace : TimeSpan.Zero);
        Require(grace.TotalMinutes is >= 0 and <= 10, "SessionGrace", grace, "it must be between zero and ten minutes");
        int room = (int)(LargestTimeToLive - options.SessionTimeToLive - options.SessionCrashDelay).TotalSeconds;
        return TimeSpan.FromSeconds(Math.Clamp(room, 0, Math.Ceiling(grace.TotalSeconds)));
    }

    private static void Require(bool holds, string setting, TimeSpan value, string sentence)
    {
        if (!holds)
            throw new PaxtorConfigurationException($"Paxtor:{setting} is {Text(value)}: {sentence}.{UnitHint(value)}");
    }

    /// <summary>Returns the remedy for a time that was probably written without a unit.</summary>
    public static string UnitHint(TimeSpan value) =>
        value.Days > 0 && value.Ticks % TimeSpan.TicksPerDay == 0
            ? $" A number alone means days: add a unit, as in {value.Days}s or {value.Days}ms."
            : "";

    private static string Text(TimeSpan time) =>
        time.TotalSeconds >= 1 || time == TimeSpan.Zero
            ? $"{time.TotalSeconds:0.###} s"
            : $"{time.TotalMilliseconds:0.###} ms";
}
