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
        writer.Raw([(byte)ProcessFrameKind.Activity]);
        writer.String(1, From);
        writer.String(2, To);
        foreach (ActivitySample sample in Samples)
        {
            int mark = writer.BeginMessage(3);
            writer.Int64(1, sample.DurationMs);
            writer.Int64(2, sample.Locks);
            writer.Int64(3, sample.WaitUs);
            writer.Int64(4, sample.Calls);
            writer.Int64(5, sample.Commits);
            writer.Int64(6, sample.CommitUs);
            writer.EndMessage(mark);
        }

        return writer.Written;
    }

    /// <summary>Reads a frame without its first byte. Skips the samples after <see cref="MaxSamples"/>.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ActivityFrame Read(ReadOnlySpan<byte> message)
    {
        if (message.Length > MaxBytes)
            throw new WireFormatException($"an activity frame has more than {MaxBytes} bytes");
        (string from, string to) = ("", "");
        List<ActivitySample> samples = [];
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field == 1)
                from = reader.String();
            else if (field == 2)
                to = reader.String();
            else if (field == 3 && samples.Count < MaxSamples)
                samples.Add(ReadSample(reader.Bytes()));
            else
                reader.Skip();
        }

        return Pid.IsNodeName(from) && Pid.IsNodeName(to)
            ? new ActivityFrame(from, to, samples)
            : throw new WireFormatException("an activity frame is missing its sender or its receiver");
    }

    private static ActivitySample ReadSample(ReadOnlySpan<byte> message)
    {
        Span<long> values = stackalloc long[6];
        values.Clear();
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field <= values.Length)
                values[field - 1] = Math.Max(0, reader.Int64());
            else
                reader.Skip();
        }

        return new ActivitySample(values[0], values[1], values[2], values[3], values[4], values[5]);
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
