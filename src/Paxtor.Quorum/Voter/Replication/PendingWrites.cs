using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// The batches that this voter proposed, and whose outcome is not known yet. They are ordered by term, then by index.
/// </summary>
/// <remarks>
/// Only the log decides the outcome. When entry i of term t is applied, a batch proposed at i in term t is that entry.
/// A batch proposed at i or later in an earlier term can no longer commit, because terms never decrease along the log.
/// Example: this voter proposes entry 10 in term 2 and is deposed. Its log is truncated to 5. It is elected again, and
/// proposes entry 7 in term 4. When entry 6 of term 4 is applied, the batch at 10 of term 2 has failed, although index
/// 10 is not reached.
/// </remarks>
internal sealed class PendingWrites(Responder responder)
{
    private readonly Queue<WriteBatch> queue = new();

    /// <summary>The number of batches.</summary>
    public int Count => queue.Count;

    /// <summary>Adds a batch that was proposed.</summary>
    public void Add(WriteBatch batch) => queue.Enqueue(batch);

    /// <summary>
    /// Returns the batch of an entry that is about to be applied; null if another voter proposed it. First answers the
    /// batches that can no longer commit. The caller answers the requests of the batch.
    /// </summary>
    public WriteBatch? TakeFor(ulong index, ulong term)
    {
        while (queue.TryPeek(out WriteBatch? front))
        {
            if (front.Term < term)
            {
                Fail(
                    queue.Dequeue(),
                    ResponseStatus.NoQuorum,
                    "The leader changed, and another entry replaced the request in the log. It was not executed."
                );
                continue;
            }

            if (front.Term == term && front.Index == index)
                return queue.Dequeue();
            if (front.Term == term && front.Index < index)
                throw new InvalidOperationException(
                    $"Entry {front.Index}@{front.Term} was proposed here and passed over by {index}@{term}."
                );
            break;
        }

        return null;
    }

    /// <summary>
    /// Answers the batches up to an index with an unknown outcome, because a snapshot replaced the state. Whether it
    /// contains them cannot be known.
    /// </summary>
    public void FailUpTo(ulong index)
    {
        int count = queue.Count;
        for (int i = 0; i < count; i++)
        {
            WriteBatch batch = queue.Dequeue();
            if (batch.Index <= index)
                Fail(batch, ResponseStatus.Unknown, "The leader changed, and this voter caught up from a snapshot.");
            else
                queue.Enqueue(batch);
        }
    }

    /// <summary>
    /// Answers overdue requests with an unknown outcome. The batches stay, because they may still commit.
    /// </summary>
    public void Sweep(long now)
    {
        foreach (WriteBatch batch in queue)
        {
            if (batch.FirstDeadline > now)
                continue;
            long first = long.MaxValue;
            foreach (ref RequestOrigin origin in batch.Origins)
            {
                if (!origin.IsWaiting)
                    continue;
                if (origin.Deadline > now)
                {
                    first = Math.Min(first, origin.Deadline);
                    continue;
                }

                responder.Answer(
                    origin,
                    ResponseStatus.Unknown,
                    "No majority confirmed the request in time. It may have been executed, or may be executed later."
                );
                origin = default;
            }

            batch.FirstDeadline = first;
        }
    }

    /// <summary>Answers all requests, because this voter is stopping.</summary>
    public void FailAll(string message)
    {
        while (queue.TryDequeue(out WriteBatch? batch))
            Fail(batch, ResponseStatus.Unknown, message);
    }

    private void Fail(WriteBatch batch, ResponseStatus status, string message)
    {
        foreach (ref RequestOrigin origin in batch.Origins)
            responder.Answer(origin, status, message);
    }
}
