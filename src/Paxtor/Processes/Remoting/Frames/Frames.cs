using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

// The hand-written parts of the frames that are generated from processes.proto.

internal readonly ref partial struct HelloFrame
{
    /// <summary>
    /// For protocol 2: it counts the credits of streams as this node does only if it gets this version. A lower one
    /// comes from protocol 1, part of which passes the handshake as protocol 2.
    /// </summary>
    public const uint FixedVersion = 3;
}

internal readonly ref partial struct CallFrame
{
    /// <summary>The <see cref="TimeoutOrCredit"/> of a one-way message that was not sent to a virtual actor.</summary>
    public const ulong Pinned = 1;

    public RequestId Id
    {
        get => new(Index, Version);
        init => (Index, Version) = value;
    }

    /// <summary>Writes the fields before the arguments. Returns the mark that ends them.</summary>
    public int Begin(ProtoWriter writer, ProcessFrameKind kind)
    {
        writer.Raw([(byte)kind]);
        if (kind == ProcessFrameKind.Send)
            (this with { Id = default }).WriteFields(writer);
        else
            WriteFields(writer);
        return writer.BeginMessage(PayloadField);
    }

    partial void Validate()
    {
        if (Number < 0 || (Number == 0) == string.IsNullOrEmpty(Name))
            throw new WireFormatException("a call must identify its actor exactly once");
    }
}

internal readonly ref partial struct StartFrame
{
    public RequestId Id
    {
        get => new(Index, Version);
        init => (Index, Version) = value;
    }

    /// <summary>Writes the fields before the arguments. Returns the mark that ends them.</summary>
    public int Begin(ProtoWriter writer)
    {
        Write(writer);
        return writer.BeginMessage(ArgumentsField);
    }

    partial void Validate()
    {
        if (Link < 0)
            throw new WireFormatException("a start request links to a negative actor number");
    }
}

internal readonly ref partial struct ItemFrame
{
    public RequestId Id => new(Index, Version);

    /// <summary>Writes the fields before the item. Returns the mark that ends it.</summary>
    public static int Begin(ProtoWriter writer, RequestId id)
    {
        new ItemFrame(id.Index, id.Version).Write(writer);
        return writer.BeginMessage(PayloadField);
    }
}

internal readonly ref partial struct IsAliveFrame
{
    partial void Validate()
    {
        if (Number < 0)
            throw new WireFormatException("a lookup has a negative actor number");
    }
}

internal readonly ref partial struct ReservedProto
{
    partial void Validate()
    {
        if (Number <= 0)
            throw new WireFormatException("a reserved actor has no number");
    }
}

internal readonly ref partial struct ClosingFrame
{
    partial void Validate()
    {
        if (Bytes < 0)
            throw new WireFormatException("the amount read is negative");
    }
}

internal readonly ref partial struct StartNameFrame
{
    partial void Validate()
    {
        if (Key.Length is 0 or > NamedProcessSpec.MaxKeyBytes || Class.Length == 0 || !KeyText.IsKey(Key))
            throw new WireFormatException("a request to start a virtual actor has no key or no class");
        if (MovesFrom > long.MaxValue)
            throw new WireFormatException("the revision of the claim to move is out of range");
        if (MovesTo.Length > 0 && !Pid.IsNodeName(MovesTo))
            throw new WireFormatException("a request to start a virtual actor has an invalid node");
    }
}
