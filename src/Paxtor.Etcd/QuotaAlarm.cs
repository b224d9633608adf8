using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.Etcd;

/// <summary>Knows whether etcd rejects this node's writes because its database is full.</summary>
/// <remarks>
/// A full etcd has a quorum, renews leases and serves reads, so the node keeps its session and its member.
/// </remarks>
[OnLoop]
internal sealed partial class QuotaAlarm(TimeProvider time, ILogger logger)
{
    /// <summary>The cause and the remedy.</summary>
    public const string Advice =
        "etcd is full: its database has reached its quota (alarm NOSPACE), so it rejects writes. Compact and "
        + "defragment it, then run 'etcdctl alarm disarm'.";

    /// <summary>How long a rejection counts. A node that stops writing cannot see the end of the alarm.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private long? rejectedAt;
    private long? loggedAt;

    /// <summary>Whether the last line in the log says that etcd is full.</summary>
    private bool isLogged;

    /// <summary><see cref="Advice"/> while etcd is known to be full, else empty.</summary>
    public string Problem => rejectedAt is { } at && time.GetElapsedTime(at) < Memory ? Advice : "";

    /// <summary>Whether a reply says that etcd is full.</summary>
    public static bool IsIn(GrpcReply reply) => reply.Message == "etcdserver: mvcc: database space exceeded";

    /// <summary>Records a rejection, and returns the error of the call.</summary>
    /// <param name="writes">
    /// Whether the call writes. etcd applies the write that passes the quota, and still returns the error for it. Older
    /// versions also reject transactions that only read.
    /// </param>
    public StoreException Rejected(bool writes)
    {
        rejectedAt = time.GetTimestamp();
        if (loggedAt is not { } last || time.GetElapsedTime(last) >= LogInterval)
        {
            (loggedAt, isLogged) = (rejectedAt, true);
            LogFull(logger, Advice);
        }

        return writes
            ? new OutcomeUnknownException($"{Advice} The request may have been executed.")
            : StoreObstacle.Rejection(Advice);
    }

    /// <summary>Records an executed transaction. Only one that puts a key proves that the alarm is over.</summary>
    public void Executed(Transaction transaction, TransactionResult result)
    {
        if (
            rejectedAt is null
            || !Array.Exists(result.Succeeded ? transaction.Then : transaction.Else, static o =>
                o.Kind == OperationKind.Put
            )
        )
            return;
        if (isLogged)
            LogHasRoom(logger);
        (rejectedAt, isLogged) = (null, false);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Problem} Until then, no lock is granted and no state is saved.")]
    private static partial void LogFull(ILogger logger, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "etcd accepts writes again.")]
    private static partial void LogHasRoom(ILogger logger);
}
