using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>A queue's record and counts, as this node has last seen them. Commits compare what they rely on.</summary>
internal sealed class QueueHead
{
    private readonly Dictionary<StoreKey, (QueueCounts Counts, long Revision)> stripes = [];

    /// <summary>The mod revision of the queue's record; 0 if it has none.</summary>
    public long Revision { get; private set; }

    public bool IsPaused { get; private set; }

    /// <summary>Called when it becomes paused, which an answer that a newer one has overtaken can also cause.</summary>
    public Action? OnPaused { get; set; }

    public QueueCounts Total { get; private set; }

    /// <summary>The operations with which a transaction for <see cref="Update"/> ends.</summary>
    public static Operation[] Reads(QueueKeys keys) =>
        [Operation.Get(keys.Queue), Operation.Get(KeyRange.Prefix(keys.Counts))];

    public void Update(TransactionResult read)
    {
        KeyValue? queue = read.Results[^2].First;
        Revision = queue?.ModRevision ?? 0;
        bool wasPaused = IsPaused;
        IsPaused = queue is not null && QueueProto.Read(queue.Value.Span).IsPaused;
        stripes.Clear();
        Total = default;
        foreach (KeyValue stripe in read.Results[^1].Items)
            SetStripe(stripe.Key, QueueCounts.Decode(stripe.Value.Span), stripe.ModRevision);
        if (IsPaused && !wasPaused)
            OnPaused?.Invoke();
    }

    public (QueueCounts Counts, long Revision) GetStripe(StoreKey key) => stripes.GetValueOrDefault(key);

    public void SetStripe(StoreKey key, QueueCounts counts, long revision)
    {
        Total += counts - GetStripe(key).Counts;
        stripes[key] = (counts, revision);
    }
}
