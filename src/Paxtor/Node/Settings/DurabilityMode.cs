namespace Paxtor;

/// <summary>Specifies where a voter stores its data.</summary>
public enum DurabilityMode
{
    /// <summary>On disk. A voter acknowledges a vote or an entry only after it has synced it.</summary>
    Disk = 0,

    /// <summary>
    /// In memory, until the process exits. For tests only: if voters restart, a lock can have two owners.
    /// </summary>
    Memory = 1,
}
