namespace Paxtor;

/// <summary>What a cluster singleton does with a due time that has passed without a complete run.</summary>
public enum LateRun
{
    /// <summary>It runs as soon as a node can. Of several due times that have passed, only the latest counts.</summary>
    Run,

    /// <summary>It waits for the next due time.</summary>
    Skip,
}
