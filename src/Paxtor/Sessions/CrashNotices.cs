using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>
/// Revokes the leases of crashed nodes. Their witnesses send a <see cref="CrashNotice"/> when their processes have
/// certainly ended.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="timeToLive">
/// The time to live of sessions. A lease that could not be revoked for so long has expired.
/// </param>
/// <param name="log">The log.</param>
[OnLoop]
internal sealed class CrashNotices(ICoordinationStore store, TimeSpan timeToLive, ILogger log)
{
    private readonly EventLoop loop = store.Loop;
    private readonly CrashPace pace = new(store.Loop, timeToLive);

    /// <summary>The notices that are being handled.</summary>
    private readonly HashSet<(string Node, LeaseId Lease)> open = [];
    private bool isRehearsed;

    /// <summary>Handles a notice.</summary>
    /// <param name="node">The node that has prepared it, as its connection has proven.</param>
    /// <param name="incarnation">The incarnation of that node.</param>
    /// <param name="notice">The notice.</param>
    /// <exception cref="WireFormatException">The notice is malformed.</exception>
    public void Receive(string node, ulong incarnation, ReadOnlySpan<byte> notice)
    {
        CrashNotice received = CrashNotice.Decode(notice);
        // A copy has nothing to add. A node could send any number of them, each with a long delay.
        if (open.Add((node, received.Lease)))
            LoopTasks.Run(loop, RevokeAsync(node, (long)incarnation, received, timeToLive));
    }

    /// <summary>
    /// Revokes the lease of a node that survives pauses, because this node has seen that its process is gone. Such a
    /// lease takes hours to expire, so it is tried for that long.
    /// </summary>
    public void Revoke(string node, long incarnation, CrashNotice notice) =>
        LoopTasks.Run(loop, RevokeAsync(node, incarnation, notice, TimeSpan.FromDays(1)));

    /// <summary>
    /// Does once, for a lease that does not exist, what a notice needs. .NET compiles asynchronous code at its first
    /// use. Without a rehearsal, that would delay the first crash by some 60 ms.
    /// </summary>
    public void Rehearse()
    {
        if (isRehearsed)
            return;
        isRehearsed = true;
        LoopTasks.Run(loop, RehearseAsync());
    }

    private async ValueTask RehearseAsync()
    {
        LeaseId lease = new(loop.Random.NextInt64(1, long.MaxValue));
        LoopAutoResetEvent timer = new(loop);
        try
        {
            long until = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(timeToLive);
            await ReadAsync(lease, until, timer);
            await LeaseRevocation.TryAsync(store, lease, timer, static () => false);
        }
        catch (InvalidStoreRequestException e)
        {
            SessionLogMessages.CannotRevoke(log, e.Message);
        }
    }

    private async ValueTask RevokeAsync(string node, long incarnation, CrashNotice notice, TimeSpan patience)
    {
        long until = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(patience + notice.Delay);
        LoopAutoResetEvent timer = new(loop);
        try
        {
            SessionRecord? session = await ReadAsync(notice.Lease, until, timer);
            // Without this check, any node could end the sessions of others.
            if (session is not null && (session.Node != node || session.Incarnation != incarnation))
            {
                SessionLogMessages.NotItsLease(log, node, notice.Lease);
                return;
            }

            // The crash counts also if another node has revoked the lease already.
            TimeSpan pause = pace.Next(node, incarnation);
            if (session is null)
                return;
            if (pause > TimeSpan.Zero)
                SessionLogMessages.CrashesFollow(log, node, pause);
            if (pause < notice.Delay)
                pause = notice.Delay;
            if (pause > TimeSpan.Zero)
                await timer.WaitAsync(pause);
            RevocationOutcome outcome = await LeaseRevocation.TryAsync(store, notice.Lease, timer, () =>
                loop.Time.GetTimestamp() < until
            );
            if (outcome == RevocationOutcome.Revoked)
            {
                SessionMetrics.Crashed();
                SessionLogMessages.Crashed(log, node, notice.Lease);
            }
        }
        catch (Exception e) when (e is InvalidStoreRequestException or WireFormatException)
        {
            // The credential of this node does not allow it, or another program has written the session's key.
            SessionLogMessages.CrashRefused(log, node, e.Message);
        }
        finally
        {
            open.Remove((node, notice.Lease));
        }
    }

    /// <summary>Reads the record of a session. Returns null if the session has ended.</summary>
    private async ValueTask<SessionRecord?> ReadAsync(LeaseId lease, long until, LoopAutoResetEvent timer)
    {
        TransactionResult? read = await StoreRetry.CommitAsync(
            store,
            Transaction.Of(Operation.Get(SessionRecord.KeyOf(lease))),
            (loop.Time, Until: until),
            static s => s.Time.GetTimestamp() < s.Until,
            timer,
            StoreRetry.ThrowDenial
        );
        return read?.Results[0].First is { } key ? SessionRecord.Decode(key.Value.Span) : null;
    }
}
