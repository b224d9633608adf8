using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Names;

/// <summary>
/// The value of a permanent name: the process that it starts on any node. Protobuf, so that fields can be added.
/// </summary>
/// <param name="Class">The name of the class, as nodes send it.</param>
/// <param name="Arguments">The start arguments, as nodes send them.</param>
/// <param name="OnLost">See <see cref="NameOptions.ChosenOnLost"/>.</param>
/// <param name="StartTimeoutMs">See <see cref="NameOptions.StartTimeout"/>; 0 for no limit.</param>
internal sealed record SpecRecord(string Class, byte[] Arguments, OnLost? OnLost, long StartTimeoutMs)
{
    public TimeSpan StartTimeout =>
        StartTimeoutMs == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(StartTimeoutMs);

    public byte[] Encode() =>
        new SpecProto(Class, Arguments, (ulong)(OnLost ?? Paxtor.OnLost.FailFast), StartTimeoutMs)
        {
            FailsFast = OnLost == Paxtor.OnLost.FailFast,
        }.ToArray();

    /// <exception cref="ForeignValueException">The value was not written by Paxtor.</exception>
    public static SpecRecord Decode(KeyValue spec)
    {
        try
        {
            SpecProto read = SpecProto.Read(spec.Value.Span);
            OnLost? onLost = NameOptions.ReadOnLost(read.OnLost == (ulong)Paxtor.OnLost.Fence, read.FailsFast);
            return new(read.Class, read.Arguments.ToArray(), onLost, Math.Clamp(read.StartTimeoutMs, 0, int.MaxValue));
        }
        catch (WireFormatException e)
        {
            throw new ForeignValueException(spec.Key.ToString(), e);
        }
    }
}
