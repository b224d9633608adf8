using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Paxtor.Foundation.Wire;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// A message for clients, serialized by its sender, so that the receiving instance needs none of its types. Immutable.
/// </summary>
internal sealed class HubPayload
{
    /// <summary>An estimate for this object and those around the bytes.</summary>
    private const int OverheadBytes = 192;

    private readonly SerializedMessage[] forms;

    private HubPayload(SerializedMessage[] forms, int bytes)
    {
        this.forms = forms;
        Message = new SerializedHubMessage(forms);
        MemoryBytes = bytes + OverheadBytes;
    }

    public SerializedHubMessage Message { get; }

    /// <summary>The memory that it keeps alive.</summary>
    public int MemoryBytes { get; }

    /// <summary>Serializes a message that stays on this instance.</summary>
    public static HubPayload Of(IHubProtocol protocol, HubMessage message)
    {
        ReadOnlyMemory<byte> content = protocol.GetMessageBytes(message);
        return new HubPayload([new SerializedMessage(protocol.Name, content)], content.Length);
    }

    /// <summary>Reads the payloads of a frame, whose bytes it then shares.</summary>
    public static HubPayload Read(ReadOnlyMemory<byte> frame, RepeatedField payloads)
    {
        SerializedMessage[] read = payloads.Select(bytes =>
        {
            PayloadProto payload = PayloadProto.Read(bytes);
            frame.Span.Overlaps(payload.Content, out int offset);
            return new SerializedMessage(payload.Protocol, frame.Slice(offset, payload.Content.Length));
        });
        return new HubPayload(read, frame.Length);
    }

    /// <summary>Finds the message in a protocol. Returns false if its sender does not have that one.</summary>
    public bool TryGetContent(string? protocol, out ReadOnlyMemory<byte> content)
    {
        foreach (SerializedMessage form in forms)
        {
            content = form.Serialized;
            if (string.Equals(form.ProtocolName, protocol, StringComparison.Ordinal))
                return true;
        }

        content = default;
        return false;
    }
}
