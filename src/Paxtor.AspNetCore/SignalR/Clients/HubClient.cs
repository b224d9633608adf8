using Microsoft.AspNetCore.SignalR;
using Paxtor.Foundation.Boundary;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Writes messages to one connection, in order. They wait here while its buffer is full, so that a slow client delays
/// nobody else. Thread-safe.
/// </summary>
/// <remarks>
/// The connection has a queue of its own, but without a limit, and a write that finds it free overtakes those waiting.
/// </remarks>
internal sealed class HubClient(HubConnectionContext connection, string hub, DropLog drops)
{
    private readonly Lock gate = new();

    /// <summary>Null while nothing waits, since a burst makes it large.</summary>
    private Queue<Waiting>? waiting;
    private long waitingBytes;

    /// <summary>Whether a write is in progress. Its owner also writes what waits.</summary>
    private bool isWriting;

    public HubConnectionContext Connection => connection;

    /// <summary>The user at the time of connecting.</summary>
    public string? User { get; } = connection.UserIdentifier;

    /// <summary>Its groups. Under the lock of <see cref="HubClients"/>.</summary>
    public HashSet<string> Groups { get; } = new(StringComparer.Ordinal);

    /// <summary>Writes or queues a message, without waiting.</summary>
    /// <param name="payload">The message.</param>
    /// <param name="written">Completed when the connection has taken the message, unless it was dropped.</param>
    /// <returns>Why the message was dropped, or null.</returns>
    public DropReason? Write(HubPayload payload, TaskCompletionSource? written = null)
    {
        // SignalR would abort the connection.
        if (connection.Protocol is { } protocol && !payload.HasProtocol(protocol.Name))
            return Drop($"a {protocol.Name} client of {hub}", DropReason.MissingProtocol);

        bool isFirst;
        bool isFull;
        lock (gate)
        {
            isFirst = !isWriting;
            isFull = waitingBytes >= BackplaneLimits.ClientBytes;
            isWriting = true;
            if (!isFirst && !isFull)
            {
                (waiting ??= new()).Enqueue(new Waiting(payload, written));
                waitingBytes += payload.MemoryBytes;
            }
        }

        if (isFull)
            return Drop($"a client of {hub}", DropReason.SlowClient);
        if (isFirst)
            WriteFirst(new Waiting(payload, written));
        return null;
    }

    private void WriteFirst(Waiting message)
    {
        Task write = WriteAsync(message);
        if (write.IsCompleted && TryFinish())
            return;
        // On another thread, or this sender would be kept for as long as others go on sending.
        _ = Detached.RunAsync(async () =>
        {
            await write.ConfigureAwait(false);
            while (TryTake(out Waiting next))
                await WriteAsync(next).ConfigureAwait(false);
        });
    }

    private async Task WriteAsync(Waiting message)
    {
        try
        {
            await connection.WriteAsync(message.Payload.Message).ConfigureAwait(false);
        }
#pragma warning disable CA1031 // One connection must not fail a message for the others. The error is logged.
        catch (Exception e)
#pragma warning restore CA1031
        {
            drops.Add($"a client of {hub}", DropReason.Failed, error: e);
        }

        message.Written?.SetResult();
    }

    /// <summary>Ends the writing, unless a message waits.</summary>
    private bool TryFinish()
    {
        lock (gate)
        {
            isWriting = waiting is not null;
            return !isWriting;
        }
    }

    /// <summary>Takes the next message, or else ends the writing.</summary>
    private bool TryTake(out Waiting next)
    {
        lock (gate)
        {
            if (waiting is not null && waiting.TryDequeue(out next))
            {
                waitingBytes -= next.Payload.MemoryBytes;
                return true;
            }

            next = default;
            waiting = null;
            isWriting = false;
            return false;
        }
    }

    private DropReason Drop(string recipient, DropReason reason)
    {
        drops.Add(recipient, reason);
        return reason;
    }

    private readonly record struct Waiting(HubPayload Payload, TaskCompletionSource? Written);
}
