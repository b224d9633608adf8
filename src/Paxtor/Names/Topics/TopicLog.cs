using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>The limits of topics.</summary>
internal static class TopicLimits
{
    public const int MessageBytes = 1 << 20;
    public const int LogMessages = 10_000;
    public const int LogBytes = 16 << 20;
    public const int StateBytes = 1_000_000;

    /// <summary>The part of the state for subscribed actors. The rest is for messages that are handed over.</summary>
    public const int SubscriberBytes = 900_000;

    /// <summary>The most messages that an actor is offered at once, and so can lose when its node crashes.</summary>
    public const int Offer = 256;
}

/// <summary>
/// The latest messages of a topic. A reader is only a position, so a slow one costs nothing, and finds a gap where
/// messages were dropped. Thread-safe.
/// </summary>
internal sealed class TopicLog<TItem>(ProcessRuntime runtime, TopicPosition head)
    where TItem : class
{
    private readonly Lock gate = new();
    private readonly List<(TopicPosition At, TItem Item, int Bytes)> entries = [];
    private readonly HashSet<PendingResult<bool>> waiters = [];

    /// <summary>The index of the oldest entry that is not dropped.</summary>
    private int first;
    private TopicPosition head = head;
    private long bytes;
    private bool isClosed;
    private Action<object?>? stopWaiting;

    /// <summary>The position after the newest message.</summary>
    public TopicPosition Head
    {
        get
        {
            lock (gate)
                return head;
        }
    }

    /// <summary>Adds consecutive messages. If they do not follow <see cref="Head"/>, a gap precedes them.</summary>
    public void Append(TopicPosition after, params ReadOnlySpan<(TItem Item, int Bytes)> items)
    {
        lock (gate)
        {
            head = after;
            foreach ((TItem item, int size) in items)
            {
                entries.Add((head += 1, item, size));
                bytes += size;
            }

            Trim(default);
            Wake();
        }
    }

    /// <summary>Drops the messages up to a position, and the oldest ones beyond the limits.</summary>
    public void Trim(TopicPosition upTo, long keptBytes = TopicLimits.LogBytes)
    {
        lock (gate)
        {
            while (
                first < entries.Count
                && (!(entries[first].At > upTo) || bytes > keptBytes || entries.Count - first > TopicLimits.LogMessages)
            )
            {
                bytes -= entries[first].Bytes;
                entries[first++] = default;
            }

            if (first <= entries.Count / 2)
                return;
            entries.RemoveRange(0, first);
            entries.TrimExcess();
            first = 0;
        }
    }

    /// <summary>Moves a position past the next message, or past a gap.</summary>
    /// <param name="position">The position.</param>
    /// <param name="item">The message. Null for a gap.</param>
    /// <returns>False if there is nothing yet.</returns>
    public bool TryRead(ref TopicPosition position, out TItem? item)
    {
        item = null;
        lock (gate)
        {
            if (!(position < head))
                return false;
            int next = first;
            for (int end = entries.Count; next < end; )
            {
                int middle = (next + end) / 2;
                (next, end) = entries[middle].At > position ? (next, middle) : (middle + 1, end);
            }

            if (next == entries.Count)
                position = head;
            else if (entries[next].At == position + 1)
                (position, item, _) = entries[next];
            else
                position = entries[next].At + -1;
            return true;
        }
    }

    /// <summary>Returns the position itself, or the end of the gap that follows it.</summary>
    public TopicPosition SkipGap(TopicPosition position)
    {
        TopicPosition next = position;
        return TryRead(ref next, out TItem? item) && item is null ? next : position;
    }

    /// <summary>
    /// Waits until there is something to read at a position. A cancellation ends the wait without an exception, which
    /// would cost more than the rest of a topic's move.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public async ValueTask WaitAsync(TopicPosition position, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            PendingResult<bool> waiter = new();
            ValueTask woken;
            lock (gate)
            {
                if (position < head)
                    return;
                ObjectDisposedException.ThrowIf(isClosed, typeof(INames));
                woken = waiter.BeginUntimed(runtime, CancellationToken.None);
                waiters.Add(waiter);
            }

            CancellationTokenRegistration cancellation = cancellationToken.UnsafeRegister(
                stopWaiting ??= StopWaiting,
                waiter
            );
            await woken.ConfigureAwait(OwnContext.IsCurrent);
            cancellation.Unregister();
        }
    }

    public void Close()
    {
        lock (gate)
        {
            isClosed = true;
            Wake();
        }
    }

    private void StopWaiting(object? state)
    {
        PendingResult<bool> waiter = (PendingResult<bool>)state!;
        lock (gate)
        {
            if (waiters.Remove(waiter))
                waiter.TrySetResult(false);
        }
    }

    private void Wake()
    {
        foreach (PendingResult<bool> waiter in waiters)
            waiter.TrySetResult(true);
        waiters.Clear();
    }
}
