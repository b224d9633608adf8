using System.Runtime.InteropServices;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>The unanswered read rounds, in the order in which they began.</summary>
internal sealed class PendingReads(Responder responder)
{
    private readonly Queue<ReadIndexRound> queue = new();

    /// <summary>The number of rounds.</summary>
    public int Count => queue.Count;

    /// <summary>The size of their requests in bytes.</summary>
    public long Bytes { get; private set; }

    public void Add(ReadIndexRound round)
    {
        queue.Enqueue(round);
        Bytes += round.Bytes;
    }

    /// <summary>Records that the core has confirmed a round.</summary>
    public void Confirm(ulong context, ulong index)
    {
        foreach (ReadIndexRound round in queue)
        {
            if (round.Context != context)
                continue;
            round.IsConfirmed = true;
            round.Index = index;
            return;
        }
    }

    /// <summary>
    /// Takes the oldest round, if it is confirmed and outdated or its read index is applied. The caller answers or
    /// routes its requests.
    /// </summary>
    public ReadIndexRound? TakeReady(ulong applied) =>
        queue.TryPeek(out ReadIndexRound? front)
        && front.IsConfirmed
        && (front.IsOutdated || Math.Max(front.Index, front.AtLeast) <= applied)
            ? Dequeue()
            : null;

    /// <summary>
    /// Records that this voter no longer leads. The entries that it had told clients of may be lost, or applied here
    /// only much later. So the next leader must answer the rounds.
    /// </summary>
    public void StopLeading()
    {
        foreach (ReadIndexRound round in queue)
            round.IsOutdated = true;
    }

    /// <summary>Takes a round that the core has abandoned, or null.</summary>
    public ReadIndexRound? TakeFailed(ulong context)
    {
        // The core abandons rounds in their order. So this one is the first, or is behind confirmed ones whose index is
        // not yet applied.
        if (queue.TryPeek(out ReadIndexRound? front) && front.Context == context)
            return Dequeue();
        ReadIndexRound? found = null;
        int count = queue.Count;
        for (int i = 0; i < count; i++)
        {
            ReadIndexRound round = Dequeue();
            if (round.Context == context)
                found = round;
            else
                Add(round);
        }

        return found;
    }

    /// <summary>Answers overdue requests with "no quorum".</summary>
    public void Sweep(long now)
    {
        foreach (ReadIndexRound round in queue)
        {
            if (round.FirstDeadline > now)
                continue;
            long first = long.MaxValue;
            foreach (ref ReadItem item in round.Items)
            {
                if (!item.Origin.IsWaiting)
                    continue;
                if (item.Origin.Deadline > now)
                {
                    first = Math.Min(first, item.Origin.Deadline);
                    continue;
                }

                responder.Answer(item.Origin, ResponseStatus.NoQuorum, "No majority confirmed the leader in time.");
                item = item with { Origin = default };
            }

            round.FirstDeadline = first;
        }
    }

    /// <summary>Answers all requests, because this voter is stopping.</summary>
    public void FailAll(string message)
    {
        while (queue.Count > 0)
        {
            ReadIndexRound round = Dequeue();
            foreach (ref ReadItem item in round.Items)
                responder.Answer(item.Origin, ResponseStatus.NoQuorum, message);
        }
    }

    private ReadIndexRound Dequeue()
    {
        ReadIndexRound round = queue.Dequeue();
        Bytes -= round.Bytes;
        return round;
    }
}

/// <summary>A read or keep-alive that waits for its round.</summary>
/// <param name="Origin">The origin of the request.</param>
/// <param name="Operation">Read, backup or keep-alive.</param>
/// <param name="Offset">The offset of the request in the buffer of the round.</param>
/// <param name="Length">The length of the request.</param>
internal readonly record struct ReadItem(RequestOrigin Origin, RequestOperation Operation, int Offset, int Length);

/// <summary>The reads and keep-alives of a turn, which share one read index.</summary>
internal sealed class ReadIndexRound
{
    private readonly List<ReadItem> items = [];
    private readonly ProtoWriter requests = new(128);

    /// <summary>The context that the core returns with the read index.</summary>
    public ulong Context { get; set; }

    /// <summary>Whether a quorum has confirmed it. Then <see cref="Index"/> is set.</summary>
    public bool IsConfirmed { get; set; }

    /// <summary>The read index. It must be applied before the requests are answered.</summary>
    public ulong Index { get; set; }

    /// <summary>An entry that must be applied too, because a client was told that later requests see it.</summary>
    public ulong AtLeast { get; set; }

    /// <summary>Whether this voter has stopped leading since the round began.</summary>
    public bool IsOutdated { get; set; }

    /// <summary>The earliest deadline of the requests.</summary>
    public long FirstDeadline { get; set; } = long.MaxValue;

    /// <summary>The size of the requests in bytes.</summary>
    public int Bytes => requests.Length;

    public Span<ReadItem> Items => CollectionsMarshal.AsSpan(items);

    public void Add(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        items.Add(new ReadItem(origin, operation, requests.Length, request.Length));
        requests.Raw(request);
        FirstDeadline = Math.Min(FirstDeadline, origin.Deadline);
    }

    public ReadOnlySpan<byte> Request(in ReadItem item) => requests.Written.Slice(item.Offset, item.Length);
}
