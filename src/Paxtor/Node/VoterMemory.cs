using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Quorum.Voter;

namespace Paxtor.Node;

/// <summary>
/// Warns before the store fills what a voter's heap holds. Checked on the loop; its properties are thread-safe.
/// </summary>
/// <param name="limitBytes">The limit of the GC heap, which the voter shares with its application.</param>
/// <param name="logger">The log.</param>
internal sealed partial class VoterMemory(long limitBytes, ILogger logger)
{
    private const long FullStoreBytes = QuorumVoterOptions.DefaultStoreBytesMax;

    private long storedBytes;
    private long countedBytes;
    private volatile bool isLow;

    public long LimitBytes => limitBytes;

    /// <summary>The heap that the voter can need for the current store.</summary>
    public long NeededBytes => MemoryCapacity.HeapFor(Volatile.Read(ref countedBytes));

    public bool IsLow => isLow;

    /// <summary>Sentences about the problem and its remedy; null while the heap is large enough.</summary>
    public string? Problem => isLow ? Describe() : null;

    /// <summary>The size of the store up to which states grow.</summary>
    private long StatesBytes => Math.Min(MemoryCapacity.StoreFor(limitBytes), FullStoreBytes / 2);

    private bool HoldsFullStore => limitBytes >= MemoryCapacity.HeapFor(FullStoreBytes);

    /// <summary>Logs a heap that is too small for a full store. That is no warning: most stores stay small.</summary>
    public void ReportLimit()
    {
        if (!HoldsFullStore)
            LogSmallHeap(logger, limitBytes >> 20, StatesBytes >> 20, Remedy());
    }

    /// <summary>Takes the current size of the store, and logs when the problem begins or ends.</summary>
    public void Check(long storeBytes, long keys)
    {
        Volatile.Write(ref storedBytes, storeBytes);
        Volatile.Write(ref countedBytes, MemoryCapacity.CountedBytes(storeBytes, keys));
        // The warning ends only below its start, so a store near that size does not fill the log.
        long size = isLow ? countedBytes / 8 * 9 : countedBytes;
        bool wasLow = isLow;
        isLow =
            !HoldsFullStore
            && size >= MemoryCapacity.SmallStoreBytes / 5 * 4
            && MemoryCapacity.HeapFor(size) > limitBytes / 5 * 4;
        if (isLow && !wasLow)
            LogLow(logger, Describe());
        else if (wasLow && !isLow)
            LogEnough(logger);
    }

    private static string Remedy()
    {
        long heap = MemoryCapacity.HeapFor(FullStoreBytes);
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
            $"This voter is short of memory: the store holds {Volatile.Read(ref storedBytes) >> 20} MiB, and with a "
                + $"heap limit of {limitBytes >> 20} MiB, states can grow only up to {StatesBytes >> 20} MiB. Give the "
                + $"voter more memory, or delete states or queued jobs. {Remedy()}"
        );

    [LoggerMessage(
        EventId = 280,
        Level = LogLevel.Information,
        Message = "This voter's memory, with a heap limit of {LimitMiB} MiB, will not hold a full store. States can "
            + "grow up to {StatesMiB} MiB. {Remedy}"
    )]
    private static partial void LogSmallHeap(ILogger logger, long limitMiB, long statesMiB, string remedy);

    [LoggerMessage(EventId = 281, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogLow(ILogger logger, string problem);

    [LoggerMessage(
        EventId = 282,
        Level = LogLevel.Information,
        Message = "The store has shrunk, and this voter has enough memory again."
    )]
    private static partial void LogEnough(ILogger logger);
}
