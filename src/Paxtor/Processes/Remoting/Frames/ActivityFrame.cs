using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Asks a node what it has done in the last minutes, or answers that. Either may be lost.</summary>
/// <param name="From">The node that asks or answers.</param>
/// <param name="To">The node that the frame is for. Another one passes it on.</param>
/// <param name="Samples">Consecutive periods up to now, the latest first. Empty in a question.</param>
internal sealed record ActivityFrame(string From, string To, IReadOnlyList<ActivitySample> Samples)
{
    public const int MaxSamples = 64;

    /// <summary>Enough for the longest names and numbers, and for fields of later versions.</summary>
    public const int MaxBytes = 16 * 1024;

    /// <summary>Returns the whole frame.</summary>
    public ReadOnlySpan<byte> Encode()
    {
        ProtoWriter writer = new(128);
        new ActivityProto(From, To).Write(writer);
        foreach (ActivitySample s in Samples)
        {
            ActivitySampleProto sample = new(s.DurationMs, s.Locks, s.WaitUs, s.Calls, s.Commits, s.CommitUs);
            sample.Write(writer, ActivityProto.SamplesField);
        }

        return writer.Written;
    }

    /// <summary>Reads a frame without its first byte. Skips the samples after <see cref="MaxSamples"/>.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ActivityFrame Read(ReadOnlySpan<byte> message)
    {
        if (message.Length > MaxBytes)
            throw new WireFormatException($"an activity frame has more than {MaxBytes} bytes");
        ActivityProto read = ActivityProto.Read(message);
        return Pid.IsNodeName(read.From) && Pid.IsNodeName(read.To)
            ? new ActivityFrame(read.From, read.To, read.Samples.Take(MaxSamples).Select(ReadSample))
            : throw new WireFormatException("an activity frame is missing its sender or its receiver");
    }

    private static ActivitySample ReadSample(ReadOnlySpan<byte> message)
    {
        ActivitySampleProto read = ActivitySampleProto.Read(message);
        return new(
            Math.Max(0, read.DurationMs),
            Math.Max(0, read.Locks),
            Math.Max(0, read.WaitUs),
            Math.Max(0, read.Calls),
            Math.Max(0, read.Commits),
            Math.Max(0, read.CommitUs)
        );
    }
}

/// <summary>What a node has done in a period.</summary>
/// <param name="DurationMs">The length of the period.</param>
/// <param name="Locks">The lock requests that were granted, without those of standbys.</param>
/// <param name="WaitUs">The sum of their waits, in microseconds.</param>
/// <param name="Calls">The messages that its processes have handled.</param>
/// <param name="Commits">The number of writes that <paramref name="CommitUs"/> stands for.</param>
/// <param name="CommitUs">The sum of their latencies, in microseconds.</param>
internal readonly record struct ActivitySample(
    long DurationMs,
    long Locks,
    long WaitUs,
    long Calls,
    long Commits,
    long CommitUs
);

/// <summary>Handles <see cref="ActivityFrame"/>s. The folder <c>Node</c> implements it.</summary>
internal interface IActivityHandler
{
    /// <summary>On the loop.</summary>
    /// <param name="link">The link on which the frame has arrived.</param>
    /// <param name="frame">The frame.</param>
    /// <param name="isFromViewer">Whether the other node of the link has the credential of a viewer.</param>
    void OnFrame(NodeLink link, ActivityFrame frame, bool isFromViewer);
}
