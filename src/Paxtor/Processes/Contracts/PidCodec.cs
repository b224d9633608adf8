using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Writes and reads a pid: 1 node, 2 incarnation, 3 number. An empty message is the default value, which is not a pid.
/// </summary>
internal static class PidCodec
{
    public static void Write(ProtoWriter writer, int field, Pid value)
    {
        int mark = writer.BeginMessage(field);
        writer.String(1, value.Node);
        writer.Int64(2, value.Incarnation);
        writer.Int64(3, value.Number);
        writer.EndMessage(mark);
    }

    public static Pid Read(ReadOnlySpan<byte> bytes)
    {
        string node = "";
        long incarnation = 0;
        long number = 0;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    node = reader.String();
                    break;
                case 2:
                    incarnation = reader.Int64();
                    break;
                case 3:
                    number = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (node.Length == 0 && incarnation == 0 && number == 0)
            return default;
        if (!Pid.IsNodeName(node) || incarnation < 0 || number < 0)
            throw new WireFormatException("a pid is malformed");
        return Pid.OfChecked(node, incarnation, number);
    }
}

/// <summary>
/// Writes and reads a reference: 1 pid, or 2 name and 3 node, or 4 a name of the cluster. Other references through a
/// registry cannot be sent.
/// </summary>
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
            PidCodec.Write(writer, 1, pid);
        if (value.Name is { } name)
            writer.String(2, name);
        if (value.Node is { } node)
            writer.StringAlways(3, node);
        if (value.Key is NamedProcessSpec spec)
            NamedProcessSpecCodec.Write(writer, 4, spec, serializer);
        writer.EndMessage(mark);
    }

    public static ProcessRef Read(ReadOnlySpan<byte> bytes)
    {
        Pid pid = default;
        string? name = null;
        string? node = null;
        NamedProcessSpec? spec = null;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    pid = PidCodec.Read(reader.Bytes());
                    break;
                case 2:
                    name = reader.String();
                    break;
                case 3:
                    node = reader.String();
                    break;
                case 4:
                    spec = NamedProcessSpecCodec.Read(reader.Bytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (pid.Node.Length > 0)
            return ProcessRef.Of(pid);
        if (spec is not null)
            return ProcessRef.Via(ReceivedNameRegistry.Instance, spec);
        return name is { Length: > 0 }
            ? ProcessRef.Named(name, node)
            : throw new WireFormatException("an actor reference is malformed");
    }
}

/// <summary>
/// Writes and reads a process class with its start arguments: 1 the name of the class, 2 the arguments. Only classes
/// that the reading node declares can be read.
/// </summary>
internal static class ProcessSpecCodec
{
    public static void Write(ProtoWriter writer, int field, ProcessSpec value, IPayloadSerializer serializer)
    {
        ProcessClassInfo info = ProcessClassInfo.Of(value.Type);
        int mark = writer.BeginMessage(field);
        writer.String(1, info.Name);
        int arguments = writer.BeginMessage(2);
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
        string name = "";
        ReadOnlySpan<byte> arguments = default;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    name = reader.String();
                    break;
                case 2:
                    arguments = reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return declarations.ReadSpec(name, arguments);
    }
}
