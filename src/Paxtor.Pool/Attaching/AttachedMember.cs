using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Lifelines;
using Paxtor.Pool.Members;
using Paxtor.Pools;
using Paxtor.Transport;

namespace Paxtor.Pool.Attaching;

/// <summary>
/// Makes a node of the application's cluster a member of a pool. The pool's master starts this process there, and it
/// runs a second node in the pool's own network. The process ends with the pool, and the membership ends with the
/// process. The application's node goes on.
/// </summary>
/// <param name="settings">
/// The member's <see cref="WorkerSettings"/> as text, sent over the authenticated connection of the application's
/// cluster.
/// </param>
/// <param name="context">The context of this process.</param>
[Process("paxtor.pool.attached")]
internal class AttachedMember([StartArgument] string settings, ProcessContext context)
    : IProcessStart,
        IProcessBody,
        IAsyncDisposable
{
    private PoolNode? node;
    private JobPool? pool;
    private MasterWatchdog? watchdog;

    /// <summary>The role of this node in the pool.</summary>
    protected virtual PoolRole Role => PoolRole.Attached;

    public async ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        WorkerSettings given = WorkerSettings.Read(settings);
        try
        {
            node = await PoolNode
                .JoinAsync(
                    given.Credentials,
                    given.Name,
                    Role,
                    JobPool.Declare,
                    NullLoggerFactory.Instance,
                    cancellationToken
                )
                .ConfigureAwait(false);
            watchdog = new MasterWatchdog(given.Credentials, given.Name, node.LoseMaster);
            watchdog.Guide(node);
            JobPool parts = new(node);
            await parts.BeginAsync().ConfigureAwait(false);
            pool = parts;
            if (
                await Task.WhenAny(watchdog.Reached, node.MasterLost).WaitAsync(cancellationToken).ConfigureAwait(false)
                == node.MasterLost
            )
                throw new PoolException(
                    $"{context.Self.Node} cannot join pool {given.Credentials.Pool}: "
                        + $"{await node.MasterLost.ConfigureAwait(false)}"
                );
            await node.BecomeMemberAsync(cancellationToken).ConfigureAwait(false);
            // Another member in this process may show the same pool.
            if (!RunningPools.All.Any(p => p.Read() is var shown && shown.Master == node.Master))
                RunningPools.Add(parts.View);
        }
        catch (Exception e)
        {
            await DisposeAsync().ConfigureAwait(false);
            if (e is PaxtorConfigurationException or TransportException)
                throw new PoolException(
                    $"{context.Self.Node} cannot run a node of the pool {given.Credentials.Pool}: {e.Message}",
                    e
                );
            throw;
        }
    }

    /// <summary>Runs until the pool ends, or the exit of this process is requested.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await node!.MasterLost.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The application's node stops.
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (Interlocked.Exchange(ref pool, null) is { } parts)
            {
                RunningPools.Remove(parts.View);
                await parts.EndAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            // Also if a service of the application throws when it is disposed of.
            if (Interlocked.Exchange(ref node, null) is { } member)
                await member.DisposeAsync().ConfigureAwait(false);
            if (Interlocked.Exchange(ref watchdog, null) is { } dog)
                dog.Leave();
            GC.SuppressFinalize(this);
        }
    }
}

/// <summary>
/// Makes a node a member that runs any code that it is sent, as a worker does. The master recognizes such a node by
/// this declared class.
/// </summary>
/// <inheritdoc/>
[Process("paxtor.pool.attached.code")]
internal sealed class CodeAcceptingMember([StartArgument] string settings, ProcessContext context)
    : AttachedMember(settings, context)
{
    protected override PoolRole Role => PoolRole.AttachedWorker;
}
