using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>The reply of a node that was asked for the number of its names.</summary>
/// <param name="Names">The number of named processes on the node.</param>
/// <param name="Classes">
/// The process classes with a durable state that can start there: each <see cref="ClassId"/> with its
/// <see cref="ProcessAttribute.StateVersion"/>. None on a node that leaves or keeps out
/// names.
/// </param>
internal sealed record NameCount(int Names, IReadOnlyDictionary<ulong, int> Classes);

/// <summary>Writes the request for a <see cref="NameCount"/>, and writes and reads the payload of the reply.</summary>
internal static class NameCountCodec
{
    /// <summary>Writes the whole frame of the request.</summary>
    public static void WriteRequest(ProtoWriter writer, RequestId id) =>
        new CountNamesFrame(id.Index, id.Version).Write(writer);

    public static void Write(ProtoWriter writer, NameCount count)
    {
        new NameCountProto((uint)count.Names).Write(writer);
        foreach ((ulong id, int version) in count.Classes)
            new NameClassProto(id, (ulong)version).Write(writer, NameCountProto.ClassesField);
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static NameCount Read(ReadOnlySpan<byte> bytes)
    {
        NameCountProto read = NameCountProto.Read(bytes);
        Dictionary<ulong, int> classes = [];
        foreach (ReadOnlySpan<byte> entry in read.Classes)
        {
            NameClassProto type = NameClassProto.Read(entry);
            classes[type.Id] = int.CreateSaturating(type.StateVersion);
        }

        return new NameCount(int.CreateSaturating(read.Names), classes);
    }
}
