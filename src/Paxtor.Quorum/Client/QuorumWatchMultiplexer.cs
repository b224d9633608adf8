using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Client;

/// <summary>
/// Runs the watches of a node, each on one voter at a time. When the voter loses the quorum or its connection, the
/// watch resumes on another voter, from the revision after the last one delivered.
/// </summary>
internal sealed class QuorumWatchMultiplexer(EventLoop loop, VoterSet voters, QuorumStoreOptions options)
{
    private readonly SlotTable<StoreWatch> open = new(options.MaxWatches, loop.Random);
    private readonly LinkedList<StoreWatch> waiting = new();
    private readonly ProtoWriter frame = new(256);
    private readonly ProtoWriter target = new(256);
    private long pausedUntil = long.MinValue;
    private int refusals;
    private bool closed;

    /// <summary>Whether watches wait to be opened.</summary>
    public bool HasWaiting => waiting.Count > 0;

    /// <summary>The timestamp from which waiting watches may be opened.</summary>
    public long PausedUntil => pausedUntil;

    /// <summary>Begins a watch. Its observer is not called within this method.</summary>
    public StoreWatch Begin(WatchRequest request, IWatchObserver observer)
    {
        StoreWatch watch = new(this, request.Range, request.FromRevision, observer);
        StoreException? refusal =
            closed ? new NoQuorumException("The node is shutting down.")
            : StoreRequestValidator.Validate(request.Range, options.Limits) is { } text
                ? new InvalidStoreRequestException(text)
            : open.Count + waiting.Count >= options.MaxWatches
                ? new InvalidStoreRequestException($"The limit of {options.MaxWatches} open watches has been reached.")
            : null;
        if (refusal is not null)
        {
            loop.Post(static p => End(p.watch, p.refusal), (watch, refusal));
            return watch;
        }

        Wait(watch);
        Pump(loop.Time.GetTimestamp());
        return watch;
    }

    /// <summary>Opens the waiting watches, if there is a voter with a quorum.</summary>
    public void Pump(long now)
    {
        while (waiting.First is { } first && pausedUntil <= now && voters.Choose(now) is { } voter)
        {
            StoreWatch watch = first.Value;
            ulong id = open.Add(watch);
            target.Clear();
            StoreCodec.WriteWatchRequest(target, new WatchRequest(watch.Range, watch.Next));
            frame.Clear();
            new WatchOpenFrame { Watch = id, Target = target.Written }.Write(frame);
            if (!voters.TrySend(voter, frame.Written))
            {
                open.Remove(id);
                voters.Pause(voter, now, options.RetryPause);
                continue;
            }

            waiting.RemoveFirst();
            watch.Waiting = null;
            watch.Id = id;
            watch.Voter = voter;
            watch.ConfirmedAt = -1;
        }
    }

    /// <summary>Handles changes that a voter reports.</summary>
    /// <exception cref="WireFormatException">The changes do not fit the watch.</exception>
    public void OnEvents(VoterLink voter, WatchEventsFrame events)
    {
        if (Find(voter, events.Watch) is not { } watch)
        {
            // The watch was closed here. Either the voter does not know it yet, or the frame could not be sent. A
            // second one does no harm.
            SendClose(voter, events.Watch);
            return;
        }

        if (events.Payload.IsEmpty)
        {
            watch.ConfirmedAt = voter.StatusCount;
            return;
        }

        WatchEvent[] changes = StoreCodec.ReadWatchEvents(events.Payload, out long revision);
        int first = CheckChanges(watch, changes, revision);
        if (revision < watch.Next)
            return;
        watch.Next = revision + 1;
        refusals = 0;
        if (events.FirstInQueue != 0 && watch.Observer is ILockQueueObserver waiter)
            waiter.OnFirstInQueue(events.FirstInQueue);
        watch.Observer.OnEvents(
            first == 0 ? changes : new ArraySegment<WatchEvent>(changes, first, changes.Length - first),
            revision
        );
    }

    /// <summary>Handles the end of a watch that a voter reports.</summary>
    /// <exception cref="WireFormatException">The watch is not open on that voter.</exception>
    public void OnEnded(VoterLink voter, WatchEndedFrame ended, long now)
    {
        if (Find(voter, ended.Watch) is not { } watch)
            return;
        switch (ended.Reason)
        {
            case WatchEndReason.Compacted:
                Detach(watch);
                End(watch, new CompactedException(watch.Next, ended.CompactedRevision));
                return;
            case WatchEndReason.Invalid:
                Detach(watch);
                End(
                    watch,
                    new InvalidStoreRequestException(
                        ended.Message ?? "The watch violates a rule or a limit of the store."
                    )
                );
                return;
            case WatchEndReason.NoQuorum:
                voters.Pause(voter, now, options.RetryPause);
                break;
            default:
                Pause(now);
                break;
        }

        Detach(watch);
        Wait(watch);
        Pump(now);
    }

    /// <summary>Moves the watches of a voter to other voters, because its connection is lost.</summary>
    public void OnVoterLost(VoterLink voter)
    {
        for (int i = 0; i < open.Range; i++)
        {
            if (open.At(i) is not { } watch || watch.Voter != voter)
                continue;
            watch.Next = Math.Max(watch.Next, ProgressRevision(watch, voter) + 1);
            Detach(watch);
            Wait(watch);
        }
    }

    /// <summary>Ends a watch that was disposed.</summary>
    public void Close(StoreWatch watch)
    {
        loop.AssertCurrent();
        if (watch.IsClosed)
            return;
        watch.IsClosed = true;
        if (watch.Waiting is { } node)
        {
            waiting.Remove(node);
            watch.Waiting = null;
        }

        if (watch.Voter is { } voter)
        {
            SendClose(voter, watch.Id);
            Detach(watch);
        }
    }

    /// <summary>Ends all watches, and refuses new ones.</summary>
    public void Close()
    {
        closed = true;
        for (int i = 0; i < open.Range; i++)
        {
            if (open.At(i) is not { } watch)
                continue;
            Detach(watch);
            Wait(watch);
        }

        while (waiting.First is { } node)
        {
            waiting.Remove(node);
            node.Value.Waiting = null;
            loop.Post(static w => End(w, new NoQuorumException("The node is shutting down.")), node.Value);
        }
    }

    private void SendClose(VoterLink voter, ulong id)
    {
        frame.Clear();
        new WatchCloseFrame { Watch = id }.Write(frame);
        voters.TrySend(voter, frame.Written);
    }

    private StoreWatch? Find(VoterLink voter, ulong id)
    {
        StoreWatch? watch = open.Find(id);
        if (watch is not null && watch.Voter != voter)
            throw new WireFormatException("a voter reported on a watch that is not open on it");
        return watch;
    }

    /// <summary>
    /// Checks that the changes are in order and belong to the watch. Returns how many of them the observer already got.
    /// </summary>
    private static int CheckChanges(StoreWatch watch, WatchEvent[] changes, long revision)
    {
        int notified = 0;
        long last = 0;
        foreach (WatchEvent change in changes)
        {
            long at = change.Item.ModRevision;
            if (at < last || at > revision || !watch.Range.Contains(change.Item.Key.Span))
                throw new WireFormatException("the changes of a watch are out of order or outside its key range");
            last = at;
            if (at < watch.Next)
                notified++;
        }

        return notified;
    }

    /// <summary>
    /// Returns the revision up to which a watch has missed nothing, by the voter's last status; 0 if it is not known.
    /// So a watch without changes does not resume at a revision that was compacted long ago. A status from before the
    /// voter had the watch does not count. Example: the watch is opened from 50, a status with 100 arrives, the
    /// connection is lost. The watch must resume at 50.
    /// </summary>
    private static long ProgressRevision(StoreWatch watch, VoterLink voter) =>
        watch.ConfirmedAt >= 0 && voter.StatusCount > watch.ConfirmedAt ? voter.Status.WatchRevision : 0;

    private void Pause(long now)
    {
        if (pausedUntil > now)
            return;
        pausedUntil = now + loop.Time.ToTimestamp(VoterSet.PauseAfter(refusals++, options.RetryPause));
    }

    private void Wait(StoreWatch watch) => watch.Waiting = waiting.AddLast(watch);

    private void Detach(StoreWatch watch)
    {
        open.Remove(watch.Id);
        watch.Id = 0;
        watch.Voter = null;
    }

    private static void End(StoreWatch watch, StoreException reason)
    {
        if (watch.IsClosed)
            return;
        watch.IsClosed = true;
        watch.Observer.OnEnded(reason);
    }
}

/// <summary>A watch of this node. Its voter may change.</summary>
internal sealed class StoreWatch(QuorumWatchMultiplexer multiplexer, KeyRange range, long next, IWatchObserver observer)
    : IWatch
{
    public KeyRange Range => range;

    public IWatchObserver Observer => observer;

    /// <summary>The first revision whose changes were not reported yet.</summary>
    public long Next { get; set; } = next;

    /// <summary>The voter on which it is open; null while it waits to be opened.</summary>
    public VoterLink? Voter { get; set; }

    /// <summary>Its id on that voter; 0 while it waits. Each time it is opened it gets a new one.</summary>
    public ulong Id { get; set; }

    /// <summary>
    /// The number of statuses that the voter had sent when it confirmed the watch; negative before that.
    /// </summary>
    public long ConfirmedAt { get; set; } = -1;

    /// <summary>Whether it was disposed or has ended. Then the observer is no longer called.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Its node in the list of watches that wait to be opened.</summary>
    public LinkedListNode<StoreWatch>? Waiting { get; set; }

    public void Dispose() => multiplexer.Close(this);
}
