using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Revokes the leases that <see cref="ObservedLeases"/> finds expired. Every node does.</summary>
/// <remarks>The node's view may be stale, so the server revokes a lease only if it was not renewed since.</remarks>
[OnLoop]
internal sealed partial class LeaseReaper : IDisposable
{
    private readonly EventLoop loop;
    private readonly ObservedLeases leases;
    private readonly LeaseClient client;
    private readonly PollSchedule polls;
    private readonly ILogger log;
    private readonly LoopTimer timer;

    public LeaseReaper(EventLoop loop, ObservedLeases leases, LeaseClient client, PollSchedule polls, ILogger log)
    {
        this.loop = loop;
        this.leases = leases;
        this.client = client;
        this.polls = polls;
        this.log = log;
        timer = loop.CreateTimer(static s => ((LeaseReaper)s!).RevokeExpired(), this);
    }

    /// <summary>Takes the leases of a poll.</summary>
    public void Observe(byte[] rows)
    {
        List<ObservedLease> abandoned = leases.Update(rows);
        foreach (ObservedLease lease in abandoned)
        {
            if (!lease.IsPause)
                LogAbandoned(log, lease.Id, lease.Seconds);
        }

        RevokeExpired();
    }

    /// <summary>Exchanges <see cref="SharedLeaseAges"/>. If that is not possible now, a later poll does it.</summary>
    public void ShareAges(StoreConnection connection)
    {
        LeaseAge[] own = leases.AgesOfAbandoned();
        StoreConnection? idle = connection.FindIdle();
        if (own.Length == 0 || idle is null)
            return;

        List<LeaseAge> shared = [];
        idle.Send(
            (routines, _) => shared = routines.ExchangeLeaseAges(own),
            failure =>
            {
                if (failure is null)
                    leases.MergeAges(shared);
                RevokeExpired();
            }
        );
    }

    public void Dispose() => timer.Dispose();

    private void RevokeExpired()
    {
        List<ObservedLease> expired = leases.TakeExpired();
        TimeSpan? next = leases.UntilNextExpiry();
        if (next is not null)
            timer.Arm(next.Value);
        foreach (ObservedLease lease in expired)
            LoopTasks.Run(loop, RevokeAsync(lease));
    }

    private async ValueTask RevokeAsync(ObservedLease lease)
    {
        try
        {
            bool isRevoked = await client.TryRevokeAsync(lease.Id, lease.EncodeState());
            // Whether the lease is gone or was renewed, this node's view is out of date.
            polls.PollLeasesNow();
            if (isRevoked && !lease.IsPause)
                LogExpired(log, lease.Id);
        }
        catch (StoreException e)
        {
            LogNotRevoked(log, lease.Id, e.Message);
        }

        leases.EndRevocation(lease);
    }

    [LoggerMessage(
        EventId = 953,
        Level = LogLevel.Information,
        Message = "Revoked the lease {Lease}, which its node has not renewed for a whole TTL."
    )]
    private static partial void LogExpired(ILogger log, LeaseId lease);

    [LoggerMessage(EventId = 954, Level = LogLevel.Debug, Message = "The lease {Lease} was not revoked yet. {Reason}")]
    private static partial void LogNotRevoked(ILogger log, LeaseId lease, string reason);

    [LoggerMessage(
        EventId = 971,
        Level = LogLevel.Information,
        Message = "The session {Lease} is overdue, probably after a crash. Its locks and actors are free once nodes "
            + "have watched it for {Seconds} s, or after 'paxtor sessions end'."
    )]
    private static partial void LogAbandoned(ILogger log, LeaseId lease, int seconds);
}
