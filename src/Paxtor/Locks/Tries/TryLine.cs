using Paxtor.Foundation.Loop;

namespace Paxtor.Locks;

/// <summary>
/// Coordinates the tries of this node for one lock and mode: the acquisitions that want an answer at once. One of them
/// asks the store, and the others wait here. If the lock is taken, that answer also refuses those that came before the
/// question. On the loop.
/// </summary>
/// <remarks>
/// <para><b>Places.</b> If a semaphore has room, as many tries enter its queue as there are places. Counter-example
/// without that: 1,000 callers try in a loop. When a place is free, they all enter the queue, and all but one leave it
/// again. Meanwhile their entries keep out the others, also when the semaphore has no owner.</para>
/// <para><b>Patience.</b> Callers that keep coming back are refused later, the more of them there are. Otherwise
/// refusing them would take all the time of the loop and of the thread pool.</para>
/// <para><b>Batches.</b> While exclusive owners release the lock quickly, a batch of tries follows one that got it into
/// the queue. They pass it on without a round trip, as waiters do, or withdraw if an owner keeps it after all. Between
/// two batches the queue is empty, so the tries of other nodes get the lock too.</para>
/// </remarks>
internal sealed class TryLine(LockService service, LockKey key, int keys, LockMode mode)
{
    /// <summary>The longest delay of a refusal. Far below <see cref="DelayedAnswer.LimitOn"/>.</summary>
    public static readonly TimeSpan MaxPatience = TimeSpan.FromMilliseconds(250);

    private const int MaxBatch = 512;

    /// <summary>A batch is at most this many times the number of owners whose time is known.</summary>
    private const int BatchGrowth = 4;

    /// <summary>The patience for each try that waits here. It allows 10,000 refusals a second.</summary>
    private static readonly TimeSpan PatienceToRefuse = TimeSpan.FromMicroseconds(100);

    /// <summary>The patience for each request that has timed out in the queue, which costs the store more.</summary>
    private static readonly TimeSpan PatienceToWithdraw = TimeSpan.FromMicroseconds(200);

    /// <summary>The longest time for which a batch is expected to have the lock.</summary>
    private static readonly TimeSpan MaxBatchTime = TimeSpan.FromMilliseconds(40);

    /// <summary>How much longer than twice its expected time a batch may take before it withdraws.</summary>
    private static readonly TimeSpan BatchMargin = TimeSpan.FromMilliseconds(10);

    /// <summary>How long a line that had several tries at once outlasts the last one, as they may come back.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromMilliseconds(100);

    private readonly LinkedList<TryTicket> waiting = new();
    private LoopTimer? idleTimer;

    /// <summary>Whether all tries ask the store themselves. Readers do until one of them is refused.</summary>
    private bool isOpen = mode == LockMode.Shared;

    /// <summary>The number of tries that have their turn. While there is none, no try waits.</summary>
    private int turns;

    /// <summary>The number of requests that have timed out, and whose entries are still in the queue.</summary>
    private int overdue;

    /// <summary>The number of tries that are over. So a single burst is answered without delay.</summary>
    private long ended;

    /// <summary>The number of free places of a semaphore that no try has claimed yet.</summary>
    private long places;
    private long releases;

    /// <summary>The moving average of the time for which its tries have held the lock.</summary>
    private TimeSpan holdTime;

    /// <summary>Whether it has had several tries at once.</summary>
    public bool IsContended { get; private set; }

    /// <summary>How long after entering the queue a request that has timed out withdraws at the earliest.</summary>
    public TimeSpan TimeInQueue => Patience(overdue - 1, PatienceToWithdraw);

    private bool IsEmpty => turns == 0 && overdue == 0;

    /// <summary>Finds the line of an acquisition, or starts it. Add a ticket to it at once.</summary>
    public static TryLine Of(LockAcquisition acquisition)
    {
        // The key that stands for several locks is also that of a single one.
        (LockKey Key, int Keys, LockMode Mode) id = (acquisition.Key, acquisition.Keys.Length, acquisition.Mode);
        if (!acquisition.Service.Tries.TryGetValue(id, out TryLine? line))
            acquisition.Service.Tries.Add(id, line = new TryLine(acquisition.Service, id.Key, id.Keys, id.Mode));
        return line;
    }

    /// <summary>Gives a try its turn, or lets it wait.</summary>
    public void Add(TryTicket ticket)
    {
        IsContended |= !IsEmpty && !isOpen;
        if (turns == 0 || places > 0 || isOpen)
            GiveTurn(ticket);
        else
            ticket.Place = waiting.AddLast(ticket);
    }

    /// <summary>Counts a request that has timed out in the queue.</summary>
    public void AddOverdue()
    {
        IsContended |= !IsEmpty;
        overdue++;
    }

    /// <summary>Ends the turn of a try, its wait for one, or its time as an overdue request.</summary>
    public void Remove(TryTicket ticket)
    {
        ended++;
        if (ticket.State == TryState.Waiting)
            waiting.Remove(ticket.Place!);
        else if (ticket.State == TryState.Overdue)
            overdue--;
        else
            turns--;
        GiveTurns();
        if (!IsEmpty)
            return;
        if (!IsContended)
        {
            service.Tries.Remove((key, keys, mode));
            return;
        }

        idleTimer ??= service.Loop.CreateTimer(static l => ((TryLine)l!).EndIfEmpty(), this);
        idleTimer.Arm(IdleTime);
    }

    /// <summary>Reports the answer of the store to a try that has its turn.</summary>
    /// <param name="free">The number of free places of a semaphore, besides the one that it takes itself.</param>
    /// <param name="rivals">The owners if there is no place at all, otherwise null.</param>
    /// <param name="askedAt">The timestamp of the question.</param>
    public void Found(long free, LockRivals? rivals, long askedAt)
    {
        // The last in line may wait for many answers. That is no loss of the quorum.
        if (waiting.Count > 0)
            service.Store.QueueAdvanced();
        places = rivals is null && mode.Limit > 0 ? places + free : 0;
        isOpen = rivals is null && mode == LockMode.Shared;
        if (rivals is not null)
            Refuse(rivals.Value, askedAt);
        GiveTurns();
    }

    /// <summary>Reports that a try which has its turn holds the lock now.</summary>
    public void Granted(TryTicket ticket)
    {
        if (mode.IsShared || waiting.Count == 0)
            return;
        service.Store.QueueAdvanced();
        if (ticket is { State: TryState.Asking, Acquisition: ExclusiveAcquisition } && releases > 0)
            StartBatch();
        long now = service.Loop.Time.GetTimestamp();
        if (IsDue(now, Patience(waiting.Count, PatienceToRefuse)))
            Refuse(ticket.AsRival(), now);
    }

    /// <summary>Records how long one of its tries has held the lock.</summary>
    public void Released(TimeSpan held) => holdTime += (held - holdTime) / Math.Min(++releases, 8);

    private TimeSpan Patience(int tries, TimeSpan each) =>
        TimeSpan.FromTicks(Math.Min(Math.Min(tries, ended) * each.Ticks, MaxPatience.Ticks));

    /// <summary>Whether the first in line came before a question, and has waited long enough to be refused.</summary>
    private bool IsDue(long askedAt, TimeSpan patience) =>
        waiting.First?.Value is { } first
        && first.Since <= askedAt
        && service.Loop.Time.GetElapsedTime(first.Since) >= patience;

    private void Refuse(LockRivals rivals, long askedAt)
    {
        TimeSpan patience = Patience(waiting.Count, PatienceToRefuse);
        while (IsDue(askedAt, patience))
        {
            TryTicket ticket = TakeFirst();
            ended++;
            ticket.State = TryState.Over;
            ticket.Acquisition.AnswerBusy(rivals, askedAt);
        }
    }

    /// <summary>Lets as many tries enter the queue as can be served within their patience.</summary>
    private void StartBatch()
    {
        long time = Math.Min(Patience(waiting.Count, PatienceToRefuse).Ticks, MaxBatchTime.Ticks);
        long size = Math.Min(Math.Min(releases * BatchGrowth, MaxBatch), time / Math.Max(holdTime.Ticks, 1));
        for (; size > 0 && waiting.Count > 0; size--)
        {
            TryTicket ticket = TakeFirst();
            turns++;
            ticket.State = TryState.InBatch;
            ticket.BatchTime = TimeSpan.FromTicks(2 * time) + BatchMargin;
        }
    }

    private void GiveTurns()
    {
        while ((turns == 0 || places > 0 || isOpen) && waiting.Count > 0)
            GiveTurn(TakeFirst());
    }

    private void GiveTurn(TryTicket ticket)
    {
        bool hasPlace = turns++ > 0 && places > 0;
        places = hasPlace ? places - 1 : 0;
        ticket.State = hasPlace ? TryState.HasPlace : TryState.Asking;
    }

    /// <summary>Takes the first try out of the line, and wakes it. It continues in a later item of the loop.</summary>
    private TryTicket TakeFirst()
    {
        TryTicket first = waiting.First!.Value;
        waiting.RemoveFirst();
        first.Acquisition.Wake();
        return first;
    }

    private void EndIfEmpty()
    {
        if (!IsEmpty)
            return;
        idleTimer!.Dispose();
        service.Tries.Remove((key, keys, mode));
    }
}
