namespace Paxtor.PostgreSql;

/// <summary>Decides when a node vacuums the tables, which the <see cref="NotificationListener"/> does.</summary>
/// <remarks>Autovacuum comes once a minute at most, by when a busy cluster has left a million dead rows.</remarks>
internal sealed class VacuumSchedule(TimeProvider time)
{
    private const int RevisionsPerVacuum = 20_000;

    /// <summary>A node spends at most a twentieth of its time vacuuming, however large the tables are.</summary>
    private const int CooldownFactor = 20;

    private long lastStartedAt;
    private TimeSpan cooldown;

    public bool IsCoolingDown => time.GetElapsedTime(lastStartedAt) < cooldown;

    /// <summary>Whether a batch may have passed a round revision. That picks a node without coordination.</summary>
    public static bool IsDue(long revision, int writes) => revision % RevisionsPerVacuum < writes;

    public void OnVacuumed(long startedAt)
    {
        lastStartedAt = startedAt;
        cooldown = time.GetElapsedTime(startedAt) * CooldownFactor;
    }
}
