namespace Paxtor.Testing;

/// <summary>
/// How other nodes learn that a simulated node's process has crashed. They then revoke its session, which releases its
/// locks and virtual actors.
/// </summary>
public enum CrashNoticeDelivery
{
    /// <summary>Immediately, as in a real cluster on Linux. Failover takes milliseconds.</summary>
    AtOnce,

    /// <summary>Each notice arrives immediately, late, twice or never, depending on the seed.</summary>
    Unreliable,

    /// <summary>Never, as on Windows and macOS. Failover waits for the session's TTL.</summary>
    Never,
}
