using System.Buffers;
using Microsoft.AspNetCore.Connections.Abstractions;
using Microsoft.AspNetCore.SignalR;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Writes messages to one connection, in order. They wait here while its buffer is full, so that a slow client delays
/// nobody else. Those that wait together are joined into one write, since each write is costly. Thread-safe.
/// </summary>
/// <remarks>
/// The connection has a queue of its own, but without a limit, and a write that finds it free overtakes those waiting.
/// </remarks>
internal sealed class HubClient(HubConnectionContext connection, string hub, DropLog drops) : IThreadPoolWorkItem
{
    /// <summary>The most bytes of several messages in one write.</summary>
    private const int JoinedBytes = 32 << 10;

    /// <summary>A queue that a burst has made longer gives its memory back.</summary>
    private const int KeptEntries = 256;

    private readonly Lock gate = new();
    private readonly Queue<Waiting> waiting = new();

    /// <summary>With stateful reconnect, SignalR numbers the writes, and the client numbers the messages.</summary>
#pragma warning disable CA2252 // The interface is in preview, but none of its members is used.
    private readonly bool canJoin = connection.Features.Get<IStatefulReconnectFeature>() is null;
#pragma warning restore CA2252
    private long waitingBytes;

    /// <summary>Whether a write is in progress or scheduled. It schedules the next one.</summary>
    private bool isWriting;

    /// <summary>Whether that write waits for room in the connection's buffer.</summary>
    private bool isBlocked;

    /// <summary>The senders that wait until the queue is written, or a write is blocked. Null for none.</summary>
    private List<LocalSend>? senders;

    public HubConnectionContext Connection => connection;

    /// <summary>The user at the time of connecting.</summary>
    public string? User { get; } = connection.UserIdentifier;

    /// <summary>Its groups. Under the lock of <see cref="HubClients"/>.</summary>
    public HashSet<string> Groups { get; } = new(StringComparer.Ordinal);

    /// <summary>Queues a message. The thread pool writes it, so that further ones can join it meanwhile.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="sender">Waits for the write unless the connection is full. Null for none.</param>
    /// <param name="written">
    /// For a message to this client alone, which joins no other and so is written at once if possible. Completed when
    /// the connection has taken the message, however long that takes, unless it was dropped.
    /// </param>
    /// <returns>Why the message was dropped, or null.</returns>
    public DropReason? Write(HubPayload payload, LocalSend? sender, TaskCompletionSource? written = null)
    {
        string? protocol = connection.Protocol?.Name;
        // SignalR would abort the connection.
        if (!payload.TryGetContent(protocol, out ReadOnlyMemory<byte> content))
            return Drop($"a {protocol} client of {hub}", DropReason.MissingProtocol);

        bool wasIdle;
        bool isFull;
        lock (gate)
        {
            wasIdle = !isWriting;
            isFull = waitingBytes >= BackplaneLimits.ClientBytes;
            isWriting = true;
            if (!isFull)
            {
                waiting.Enqueue(new Waiting(payload, content, written));
                waitingBytes += payload.MemoryBytes;
                if (sender is not null && !isBlocked)
                {
                    sender.AddClient();
                    (senders ??= []).Add(sender);
                }
            }
        }

        if (isFull)
            return Drop($"a client of {hub}", DropReason.SlowClient);
        if (wasIdle && written is not null)
            _ = WriteNextAsync();
        else if (wasIdle)
            Schedule();
        return null;
    }

    void IThreadPoolWorkItem.Execute() => _ = WriteNextAsync();

    private static void Release(List<LocalSend>? served)
    {
        served?.ForEach(static sender => sender.RemoveClient());
        served?.Clear();
    }

    private void Schedule() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    private async Task WriteNextAsync()
    {
        Batch batch = TakeBatch();
        try
        {
            ValueTask write = connection.WriteAsync(batch.Message);
            if (!write.IsCompleted)
                OnBlocked(batch);
            await write.ConfigureAwait(false);
        }
#pragma warning disable CA1031 // One connection must not fail a message for the others. The error is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            drops.Add($"a client of {hub}", DropReason.Failed, batch.Count, e);
        }

        if (batch.Rented is { } rented)
            ArrayPool<byte>.Shared.Return(rented);
        // First, so that the caller's next message finds the connection idle.
        bool hasMore = FinishWrite();
        batch.Written?.SetResult();
        Release(batch.Senders);
        if (hasMore)
            Schedule();
    }

    private Batch TakeBatch()
    {
        lock (gate)
        {
            Waiting next = Take();
            if (!canJoin || next.Written is not null || !IsNextJoinable(next.Content.Length))
                return new Batch(next.Payload.Message, Count: 1, Rented: null, next.Written, TakeServedSenders());

            byte[] joined = ArrayPool<byte>.Shared.Rent(JoinedBytes);
            next.Content.CopyTo(joined);
            int length = next.Content.Length;
            int count = 1;
            for (; IsNextJoinable(length); count++)
            {
                next = Take();
                next.Content.CopyTo(joined.AsMemory(length));
                length += next.Content.Length;
            }

            SerializedMessage all = new(connection.Protocol.Name, joined.AsMemory(0, length));
            return new Batch(new SerializedHubMessage([all]), count, joined, Written: null, TakeServedSenders());
        }
    }

    private bool IsNextJoinable(int length) =>
        waiting.TryPeek(out Waiting next) && next.Written is null && length + next.Content.Length <= JoinedBytes;

    private Waiting Take()
    {
        Waiting next = waiting.Dequeue();
        waitingBytes -= next.Payload.MemoryBytes;
        return next;
    }

    /// <summary>Returns the senders if all their messages have been taken.</summary>
    private List<LocalSend>? TakeServedSenders() => waiting.Count == 0 ? Interlocked.Exchange(ref senders, null) : null;

    private void OnBlocked(in Batch batch)
    {
        Release(batch.Senders);
        lock (gate)
        {
            isBlocked = true;
            Release(senders);
        }
    }

    /// <summary>Returns whether more messages wait.</summary>
    private bool FinishWrite()
    {
        lock (gate)
        {
            isBlocked = false;
            isWriting = waiting.Count > 0;
            if (!isWriting && waiting.Capacity > KeptEntries)
                waiting.TrimExcess();
            return isWriting;
        }
    }

    private DropReason Drop(string recipient, DropReason reason)
    {
        drops.Add(recipient, reason);
        return reason;
    }

    private readonly record struct Waiting(
        HubPayload Payload,
        ReadOnlyMemory<byte> Content,
        TaskCompletionSource? Written
    );

    private readonly record struct Batch(
        SerializedHubMessage Message,
        int Count,
        byte[]? Rented,
        TaskCompletionSource? Written,
        List<LocalSend>? Senders
    );
}
