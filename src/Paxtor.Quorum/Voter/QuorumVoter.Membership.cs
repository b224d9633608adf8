using Paxtor.Quorum.Client;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

// Changes of the members of the quorum.
internal sealed partial class QuorumVoter
{
    /// <summary>
    /// The number of voters that may still fail without a loss of the quorum. Null unless this voter leads others.
    /// </summary>
    public int? SpareVoters =>
        driver is { Raft: { Role: RaftRole.Leader, Configuration.Voters.Length: > 1 } } ? membership!.Spare : null;

    /// <summary>The number of voters that do not answer. Null unless this voter leads others.</summary>
    public int? DownVoters => SpareVoters is null ? null : membership!.Down;

    /// <summary>
    /// Signs commands that change the members. Null while this node is no member of a quorum.
    /// </summary>
    public MemberSigner? Signer =>
        driver is not null && options.Key is { } key
            ? new MemberSigner(formation.ClusterId, formation.Identity.NodeId, key)
            : null;

    /// <summary>
    /// Handles a committed list of voters that the client of this node has received. A node that is not a member sends
    /// it to others, which may only know this node from their settings.
    /// </summary>
    public void OnVoters(ulong index, IReadOnlyList<VoterAddress> voters)
    {
        if (index > status.MembersIndex)
            status.SetMembers(index, voters);
    }

    /// <summary>
    /// Whether this voter keeps a connection to a node. It does so to all members, and to the voters in its settings:
    /// other nodes that start with the same settings find this voter only through them, after all voters have moved.
    /// </summary>
    public bool Keeps(string name) => driver is not null && IsKnown(name);

    /// <summary>Whether a name is that of a configured voter, or of a member.</summary>
    private bool IsKnown(string name) =>
        options.Voters.Any(v => v.Name == name) || (Members?.Members.Any(m => m.Name == name) ?? false);

    private static IEnumerable<string> Names(QuorumMembers members) =>
        members.Members.Where(static m => m.IsVoter).Select(static m => m.Name);

    private VoterDialer Dialer => field ??= new VoterDialer(network, options.Voters, logger);

    private void Dial(string name, string endpoint)
    {
        if (name != options.Name)
            Dialer.TryOpen(name, endpoint);
    }

    private void SetAppliedMembers(RaftSnapshot snapshot) =>
        appliedMembers = QuorumMembers.Of(snapshot.Configuration, formation.Identity.Voters);

    private void OnMembersApplied(RaftEntry entry)
    {
        QuorumMembers now = QuorumMembers.Read(entry.Data.Span);
        History.OnMembers(appliedMembers!, now);
        appliedMembers = now;
        membership!.OnApplied(entry);
    }

    /// <summary>Reads the members again when the core has another configuration, and tells others of it.</summary>
    private void RefreshMembers()
    {
        RaftNode raft = driver!.Raft;
        if (!ReferenceEquals(raft.Configuration, configuration))
        {
            configuration = raft.Configuration;
            status.Members = QuorumMembers.Of(configuration, formation.Identity.Voters);
            guard.OnMembers(status.Members, formation.Identity);
            foreach (QuorumMember member in status.Members.Members)
                Dial(member.Name, member.Endpoint);
            formation.BindAll();
            driver.RouteChanged = true;
        }

        // The founders are known from the settings.
        ulong index = configuration.Data.IsEmpty ? 0 : raft.ConfigurationIndex;
        if (index > raft.Applied || index == membersIndex)
            return;
        membersIndex = index;
        OnVoters(
            index,
            [.. Members!.Members.Where(static m => m.IsVoter).Select(static m => new VoterAddress(m.Name, m.Endpoint))]
        );
        for (int i = 0; i < connections.Count; i++)
        {
            if (connections.At(i) is { IsConnected: true, VoterId: not 0 } connection)
                TellIfRemoved(connection);
        }
    }

    /// <summary>
    /// Tells a peer that it is no longer a member. It would ask for votes in vain, and take up no place again.
    /// </summary>
    private void TellIfRemoved(PeerConnection connection)
    {
        if (
            driver is not { Raft: var raft }
            || connection.Formation?.State != FormationState.Formed
            || connection.VoterId == 0
            || raft.Applied + 1 < raft.FirstIndex
        )
            return;
        RaftSnapshot now = raft.DescribeSnapshot(raft.Applied);
        if (!now.Configuration.IsMember(connection.VoterId) && !raft.Configuration.IsMember(connection.VoterId))
            formation.TellRemoved(connection, now);
    }

    /// <summary>
    /// Stops to take part, because the cluster has removed this member. The node goes on as a client. At its next start
    /// the directory is like a new one.
    /// </summary>
    private void Retire()
    {
        const string reason = "This node is no longer a voter.";
        formation.Leave();
        router.FailAll(reason);
        driver!.FailRevocations(reason);
        driver.Writes.FailAll(reason);
        driver.Reads.FailAll(reason);
        membership!.FailAll(reason);
        driver.Stop();
        driver = null;
        membership = null;
        elections.Cancel();
        watches.Suspend();
        VoterLogMessages.Removed(logger);
        owner.OnRemoved();
    }
}
