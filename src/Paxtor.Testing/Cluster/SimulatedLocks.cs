using Paxtor.Locks;

namespace Paxtor.Testing.Cluster;

/// <summary>The locks of a simulated node. They reject callers whose awaits would leave the simulation.</summary>
internal sealed class SimulatedLocks(LockService service) : NodeLocks(service)
{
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
