using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// The results of a map that wait for their reader. Bounds the memory that they take, together with the results that
/// are on their way. Not thread-safe.
/// </summary>
/// <typeparam name="TIn">The type of the inputs.</typeparam>
/// <typeparam name="TOut">The type of the results.</typeparam>
internal sealed class MapResults<TIn, TOut>
{
    /// <summary>The memory above which no more jobs begin.</summary>
    public const long BytesMax = 128 << 20;

    /// <summary>The memory of running jobs above which none is sent ahead of a free slot.</summary>
    public const long AheadBytesMax = 32 << 20;

    /// <summary>The memory of a result without input and value.</summary>
    private const int ResultBytes = 256;
    private readonly Queue<(JobResult<TIn, TOut> Result, long Bytes)> waiting = new();
    private long waitingBytes;
    private double meanBytes;

    /// <summary>
    /// Whether another job may begin. One may in any case if no result waits, because one result can be larger than
    /// the limit.
    /// </summary>
    /// <param name="running">The number of jobs that run. Their results are expected to be of the usual size.</param>
    public bool HasRoom(int running) => waiting.Count == 0 || waitingBytes + (running * meanBytes) < BytesMax;

    /// <summary>Whether a job may be sent ahead of a free slot.</summary>
    /// <param name="running">The number of jobs that run. Their results are expected to be of the usual size.</param>
    /// <param name="inputBytes">The memory of their inputs.</param>
    public bool HasRoomAhead(int running, long inputBytes) => Math.Max(inputBytes, running * meanBytes) < AheadBytesMax;

    /// <param name="result">The result.</param>
    /// <param name="bytes">The memory of its input and its value.</param>
    public void Add(JobResult<TIn, TOut> result, long bytes)
    {
        bytes += ResultBytes;
        waiting.Enqueue((result, bytes));
        waitingBytes += bytes;
        meanBytes = meanBytes == 0 ? bytes : (meanBytes * 0.9) + (bytes * 0.1);
    }

    public bool TryTake([NotNullWhen(true)] out JobResult<TIn, TOut>? result)
    {
        bool isThere = waiting.TryDequeue(out (JobResult<TIn, TOut> Result, long Bytes) first);
        result = first.Result;
        waitingBytes -= first.Bytes;
        return isThere;
    }
}
