using Paxtor.Hosting;

namespace Paxtor;

/// <summary>
/// Represents one period in which this node owns a singleton or scheduled job, with its fencing token.
/// </summary>
/// <param name="ownership">The handle of the singleton's lock. A unit test can pass any handle.</param>
/// <remarks>
/// Inject it into a service registered with <c>AddClusterSingleton</c>, or into any service in its scope.
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddClusterSingleton&lt;Importer&gt;("import");
///
/// public sealed class Importer(SingletonTenure tenure, Feed feed) : BackgroundService
/// {
///     protected override Task ExecuteAsync(CancellationToken stoppingToken) =&gt;
///         feed.ImportAsync(fencingToken: tenure.Token, stoppingToken);
/// }
/// </code>
/// </example>
public sealed class SingletonTenure(LockHandle ownership)
{
    /// <summary>The key of the singleton.</summary>
    public LockKey Key => ownership.Key;

    /// <summary>The fencing token, which is greater than that of every earlier tenure on any node.</summary>
    /// <remarks>
    /// Send it with each write. The resource must reject a token that is smaller than the greatest it has seen.
    /// </remarks>
    public long Token => ownership.Token;

    /// <summary>
    /// The time at which this run was due, in UTC; the run may start later. All attempts share it, so it can serve as
    /// an idempotency key.
    /// </summary>
    /// <remarks>
    /// For a manual or startup run, it is the time of the request. Without a schedule, it is the default value.
    /// </remarks>
    public DateTimeOffset Due { get; init; }

    /// <summary>
    /// The attempt number for <see cref="Due"/>, starting at 1 and counted across all nodes. Always 1 without a
    /// schedule.
    /// </summary>
    public int Attempt { get; init; } = 1;

    /// <summary>What triggered this run of a scheduled job.</summary>
    public ScheduledJobTrigger Trigger { get; init; }

    /// <summary>The owner of the service's durable state. Null when the service has none.</summary>
    internal SingletonState? State { get; init; }

    /// <summary>Cancelled, on the loop, when this run has timed out or an operator has cancelled it.</summary>
    internal CancellationToken Interrupted { get; init; }

    /// <summary>Called when the service and its scope are disposed, before Paxtor reports how it has ended.</summary>
    internal Action? OnCodeEnded { get; init; }

    /// <summary>The owner of the lock, as <see cref="ILocks.WhereIsAsync"/> returns it for <see cref="Key"/>.</summary>
    public Pid Pid => ownership.Pid;

    /// <summary>
    /// A token that is cancelled, along with the stopping token, when leadership is lost. If the node loses its
    /// session, this happens before another node can take over, unless the process is paused.
    /// </summary>
    public CancellationToken Lost => ownership.Lost;

    /// <summary>Whether this node still owns the singleton. Each call checks the clock.</summary>
    public bool IsHeld => ownership.IsHeld;

    /// <summary>Throws if this node no longer owns the singleton.</summary>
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
