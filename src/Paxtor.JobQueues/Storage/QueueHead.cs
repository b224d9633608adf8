using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>A queue's record and counts, as this node has last seen them. Commits compare what they rely on.</summary>
internal sealed class QueueHead(QueueKeys keys)
{
    private readonly Dictionary<StoreKey, QueueCounter> counters = [];

    /// <summary>The mod revision of the queue's record; 0 if it has none.</summary>
    public long Revision { get; private set; }

    public bool IsPaused { get; private set; }

    /// <summary>The limit that an enqueue has recorded, for status only. Each node enforces its own.</summary>
    public long? BacklogLimit { get; private set; }

    /// <summary>Called when it becomes paused, which an answer that a newer one has overtaken can also cause.</summary>
    public Action? OnPaused { get; set; }

    public QueueCounts Total { get; private set; }

    /// <summary>The operations with which a transaction for <see cref="Update"/> ends.</summary>
    public Operation[] Reads { get; } =
    [
        Operation.Get(keys.Queue),
        Operation.Get(KeyRange.Prefix(keys.Counts)) with
        {
            UniquePrefixBytes = QueueCounter.NameBytes(keys),
        },
    ];

    /// <summary>Returns the operations that write a queue's record. A new queue needs no migration.</summary>
    /// <param name="keys">The queue.</param>
    /// <param name="revision">The record's mod revision, which the transaction must compare.</param>
    /// <param name="isPaused">See <see cref="IsPaused"/>.</param>
    /// <param name="backlogLimit">See <see cref="BacklogLimit"/>.</param>
    public static Operation[] Write(QueueKeys keys, long revision, bool isPaused, long? backlogLimit)
    {
        Operation put = Operation.Put(keys.Queue, new QueueProto(isPaused, backlogLimit ?? 0).ToArray());
        return revision == 0 ? [put, Operation.Put(keys.Migrated, default)] : [put];
    }

    public void Update(TransactionResult read)
    {
        KeyValue? queue = read.Results[^2].First;
        Revision = queue?.ModRevision ?? 0;
        bool wasPaused = IsPaused;
        QueueProto record = queue is null ? default : QueueProto.Read(queue.Value.Span);
        IsPaused = record.IsPaused;
        BacklogLimit = record.BacklogLimit > 0 ? record.BacklogLimit : null;
        counters.Clear();
        Total = default;
        foreach (KeyValue counter in read.Results[^1].Items)
            SetCounter(QueueCounter.Read(counter, keys));
        if (IsPaused && !wasPaused)
            OnPaused?.Invoke();
    }

    public QueueCounter GetCounter(StoreKey name) => counters.GetValueOrDefault(name) ?? new QueueCounter(name);

    public void SetCounter(QueueCounter counter)
    {
        Total += counter.Counts - GetCounter(counter.Name).Counts;
        counters[counter.Name] = counter;
    }
}
