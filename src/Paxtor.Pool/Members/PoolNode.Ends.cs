using Microsoft.Extensions.Logging;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Members;

/// <summary>The ends of the members that have left.</summary>
internal sealed partial class PoolNode
{
    /// <summary>
    /// Completes when a former member has certainly ended, with all its jobs. Either its end was seen, or the time has
    /// passed after which it ends itself without contact with the master. If the node had several incarnations, all
    /// that have left by now must have ended. For a node that left before this one joined, it completes at once.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The way in which it ended. Null if only the passing of time shows its end.</returns>
    /// <exception cref="PoolException">
    /// The node was attached. It goes on without the pool, so it is not known when its jobs end.
    /// </exception>
    public Task<WorkerEnd?> WhenEndedAsync(string node, CancellationToken cancellationToken = default)
    {
        AskForEnds(node);
        return ends.WhenEndedAsync(node, cancellationToken);
    }

    /// <summary>
    /// Returns the way in which a worker ended, for messages. Waits a short time for it, because the connection to a
    /// worker is often lost before the master has seen the worker's end.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="incarnation">The node's incarnation.</param>
    /// <param name="limit">The longest time to wait.</param>
    /// <returns>Null if the worker has not ended within the time, or if it is unknown how.</returns>
    public async Task<WorkerEnd?> HowEndedAsync(string node, long incarnation, TimeSpan limit)
    {
        using CancellationTokenSource limited = new(limit, Time);
        try
        {
            return await WhenEndedAsync(node, incarnation, limited.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or PoolException or ObjectDisposedException)
        {
            return null;
        }
    }

    /// <summary>Completes when one incarnation of a worker has left the pool, and has certainly ended.</summary>
    /// <returns>The way in which it ended. Null if only the passing of time shows its end.</returns>
    public async Task<WorkerEnd?> WhenEndedAsync(string node, long incarnation, CancellationToken cancellationToken)
    {
        using CancellationTokenSource until = OrLeaving(cancellationToken);
        await Table.WhenAsync(node, incarnation, isMember: false, until.Token).ConfigureAwait(false);
        AskForEnds(node);
        return await ends.WhenEndedAsync(node, incarnation, until.Token).ConfigureAwait(false);
    }

    /// <summary>
    /// Completes when a member has left the pool, and a worker has also ended. Also completes when this node has left.
    /// </summary>
    public async Task WhenLeftAsync(PoolMemberInfo member, CancellationToken cancellationToken)
    {
        try
        {
            using CancellationTokenSource until = OrLeaving(cancellationToken);
            await Table.WhenAsync(member.Node, member.Incarnation, isMember: false, until.Token).ConfigureAwait(false);
            if (!member.Role.IsAttached())
                await WhenEndedAsync(member.Node, member.Incarnation, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is OperationCanceledException or ObjectDisposedException
                && !cancellationToken.IsCancellationRequested
            )
        {
            // This node has left the pool.
        }
    }

    /// <summary>
    /// Asks the master for the ends of a node that was removed. The master sees most ends long before the time has
    /// passed after which they are certain.
    /// </summary>
    private void AskForEnds(string node)
    {
        if (IsMaster)
            return;
        foreach (long incarnation in ends.TakeUnasked(node))
            _ = AskForEndAsync(node, incarnation);
    }

    private CancellationTokenSource OrLeaving(CancellationToken token) =>
        CancellationTokenSource.CreateLinkedTokenSource(token, leaving.Token);

    private async Task AskForEndAsync(string node, long incarnation)
    {
        while (
            !leaving.IsCancellationRequested && ends.Awaited.Any(m => m.Node == node && m.Incarnation == incarnation)
        )
        {
            try
            {
                IPoolMembers master = GetNamed<IPoolMembers>(
                    MembersProcess.LocalName,
                    Master,
                    Timeout.InfiniteTimeSpan
                );
                await foreach (
                    string how in master.WhenEndedAsync(node, incarnation, leaving.Token).ConfigureAwait(false)
                )
                    ends.End(node, incarnation, how.Length == 0 ? null : WorkerEnd.Read(how));
                return;
            }
            catch (Exception e)
                when (e is ProcessException or TimeoutException or OperationCanceledException or ObjectDisposedException
                )
            {
                // The master is lost, or this node stops. The end is certain when the time has passed, and the next
                // master may know it earlier.
                LogNoEnd(log, node, e.Message);
                if (!Limits.MasterFailover)
                    return;
            }

            await Task.Delay(JoinAgain, Time, CancellationToken.None).ConfigureAwait(false);
        }
    }

    [LoggerMessage(
        EventId = 501,
        Level = LogLevel.Debug,
        Message = "The master did not report the exit of {Node}: {Reason}"
    )]
    private static partial void LogNoEnd(ILogger log, string node, string reason);
}
