namespace Paxtor.Pool.Workers;

/// <summary>What a member has for jobs.</summary>
/// <param name="Slots">How many jobs run at the same time.</param>
/// <param name="MemoryBytes">The memory for jobs that say how much they need.</param>
/// <param name="Labels">What its host has, in the words of <see cref="PoolHost.Labels"/>.</param>
internal sealed record WorkerResources(int Slots, long MemoryBytes, IReadOnlyList<string> Labels)
{
    /// <summary>All that this machine has.</summary>
    public static WorkerResources OfThisMachine { get; } =
        new(Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, []);

    /// <summary>The share of one worker. Called on the host, which knows what it has.</summary>
    /// <param name="host">The settings of the host.</param>
    /// <param name="number">The worker's number on the host. The first workers get the remaining slots.</param>
    public static WorkerResources ShareOf(PoolHost host, int number) =>
        new(
            Math.Max(
                1,
                ((host.Slots ?? OfThisMachine.Slots) + host.Workers - 1 - (number - 1) % host.Workers) / host.Workers
            ),
            (host.MemoryBytes ?? OfThisMachine.MemoryBytes) / host.Workers,
            host.Labels
        );
}
