using System.Runtime.CompilerServices;

namespace Paxtor.Processes;

/// <summary>
/// The lock-free message queue of a process, which also decides who runs its next turn. Any thread may push; only the
/// turn takes. A mutable struct, to avoid an indirection per call: never copy it.
/// </summary>
/// <remarks>
/// <c>head</c> is null while the process is idle. Otherwise it is the newest message, and each message refers to the
/// one before it, down to <see cref="MailboxSentinel.Running"/>. Only the thread that replaces null queues the process,
/// so there is one turn at a time. The turn takes the whole list and reverses it into a batch.
/// </remarks>
internal struct ProcessMailbox(bool acceptsMessages)
{
    // A new process is not idle: its start is its first turn.
    private ProcessMessage? head = acceptsMessages ? MailboxSentinel.Running : MailboxSentinel.Unsupported;

    /// <summary>The messages that the turn has taken and not run yet, the oldest first.</summary>
    private ProcessMessage? batch;

    /// <summary>The number of messages in <c>batch</c>. All threads that post messages read it.</summary>
    private int batchLeft;

    /// <summary>The newest message, a sentinel, or null while the process is idle. Thread-safe.</summary>
    public readonly ProcessMessage? Newest => Volatile.Read(in head);

    /// <summary>The approximate number of messages. Thread-safe.</summary>
    public readonly int Count => Math.Max(0, Newest?.Depth ?? 0) + batchLeft;

    /// <inheritdoc cref="batch"/>
    public readonly ProcessMessage? Batch => batch;

    /// <summary>
    /// Adds a message. <paramref name="seen"/> is what the caller has read from <see cref="Newest"/>. If
    /// <paramref name="wasIdle"/> is set, the caller must queue a turn. Thread-safe.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public PostResult Push(ProcessMessage message, ProcessMessage? seen, int limit, out bool wasIdle)
    {
        wasIdle = false;
        while (true)
        {
            seen ??= Interlocked.CompareExchange(ref head, MailboxSentinel.Running, null);
            if (seen is null)
            {
                // This thread owns the turn until it is queued, so it can fill the batch itself. That saves the turn an
                // interlocked operation.
                message.Next = null;
                batch = message;
                batchLeft = 1;
                wasIdle = true;
                return PostResult.Accepted;
            }

            int depth = seen.Depth;
            if (depth < 0)
                return seen == MailboxSentinel.Unsupported ? PostResult.Unsupported : PostResult.NotFound;
            if (depth + batchLeft >= limit && message.IsLimited)
                return PostResult.Full;

            message.Next = seen;
            message.Depth = depth + 1;
            ProcessMessage? found = Interlocked.CompareExchange(ref head, message, seen);
            if (ReferenceEquals(found, seen))
                return PostResult.Accepted;
            seen = found;
        }
    }

    /// <summary>Returns the oldest message, for <see cref="Remove"/> or <see cref="Keep"/>.</summary>
    /// <returns>
    /// Null if there is none: the process is now idle, and the turn is over. <see cref="MailboxSentinel.Closed"/> if
    /// the process is exiting: no other turn can begin.
    /// </returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ProcessMessage? Next() => batch ?? TakePosted();

    /// <summary>Removes the result of <see cref="Next"/>, which is about to run.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Remove(ProcessMessage oldest)
    {
        batch = oldest.Next;
        oldest.Next = null;
        batchLeft--;
    }

    /// <summary>Leaves the result of <see cref="Next"/> in the batch, because the process exits instead.</summary>
    public void Keep(ProcessMessage oldest) => batch = ReferenceEquals(oldest, MailboxSentinel.Closed) ? null : oldest;

    /// <summary>Refuses all further messages, and returns what <see cref="Newest"/> was. Thread-safe.</summary>
    public ProcessMessage? Close() => Interlocked.Exchange(ref head, MailboxSentinel.Closed);

    /// <summary>Refuses all further messages if the process is idle. Thread-safe.</summary>
    public bool TryCloseIdle() => Interlocked.CompareExchange(ref head, MailboxSentinel.Closed, null) is null;

    /// <summary>Adds a list of messages after the batch, and so before all posted ones.</summary>
    public void AppendToBatch(ProcessMessage? oldest, int count)
    {
        batch = UnservedMessages.Join(batch, oldest);
        batchLeft += count;
    }

    /// <summary>Empties a closed mailbox, and returns all messages, the oldest first.</summary>
    /// <param name="posted">The messages that <see cref="Close"/> has cut off, the newest first.</param>
    public ProcessMessage? TakeAll(ProcessMessage? posted)
    {
        ProcessMessage? all = UnservedMessages.Join(batch, ReverseAndCount(posted));
        batch = null;
        batchLeft = 0;
        return all;
    }

    private ProcessMessage? TakePosted()
    {
        ProcessMessage? seen = Volatile.Read(ref head);
        while (true)
        {
            if (ReferenceEquals(seen, MailboxSentinel.Closed))
                return seen;
            bool empty = ReferenceEquals(seen, MailboxSentinel.Running);
            ProcessMessage? found = Interlocked.CompareExchange(ref head, empty ? null : MailboxSentinel.Running, seen);
            if (ReferenceEquals(found, seen))
                return empty ? null : ReverseAndCount(seen);
            seen = found;
        }
    }

    private ProcessMessage? ReverseAndCount(ProcessMessage? newest)
    {
        ProcessMessage? oldest = null;
        int count = 0;
        while (newest is not null && !ReferenceEquals(newest, MailboxSentinel.Running))
        {
            ProcessMessage? next = newest.Next;
            newest.Next = oldest;
            oldest = newest;
            newest = next;
            count++;
        }

        batchLeft = count;
        return oldest;
    }
}
