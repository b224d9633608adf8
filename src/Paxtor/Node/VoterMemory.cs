using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Quorum.Voter;

namespace Paxtor.Node;

/// <summary>
/// Warns before the store outgrows the heap of a voter. Checked on the loop; its properties are thread-safe.
/// </summary>
/// <remarks>
/// It estimates from the size of the store. The heap in use would warn too late: it is small until the voter takes a
/// snapshot, restarts or installs one, and all voters reach that point at about the same time.
/// </remarks>
/// <param name="limitBytes">The limit of the GC heap, which the voter shares with its application.</param>
/// <param name="logger">The log.</param>
internal sealed partial class VoterMemory(long limitBytes, ILogger logger)
{
    /// <summary>For the log segments that a restart reads, the watch history, and requests in flight.</summary>
    private const long BaseBytes = 256 << 20;

    /// <summary>
    /// A voter that installs a snapshot holds its old store, a log of up to the same size, the snapshot and the new
    /// store.
    /// </summary>
    private const int Copies = 4;

    /// <summary>The least that a key counts as, since the objects of a very small entry outweigh its data.</summary>
    private const int MinKeyBytes = 160;

    /// <summary>A smaller store is never reported, so that a cluster with only locks stays healthy.</summary>
    private const long SmallStoreBytes = 16 << 20;

    private const long FullStoreBytes = QuorumVoterOptions.DefaultStoreBytesMax;

    private long storedBytes;
    private long countedBytes;
    private volatile bool isLow;

    public long LimitBytes => limitBytes;

    /// <summary>The heap that the voter can need for the current store.</summary>
    public long NeededBytes => NeededFor(Volatile.Read(ref countedBytes));

    public bool IsLow => isLow;

    /// <summary>Sentences about the problem and its remedy; null while the heap is large enough.</summary>
    public string? Problem => isLow ? Describe() : null;

    private bool HoldsFullStore => limitBytes >= NeededFor(FullStoreBytes);

    /// <summary>Logs a heap that is too small for a full store. That is no warning: most stores stay small.</summary>
    public void ReportLimit()
    {
        if (!HoldsFullStore)
            LogSmallHeap(logger, limitBytes >> 20, Remedy());
    }

    /// <summary>Takes the current size of the store, and logs when the problem begins or ends.</summary>
    public void Check(long storeBytes, long keys)
    {
        Volatile.Write(ref storedBytes, storeBytes);
        Volatile.Write(ref countedBytes, Math.Max(storeBytes, keys * MinKeyBytes));
        // The warning ends only below its start, so a store near that size does not fill the log.
        long size = isLow ? countedBytes / 8 * 9 : countedBytes;
        bool wasLow = isLow;
        isLow = !HoldsFullStore && size >= SmallStoreBytes && NeededFor(size) > limitBytes / 5 * 4;
        if (isLow && !wasLow)
            LogLow(logger, Describe());
        else if (wasLow && !isLow)
            LogEnough(logger);
    }

    private static long NeededFor(long storeBytes) => BaseBytes + (Copies * storeBytes);

    private static string Remedy()
    {
        long heap = NeededFor(FullStoreBytes);
        long container = heap / 3 * 4; // .NET gives the heap 75% of a container's limit.
        return string.Create(
            CultureInfo.InvariantCulture,
            $"A full store of {FullStoreBytes >> 20} MiB needs a heap of {heap >> 20} MiB, or a container limit of "
                + $"{container >> 20} MiB, in addition to your application's own memory."
        );
    }

    private string Describe() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"This voter can run out of memory: the store holds {Volatile.Read(ref storedBytes) >> 20} MiB, which "
                + $"can need a heap of {NeededBytes >> 20} MiB, and the limit is {limitBytes >> 20} MiB. Give the "
                + $"voter more memory, or delete states or queued jobs. {Remedy()}"
        );

    [LoggerMessage(
        EventId = 280,
        Level = LogLevel.Information,
        Message = "This voter's memory, with a heap limit of {LimitMiB} MiB, will not hold a full store. It warns when "
            + "the store grows too large. {Remedy}"
    )]
    private static partial void LogSmallHeap(ILogger logger, long limitMiB, string remedy);

    [LoggerMessage(EventId = 281, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogLow(ILogger logger, string problem);

    [LoggerMessage(
        EventId = 282,
        Level = LogLevel.Information,
        Message = "The store has shrunk, and this voter has enough memory again."
    )]
    private static partial void LogEnough(ILogger logger);
}
