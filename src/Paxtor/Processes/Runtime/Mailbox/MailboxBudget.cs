using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Paxtor.Processes;

/// <summary>A queue of messages whose bytes count in the <see cref="MailboxBudget"/> of the node.</summary>
internal interface IMailbox
{
    /// <summary>The bytes of the messages that wait. Only the budget changes it.</summary>
    ref long Bytes { get; }

    /// <summary>The approximate number of messages that wait.</summary>
    int Waiting { get; }
}

/// <summary>Limits the bytes of the messages that wait on a node, in each mailbox and in all. Thread-safe.</summary>
/// <remarks>
/// A limit refuses a message only once it is reached, so a single message of any size passes. Small messages are
/// sampled: one in 64 counts for all of them, and the others touch no shared counter.
/// </remarks>
/// <param name="runtime">The node's runtime.</param>
/// <param name="limit">The limit of the node, in bytes.</param>
internal sealed class MailboxBudget(ProcessRuntime runtime, long limit)
{
    /// <summary>The size from which each message counts by itself.</summary>
    public const int LargeBytes = 1024;

    private const int SampleEvery = 64;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>For mailboxes whose senders wait: the timestamp since which no message has left.</summary>
    private readonly ConcurrentDictionary<IMailbox, long> stuck = new();
    private long total;

    /// <summary>A quarter of the memory that the garbage collector may use, in a container too.</summary>
    public static long DefaultLimit => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4;

    /// <summary>The bytes that wait on this node.</summary>
    public long Total => Volatile.Read(ref total);

    public bool IsFull => Total >= limit;

    private long MailboxLimit => limit / 2;

    /// <summary>Counts a message that is about to wait.</summary>
    /// <param name="mailbox">Where it waits.</param>
    /// <param name="message">The message.</param>
    /// <param name="depth">The number of messages before it.</param>
    /// <param name="isSent">
    /// Whether its sender can no longer be told of a refusal. Then only twice the limit of the node refuses it.
    /// </param>
    /// <returns>False when there is no room.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryAdd(IMailbox mailbox, ProcessMessage message, int depth, bool isSent)
    {
        int size = message.Size;
        if (size >= LargeBytes)
            return TryCount(mailbox, message, size, isSent);
        return (uint)depth % SampleEvery != SampleEvery - 1
            || size == 0
            || TryCount(mailbox, message, size * SampleEvery, isSent);
    }

    private bool TryCount(IMailbox mailbox, ProcessMessage message, int size, bool isSent)
    {
        if (isSent ? Total / 2 >= limit : IsFull || Volatile.Read(ref mailbox.Bytes) >= MailboxLimit)
        {
            runtime.Metrics.Refused();
            return false;
        }

        Add(mailbox, message.CountedBytes = size);
        return true;
    }

    /// <summary>Called when a message waits no longer.</summary>
    public void Remove(IMailbox mailbox, ProcessMessage message)
    {
        if (message.CountedBytes == 0)
            return;
        Add(mailbox, -message.CountedBytes);
        message.CountedBytes = 0;
        if (stuck.ContainsKey(mailbox))
            stuck.TryRemove(mailbox, out _);
    }

    /// <summary>Counts a message for another mailbox, whatever its limit.</summary>
    public void Move(IMailbox from, IMailbox to, ProcessMessage message)
    {
        if (message.CountedBytes is not (> 0 and int size))
            return;
        Remove(from, message);
        Add(to, message.CountedBytes = size);
    }

    /// <summary>Whether senders should wait. That is well before messages are refused.</summary>
    public bool IsCrowded(IMailbox mailbox) => IsAbove(mailbox, MailboxLimit / 4, limit / 2);

    /// <summary>Whether senders that wait may go on.</summary>
    public bool HasRoom(IMailbox mailbox) => !IsAbove(mailbox, MailboxLimit / 8, limit / 8 * 3);

    /// <summary>
    /// Slows down a sender of this node whose message is in the mailbox already. It goes on after its time-out anyway,
    /// because it may be the process itself. While the process takes no message for that long, senders do not wait
    /// again, and so reach the limit soon.
    /// </summary>
    public async ValueTask WaitForRoomAsync(IMailbox mailbox, TimeSpan timeout, CancellationToken cancellationToken)
    {
        TimeProvider time = runtime.Scheduler.Time;
        TimeSpan longest = timeout < TimeSpan.Zero ? CallOptions.Default.Timeout : timeout;
        long begun = time.GetTimestamp();
        while (!runtime.IsAborted)
        {
            long since = Math.Min(begun, stuck.GetOrAdd(mailbox, time.GetTimestamp()));
            if (HasRoom(mailbox))
            {
                stuck.TryRemove(mailbox, out _);
                return;
            }

            if (time.GetElapsedTime(since) >= longest)
                return;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        }
    }

    /// <summary>Makes the exception for a message that <see cref="TryAdd"/> has refused.</summary>
    public LimitReachedException Full(IMailbox mailbox, string whom) =>
        new(
            $"The mailbox of {whom} is full: {Volatile.Read(ref mailbox.Bytes):N0} bytes are queued in it and "
                + $"{Total:N0} on this node; the limits are {MailboxLimit:N0} and {limit:N0}. The message was not "
                + "sent. Await each call or [OneWay] task before the next one, or raise "
                + "Paxtor:Processes:MaxWaitingBytes."
        );

    private bool IsAbove(IMailbox mailbox, long own, long all) =>
        Volatile.Read(ref mailbox.Bytes) is > 0 and long bytes && (bytes >= own || Total >= all);

    private void Add(IMailbox mailbox, int bytes)
    {
        Interlocked.Add(ref mailbox.Bytes, bytes);
        Interlocked.Add(ref total, bytes);
    }
}
