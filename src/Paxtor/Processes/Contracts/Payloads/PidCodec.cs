using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Writes and reads a pid. An empty message is the default value, which is not a pid.</summary>
internal static class PidCodec
{
    public static void Write(ProtoWriter writer, int field, Pid value) =>
        new PidProto(value.Node, value.Incarnation, value.Number).Write(writer, field);

    public static Pid Read(ReadOnlySpan<byte> bytes)
    {
        PidProto read = PidProto.Read(bytes);
        if (read is { Node: "", Incarnation: 0, Number: 0 })
            return default;
        if (!Pid.IsNodeName(read.Node) || read.Incarnation < 0 || read.Number < 0)
            throw new WireFormatException("a pid is malformed");
        return Pid.OfChecked(read.Node, read.Incarnation, read.Number);
    }
}

/// <summary>Writes and reads a reference. The only registry that it may name is that of virtual actors.</summary>
internal static class ProcessRefCodec
{
    public static void Write(ProtoWriter writer, int field, ProcessRef value, IPayloadSerializer serializer)
    {
        if (value.Registry is not null && value.Key is not NamedProcessSpec)
            throw new ContractException(
                $"A registry reference cannot be sent ({value}), because the registry is local to this node. Send the "
                    + "key, or the pid that WhereIsAsync returns."
            );
        int mark = writer.BeginMessage(field);
        if (value.Pid is { } pid)
            PidCodec.Write(writer, ProcessRefProto.PidField, pid);
        new ProcessRefProto(name: value.Name, node: value.Node).Write(writer);
        if (value.Key is NamedProcessSpec spec)
            NamedProcessSpecCodec.Write(writer, ProcessRefProto.VirtualField, spec, serializer);
        writer.EndMessage(mark);
    }

    public static ProcessRef Read(ReadOnlySpan<byte> bytes)
    {
        ProcessRefProto read = ProcessRefProto.Read(bytes);
        if (PidCodec.Read(read.Pid) is { Node.Length: > 0 } pid)
            return ProcessRef.Of(pid);
        if (read.HasVirtual)
            return ProcessRef.Via(ReceivedNameRegistry.Instance, NamedProcessSpecCodec.Read(read.Virtual));
        return read.Name.Length > 0
            ? ProcessRef.Named(read.Name, read.Node)
            : throw new WireFormatException("an actor reference is malformed");
    }
}

/// <summary>Writes and reads a class with its start arguments. The reading node must declare the class.</summary>
internal static class ProcessSpecCodec
{
    public static void Write(ProtoWriter writer, int field, ProcessSpec value, IPayloadSerializer serializer)
    {
        ProcessClassInfo info = ProcessClassInfo.Of(value.Type);
        int mark = writer.BeginMessage(field);
        writer.String(ProcessSpecProto.ClassField, info.Name);
        int arguments = writer.BeginMessage(ProcessSpecProto.ArgumentsField);
        info.WriteArguments(new PayloadWriter(writer, serializer), value.Arguments);
        writer.EndMessage(arguments);
        writer.EndMessage(mark);
    }

    /// <exception cref="ContractException">
    /// The class is not declared on this node, or the arguments do not fit.
    /// </exception>
    public static ProcessSpec Read(ReadOnlySpan<byte> bytes, IPayloadSerializer serializer)
    {
        if (serializer is not DeclaringSerializer { Declarations: { } declarations })
            throw new ContractException(
                "A ProcessSpec can only be deserialized by a node, which knows the declared classes."
            );
        ProcessSpecProto read = ProcessSpecProto.Read(bytes);
        return declarations.ReadSpec(read.Class, read.Arguments);
    }
}
