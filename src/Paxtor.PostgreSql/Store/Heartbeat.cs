using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>
/// Renews leases, and polls for the watches and the leases of other nodes. Its calls never wait for the lock of
/// the cluster. On the loop.
/// </summary>
internal sealed class Pulse : IDisposable
{
    /// <summary>An idle node makes no other call but its renewals.</summary>
    private TimeSpan IdleInterval => TimeSpan.FromSeconds(lane.Pace);

    // Among many nodes, one will soon see a lease that is not renewed. So each reads the leases less often, and lets
    // a renewal stand for a poll: with the default TTL, two polls fall between two renewals.
    private const int CrowdSessions = 32;
    private TimeSpan CrowdInterval => IdleInterval * 1.15;
    private TimeSpan CrowdLeaseInterval => IdleInterval * 3;

    // While a lock is watched: with notifications; and without, from the last change on.
    private static readonly TimeSpan NotifiedInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Then a renewal is also sent on the other connection. A silent one is closed too late for it.</summary>
    private TimeSpan RenewalPatience => IdleInterval;

    private readonly EventLoop loop;
    private readonly Lane lane;
    private readonly Action<PollResult> onPolled;
    private readonly RequestQueue<Renewal> renewals;
    private readonly WatchSet watches;
    private readonly LoopTimer timer;
    private readonly LoopTimer lateTimer;
    private TimeSpan interval = ShortestInterval;
    private long leasesAt;
    private long polledAt;
    private long hinted;
    private bool isDue = true;
    private bool isListening;
    private bool isPolling;
    private bool isLate;

    /// <param name="loop">The loop.</param>
    /// <param name="lane">The connection.</param>
    /// <param name="timeout">The request time-out.</param>
    /// <param name="onPolled">Called after each poll, before the watches report.</param>
    public Pulse(EventLoop loop, Lane lane, TimeSpan timeout, Action<PollResult> onPolled)
    {
        this.loop = loop;
        this.lane = lane;
        this.onPolled = onPolled;
        renewals = new RequestQueue<Renewal>(loop, lane, timeout);
        watches = new WatchSet(loop);
        timer = loop.CreateTimer(static s => ((Pulse)s!).isDue = true, this);
        lateTimer = loop.CreateTimer(static s => ((Pulse)s!).isLate = true, this);
        leasesAt = loop.Time.GetTimestamp();
        loop.AtEndOfTurn(Flush);
    }

    /// <summary>The number of sessions in the cluster.</summary>
    public int Sessions { get; set; }

    private bool IsCrowd => Sessions > CrowdSessions;

    /// <summary>Returns the TTL in seconds, or 0 if the lease has ended.</summary>
    public ValueTask<int> RenewAsync(LeaseId lease)
    {
        Renewal renewal = new(lease, new LoopCompletion<int>(loop));
        if (renewals.Count == 0)
            AwaitRenewal();
        renewals.Add(renewal);
        return renewal.Done.Task;
    }

    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        interval = ShortestInterval;
        // The removal of the entry that a waiter stands behind is notified, and has not been yet.
        if (!isListening || request.FromRevision <= hinted || TopicsOf.Range(request.Range) != Topics.Locks)
            isDue = true;
        else if (!watches.WatchesLocks)
            timer.Arm(TimeSpan.FromTicks(Math.Min(NotifiedInterval.Ticks, loop.Time.Until(leasesAt).Ticks)));
        return watches.Begin(request, observer);
    }

    public void Hint(ChangeHint hint)
    {
        hinted = Math.Max(hinted, hint.Revision);
        isDue = isDue || watches.Awaits(hint);
    }

    /// <summary>Records whether notifications arrive. Some may have been missed.</summary>
    public void SetListening(bool listens) => (isListening, isDue) = (listens, true);

    /// <summary>Reads the leases now.</summary>
    public void PollLeases() => (leasesAt, isDue) = (loop.Time.GetTimestamp(), true);

    public void Dispose()
    {
        timer.Dispose();
        lateTimer.Dispose();
        renewals.Dispose();
        watches.Close();
    }

    private void Flush()
    {
        if (renewals.Count > 0)
            renewals.FailIfDenied();
        if (lane.Free is not { } free)
            return;
        if (isPolling || renewals.Sent > 0)
        {
            if (isLate && renewals.Count > 0)
                Repeat(free, renewals[^1]);
        }
        else if (renewals.Count > 0)
            Renew(free, renewals[0]);
        else if (isDue)
            Poll(free);
    }

    private void AwaitRenewal()
    {
        isLate = false;
        lateTimer.Arm(RenewalPatience);
    }

    /// <summary>The renewal stays in the queue, which reports its failure.</summary>
    private void Repeat(Lane free, Renewal renewal)
    {
        int seconds = 0;
        isLate = false;
        free.Send(
            (link, known) => seconds = link.Renew(renewal.Lease, known),
            failure =>
            {
                AwaitRenewal();
                if (failure is null)
                    renewal.Done.TrySetResult(seconds);
            }
        );
    }

    private void Renew(Lane free, Renewal renewal)
    {
        int seconds = 0;
        renewals.Sent = 1;
        free.Send(
            (link, known) => seconds = link.Renew(renewal.Lease, known),
            failure =>
            {
                if (failure is not null)
                {
                    renewals.FailSent(failure);
                    return;
                }

                renewal.Done.TrySetResult(seconds);
                renewals.Answered(1);
                // Frequent renewals must not put the poll off for ever.
                if (IsCrowd && !watches.WatchesLocks && loop.Time.GetElapsedTime(polledAt) < CrowdInterval)
                    timer.Arm(CrowdInterval);
            }
        );
    }

    private void Poll(Lane free)
    {
        (isDue, isPolling) = (false, true);
        long now = polledAt = loop.Time.GetTimestamp();
        bool withLeases = now >= leasesAt;
        // A little early, so that a timer which fires early does not cause a second poll.
        if (withLeases)
            leasesAt = now + loop.Time.ToTimestamp(IsCrowd ? CrowdLeaseInterval : IdleInterval * 0.9);
        WatchSet.Round round = watches.BeginRound();
        PollResult? result = null;
        free.Send(
            (link, known) => result = link.Poll(round.First, round.Topics, withLeases, known),
            failure =>
            {
                isPolling = false;
                if (failure is not null)
                {
                    timer.Arm(failure.ClosesConnection ? TimeSpan.Zero : IdleInterval);
                    return;
                }

                onPolled(result!);
                bool changed = round.Deliver(result!);
                isDue |= result!.Reached < result.Revision;
                interval =
                    changed ? ShortestInterval
                    : 2 * interval < LongestInterval ? 2 * interval
                    : LongestInterval;
                timer.Arm(
                    watches.WatchesLocks ? (isListening ? NotifiedInterval : interval)
                    : IsCrowd ? CrowdInterval
                    : loop.Time.Until(leasesAt) + (IdleInterval * 0.1)
                );
            }
        );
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
