using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>A message of the handshake; see Protos/handshake.proto. Exactly one property is not null.</summary>
internal sealed record HandshakeMessage(
    Hello? Hello = null,
    Decision? Decision = null,
    Refusal? Refusal = null,
    byte[]? Notice = null
)
{
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static HandshakeMessage Decode(ReadOnlySpan<byte> data) =>
        HandshakeProto.Read(data) switch
        {
            { HasHello: true } read => new(Hello: Hello.Decode(read.Hello)),
            { HasDecision: true } read => new(Decision: Decision.Decode(read.Decision)),
            { HasRefusal: true } read => new(Refusal: Refusal.Decode(read.Refusal)),
            { HasNotice: true } read => new(Notice: read.Notice.ToArray()),
            _ => throw new WireFormatException("a handshake message is empty"),
        };

    /// <summary>Encodes messages as frames.</summary>
    public static byte[] Encode(params ReadOnlySpan<HandshakeMessage> messages)
    {
        var writer = new ProtoWriter(512);
        Span<byte> header = stackalloc byte[FrameFormat.HeaderBytes];
        var all = new MemoryStream();
        foreach (HandshakeMessage message in messages)
        {
            writer.Clear();
            message.Write(writer);
            System.Buffers.Binary.BinaryPrimitives.WriteInt32LittleEndian(header, writer.Length);
            all.Write(header);
            all.Write(writer.Written);
        }

        return all.ToArray();
    }

    private void Write(ProtoWriter writer)
    {
        Hello?.Write(writer);
        Decision?.Write(writer);
        Refusal?.Write(writer);
        writer.Bytes(HandshakeProto.NoticeField, Notice);
    }
}

/// <summary>The arbiter's decision to use a connection; see Protos/handshake.proto.</summary>
internal sealed record Decision(ulong Number)
{
    public static Decision Decode(ReadOnlySpan<byte> data)
    {
        ulong number = DecisionProto.Read(data).Number;
        return number == 0 ? throw new WireFormatException("a decision has no number") : new Decision(number);
    }

    public void Write(ProtoWriter writer) => new DecisionProto(Number).Write(writer, HandshakeProto.DecisionField);
}

/// <summary>A refusal: a code for the program, and a sentence for people.</summary>
internal sealed record Refusal(RefusalCode Code, string Text)
{
    private const int MaxTextChars = 600;

    public static Refusal Decode(ReadOnlySpan<byte> data)
    {
        RefusalProto refusal = RefusalProto.Read(data);
        return new Refusal(refusal.Code, Printable(refusal.Text));
    }

    public void Write(ProtoWriter writer)
    {
        string text = Text.Length > MaxTextChars ? Text[..MaxTextChars] : Text;
        new RefusalProto(Code, text).Write(writer, HandshakeProto.RefusalField);
    }

    /// <summary>Replaces control characters of a stranger, because the text is logged.</summary>
    private static string Printable(string text) =>
        string.Create(Math.Min(text.Length, MaxTextChars), text, static (target, source) =>
        {
            for (int i = 0; i < target.Length; i++)
                target[i] = char.IsControl(source[i]) || char.IsSurrogate(source[i]) ? '?' : source[i];
        });
}

#pragma warning disable CA1032, CA1064, RCS1194 // Only for this project, and always with a refusal.

/// <summary>The handshake has failed for a reason that must be logged.</summary>
/// <remarks>The receiver of a refusal adds the remedy for another protocol, since protocol 1 sends none.</remarks>
internal sealed class HandshakeFailedException(Refusal refusal, bool byPeer)
    : Exception(refusal.Code == RefusalCode.Version ? $"{refusal.Text}. {NodeProtocol.Remedy}" : refusal.Text)
{
    public Refusal Refusal => refusal;

    /// <summary>Whether the peer refused this node. False if this node refused the peer.</summary>
    public bool ByPeer => byPeer;
}
