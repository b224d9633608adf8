using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Polls for the changes of all watches, and for the leases of all nodes.</summary>
[OnLoop]
internal sealed class Poller : IDisposable
{
    private readonly WatchSet watches;
    private readonly LoopTimer timer;

    /// <summary>Called after each poll, before the watches report.</summary>
    private readonly Action<PollResult> onPolled;

    public Poller(EventLoop loop, Action<PollResult> onPolled)
    {
        this.onPolled = onPolled;
        watches = new WatchSet(loop);
        Schedule = new PollSchedule(loop.Time);
        timer = loop.CreateTimer(static s => ((PollSchedule)s!).PollNow(), Schedule);
    }

    public PollSchedule Schedule { get; }

    public bool IsInFlight { get; private set; }

    public IWatch Watch(WatchRequest request, IWatchObserver observer)
    {
        KeyGroups groups = KeyGrouping.OfRange(request.Range);
        TimeSpan? delay = Schedule.OnWatchAdded(groups, request.FromRevision, watches.WatchesLocks);
        Reschedule(delay);
        return watches.Add(request, observer);
    }

    public void OnHint(ChangeHint hint)
    {
        Schedule.OnHint(hint.Revision);
        if (!Schedule.IsDue && watches.MayHaveEvents(hint))
            Schedule.PollNow();
    }

    public void OnRenewed() => Reschedule(Schedule.DelayAfterRenewal(watches.WatchesLocks));

    public void Send(StoreConnection idle)
    {
        IsInFlight = true;
        bool withLeases = Schedule.BeginPoll();
        WatchSet.Snapshot polled = watches.TakeSnapshot();
        PollResult? result = null;
        idle.Send(
            (routines, known) => result = routines.Poll(polled.FirstRevision, polled.Groups, withLeases, known),
            failure =>
            {
                IsInFlight = false;
                if (failure is null)
                    Deliver(result!, polled);
                else
                    Reschedule(Schedule.DelayAfter(failure));
            }
        );
    }

    public void Dispose()
    {
        timer.Dispose();
        watches.Close();
    }

    private void Deliver(PollResult result, WatchSet.Snapshot polled)
    {
        onPolled(result);
        bool hadEvents = polled.Deliver(result);
        bool wasTruncated = result.Reached < result.Revision;
        if (wasTruncated)
            Schedule.PollNow();
        TimeSpan delay = Schedule.OnPolled(hadEvents, watches.WatchesLocks);
        Reschedule(delay);
    }

    private void Reschedule(TimeSpan? delay)
    {
        if (delay is not null)
            timer.Arm(delay.Value);
    }
}
