using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Membership;

/// <summary>The data that members sign with the keys of their directories.</summary>
/// <remarks>
/// On a connection, a member signs only its name and the binding of the connection. TLS then protects all that it
/// sends, so one signature is enough for each connection. A node between two members cannot use it: its own connections
/// have other bindings. It cannot send it back to its owner either, because the name is that of the sender.
/// </remarks>
internal static class MemberProof
{
    /// <summary>Returns the data that a node signs to prove on a connection that it has its key.</summary>
    /// <param name="name">The name of the node that signs.</param>
    /// <param name="binding">
    /// What both ends of the connection know and no other connection has; see
    /// <see cref="Transport.PeerInfo.Binding"/>.
    /// </param>
    public static byte[] Of(string name, ReadOnlySpan<byte> binding)
    {
        ProtoWriter writer = new(128);
        writer.String(1, "paxtor member");
        writer.String(2, name);
        writer.Bytes(3, binding);
        return writer.Written.ToArray();
    }

    /// <summary>Returns the data that a voter signs for a command.</summary>
    public static byte[] Of(Id128 clusterId, MembershipCommand command)
    {
        ProtoWriter writer = new(256);
        writer.String(1, "paxtor command");
        writer.Fixed64(2, clusterId.High);
        writer.Fixed64(3, clusterId.Low);
        writer.Bytes(4, command.ToBytes(signed: false));
        return writer.Written.ToArray();
    }
}
