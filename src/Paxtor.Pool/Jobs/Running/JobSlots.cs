using Paxtor.Pool.Load;
using Paxtor.Pool.Workers;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Decides when the jobs of a member begin. A job holds its slots and its memory from its begin to its end, also while
/// it awaits or blocks. The others wait, in the order of their priorities, and then of their arrival. None overtakes a
/// job that needs more than is free. Otherwise that one might never begin. The exception is a job that needs memory
/// which a paused job holds: the paused job may wait for one behind it. Thread-safe.
/// </summary>
/// <remarks>
/// If an awaiting job released its slots, a worker would start the child processes of all its jobs at once.
/// </remarks>
/// <param name="resources">What the member has.</param>
/// <param name="queue">Counts the jobs that wait and run.</param>
/// <param name="begin">Begins a job. It must be short, and must not throw.</param>
internal sealed class JobSlots(WorkerResources resources, RunQueueStatistics queue, Action<JobTicket> begin)
{
    private readonly Lock gate = new();
    private readonly PriorityQueue<JobTicket, (int, long)> waiting = new();
    private int freeSlots = resources.Slots;
    private long freeMemory = resources.MemoryBytes;
    private long pausedMemory;
    private long lastNumber;
    private int waitingBatched;

    /// <summary>The number of jobs that wait.</summary>
    public int Waiting
    {
        get
        {
            lock (gate)
                return waiting.Count;
        }
    }

    /// <summary>The number of those with <see cref="JobRequest.IsBatched"/>.</summary>
    public int WaitingBatched
    {
        get
        {
            lock (gate)
                return waitingBatched;
        }
    }

    /// <summary>Returns what a job needs that this member never has. Null if it can run here.</summary>
    public string? Lacks(JobRequest request)
    {
        if (request.Processors > resources.Slots)
            return $"{request.Processors} slots, but the member has {resources.Slots}";
        if (request.MemoryBytes > resources.MemoryBytes)
            return $"{request.MemoryBytes} bytes of memory, but the member has {resources.MemoryBytes}";
        string? label = request.Labels.FirstOrDefault(l => !resources.Labels.Contains(l, StringComparer.Ordinal));
        return label is null ? null : $"the label '{label}', which the member's host does not have";
    }

    /// <summary>Begins a job now, or when its turn comes.</summary>
    /// <returns>False if it may have to wait.</returns>
    public bool Enter(JobTicket ticket)
    {
        if (ticket.Request.IsAlone)
            ticket.Slots = resources.Slots;
        bool begins;
        lock (gate)
        {
            queue.Arrived();
            Repeat(ticket.Slots - 1, queue.Resumed);
            begins = waiting.Count == 0 && TryTake(ticket);
            if (!begins)
                AddWaiting(ticket);
        }

        if (begins)
            begin(ticket);
        else
            BeginNext();
        return begins;
    }

    /// <summary>Takes the last job out of the line that another member may run. Null if there is none.</summary>
    /// <param name="onlyBatched">
    /// Takes a batched job, unless it is ahead of one with a lower priority. That one would get the next free slot, and
    /// so an urgent map would run one job after each long job of others.
    /// </param>
    public JobTicket? WithdrawLast(bool onlyBatched = false)
    {
        JobTicket? last = null;
        lock (gate)
        {
            (int, long) order = (int.MinValue, 0);
            int? lowest = waiting.UnorderedItems.Min(static w => (int?)w.Element.Request.Priority);
            foreach ((JobTicket ticket, (int, long) at) in waiting.UnorderedItems)
            {
                JobRequest request = ticket.Request;
                bool mayGo = onlyBatched ? request.IsBatched && request.Priority == lowest : request.MayBeGivenBack;
                if (mayGo && at.CompareTo(order) > 0)
                    (last, order) = (ticket, at);
            }
        }

        return last is not null && Withdraw(last) ? last : null;
    }

    /// <summary>Takes a job out of the line, because it will not begin.</summary>
    /// <returns>False if it has begun.</returns>
    public bool Withdraw(JobTicket ticket)
    {
        lock (gate)
        {
            if (ticket.State != JobTicketState.Waiting)
                return false;
            RemoveWaiting(ticket);
            Repeat(ticket.Slots, queue.Dropped);
            End(ticket);
        }

        // It may have held up others.
        BeginNext();
        return true;
    }

    /// <summary>
    /// Takes a job whose method has ended out of the load. It keeps what it holds until <see cref="Leave"/>.
    /// </summary>
    public void Finish(JobTicket ticket)
    {
        lock (gate)
        {
            if (ticket.State != JobTicketState.Running)
                return;
            Uncount(ticket);
            queue.JobEnded();
            ticket.State = JobTicketState.Finished;
        }
    }

    /// <summary>Frees what an ended job held. Repeated calls have no effect.</summary>
    public void Leave(JobTicket ticket)
    {
        lock (gate)
        {
            if (ticket.State == JobTicketState.Ended)
                return;
            if (ticket.State == JobTicketState.Running)
                Free(ticket);
            else if (ticket.State == JobTicketState.Paused)
                pausedMemory -= ticket.MemoryBytes;
            else if (ticket.State == JobTicketState.Finished)
                freeSlots += ticket.Slots;
            freeMemory += ticket.MemoryBytes;
            End(ticket);
        }

        BeginNext();
    }

    /// <summary>Frees the slots of a job that waits for other jobs. They might need them.</summary>
    public void Pause(JobTicket ticket)
    {
        lock (gate)
        {
            if (ticket.State is not (JobTicketState.Running or JobTicketState.Paused) || ticket.Pauses++ > 0)
                return;
            Free(ticket);
            ticket.State = JobTicketState.Paused;
            ticket.HasPaused = true;
            pausedMemory += ticket.MemoryBytes;
        }

        BeginNext();
    }

    /// <summary>
    /// Ends a pause. The job goes on at once, even if others have its slots now. So jobs that wait for each other
    /// cannot lock up the member.
    /// </summary>
    public void Resume(JobTicket ticket)
    {
        lock (gate)
        {
            if (ticket.State != JobTicketState.Paused || --ticket.Pauses > 0)
                return;
            pausedMemory -= ticket.MemoryBytes;
            Repeat(ticket.Slots, queue.Resumed);
            Take(ticket);
        }
    }

    private static void Repeat(int times, Action step)
    {
        for (int i = 0; i < times; i++)
            step();
    }

    private void AddWaiting(JobTicket ticket)
    {
        waiting.Enqueue(ticket, (~ticket.Request.Priority, ++lastNumber));
        if (ticket.Request.IsBatched)
            waitingBatched++;
    }

    private void RemoveWaiting(JobTicket ticket)
    {
        waiting.Remove(ticket, out _, out _);
        if (ticket.Request.IsBatched)
            waitingBatched--;
    }

    private void BeginNext()
    {
        while (true)
        {
            JobTicket? next;
            lock (gate)
            {
                next = Next();
                if (next is null || !TryTake(next))
                    return;
                RemoveWaiting(next);
            }

            begin(next);
        }
    }

    private JobTicket? Next()
    {
        if (!waiting.TryPeek(out JobTicket? first, out _) || first.MemoryBytes <= freeMemory || pausedMemory == 0)
            return first;
        return waiting
            .UnorderedItems.Where(w => Fits(w.Element))
            .OrderBy(static w => w.Priority)
            .FirstOrDefault()
            .Element;
    }

    private bool Fits(JobTicket ticket) => ticket.Slots <= freeSlots && ticket.MemoryBytes <= freeMemory;

    private bool TryTake(JobTicket ticket)
    {
        if (!Fits(ticket))
            return false;
        freeMemory -= ticket.MemoryBytes;
        Take(ticket);
        return true;
    }

    private void Take(JobTicket ticket)
    {
        freeSlots -= ticket.Slots;
        ticket.State = JobTicketState.Running;
        ticket.Counted = queue.Began();
        if (ticket.Slots > 1)
            ticket.CountedToo = [.. Enumerable.Range(1, ticket.Slots - 1).Select(_ => queue.Began())];
    }

    private void Free(JobTicket ticket)
    {
        freeSlots += ticket.Slots;
        Uncount(ticket);
    }

    private void Uncount(JobTicket ticket)
    {
        queue.Ran(ticket.Counted);
        foreach (int counted in ticket.CountedToo)
            queue.Ran(counted);
    }

    private void End(JobTicket ticket)
    {
        if (ticket.State != JobTicketState.Finished)
            queue.JobEnded();
        ticket.State = JobTicketState.Ended;
    }
}

/// <summary>A job's claim to slots and memory of its member. <see cref="JobSlots"/> changes it.</summary>
/// <param name="request">The job.</param>
/// <param name="process">Its process, which has not begun. Null if the process runs already.</param>
internal sealed class JobTicket(JobRequest request, ProcessCell? process)
{
    public JobRequest Request { get; } = request;

    public long MemoryBytes => Request.MemoryBytes;

    /// <summary>The process that begins when the job's turn comes.</summary>
    public ProcessCell? Process { get; } = process;

    /// <summary>Completes when the turn of a job comes whose process runs already.</summary>
    public TaskCompletionSource? Begun { get; } =
        process is null ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;

    public int Slots { get; set; } = request.Processors;

    public JobTicketState State { get; set; }

    /// <summary>How many waits for other jobs are not over.</summary>
    public int Pauses { get; set; }

    /// <summary>Whether the job has ever freed its slots to wait.</summary>
    public bool HasPaused { get; set; }

    /// <summary>The slot of the load's count, while the job runs.</summary>
    public int Counted { get; set; }

    /// <summary>The others, of a job with several slots.</summary>
    public int[] CountedToo { get; set; } = [];
}

/// <summary>How far a job is with its claim.</summary>
internal enum JobTicketState
{
    Waiting,
    Running,

    /// <summary>It waits for other jobs, and holds no slots.</summary>
    Paused,

    /// <summary>Its method has ended, and it holds its slots while its result is sent.</summary>
    Finished,
    Ended,
}
