using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Transport;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Keeps a voter in touch with the members of its quorum as they change: it dials them, introduces this voter, and
/// tells those that were removed. A driver or core is null while this node is not a member.
/// </summary>
internal sealed class VoterPeers(
    QuorumVoterOptions options,
    INetwork network,
    PeerConnections connections,
    FormationProtocol formation,
    SoleVoterGuard guard,
    VoterStatusBroadcaster status,
    ClusterHistory history,
    ILogger logger
)
{
    private readonly VoterDialer dialer = new(network, options.Voters, logger);

    /// <summary>The last committed list of members that was applied, or was in a restored snapshot.</summary>
    private QuorumMembers? appliedMembers;

    /// <inheritdoc cref="VoterStatusBroadcaster.Members"/>
    public QuorumMembers? Members => status.Members;

    /// <summary>Whether a name is that of a configured voter, or of a member.</summary>
    public bool IsKnown(string name) =>
        options.Voters.Any(v => v.Name == name) || (Members?.Members.Any(m => m.Name == name) ?? false);

    /// <inheritdoc cref="IFormationEvents.FindMember"/>
    public QuorumMember? FindMember(ulong id, RaftNode? raft)
    {
        QuorumMember? member = Members?.Find(id);
        if (member is not null)
            return member;
        RaftConfiguration? older = raft?.FindConfigurationWith(id);
        return older is null ? null : MembersOf(older).Find(id);
    }

    /// <inheritdoc cref="IFormationEvents.FindVoter"/>
    public QuorumMember? FindVoter(string name)
    {
        QuorumMember? member = Members?.Find(name);
        return member?.IsVoter == true ? member : null;
    }

    // Connections.

    public void DialConfigured()
    {
        foreach (VoterAddress voter in options.Voters)
            Dial(voter.Name, voter.Endpoint);
    }

    /// <summary>Dials a member again. This node may have closed the connection because it did not read.</summary>
    public void Redial(ulong voterId)
    {
        QuorumMember? member = Members?.Find(voterId);
        if (member is not null)
            Dial(member.Name, member.Endpoint);
    }

    private void Dial(string name, string endpoint)
    {
        if (name != options.Name)
            dialer.TryOpen(name, endpoint);
    }

    public void OnConnected(PeerConnection connection, long revision)
    {
        connection.IsConnected = true;
        connections.SetVoterId(connection, 0); // it may have another data directory now
        connection.Access = network.InfoOf(connection.Peer).Access;
        connection.Remote = network.InfoOf(connection.Peer).Remote;
        if (IsKnown(connection.Name))
            formation.Introduce(connection);
        status.Send(connection, revision);
    }

    public void OnVoterStatus(PeerConnection from, ReadOnlySpan<byte> message, RaftDriver? driver)
    {
        if (from.Access.Role != AccessRole.Operator)
            return;

        VoterStatusFrame frame = VoterStatusFrame.Read(message);
        formation.OnStatus(frame);
        guard.OnStatus(from.Name, frame);
        // Introduce this node to unknown voters too: an empty directory offers itself to them, and a member that was
        // away while all others were replaced learns that from them.
        formation.Introduce(from);

        if (from.VoterId == 0)
            return;
        from.Term = frame.Term;
        from.StoreCapacity = frame.StoreCapacity;
        bool isNearlyFull = frame.IsLogNearlyFull;
        if (from.IsLogNearlyFull == isNearlyFull)
            return;
        from.IsLogNearlyFull = isNearlyFull;
        driver?.CheckLogs();
    }

    public void OnFormation(PeerConnection from, FormationFrame frame, RaftDriver? driver)
    {
        if (from.Access.Role != AccessRole.Operator)
            throw new WireFormatException($"a node with the credential of a {from.Access} acts as a voter");
        bool wasBound = from.IsBound;
        formation.OnFrame(from, frame);
        if (driver is null)
            return;
        if (!frame.IsRemoved)
            TellIfRemoved(from, driver.Raft);
        if (from.IsBound != wasBound)
            driver.RouteChanged = true;
    }

    // Changes of the members.

    /// <summary>Follows a new configuration of the core, which need not be committed yet.</summary>
    public void OnConfiguration(RaftConfiguration configuration)
    {
        status.Members = MembersOf(configuration);
        guard.OnMembers(status.Members, formation.Identity);
        foreach (QuorumMember member in status.Members.Members)
            Dial(member.Name, member.Endpoint);
        formation.BindAll();
    }

    /// <summary>Announces the latest configuration, whose entry has been applied.</summary>
    public void OnCommitted(ulong index, RaftNode raft)
    {
        IEnumerable<QuorumMember> voters = Members!.Members.Where(static m => m.IsVoter);
        AnnounceVoters(index, [.. voters.Select(static m => new VoterAddress(m.Name, m.Endpoint))]);
        for (int i = 0; i < connections.Count; i++)
        {
            PeerConnection? connection = connections.At(i);
            if (connection is not null && connection.IsConnected)
                TellIfRemoved(connection, raft);
        }
    }

    /// <summary>Tells all connected nodes a committed list of voters, unless a newer one is known.</summary>
    public void AnnounceVoters(ulong index, IReadOnlyList<VoterAddress> voters)
    {
        if (index > status.MembersIndex)
            status.SetMembers(index, voters);
    }

    public void OnRestored(RaftSnapshot snapshot) => appliedMembers = MembersOf(snapshot.Configuration);

    /// <summary>Adds to the cluster's events how an applied list of members differs from the one before.</summary>
    public void OnApplied(RaftEntry entry)
    {
        QuorumMembers members = QuorumMembers.Read(entry.Data.Span);
        history.OnMembers(appliedMembers!, members);
        appliedMembers = members;
    }

    /// <summary>
    /// Whether a notice that this member was removed is newer than its log, and than the invitation by which it joined.
    /// An older one may come from a voter that is behind, and does not know yet that this member has joined.
    /// </summary>
    public bool IsRemovalCurrent(FormationFrame notice, RaftNode raft)
    {
        StoredIdentity identity = formation.Identity;
        (ulong Term, ulong Index) applied = (notice.AppliedTerm, notice.AppliedIndex);
        return applied.CompareTo((raft.LastTerm, raft.LastIndex)) > 0
            && applied.CompareTo((identity.JoinedTerm, identity.JoinedIndex)) > 0;
    }

    /// <summary>
    /// Tells a peer that it is no longer a member. Otherwise it would keep campaigning, and never rejoin.
    /// </summary>
    private void TellIfRemoved(PeerConnection connection, RaftNode raft)
    {
        bool actsAsMember = connection.Formation?.State == FormationState.Formed && connection.VoterId != 0;
        bool awaitsRestore = raft.Applied + 1 < raft.FirstIndex;
        if (!actsAsMember || awaitsRestore)
            return;
        RaftSnapshot now = raft.DescribeSnapshot(raft.Applied);
        if (!now.Configuration.IsMember(connection.VoterId) && !raft.Configuration.IsMember(connection.VoterId))
            formation.TellRemoved(connection, now);
    }

    private QuorumMembers MembersOf(RaftConfiguration configuration) => formation.Identity.MembersIn(configuration);
}
