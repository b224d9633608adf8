using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>Warns when a singleton waits behind one of another application with the same key.</summary>
/// <remarks>
/// Both the application and the class must differ: an upgrade may rename a class, and projects may share one.
/// </remarks>
[OnLoop]
internal sealed partial class SingletonRivals(LockService service)
{
    private const int MaxEntries = 32;

    private readonly Dictionary<LockKey, string> labels = [];
    private readonly HashSet<(LockKey, string)> reported = [];

    /// <summary>Labels the requests for a key. Without a namespace, only the assembly tells classes apart.</summary>
    public void Add(LockKey key, string? application, Type type) =>
        labels[key] = $"{application}/{(type.Namespace is null ? $"{type.Assembly.GetName().Name}." : "")}{type}";

    public string? LabelOf(LockKey key) => labels.GetValueOrDefault(key);

    public async ValueTask CheckAsync(LockAcquisition waiter)
    {
        if (LabelOf(waiter.Key) is not { } own)
            return;
        Operation read = Operation.Get(LockQueueKeys.QueueOf(waiter.Key), SortTarget.CreateRevision, limit: MaxEntries);
        TransactionResult? queue = null;
        try
        {
            queue = await StoreRetry.CommitAsync(service.Store, Transaction.Of(read), waiter, static w => w.IsWaiting);
        }
        catch (InvalidStoreRequestException e)
        {
            service.ForeignRecords.PassedOver(read.Range.Start, e.Message);
        }

        foreach (KeyValue entry in queue?.Results[0].Items ?? [])
        {
            if (
                LockQueueRecord.Read(entry, service.ForeignRecords) is { Singleton: { } other } record
                && other.Split('/', 2).Zip(own.Split('/', 2)).All(static part => part.First != part.Second)
                && reported.Add((waiter.Key, other))
            )
                LogRival(service.Log, waiter.Key, own, other, record.Pid.Node);
        }
    }

    [LoggerMessage(
        965,
        LogLevel.Warning,
        "Two applications have a singleton or job with the key {Key}, so only one of them runs: {Own} here, and "
            + "{Other} on {Node}. Give each application its own Paxtor:Cluster, or use different keys."
    )]
    private static partial void LogRival(ILogger log, LockKey key, string own, string other, string node);
}
