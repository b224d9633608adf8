using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>The commands of an operator to a node. The numbers are those on the wire.</summary>
internal enum NodeCommandKind
{
    /// <summary>A command that this version does not know.</summary>
    Unknown = 0,

    /// <summary>Releases a lock that the node holds, or removes a request that waits.</summary>
    ReleaseLock = 1,

    /// <summary>Hands the names of the node over to others, and takes no new ones.</summary>
    MoveNames = 2,

    /// <summary>Takes names again.</summary>
    TakeNames = 3,

    /// <summary>Replies when the names have moved, after <see cref="MoveNames"/>.</summary>
    WaitForNames = 4,
}

/// <summary>
/// A command of an operator to a node. Its <see cref="Key"/> is a slice of the received frame. Code that keeps it
/// copies it.
/// </summary>
internal readonly ref struct CommandFrame
{
    public RequestId Id { get; init; }

    public NodeCommandKind Kind { get; init; }

    /// <summary>
    /// The node that the command is for. Another one passes it on, because that node may have no connection to the
    /// operator's.
    /// </summary>
    public string Node { get; init; }

    /// <summary>The operator's node, for the log.</summary>
    public string By { get; init; }

    /// <summary>The canonical bytes of the lock's key, for <see cref="NodeCommandKind.ReleaseLock"/>.</summary>
    public ReadOnlySpan<byte> Key { get; init; }

    /// <summary>The token of the owner or waiter, for <see cref="NodeCommandKind.ReleaseLock"/>.</summary>
    public long Token { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)ProcessFrameKind.Command]);
        Id.Write(writer);
        writer.UInt64(3, (ulong)Kind);
        writer.String(4, Node);
        writer.String(5, By);
        writer.Bytes(6, Key);
        writer.Int64(7, Token);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static CommandFrame Read(ReadOnlySpan<byte> message)
    {
        uint index = 0,
            version = 0;
        ulong kind = 0;
        string node = "",
            by = "";
        ReadOnlySpan<byte> key = default;
        long token = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    index = RequestId.Read(ref reader);
                    break;
                case 2:
                    version = RequestId.Read(ref reader);
                    break;
                case 3:
                    kind = reader.UInt64();
                    break;
                case 4:
                    node = reader.String();
                    break;
                case 5:
                    by = reader.String();
                    break;
                case 6:
                    key = reader.Bytes();
                    break;
                case 7:
                    token = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (!Pid.IsNodeName(node) || !Pid.IsNodeName(by))
            throw new WireFormatException("a command is missing its target node or the operator's node");
        if (kind == (ulong)NodeCommandKind.ReleaseLock && !KeyText.IsKey(key))
            throw new WireFormatException("a lock release has no key");
        return new CommandFrame
        {
            Id = new RequestId(index, version),
            Kind = kind <= (ulong)NodeCommandKind.WaitForNames ? (NodeCommandKind)kind : NodeCommandKind.Unknown,
            Node = node,
            By = by,
            Key = key,
            Token = token,
        };
    }
}

/// <summary>The outcomes of a command. The numbers are those on the wire.</summary>
internal enum CommandOutcome
{
    /// <summary>The node does not know this command, or the asking node does not know this outcome.</summary>
    Unknown = 0,

    /// <summary>The command was carried out.</summary>
    Done = 1,

    /// <summary>There was nothing to do, for example because the lock has no such owner.</summary>
    Nothing = 2,

    /// <summary>The credential of the operator's node does not allow it.</summary>
    Denied = 3,

    /// <summary>The node to pass the command on to cannot be reached.</summary>
    Unreachable = 4,

    /// <summary>It has failed, or a part of it. The text says why.</summary>
    Failed = 5,

    /// <summary>It goes on. Send the command again to wait for its end.</summary>
    GoesOn = 6,
}

/// <summary>The result of a command, in the payload of a reply.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Text">The reason, when it was not done, or which names stay.</param>
/// <param name="Count">The number of names that have moved.</param>
internal sealed record CommandResult(CommandOutcome Outcome, string Text = "", int Count = 0)
{
    public void Write(ProtoWriter writer)
    {
        writer.UInt64(1, (ulong)Outcome);
        writer.String(2, Text);
        writer.UInt64(3, (ulong)Count);
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static CommandResult Read(ReadOnlySpan<byte> bytes)
    {
        ulong outcome = 0,
            count = 0;
        string text = "";
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    outcome = reader.UInt64();
                    break;
                case 2:
                    text = reader.String();
                    break;
                case 3:
                    count = reader.UInt64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new CommandResult(
            outcome <= (ulong)CommandOutcome.GoesOn ? (CommandOutcome)outcome : CommandOutcome.Unknown,
            text,
            (int)Math.Min(count, int.MaxValue)
        );
    }
}

/// <summary>
/// The commands of operators to this node. The folder <c>Node</c> implements them on top of locks and names.
/// </summary>
internal interface INodeCommands
{
    /// <summary>Serves the command of another node. On the loop.</summary>
    /// <param name="address">The address of the reply.</param>
    /// <param name="frame">The command, without its first byte.</param>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    void Serve(ReplyAddress address, ReadOnlySpan<byte> frame);
}
