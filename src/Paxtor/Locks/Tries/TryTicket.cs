using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Loop;

namespace Paxtor.Locks;

/// <summary>One attempt of an acquisition in its <see cref="TryLine"/>. On the loop.</summary>
internal sealed class TryTicket
{
    private readonly TryLine line;

    private TryTicket(LockAcquisition acquisition, TryState state, long since)
    {
        line = TryLine.Of(acquisition);
        Acquisition = acquisition;
        State = state;
        Since = since;
    }

    public LockAcquisition Acquisition { get; }

    public TryState State { get; set; }

    /// <summary>The timestamp at which it joined the line or, if it has an entry, the queue.</summary>
    public long Since { get; private set; }

    /// <summary>Its place in the line, while it is <see cref="TryState.Waiting"/>.</summary>
    public LinkedListNode<TryTicket>? Place { get; set; }

    /// <summary>How long it waits in the queue if it is <see cref="TryState.InBatch"/>.</summary>
    public TimeSpan BatchTime { get; set; }

    /// <summary>Whether it may ask the store.</summary>
    public bool HasTurn => State is TryState.Asking or TryState.HasPlace or TryState.InBatch;

    /// <summary>How much longer its entries stay in the queue before they are withdrawn. May be negative.</summary>
    public TimeSpan TimeLeft =>
        State switch
        {
            TryState.InBatch => BatchTime,
            TryState.Overdue => line.TimeInQueue,
            _ => TimeSpan.Zero,
        } - Acquisition.Loop.Time.GetElapsedTime(Since);

    private bool IsNeeded => Acquisition is { AnyoneTries: true, AnyoneWaits: false, IsLost: false };

    /// <summary>Joins the line, for an acquisition that has no entry yet.</summary>
    public static TryTicket Take(LockAcquisition acquisition)
    {
        TryTicket ticket = new(acquisition, TryState.Waiting, acquisition.Loop.Time.GetTimestamp());
        ticket.line.Add(ticket);
        return ticket;
    }

    /// <summary>Joins the line, for an acquisition whose requests have timed out in the queue.</summary>
    /// <param name="acquisition">The acquisition.</param>
    /// <param name="enteredAt">The timestamp at which it entered the queue.</param>
    public static TryTicket TakeOverdue(LockAcquisition acquisition, long enteredAt)
    {
        TryTicket ticket = new(acquisition, TryState.Overdue, enteredAt);
        ticket.line.AddOverdue();
        return ticket;
    }

    /// <summary>Waits for its turn, unless it is refused or its acquisition no longer tries.</summary>
    /// <returns>Whether it has its turn, and still needs it.</returns>
    [AsyncMethodBuilder(typeof(LoopMethodBuilder<>))]
    public async ValueTask<bool> WaitAsync(LoopAutoResetEvent wake)
    {
        while (State == TryState.Waiting && IsNeeded)
            await wake.WaitAsync().ConfigureAwait(false);
        return HasTurn && IsNeeded;
    }

    /// <inheritdoc cref="TryLine.Found"/>
    public void Found(long free, LockRivals? rivals, long askedAt)
    {
        if (HasTurn)
            line.Found(free, rivals, askedAt);
    }

    /// <summary>Reports that its entries stand behind others. Only a try of a batch keeps its turn then.</summary>
    public void Queued()
    {
        if (State == TryState.InBatch && !Acquisition.AnyoneWaits)
        {
            Since = Acquisition.Loop.Time.GetTimestamp();
            Acquisition.Service.Store.QueueAdvanced();
        }
        else
        {
            End();
        }
    }

    /// <summary>Reports that it holds the lock, and leaves the line.</summary>
    /// <returns>Whether the line wants to know of the release.</returns>
    public bool Granted()
    {
        if (HasTurn)
            line.Granted(this);
        End();
        return line.IsContended;
    }

    /// <inheritdoc cref="TryLine.Released"/>
    public void Released(TimeSpan held) => line.Released(held);

    /// <summary>Describes its acquisition, which holds the lock, for the tries that it keeps out.</summary>
    public LockRivals AsRival()
    {
        long created = Acquisition.CreateRevision;
        byte[] value = Acquisition.Service.Encode(Acquisition.NewRecord());
        return new(new KeyValue(Acquisition.Entries[0], value, created, created, 1, Acquisition.Session!.Lease), []);
    }

    /// <summary>Leaves the line, unless it has.</summary>
    public void End()
    {
        if (State != TryState.Over)
            line.Remove(this);
        State = TryState.Over;
    }
}

/// <summary>The state of a <see cref="TryTicket"/>.</summary>
internal enum TryState
{
    /// <summary>It waits for its turn, or for the answer that another try gets.</summary>
    Waiting,

    /// <summary>It enters the queue only if the lock is free.</summary>
    Asking,

    /// <summary>It enters the queue of a semaphore in which another try has found a place for it.</summary>
    HasPlace,

    /// <summary>It enters the queue if that has only exclusive tries of its session, and waits there briefly.</summary>
    InBatch,

    /// <summary>It has timed out in the queue, and is about to withdraw.</summary>
    Overdue,

    /// <summary>It has left the line.</summary>
    Over,
}
