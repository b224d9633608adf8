using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>A method of an actor that has run for long, as its node's session tells operators.</summary>
/// <param name="Process">The number in the actor's pid.</param>
/// <param name="Name">The method, or the kind of handler.</param>
/// <param name="Since">When the node first saw it running.</param>
internal sealed record SlowMethod(long Process, string Name, DateTimeOffset Since)
{
    /// <summary>Every node gets a session's record whenever it is written, so it must stay small.</summary>
    public const int MaxInSession = 20;

    /// <exception cref="WireFormatException">The bytes are no such record.</exception>
    public static SlowMethod Read(ReadOnlySpan<byte> data)
    {
        SlowMethodProto read = SlowMethodProto.Read(data);
        return new SlowMethod(read.Process, read.Name, StoredTime.Read(read.Since));
    }

    public void Write(ProtoWriter writer, int field) =>
        new SlowMethodProto(Process, Name, Since.ToUnixTimeMilliseconds()).Write(writer, field);
}
