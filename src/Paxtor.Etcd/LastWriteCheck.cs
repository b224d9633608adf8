using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd;

/// <summary>
/// Finds a restore that the revision does not show, because other writers have caught up while this node was not
/// connected. After each reconnection it looks for the node's last leased key in etcd's history.
/// </summary>
[OnLoop]
internal sealed partial class LastWriteCheck(
    EtcdCallDispatcher calls,
    ContinuityGuard guard,
    TransactionWriter writer,
    TransactionReader reader,
    ILogger logger
)
{
    /// <summary>If etcd has this write, it has all earlier ones. Its revision is 0 before the first.</summary>
    private (StoreKey Key, long Revision, int Epoch) last;

    /// <summary>Records the key that a transaction has attached to a lease, if any.</summary>
    public void Record(Transaction transaction, TransactionResult result, int epoch)
    {
        if (epoch == last.Epoch && result.Revision <= last.Revision)
            return;
        foreach (Operation operation in result.Succeeded ? transaction.Then : transaction.Else)
        {
            if (!operation.Lease.IsNone)
                last = (operation.Range.Start, result.Revision, epoch);
        }
    }

    /// <summary>Reads the key at the revision of its write. A compacted revision proves nothing.</summary>
    public async ValueTask RunAsync()
    {
        (StoreKey key, long revision, int epoch) = last;
        if (revision == 0 || epoch != guard.Expected.Epoch)
            return;
        try
        {
            CallAnswer answer = await calls.CallAsync(
                GrpcMethod.Range,
                writer.WriteReadAt(key, revision),
                writes: false,
                calls.Deadline
            );
            if (
                answer.Verdict == CallVerdict.Done
                && epoch == guard.Expected.Epoch
                && reader.Read(Transaction.Of(Operation.Get(key)), answer.Body).Results[0].First?.ModRevision
                    != revision
            )
                guard.Break(
                    $"etcd was restored from a snapshot or has lost data: it lacks what this node wrote at revision {revision}."
                );
        }
        catch (Exception e) when (e is StoreException or WireFormatException or InvalidDataException)
        {
            LogNotChecked(logger, e.Message);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "The last write was not verified; this is retried on the next connection. {Reason}"
    )]
    private static partial void LogNotChecked(ILogger logger, string reason);
}
