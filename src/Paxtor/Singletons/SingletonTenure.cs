using Paxtor.Hosting;

namespace Paxtor;

/// <summary>
/// The time during which this node owns a cluster singleton. Can be injected into a service that
/// <c>AddClusterSingleton</c> has added, and into all services of its scope.
/// </summary>
/// <param name="ownership">The lock of the singleton's key. In tests of a service, any handle.</param>
public sealed class SingletonTenure(LockHandle ownership)
{
    /// <summary>The key of the singleton.</summary>
    public LockKey Key => ownership.Key;

    /// <summary>
    /// The fencing token. It is greater than that of every earlier tenure on any node. Send it with each write to a
    /// resource that the service changes. The resource must refuse a write whose token is smaller than the greatest
    /// that it has seen.
    /// </summary>
    public long Token => ownership.Token;

    /// <summary>
    /// The time at which this run was due, in UTC. It may begin later. The default value for a singleton without a
    /// schedule. For a run that was requested, or caused by the start, it is the time of that request.
    /// </summary>
    public DateTimeOffset Due { get; init; }

    /// <summary>
    /// The number of this attempt for <see cref="Due"/>, from 1, counted across all nodes. Always 1 without a schedule.
    /// </summary>
    public int Attempt { get; init; } = 1;

    /// <summary>Why a singleton with a schedule runs.</summary>
    public ScheduledJobTrigger Trigger { get; init; }

    /// <summary>The owner of the service's durable state. Null when the service has none.</summary>
    internal SingletonState? State { get; init; }

    /// <summary>Cancelled, on the loop, when this run has timed out or an operator has cancelled it.</summary>
    internal CancellationToken Interrupted { get; init; }

    /// <summary>The owner of the lock, as <see cref="ILocks.WhereIsAsync"/> returns it for <see cref="Key"/>.</summary>
    public Pid Pid => ownership.Pid;

    /// <summary>
    /// Cancelled when the ownership is lost, before another node can own the singleton. The service's stopping token is
    /// cancelled too.
    /// </summary>
    public CancellationToken Lost => ownership.Lost;

    /// <summary>Whether this node has the ownership now, by the clock at this moment.</summary>
    public bool IsHeld => ownership.IsHeld;

    /// <summary>Throws if this node does not have the ownership now.</summary>
    /// <exception cref="LockLostException">The ownership is lost.</exception>
    public void ThrowIfLost() => ownership.ThrowIfLost();
}

/// <summary>Gives the services of a tenure's scope access to the tenure.</summary>
internal sealed class SingletonTenureAccessor
{
    private SingletonTenure? tenure;

    public SingletonTenure Tenure
    {
        get =>
            tenure
            ?? throw new InvalidOperationException(
                $"{nameof(SingletonTenure)} can be injected only into a service registered with AddClusterSingleton, "
                    + "and into the services in its scope. It was requested from a different scope."
            );
        set => tenure = value;
    }
}
