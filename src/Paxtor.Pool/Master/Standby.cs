using Microsoft.Extensions.Logging;
using Paxtor.Pool.Code;
using Paxtor.Pool.Lifelines;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Master;

/// <summary>Waits on a standby until the master is lost, and makes this node the master.</summary>
internal sealed partial class Standby : IDisposable
{
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(200);

    private readonly PoolNode node;
    private readonly JobPool pool;
    private readonly JoinCredentials credentials;
    private readonly ILogger log;
    private readonly LifelineServer lifelines;

    /// <summary>The master that this node has become. The threads of the lifelines read it.</summary>
    private volatile PoolMaster? master;

    /// <param name="node">The standby's node, which has not joined yet.</param>
    /// <param name="pool">The parts of the pool on it.</param>
    /// <param name="credentials">The credentials that it joins with.</param>
    public Standby(PoolNode node, JobPool pool, JoinCredentials credentials)
    {
        this.node = node;
        this.pool = pool;
        this.credentials = credentials;
        log = node.Loggers.CreateLogger("Paxtor.Pool");
        // It is open from now on, so that all members know the port before they need it.
        lifelines = PoolMaster.ServeLifelines(
            node,
            credentials,
            (name, incarnation) => master?.IsKept(name, incarnation),
            (name, incarnation) => master?.OnLifelineEnded(name, incarnation),
            log
        );
        node.LifelinePort = lifelines.Port;
    }

    /// <summary>Fetches all that the next master needs from the present one.</summary>
    public async Task PrepareAsync()
    {
        CodeCache cache = CodeCache.Of(node);
        while (true)
        {
            try
            {
                node.Application = await CodeFetcher
                    .FetchAsync(node, cache, static all => all.Files)
                    .ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (e is NodeUnreachableException or ProcessNotFoundException)
            {
                // The master is still starting. It limits the time for this.
                await Task.Delay(Again, node.Time).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Begins to wait. The node is a member.</summary>
    public void Begin() => _ = RunAsync();

    public void Dispose() => lifelines.Dispose();

    private async Task RunAsync()
    {
        string end;
        try
        {
            await WhenVoterAsync().ConfigureAwait(false);
            MasterSeat seat = await MasterSeat.TakeAsync(node.Node, CancellationToken.None).ConfigureAwait(false);
            await LeadAsync(seat).ConfigureAwait(false);
            end = $"The pool {node.PoolName} has stopped.";
        }
#pragma warning disable CA1031 // Every error ends this process, which is of no use any more.
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (!node.MasterLost.IsCompleted)
                LogFailed(log, e, node.Name);
            end = $"The standby has failed: {e.Message}";
        }

        node.LoseMaster(end);
    }

    /// <summary>
    /// Makes this node the master until the pool stops. Returns at once if the pool has stopped, or has removed this
    /// node.
    /// </summary>
    private async Task LeadAsync(MasterSeat seat)
    {
        MasterRecord? record = await ClaimRecordAsync(seat).ConfigureAwait(false);
        if (record is null)
        {
            await seat.LeaveAsync().ConfigureAwait(false);
            return;
        }

        PoolMaster next = PoolMaster.ForStandby(record, node, credentials);
        master = next;
        await next.BeginTermAsync(seat, record, pool, CancellationToken.None).ConfigureAwait(false);
        await next.Stopped.ConfigureAwait(false);
    }

    /// <summary>Writes the record that names this node as the master.</summary>
    /// <returns>Null if the last record does not have this node as a member.</returns>
    private async Task<MasterRecord?> ClaimRecordAsync(MasterSeat seat)
    {
        // A late write of the previous master makes this one fail. The seat then has the newer record.
        while (true)
        {
            MasterRecord? last = seat.Found;
            PoolMemberInfo? self = last?.Members.FirstOrDefault(m =>
                m.Node == node.Name && m.Incarnation == node.Incarnation
            );
            if (last is null || self is null)
                return null;
            MasterRecord next = last with
            {
                Term = last.Term + 1,
                Master = node.Name,
                Members = [self, .. last.Members.Where(m => m != self && m.Node != last.Master)],
            };
            bool isWritten = await seat.TryWriteAsync(next).ConfigureAwait(false);
            if (isWritten)
                return next;
        }
    }

    /// <summary>
    /// Waits until this node votes. Other nodes find the cluster of the pool through its master, so that must vote.
    /// </summary>
    private async Task WhenVoterAsync()
    {
        while (true)
        {
            try
            {
                QuorumStatus quorum = await node.Node.Quorum.GetAsync().ConfigureAwait(false);
                if (quorum.Members.Any(m => m.IsVoter && m.Name == node.Name))
                    return;
            }
            catch (QuorumUnavailableException)
            {
                // It is back soon, or the pool ends.
            }

            await Task.Delay(Again, node.Time).ConfigureAwait(false);
        }
    }

    [LoggerMessage(EventId = 533, Level = LogLevel.Error, Message = "The standby {Node} has failed.")]
    private static partial void LogFailed(ILogger log, Exception error, string node);
}
