using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>One node's access to the keys of one queue, and what it has last read of the queue.</summary>
[OnLoop]
internal sealed class QueueStore(string name, NodeServices node, ILogger log)
{
    /// <summary>So many records of the largest size fit a response, even if each has a successor.</summary>
    private const int MaxJobsPerRead = 24;

    private readonly ForeignRecordLog foreignRecords = new(node.Store.Loop, log);
    private long quietUntil = long.MinValue;
    private long keepLimitUntil = long.MinValue;

    public QueueKeys Keys { get; } = new(name);

    public NodeServices Node => node;

    public ILogger Log => log;

    public ICoordinationStore Store => node.Store;

    public EventLoop Loop => Store.Loop;

    /// <summary>Milliseconds since 1970.</summary>
    public long Now => Loop.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public QueueHead Head => field ??= new QueueHead(Keys);

    /// <summary>
    /// Whether an enqueue may replace <see cref="QueueHead.BacklogLimit"/>. That makes all writers retry, so nodes with
    /// different limits, as in a rolling update, must not do it at each commit.
    /// </summary>
    public bool MayReplaceLimit => Loop.Time.GetTimestamp() >= keepLimitUntil;

    /// <summary>Null on a node without workers.</summary>
    public int? LimitPerKey { get; set; }

    /// <summary>Offers this node's workers a job, by its id, that the node is about to enqueue.</summary>
    public Func<string, JobChange?>? OfferToWorkers { get; set; }

    /// <summary>Called with the signal and revision of this node's own commits, sooner than a watch would be.</summary>
    public Action<QueueSignal, long>? OnSignal { get; set; }

    public static Operation First(KeyRange range, int limit) =>
        Operation.Get(range, limit: limit) with
        {
            IgnoresCount = true,
        };

    public ValueTask<TransactionResult> ReadAsync(params Operation[] gets) =>
        Store.CommitAsync(new Transaction([], gets, []) { MayOvertake = true });

    /// <summary>Reads any number of keys or ranges in one round trip, but not at one revision.</summary>
    public async ValueTask<List<(KeyValue[] Items, long Revision)>> ReadEachAsync(IEnumerable<Operation> gets)
    {
        int size = Math.Min(MaxJobsPerRead, Store.Limits.MaxOperations);
        List<ValueTask<TransactionResult>> reads = [.. gets.Chunk(size).Select(ReadAsync)];
        List<(KeyValue[], long)> found = [];
        foreach (ValueTask<TransactionResult> read in reads)
        {
            TransactionResult result = await read;
            found.AddRange(result.Results.Select(get => (get.Items, result.Revision)));
        }

        return found;
    }

    /// <summary>Returns a version for each id, in order.</summary>
    public async ValueTask<JobVersion[]> ReadJobsAsync(IReadOnlyList<string> ids)
    {
        var records = await ReadEachAsync(ids.Select(id => Operation.Get(Keys.Job(id))));
        return [.. ids.Zip(records, (id, record) => Decode(id, record.Items.FirstOrDefault()))];
    }

    public async ValueTask ReadHeadAsync() => Head.Update(await ReadAsync(Head.Reads));

    public void OnLimitReplaced() =>
        keepLimitUntil = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(TimeSpan.FromSeconds(15));

    /// <summary>Logs why a request must be repeated, once a minute. The node logs a lost quorum or session.</summary>
    public void Report(Exception error)
    {
        long now = Loop.Time.GetTimestamp();
        if (error is NoQuorumException or OutcomeUnknownException or LeaseNotFoundException || now < quietUntil)
            return;
        quietUntil = now + Loop.Time.ToTimestamp(TimeSpan.FromMinutes(1));
        QueueLog.StoreFailed(log, error, Keys.Name);
    }

    /// <summary>Logs that a value cannot be read.</summary>
    public void PassOver(StoreKey key, WireFormatException error) => foreignRecords.PassedOver(key, error.Message);

    private JobVersion Decode(string id, KeyValue? record)
    {
        if (record is null)
            return default;
        try
        {
            return new JobVersion(StoredJob.Decode(id, record.Value.Span), record.ModRevision);
        }
        catch (WireFormatException e)
        {
            foreignRecords.PassedOver(record.Key, e.Message);
            return new JobVersion(null, record.ModRevision);
        }
    }
}
