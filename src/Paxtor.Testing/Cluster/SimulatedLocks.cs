using Paxtor.Locks;

namespace Paxtor.Testing.Cluster;

/// <summary>The locks of a simulated node. They reject callers whose awaits would leave the simulation.</summary>
internal sealed class SimulatedLocks(LockService service) : NodeLocks(service)
{
    // Released programs expect these two to report misuse through their tasks.
    public override async Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => await base.AcquireAsync(key, timeout, cancellationToken).ConfigureAwait(true);

    public override async Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => await base.TryAcquireAsync(key, timeout, cancellationToken).ConfigureAwait(true);

    protected override LockOwnerState? BeginRequest()
    {
        AssertContext();
        return base.BeginRequest();
    }

    /// <summary>A read cannot be cancelled later, since its result would then pass through the thread pool.</summary>
    protected override CancellationToken BeginRead(CancellationToken cancellationToken)
    {
        AssertContext();
        cancellationToken.ThrowIfCancellationRequested();
        return CancellationToken.None;
    }

    protected override NodeLocks NewForOwner() => new SimulatedLocks(Service);

    private static void AssertContext()
    {
        if (SynchronizationContext.Current is not SimulatedUserContext)
            throw new InvalidOperationException(
                "The locks of a simulated node must be used inside "
                    + $"{nameof(SimulatedNode)}.{nameof(SimulatedNode.Run)}, by code that awaits without "
                    + "ConfigureAwait(false)."
            );
    }
}
