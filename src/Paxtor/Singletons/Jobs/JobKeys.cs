using Paxtor.Coordination;

namespace Paxtor.State;

/// <summary>
/// The keys of scheduled jobs. None has a lease. Each ends with the canonical bytes of the job's key.
/// </summary>
internal static class JobKeys
{
    /// <summary>
    /// The prefix of each <see cref="JobRecord"/>. It is among the states, since every run changes it: elsewhere, it
    /// would displace the history of watches.
    /// </summary>
    public static StoreKey Records { get; } = WellKnownKeys.StatePrefix.Append("j/"u8);

    /// <summary>The prefix of the empty keys that operators write with a change, as states cannot be watched.</summary>
    public static StoreKey Signals { get; } = StoreKey.FromText("paxtor/jobs/");

    public static StoreKey Record(LockKey job) => Records.Append(job.Encoded);

    public static StoreKey Signal(LockKey job) => Signals.Append(job.Encoded);

    /// <summary>Returns the job that a key belongs to, or null when it is no such key.</summary>
    public static LockKey? Read(StoreKey key) => StateKeys.ReadName(key, Records) ?? StateKeys.ReadName(key, Signals);
}
