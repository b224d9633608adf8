namespace Paxtor;

/// <summary>Where a voter keeps its data.</summary>
public enum DurabilityMode
{
    /// <summary>On disk. A voter acknowledges a vote or an entry only after it has synced it.</summary>
    Disk = 0,

    /// <summary>
    /// In memory, until the program ends. For tests only: if voters restart, one lock can get two owners.
    /// </summary>
    Memory = 1,
}
