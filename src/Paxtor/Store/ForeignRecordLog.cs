using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Store;

/// <summary>Logs records of the store that cannot be read and are skipped. At most one line in 10 s.</summary>
[OnLoop]
internal sealed partial class ForeignRecordLog(EventLoop loop, ILogger log) : IForeignRecords
{
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(10);

    private long nextLineAt = long.MinValue;
    private int count;

    public void PassedOver(StoreKey key, string reason)
    {
        loop.AssertCurrent();
        count++;
        long now = loop.Time.GetTimestamp();
        if (now < nextLineAt)
            return;
        nextLineAt = now + loop.Time.ToTimestamp(LineInterval);
        LogPassedOver(log, key.ToString(), reason, count);
        count = 0;
    }

    /// <summary>Logs that the store rejects a read, for instance of a value that exceeds a limit.</summary>
    public void NotRead(StoreKey prefix, string reason)
    {
        long now = loop.Time.GetTimestamp();
        if (now < nextLineAt)
            return;
        nextLineAt = now + loop.Time.ToTimestamp(LineInterval);
        LogNotRead(log, prefix.ToString(), reason);
    }

    [LoggerMessage(
        EventId = 140,
        Level = LogLevel.Error,
        Message = "The store keys under {Prefix} cannot be read; the node keeps trying. Check that the engine's limits "
            + "match those of the servers. {Reason}"
    )]
    private static partial void LogNotRead(ILogger log, string prefix, string reason);

    [LoggerMessage(
        EventId = 104,
        Level = LogLevel.Error,
        Message = "The store key {Key} has a prefix reserved for Paxtor's records but cannot be read, so it is "
            + "skipped: {Reason}. Remove the key, and change the prefix of the program that wrote it. {Count} such "
            + "records since this was last logged."
    )]
    private static partial void LogPassedOver(ILogger log, string key, string reason, int count);
}
