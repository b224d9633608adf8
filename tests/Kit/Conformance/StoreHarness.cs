using Paxtor.Coordination;

namespace Paxtor.Tests.Conformance;

/// <summary>An engine under test: a running store, and what a test can do to it from outside.</summary>
public abstract class StoreHarness : IAsyncDisposable
{
    /// <summary>The store, as one node sees it. Its loop runs.</summary>
    internal abstract ICoordinationStore Store { get; }

    /// <summary>The same store, as another node on the same loop sees it.</summary>
    internal abstract ICoordinationStore Other { get; }

    /// <summary>Completes when the engine or its loop fails.</summary>
    public abstract Task<Exception> Failure { get; }

    /// <summary>Whether <see cref="SetQuorumAsync"/> works.</summary>
    public virtual bool CanLoseQuorum => false;

    /// <summary>The shortest time to live that the engine grants without changing it.</summary>
    public virtual TimeSpan ShortestLease => TimeSpan.FromSeconds(1);

    /// <summary>
    /// Takes the quorum away, or brings it back. Awaited on the loop. Returns when
    /// <see cref="ICoordinationStore.HasQuorum"/> has changed.
    /// </summary>
    public virtual ValueTask SetQuorumAsync(bool hasQuorum) => throw new NotSupportedException();

    /// <summary>Forgets changes up to a revision. Awaited on the loop.</summary>
    public abstract ValueTask CompactAsync(long revision);

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();
}
