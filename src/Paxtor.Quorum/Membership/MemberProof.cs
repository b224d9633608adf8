using Paxtor.Quorum.Wire;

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
    public static byte[] Of(string name, ReadOnlySpan<byte> binding) =>
        new SignedConnectionProto("paxtor member", name, binding).ToArray();

    /// <summary>Returns the data that a voter signs for a command.</summary>
    public static byte[] Of(Id128 clusterId, MembershipCommand command) =>
        new SignedCommandProto(
            "paxtor command",
            clusterId.High,
            clusterId.Low,
            command.ToBytes(signed: false)
        ).ToArray();
}
