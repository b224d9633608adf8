using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Access;

/// <summary>The client of a request, if the request must be checked or logged.</summary>
/// <param name="Name">The name of the client.</param>
/// <param name="Access">Its access.</param>
internal sealed record RequestClient(string Name, PeerAccess Access)
{
    private byte[]? encoded;

    /// <summary>The change that must be logged. Null for nearly all requests.</summary>
    public RecordedChange? Change { get; init; }

    /// <summary>Whether the request must be checked, because the client is not an operator.</summary>
    public bool IsLimited => Access.Role != AccessRole.Operator;

    /// <summary>The encoded <c>RequestClient</c> message; see Protos/quorum.proto.</summary>
    public ReadOnlySpan<byte> Encoded => encoded ??= Encode();

    /// <summary>Reads a <c>RequestClient</c> message.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static RequestClient Read(ReadOnlySpan<byte> bytes)
    {
        RequestClientProto client = RequestClientProto.Read(bytes);
        // A role of a later version may only read.
        AccessRole role = client.Role == (int)AccessRole.Member ? AccessRole.Member : AccessRole.Viewer;
        string[]? prefixes = client.KeyPrefixes.Count == 0 ? null : client.KeyPrefixes.Strings();
        return new RequestClient(client.Name, new PeerAccess(role, prefixes));
    }

    private byte[] Encode()
    {
        ProtoWriter writer = new(64);
        new RequestClientProto(Name, (int)Access.Role).Write(writer);
        foreach (string prefix in Access.KeyPrefixes ?? [])
            writer.StringAlways(RequestClientProto.KeyPrefixesField, prefix);
        return writer.Written.ToArray();
    }
}

/// <summary>Describes a change that must be logged.</summary>
/// <param name="Then">The change if the conditions of the transaction hold; null for none.</param>
/// <param name="Else">The change if they do not hold; null for none.</param>
internal sealed record RecordedChange(string? Then, string? Else);
