using System.Buffers;
using Microsoft.AspNetCore.Connections.Abstractions;
using Microsoft.AspNetCore.SignalR;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Writes messages to one connection, in order. They wait here for the thread pool, and while the connection's buffer
/// is full, so that a slow client delays nobody else. Those that wait together are joined into one write, since writes
/// are most of the cost of a broadcast. Thread-safe.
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

    /// <summary>Guards the queue. It is not held during a write.</summary>
    private readonly Lock gate = new();

    /// <summary>Keeps the writes in order. It is held while one is begun, but not while that waits for room.</summary>
    private readonly Lock writing = new();
    private readonly Queue<Waiting> waiting = new();

    /// <summary>With stateful reconnect, SignalR numbers the writes, and the client numbers the messages.</summary>
#pragma warning disable CA2252 // The interface is in preview, but none of its members is used.
    private readonly bool canJoin = connection.Features.Get<IStatefulReconnectFeature>() is null;
#pragma warning restore CA2252
    private long waitingBytes;
    private bool isScheduled;

    /// <summary>Whether a write waits for room, or for a write of SignalR's own. Under <see cref="writing"/>.</summary>
    private bool isBlocked;

    public HubConnectionContext Connection => connection;

    /// <summary>The user at the time of connecting.</summary>
    public string? User { get; } = connection.UserIdentifier;

    /// <summary>Its groups. Under the lock of <see cref="HubClients"/>.</summary>
    public HashSet<string> Groups { get; } = new(StringComparer.Ordinal);

    /// <summary>Queues a message for the thread pool to write. Returns why it was dropped instead, or null.</summary>
    public DropReason? Post(HubPayload payload)
    {
        DropReason? dropped = Enqueue(payload, written: null);
        if (!Interlocked.Exchange(ref isScheduled, true))
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        return dropped;
    }

    /// <summary>
    /// Writes a message after those that wait. Completes when the connection has it, or it is dropped.
    /// </summary>
    public Task WriteAsync(HubPayload payload)
    {
        TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Enqueue(payload, written) is not null)
            return Task.CompletedTask;
        Flush();
        return written.Task;
    }

    /// <summary>Writes the messages that wait now, on this thread, until one has to wait for the connection.</summary>
    public void Flush()
    {
        lock (writing)
        {
            int left;
            lock (gate)
                left = waiting.Count;
            while (left > 0 && !isBlocked && TakeBatch() is { } batch)
            {
                left -= batch.Count;
                Task write = WriteBatchAsync(batch);
                isBlocked = !write.IsCompleted;
                if (isBlocked)
                    _ = ResumeAfterAsync(write);
            }
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Exchange(ref isScheduled, false);
        Flush();
    }

    private DropReason? Enqueue(HubPayload payload, TaskCompletionSource? written)
    {
        string? protocol = connection.Protocol?.Name;
        // SignalR would abort the connection.
        if (!payload.TryGetContent(protocol, out ReadOnlyMemory<byte> content))
            return Drop($"a {protocol} client of {hub}", DropReason.MissingProtocol);
        lock (gate)
        {
            if (waitingBytes < BackplaneLimits.ClientBytes)
            {
                waiting.Enqueue(new Waiting(payload, content, written));
                waitingBytes += payload.MemoryBytes;
                return null;
            }
        }

        return Drop($"a client of {hub}", DropReason.SlowClient);
    }

    private async Task WriteBatchAsync(Batch batch)
    {
        try
        {
            await connection.WriteAsync(batch.Message).ConfigureAwait(false);
        }
#pragma warning disable CA1031 // One connection must not fail a message for the others. The error is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            drops.Add($"a client of {hub}", DropReason.Failed, batch.Count, e);
        }

        if (batch.Rented is { } rented)
            ArrayPool<byte>.Shared.Return(rented);
        batch.Written?.SetResult();
    }

    private async Task ResumeAfterAsync(Task write)
    {
        await write.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (writing)
            isBlocked = false;
        Flush();
    }

    private Batch? TakeBatch()
    {
        lock (gate)
        {
            if (waiting.Count == 0)
                return null;
            Waiting next = Take();
            if (!canJoin || next.Written is not null || !IsNextJoinable(next.Content.Length))
                return new Batch(next.Payload.Message, Count: 1, Rented: null, next.Written);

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
            return new Batch(new SerializedHubMessage([all]), count, joined, Written: null);
        }
    }

    private bool IsNextJoinable(int length) =>
        waiting.TryPeek(out Waiting next) && next.Written is null && length + next.Content.Length <= JoinedBytes;

    private Waiting Take()
    {
        Waiting next = waiting.Dequeue();
        waitingBytes -= next.Payload.MemoryBytes;
        if (waiting is { Count: 0, Capacity: > KeptEntries })
            waiting.TrimExcess();
        return next;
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
        TaskCompletionSource? Written
    );
}
