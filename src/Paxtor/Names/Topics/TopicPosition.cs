namespace Paxtor.Names;

/// <summary>A place in a topic, after the message with this number.</summary>
/// <param name="Epoch">Grows whenever the topic has lost its messages.</param>
/// <param name="Number">Counts the messages of the epoch.</param>
internal readonly record struct TopicPosition(long Epoch, long Number)
{
    public static TopicPosition operator +(TopicPosition at, long count) => at with { Number = at.Number + count };

    public static bool operator <(TopicPosition a, TopicPosition b) =>
        a.Epoch == b.Epoch ? a.Number < b.Number : a.Epoch < b.Epoch;

    public static bool operator >(TopicPosition a, TopicPosition b) => b < a;

    public static TopicPosition Min(TopicPosition a, TopicPosition b) => a < b ? a : b;

    public static TopicPosition Max(TopicPosition a, TopicPosition b) => a < b ? b : a;

    public static TopicPosition Read(ReadOnlySpan<byte> bytes)
    {
        TopicPositionProto read = TopicPositionProto.Read(bytes);
        return new(read.Epoch, read.Number);
    }

    public byte[] Encode() => new TopicPositionProto(Epoch, Number).ToArray();
}

/// <summary>How far a subscribed actor has come.</summary>
/// <param name="Handled">Its handler has finished each message up to here, or a gap in its place.</param>
/// <param name="Offered">It may have got the messages up to here. So they must not be delivered again.</param>
internal readonly record struct TopicProgress(TopicPosition Handled, TopicPosition Offered)
{
    public bool IsUncertain => Handled < Offered;

    /// <summary>
    /// Whether its handler has not finished the last gap. This is no position, since later messages may pass that gap.
    /// </summary>
    public bool NeedsGap { get; init; }

    /// <summary>Whether a handler has begun and not finished, so that a gap comes next.</summary>
    public bool IsUnfinished => IsUncertain || NeedsGap;

    public bool IsBehind(TopicPosition goal) => NeedsGap || Handled < goal;

    public static TopicProgress Read(ReadOnlySpan<byte> bytes)
    {
        TopicProgressProto read = TopicProgressProto.Read(bytes);
        return new(TopicPosition.Read(read.Handled), TopicPosition.Read(read.Offered)) { NeedsGap = read.NeedsGap };
    }

    public byte[] Encode(LockKey actor = default) =>
        new TopicProgressProto(Handled.Encode(), Offered.Encode(), actor.Encoded, NeedsGap).ToArray();
}
