using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Queues renewals, and sends them when the <see cref="Heartbeat"/> says so.</summary>
[OnLoop]
internal sealed class LeaseRenewer : IDisposable
{
    private readonly EventLoop loop;
    private readonly StoreConnection connection;
    private readonly Action onRenewed;
    private readonly RequestQueue<Renewal> renewals;
    private readonly LoopTimer lateTimer;

    public LeaseRenewer(EventLoop loop, StoreConnection connection, Action onRenewed)
    {
        this.loop = loop;
        this.connection = connection;
        this.onRenewed = onRenewed;
        renewals = connection.CreateQueue<Renewal>();
        lateTimer = loop.CreateTimer(static s => ((LeaseRenewer)s!).IsLate = true, this);
    }

    public bool HasRenewal => renewals.Count > 0;

    public bool IsInFlight => renewals.InFlight > 0;

    /// <summary>Whether the renewal, if there is one, has waited for a second; with a short TTL, for less.</summary>
    public bool IsLate { get; private set; }

    /// <summary>Returns the TTL in seconds, or 0 if the lease has ended.</summary>
    public ValueTask<int> RenewAsync(LeaseId lease)
    {
        Renewal renewal = new(lease, new LoopCompletion<int>(loop));
        if (!HasRenewal)
            RestartLateTimer();
        renewals.Add(renewal);
        return renewal.Done.Task;
    }

    public void FailIfDenied()
    {
        if (HasRenewal)
            renewals.FailIfDenied();
    }

    public void Send(StoreConnection idle)
    {
        Renewal renewal = renewals[0];
        int seconds = 0;
        renewals.InFlight = 1;
        idle.Send(
            (routines, known) => seconds = routines.Renew(renewal.Lease, known),
            failure =>
            {
                if (failure is not null)
                {
                    renewals.FailInFlight(failure);
                    return;
                }

                renewal.Done.TrySetResult(seconds);
                renewals.RemoveAnswered(1);
                if (!HasRenewal)
                    lateTimer.Cancel();
                onRenewed();
            }
        );
    }

    /// <summary>Sends a copy of the newest renewal. The original stays queued, and only its failure counts.</summary>
    public void SendHedge(StoreConnection idle)
    {
        Renewal renewal = renewals[^1];
        int seconds = 0;
        IsLate = false;
        idle.Send(
            (routines, known) => seconds = routines.Renew(renewal.Lease, known),
            failure =>
            {
                RestartLateTimer();
                if (failure is null)
                    renewal.Done.TrySetResult(seconds);
            }
        );
    }

    public void Dispose()
    {
        lateTimer.Dispose();
        renewals.Dispose();
    }

    private void RestartLateTimer()
    {
        IsLate = false;
        lateTimer.Arm(TimeSpan.FromSeconds(connection.IntervalScale));
    }

    private sealed class Renewal(LeaseId lease, LoopCompletion<int> done) : Request
    {
        public LeaseId Lease => lease;

        public LoopCompletion<int> Done => done;

        /// <summary>The caller of a failed renewal assumes that it did nothing.</summary>
        public override bool Writes => false;

        public override void Fail(StoreException error) => done.TrySetException(error);
    }
}
