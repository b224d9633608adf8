using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>The result of a recurring job's attempt. The numbers are stored.</summary>
internal enum RunResult
{
    Completed,
    Failed,
    Cancelled,
}

/// <summary>The latest attempt of a recurring job that had a result.</summary>
/// <param name="Ended">Milliseconds since 1970.</param>
/// <param name="Milliseconds">Its duration.</param>
/// <param name="Result">How it ended.</param>
internal sealed record LastRun(long Ended, long Milliseconds, RunResult Result)
{
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static LastRun Decode(ReadOnlySpan<byte> bytes)
    {
        LastRunProto read = LastRunProto.Read(bytes);
        return new LastRun(StoredTime.Check(read.Ended), StoredTime.Check(read.Milliseconds), (RunResult)read.Result);
    }

    public byte[] Encode() => new LastRunProto(Ended, Milliseconds, (int)Result).ToArray();
}
