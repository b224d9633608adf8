using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.JobQueues;

/// <summary>How a queue's attempts have ended: the last hour by the minute, and the last week by the hour.</summary>
/// <remarks>It is one value of about 3 KB at most. Times are milliseconds since 1970.</remarks>
internal sealed class QueueHistory
{
    public AttemptSeries Minutes { get; } = new(TimeSpan.FromMinutes(1), kept: 60);

    public AttemptSeries Hours { get; } = new(TimeSpan.FromHours(1), kept: 7 * 24);

    public bool IsEmpty => Hours.IsEmpty;

    /// <summary>Reads the stored histories of queues, in order.</summary>
    public static async Task<QueueHistory[]> ReadAsync(
        PaxtorNode node,
        IEnumerable<string> queues,
        CancellationToken cancellationToken
    )
    {
        NodeQueues all = NodeQueues.Of(node);
        return await Task.WhenAll(queues.Select(name => all.ReadAsync(name, ReadOneAsync, cancellationToken)))
            .ConfigureAwait(false);

        [OnLoop]
        static async ValueTask<QueueHistory> ReadOneAsync(QueueStore queue) => (await ReadAsync(queue)).History;
    }

    /// <summary>Reads the stored history and its mod revision. One that is unreadable starts anew.</summary>
    [OnLoop]
    public static async ValueTask<(QueueHistory History, long Revision)> ReadAsync(QueueStore queue)
    {
        TransactionResult read = await queue.ReadAsync(Operation.Get(queue.Keys.History));
        KeyValue? stored = read.Results[0].First;
        if (stored is null)
            return (new QueueHistory(), 0);
        try
        {
            return (Decode(stored.Value.Span), stored.ModRevision);
        }
        catch (WireFormatException e)
        {
            queue.PassOver(stored.Key, e);
            return (new QueueHistory(), stored.ModRevision);
        }
    }

    public static QueueHistory Decode(ReadOnlySpan<byte> bytes)
    {
        QueueHistoryProto read = QueueHistoryProto.Read(bytes);
        QueueHistory history = new();
        foreach (ReadOnlySpan<byte> minute in read.Minutes)
            history.Minutes.Read(minute);
        foreach (ReadOnlySpan<byte> hour in read.Hours)
            history.Hours.Read(hour);
        return history;
    }

    public byte[] Encode()
    {
        ProtoWriter writer = new();
        Minutes.Write(writer, QueueHistoryProto.MinutesField);
        Hours.Write(writer, QueueHistoryProto.HoursField);
        return writer.Written.ToArray();
    }

    public void Add(AttemptCounts counts, long now)
    {
        Minutes.Add(counts, now);
        Hours.Add(counts, now);
    }

    public void Add(QueueHistory other, long now)
    {
        Minutes.Add(other.Minutes, now);
        Hours.Add(other.Hours, now);
    }
}
