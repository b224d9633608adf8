using Paxtor.Transport;

namespace Paxtor.Quorum.Connections;

/// <summary>The connections of a voter to its peers, by peer id and, for members of the quorum, by Raft id.</summary>
internal sealed class PeerConnections(INetwork network, string localName)
{
    private readonly Dictionary<ulong, PeerConnection> byVoter = [];
    private readonly List<PeerConnection?> byPeer = [];

    /// <summary>This node's name.</summary>
    public string LocalName { get; } = localName;

    /// <summary>The connection to the client in this node, or null.</summary>
    public PeerConnection? Local { get; private set; }

    /// <summary>The number of peer ids that were seen, to enumerate them with <see cref="At"/>.</summary>
    public int Count => byPeer.Count;

    /// <summary>Whether another node is connected.</summary>
    public bool IsAnyPeerConnected => byPeer.Exists(static c => c is { IsConnected: true });

    /// <summary>Returns the connection at an index, or null.</summary>
    public PeerConnection? At(int index) => byPeer[index];

    /// <summary>
    /// Returns the connection of a peer that has just connected. Its id may have belonged to another peer before.
    /// </summary>
    public PeerConnection Connected(PeerId peer)
    {
        if (peer.Index < byPeer.Count && byPeer[peer.Index] is { } known && known.Name != network.NameOf(peer))
        {
            SetVoterId(known, 0);
            byPeer[peer.Index] = null;
        }

        return Get(peer);
    }

    /// <summary>
    /// Records the Raft id of a peer, which its formation frame has shown. A node may come back with a new data
    /// directory, and then has another id.
    /// </summary>
    public void SetVoterId(PeerConnection connection, ulong id)
    {
        if (connection.VoterId == id)
            return;
        if (byVoter.GetValueOrDefault(connection.VoterId) == connection)
            byVoter.Remove(connection.VoterId);
        connection.VoterId = id;
        if (id != 0)
            byVoter[id] = connection;
    }

    /// <summary>Returns the connection of a peer.</summary>
    public PeerConnection Get(PeerId peer)
    {
        while (byPeer.Count <= peer.Index)
            byPeer.Add(null);
        if (byPeer[peer.Index] is { } known)
            return known;
        string name = network.NameOf(peer);
        PeerConnection made = new(peer, name);
        byPeer[peer.Index] = made;
        return made;
    }

    /// <summary>Returns the connection of a voter by its Raft id; null if it has never connected.</summary>
    public PeerConnection? Voter(ulong id) => byVoter.GetValueOrDefault(id);

    /// <summary>Adds the connection to the client in this node.</summary>
    public PeerConnection AttachLocal(string name)
    {
        if (Local is not null)
            throw new InvalidOperationException("A voter has one client in its own node.");
        return Local = new PeerConnection(PeerConnection.LocalPeer, name) { IsConnected = true };
    }
}
