using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Locks;

/// <summary>
/// Lets the concurrent tries of this node for one lock and mode share an answer of the store. One of them asks. As many
/// as there are free places take them, and the others are refused, however soon those owners release the lock. A try
/// that is newer than the question shares the next one, since a place may have been freed before it began.
/// </summary>
/// <remarks>
/// Counter-example without it: 1,000 callers try a semaphore in a loop. When a place is free, they all enter the queue,
/// and all but one leave it again. Meanwhile their entries keep out the others, also when the semaphore has no owner.
/// </remarks>
[OnLoop]
internal sealed class TryLine(LockService service, (LockKey Key, int Keys, LockMode Mode) id)
{
    private readonly LinkedList<Ticket> waiting = new();
    private long joined;

    /// <summary>The number of tries that are at the store. While there is none, no try waits.</summary>
    private int turns;

    /// <summary>The number of free places that no try has claimed yet.</summary>
    private long places;

    /// <summary>The number of grants still needed to fill the places that were free at <see cref="freeAt"/>.</summary>
    private long untilFull;
    private Moment freeAt;

    private Moment Now => new(joined, service.Loop.Time.GetTimestamp());

    /// <summary>Adds an acquisition that has no entry yet. It is woken when it gets its turn or is refused.</summary>
    public static Ticket Join(LockAcquisition acquisition)
    {
        // The key that stands for several locks is also that of a single one.
        (LockKey, int, LockMode) id = (acquisition.Key, acquisition.Keys.Length, acquisition.Mode);
        if (!acquisition.Service.Tries.TryGetValue(id, out TryLine? line))
            acquisition.Service.Tries.Add(id, line = new TryLine(acquisition.Service, id));
        Ticket ticket = new(line, acquisition, ++line.joined);
        ticket.Place = line.waiting.AddLast(ticket);
        line.GiveTurns();
        return ticket;
    }

    private void GiveTurns()
    {
        while ((turns == 0 || places > 0) && waiting.Count > 0)
        {
            Ticket next = TakeFirst();
            next.Turn = Now;
            next.HasPlace = turns++ > 0;
            (places, untilFull) = next.HasPlace ? (places - 1, untilFull) : (0, 0);
        }

        if (turns == 0)
            service.Tries.Remove(id);
    }

    private void SetPlaces(long free)
    {
        // A try that needs the next answer too must not take the wait for a loss of the quorum.
        if (waiting.Count > 0)
            service.Store.QueueAdvanced();
        places = free;
        GiveTurns();
    }

    private void Refuse(LockRivals rivals, Moment upTo)
    {
        while (waiting.First?.Value.Number <= upTo.Joined)
            TakeFirst().Acquisition.AnswerBusy(rivals, upTo.Timestamp);
        SetPlaces(0);
    }

    private Ticket TakeFirst()
    {
        Ticket first = waiting.First!.Value;
        waiting.RemoveFirst();
        first.Acquisition.Wake();
        return first;
    }

    /// <summary>A time, with the number of tries before it, since equal timestamps have no order.</summary>
    internal readonly record struct Moment(long Joined, long Timestamp);

    /// <summary>One attempt of an acquisition. While it has its turn, it reports the store's answers.</summary>
    internal sealed class Ticket(TryLine line, LockAcquisition acquisition, long number)
    {
        public LockAcquisition Acquisition => acquisition;

        public long Number => number;

        public LinkedListNode<Ticket>? Place { get; set; }

        public bool IsWaiting => Place!.List is not null;

        /// <summary>Since when it may ask the store. Null while it waits, and if it was refused.</summary>
        public Moment? Turn { get; set; }

        /// <summary>Whether another try has found a free place for it.</summary>
        public bool HasPlace { get; set; }

        /// <summary>Reports free places, its own included.</summary>
        /// <param name="free">Their number.</param>
        /// <param name="areAll">Whether there was no owner. Then no later release can have freed another place.</param>
        public void FoundRoom(long free, bool areAll)
        {
            (line.untilFull, line.freeAt) = (free, areAll ? line.Now : Turn!.Value);
            line.SetPlaces(free - 1);
        }

        /// <summary>Reports that no place is left.</summary>
        public void FoundFull(LockRivals rivals) => line.Refuse(rivals, Turn!.Value);

        /// <summary>Reports that it holds the lock.</summary>
        public void Granted()
        {
            if (--line.untilFull == 0 && line.waiting.Count > 0)
                line.Refuse(new LockRivals(OwnEntry(), []), line.freeAt);
        }

        public KeyValue OwnEntry()
        {
            long created = acquisition.CreateRevision;
            byte[] value = acquisition.Service.Encode(acquisition.NewRecord());
            return new(acquisition.Entries[0], value, created, created, Version: 1, acquisition.Session!.Lease);
        }

        /// <summary>Ends its turn, or its wait for one. Call it once.</summary>
        public void Leave()
        {
            if (IsWaiting)
                line.waiting.Remove(Place!);
            if (Turn is null)
                return;
            line.turns--;
            line.GiveTurns();
        }
    }
}
