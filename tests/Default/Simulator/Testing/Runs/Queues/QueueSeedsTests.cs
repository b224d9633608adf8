namespace Paxtor.Testing.Tests.Runs.Queues;

/// <summary>
/// Many runs of requests that race in the queue of one lock, one a seed, with the same variables as
/// <see cref="SimulationSeedsTests"/>; the defaults are 30 and 10 seeds.
/// </summary>
[Trait("Run", "Sampled")]
public sealed class QueueSeedsTests
{
    [Fact]
    public void Tries_are_refused_only_by_owners() =>
        SeedSweep.RunAsked("try ", 30, static (seed, listener) => new TryRun(seed).Execute(listener));

    [Fact]
    public void Queues_in_tiny_pages_admit_no_reader_beside_a_writer() =>
        SeedSweep.RunAsked("page ", 10, static (seed, listener) => new PageRun(seed).Execute(listener));
}
