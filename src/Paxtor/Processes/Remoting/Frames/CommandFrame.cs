using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

internal readonly ref partial struct CommandFrame
{
    public RequestId Id
    {
        get => new(Index, Version);
        init => (Index, Version) = value;
    }

    partial void Validate()
    {
        if (!Pid.IsNodeName(Node) || !Pid.IsNodeName(By))
            throw new WireFormatException("a command is missing its target node or the operator's node");
        if (Kind == NodeCommandKind.ReleaseLock && !KeyText.IsKey(Key))
            throw new WireFormatException("a lock release has no key");
    }
}

/// <summary>The result of a command, in the payload of a reply.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Text">The reason, when it was not done, or which names stay.</param>
/// <param name="Count">The number of names that have moved.</param>
internal sealed record CommandResult(CommandOutcome Outcome, string Text = "", int Count = 0)
{
    public void Write(ProtoWriter writer) => new CommandResultProto(Outcome, Text, (uint)Count).Write(writer);

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static CommandResult Read(ReadOnlySpan<byte> bytes)
    {
        CommandResultProto read = CommandResultProto.Read(bytes);
        CommandOutcome outcome = Enum.IsDefined(read.Outcome) ? read.Outcome : CommandOutcome.Unknown;
        return new CommandResult(outcome, read.Text, int.CreateSaturating(read.Count));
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
