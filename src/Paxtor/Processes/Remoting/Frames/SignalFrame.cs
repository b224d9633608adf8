using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Writes and reads a <see cref="ProcessSignal"/> between two nodes. Names and incarnations of the nodes are not in the
/// frame, because the connection determines them.
/// </summary>
internal static class SignalFrame
{
    /// <summary>Writes the whole frame.</summary>
    public static void Write(ProtoWriter writer, ProcessSignal signal)
    {
        new SignalProto(signal.Kind, signal.From.Number, signal.To.Number, signal.Reference).Write(writer);
        if (signal.Reason is { } reason)
            ExitReasonCodec.Write(writer, SignalProto.ReasonField, reason.Fitted());
        writer.String(SignalProto.NameField, signal.Name ?? "");
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <param name="message">The frame without its first byte.</param>
    /// <param name="sender">The pid with number 0 of the node that sent the frame, in its current incarnation.</param>
    /// <param name="receiver">The pid with number 0 of this node, in its current incarnation.</param>
    /// <returns>The signal. Null for a kind that this version does not know.</returns>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ProcessSignal? Read(ReadOnlySpan<byte> message, Pid sender, Pid receiver)
    {
        SignalProto read = SignalProto.Read(message);
        ExitReason? reason = read.HasReason ? ExitReasonCodec.Read(read.Reason) : null;
        string? name = read.Name.Length > 0 ? read.Name : null;
        if (read.From < 0 || read.To < 0)
            throw new WireFormatException("a signal has a negative actor number");
        if (read.Kind is <= SignalKind.None or > SignalKind.Down)
            return null;
        if (read.Kind is SignalKind.Exit or SignalKind.LinkExit or SignalKind.Down && reason is null)
            throw new WireFormatException("an exit signal has no reason");
        if (name is not null && read.Kind != SignalKind.Monitor)
            throw new WireFormatException("only a monitor signal may address an actor by name");
        Pid from = new(sender.Node, sender.Incarnation, read.From);
        Pid to = name is null ? new Pid(receiver.Node, receiver.Incarnation, read.To) : default;
        return new ProcessSignal(read.Kind, from, to, read.Reference, reason, name);
    }
}
