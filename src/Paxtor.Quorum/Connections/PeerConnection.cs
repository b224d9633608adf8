using System.Diagnostics;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Connections;

/// <summary>
/// The connection of a voter to a peer, or to the client in its own node. The object stays when the connection is lost.
/// <see cref="Epoch"/> identifies the connection.
/// </summary>
[DebuggerDisplay("{Name} connected={IsConnected} epoch={Epoch}")]
internal sealed class PeerConnection(PeerId peer, string name)
{
    /// <summary>The id of the client in this node. No peer of a network has it.</summary>
    public static PeerId LocalPeer { get; } = new(-1);

    /// <summary>The id of the peer.</summary>
    public PeerId Peer { get; } = peer;

    /// <summary>The name of the peer.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// Its Raft id; 0 if it is not a member of the quorum. It is known when its formation frame has arrived. Set by
    /// <see cref="PeerConnections.SetVoterId"/>.
    /// </summary>
    public ulong VoterId { get; set; }

    /// <summary>Whether this is the client in this node.</summary>
    public bool IsLocal => Peer.Index < 0;

    /// <summary>The access of the peer, from its certificates.</summary>
    public PeerAccess Access
    {
        get;
        set
        {
            field = value;
            Client = value.Role == AccessRole.Operator ? null : new RequestClient(Name, value);
        }
    } = PeerAccess.Full;

    /// <summary>The address of the peer; null for the client in this node.</summary>
    public string? Remote { get; set; }

    /// <summary>The address of the peer, for people.</summary>
    public string Place => Remote ?? (IsLocal ? "this node" : "an unknown address");

    /// <summary>The client against which its requests are checked; null for an operator.</summary>
    public RequestClient? Client { get; private set; }

    /// <summary>The denied requests since the last log line about them.</summary>
    public long Denials { get; set; }

    /// <summary>The timestamp from which the next log line about denied requests is allowed.</summary>
    public long NextDenialLog { get; set; }

    /// <summary>Whether the peer is connected.</summary>
    public bool IsConnected { get; set; }

    /// <summary>
    /// The number of the connection. It grows with each loss, so that no answer goes to a later connection.
    /// </summary>
    public int Epoch { get; set; }

    /// <summary>The number of unanswered requests of this connection.</summary>
    public int RequestsInFlight { get; set; }

    /// <summary>The last formation frame of the peer on this connection, or null.</summary>
    public FormationFrame? Formation { get; set; }

    /// <summary>
    /// The public key that the peer has proven on this connection; empty if it has proven none. Only this key counts,
    /// not the one in its frames.
    /// </summary>
    public ReadOnlyMemory<byte> ProvenKey { get; set; }

    /// <summary>The proof of this node's own key for this connection; null if it was not needed yet.</summary>
    public byte[]? OwnProof { get; set; }

    /// <summary>Whether this node has sent its own formation frame on this connection.</summary>
    public bool IsFormationSent { get; set; }

    /// <summary>The list of members that was last sent to the peer on this connection.</summary>
    public ulong MembersSent { get; set; }

    /// <summary>
    /// Whether the peer and this node are voters of the same cluster. Only then they exchange Raft messages.
    /// </summary>
    public bool IsBound { get; set; }

    /// <summary>The term in the last status of the peer, if it is a member of the quorum.</summary>
    public ulong Term { get; set; }

    /// <summary>Whether the peer is a voter whose log is nearly full, on a disk that is full.</summary>
    public bool IsLogNearlyFull { get; set; }

    /// <summary>The capacity in the last status of the peer, if it is a member of the quorum; otherwise 0.</summary>
    public long StoreCapacity { get; set; }

    /// <summary>Its watches; null if it never had one.</summary>
    public ConnectionWatches? Watches { get; set; }

    /// <summary>The answers that wait for room in the queue, in order, or null.</summary>
    public Queue<byte[]>? Backlog { get; set; }

    /// <summary>The size of <see cref="Backlog"/> in bytes.</summary>
    public long BacklogBytes { get; set; }
}
