using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Transport;

namespace Paxtor.Quorum.Formation;

/// <summary>Forms a new cluster, and later checks that two voters belong to the same cluster.</summary>
/// <remarks>
/// <para>Each voter has its state on disk, and sends it first on every connection to another voter. It sends a new
/// state only when that is durable. The steps are:</para>
/// <list type="number">
/// <item><b>Empty → Prepared(C).</b> The voter with the lowest id chooses the cluster id C, when it is connected to all
/// others and all are empty. The others take C from any voter that is prepared.</item>
/// <item><b>Prepared(C) → Promised(C).</b> When every other voter is at least prepared for C.</item>
/// <item><b>Promised(C) → Formed(C).</b> When every other voter has at least promised C, or one voter has formed,
/// because then all had promised. Only now the voter has a log, votes, and handles requests.</item>
/// </list>
/// <para>It follows: (1) If a voter has promised, all were prepared durably. (2) If a voter has formed, all had
/// promised durably. (3) If anything was acknowledged, a voter has formed, so the disk of every voter has Promised(C)
/// or Formed(C).</para>
/// <para><b>A crash at any point</b> loses at most a step that was not sent. After the restart the voter sends the
/// state on its disk, and repeats the step. The condition of a step stays true. A step needs all voters, so the
/// formation waits for all of them. (A formed voter can replace the others in the last step.) A formed cluster needs
/// only a majority.</para>
/// <para><b>Two voters of three that lost their disks never form a new cluster.</b> Suppose that A, B and C work, and B
/// and C lose their disks. By (3), A is Promised or Formed. B and C are Empty. To choose a new id, all voters must be
/// empty, but A is not. To take an id, another voter must be Prepared, but A is not, and neither B nor C can be the
/// first. So both stay empty. This is why there are three steps. Counter-example with only Empty → Promised → Formed: A
/// may still be Promised when B and C already work as a majority. After the loss, A would give its id to the empty B
/// and C. Their two empty logs would be a majority, and all acknowledged entries would be lost.</para>
/// <para>By (1) and (2), two voters are never two steps apart, unless one has lost its disk. That voter is named in an
/// error, and refused. (The frames of different voters may arrive in another order, so this must last for a second.) If
/// a voter loses its disk while the cluster is being formed, the formation may stop with an error. Nothing was
/// acknowledged by then, so the data directories may be emptied.</para>
/// <para><b>If another cluster works already</b>, an empty directory records durably that it founds none. Otherwise,
/// when all voters have moved to other nodes, the founders could found a second cluster after a restart, and both would
/// grant the same locks. Prepared(C) goes back to Empty then. C was never formed, because this voter has not promised.
/// It never will be, because the directory takes no id any more. All other steps are final.</para>
/// <para><b>A node that joins later</b> skips the steps. Its directory is empty, so it can forget nothing. The leader
/// invites it, after the list of members that names it is committed. A founder that lost its disk joins in the same
/// way, under the new id of its new directory.</para>
/// </remarks>
internal sealed class FormationProtocol
{
    private readonly FormationOptions options;
    private readonly Random random;
    private readonly PeerConnections connections;
    private readonly Outbox outbox;
    private readonly ILogWorker worker;
    private readonly FormationProblems problems;
    private readonly INetwork network;
    private readonly IFormationEvents events;
    private readonly FormationVoter[] voters;
    private StoredIdentity identity;
    private bool saving;
    private bool otherClusterWorks;

    public FormationProtocol(
        FormationOptions options,
        StoredIdentity identity,
        INetwork network,
        Random random,
        PeerConnections connections,
        Outbox outbox,
        ILogWorker worker,
        FormationProblems problems,
        IFormationEvents events
    )
    {
        this.options = options;
        this.network = network;
        this.identity = identity;
        this.random = random;
        this.connections = connections;
        this.outbox = outbox;
        this.worker = worker;
        this.problems = problems;
        this.events = events;
        voters = [.. identity.Voters.Select(static v => new FormationVoter(v.Name, v.Id))];
        Array.Sort(voters, static (a, b) => string.CompareOrdinal(a.Name, b.Name));
    }

    /// <summary>The durable identity of this voter.</summary>
    public StoredIdentity Identity => identity;

    /// <summary>The id of the cluster; 0 while the state is empty.</summary>
    public Id128 ClusterId => identity.ClusterId;

    /// <summary>The names of the voters that have not sent their state on the current connection.</summary>
    public string Missing =>
        string.Join(
            ", ",
            voters
                .Where(v => v.Id != identity.NodeId && connections.Voter(v.Id)?.Formation is null)
                .Select(static v => v.Name)
        );

    /// <summary>
    /// Whether any node has told of a cluster since the start. Then an empty directory founds no other.
    /// </summary>
    public bool KnowsCluster { get; private set; }

    /// <summary>
    /// Sends the state to another member, or to a node that may become one, unless it has it already.
    /// </summary>
    public void Introduce(PeerConnection connection)
    {
        if (!connection.IsFormationSent)
            Send(connection, "");
    }

    /// <summary>Drops the state of a voter whose connection is lost.</summary>
    public void OnDisconnected(PeerConnection connection)
    {
        connection.Formation = null;
        connection.IsFormationSent = false;
        connection.IsBound = false;
        connection.ProvenKey = default;
        connection.OwnProof = null;
        problems.Forget(connection);
    }

    /// <summary>Asks a node to join, because the committed list of members names it.</summary>
    /// <param name="connection">The connection to the node.</param>
    /// <param name="applied">The last applied entry, with the list.</param>
    public void Invite(PeerConnection connection, RaftSnapshot applied) =>
        Send(
            Describe(connection, "") with
            {
                Invitation = applied.Configuration.Data,
                AppliedIndex = applied.Index,
                AppliedTerm = applied.Term,
            },
            connection
        );

    /// <summary>Tells a node that the members are without it.</summary>
    /// <inheritdoc cref="Invite"/>
    public void TellRemoved(PeerConnection connection, RaftSnapshot applied) =>
        Send(
            Describe(connection, "") with
            {
                IsRemoved = true,
                AppliedIndex = applied.Index,
                AppliedTerm = applied.Term,
            },
            connection
        );

    /// <summary>
    /// Returns the public key of another member: that in the list of members, or else the one that it has shown while
    /// the cluster was formed. Empty if there is none.
    /// </summary>
    public ReadOnlyMemory<byte> KeyOf(ulong id) =>
        events.FindMember(id) is { PublicKey: { IsEmpty: false } listed } ? listed
        : identity.Voters.FirstOrDefault(v => v.Id == id) is { } founder ? founder.PublicKey
        : default;

    /// <summary>Handles the state of another voter.</summary>
    public void OnFrame(PeerConnection from, FormationFrame frame)
    {
        from.Formation = frame;
        KnowsCluster |= frame.State == FormationState.Formed;
        CheckKey(from, frame);
        connections.SetVoterId(from, MemberIdOf(from, frame));
        Introduce(from);
        if (frame.IsRemoved)
        {
            // It gets no answer: the peer would reply with the same news.
            Bind(from);
            if (identity is { State: FormationState.Formed, IsRemoved: false })
                events.OnRemoved(from, frame);
            return;
        }

        bool refused = problems.IsHard(from);
        string problem = Compare(from, frame, out bool mayPass);
        if (problems.Record(from, problem, mayPass) && frame.Refusal.Length == 0)
            Send(from, problem);
        else if (refused && problem.Length == 0)
            Send(from, ""); // takes back the earlier refusal; otherwise the peer would continue to refuse this node
        Bind(from);
        if (!frame.Invitation.IsEmpty)
            Join(from, frame);
        Advance();
    }

    /// <summary>Handles the status of a voter, which may be one that this node does not know.</summary>
    public void OnStatus(VoterStatusFrame frame)
    {
        KnowsCluster |= frame.Role != VoterRole.Forming;

        // One without a quorum may be a forgotten data directory. It must not stop the first start of a new cluster for
        // good.
        otherClusterWorks |= frame.HasQuorum && frame.ClusterId != identity.ClusterId;
    }

    /// <summary>Checks again which members may take part, because the list of members has changed.</summary>
    public void BindAll()
    {
        for (int i = 0; i < connections.Count; i++)
        {
            if (connections.At(i) is not { Formation: { } frame } connection)
                continue;

            // Only the list has the key of a founder whose id is not the one that this node's settings imply.
            if (connection.VoterId == 0)
                connections.SetVoterId(connection, MemberIdOf(connection, frame));
            Bind(connection);
        }
    }

    /// <summary>Records durably that the cluster has removed this member.</summary>
    public void Leave() => worker.SaveIdentity(identity = identity with { HasLists = true, IsRemoved = true });

    /// <summary>
    /// Records that the log will have a list of members, before the first one is written. See
    /// <see cref="StoredIdentity.HasLists"/>.
    /// </summary>
    public void KeepOldProgramsOut()
    {
        if (!identity.HasLists)
            worker.SaveIdentity(identity = identity with { HasLists = true });
    }

    /// <summary>Sends the new state, because it is durable.</summary>
    public void OnSaved(StoredIdentity saved)
    {
        saving = false;
        if (saved.State == FormationState.Formed && identity.State == FormationState.Formed)
            return; // no step of the formation
        identity = saved;
        if (saved.State == FormationState.Formed)
            events.OnFormed();
        for (int i = 0; i < connections.Count; i++)
        {
            if (connections.At(i) is not { IsConnected: true, IsFormationSent: true } connection)
                continue;
            Send(connection, "");
            if (connection.Formation is not { } frame)
                continue;
            problems.Record(connection, Compare(connection, frame, out bool mayPass), mayPass);
            Bind(connection);
        }

        Advance();
    }

    /// <summary>Takes the next step, if its condition is true. Reports problems that have lasted.</summary>
    public void Tick()
    {
        Advance();
        foreach (PeerConnection connection in problems.TakeLasting())
            Send(connection, problems.Of(connection));
    }

    private void Advance()
    {
        if (saving || identity.State == FormationState.Formed || identity.NodeId == 0)
            return;
        if (voters.Length == 1 && (identity.State != FormationState.Empty || (options.MayFound && !identity.OnlyJoins)))
        {
            Save(FormationState.Formed, identity.ClusterId != 0 ? identity.ClusterId : Draw());
            return;
        }

        int heard = 0;
        bool allEmpty = true,
            allPrepared = true,
            allPromised = true,
            oneFormed = false,
            oneAhead = false;
        Id128 prepared = 0;
        foreach (FormationVoter voter in voters)
        {
            if (
                voter.Id == identity.NodeId
                || connections.Voter(voter.Id) is not { Formation: { } frame } connection
                || problems.IsHard(connection)
            )
                continue;
            heard++;
            allEmpty &= frame.State == FormationState.Empty;
            allPrepared &= frame.State >= FormationState.Prepared;
            allPromised &= frame.State >= FormationState.Promised;
            oneFormed |= frame.State == FormationState.Formed;
            oneAhead |= frame.State >= FormationState.Promised;
            if (frame.State == FormationState.Prepared)
                prepared = frame.ClusterId;
        }

        bool all = heard == voters.Length - 1;
        switch (identity.State)
        {
            case FormationState.Empty or FormationState.Prepared when otherClusterWorks && !identity.OnlyJoins:
                saving = true;
                worker.SaveIdentity(identity with { State = FormationState.Empty, ClusterId = 0, OnlyJoins = true });
                break;
            case FormationState.Empty when !options.MayFound || identity.OnlyJoins || KnowsCluster:
                break;
            case FormationState.Empty when prepared != 0 && !oneAhead:
                Save(FormationState.Prepared, prepared);
                break;
            case FormationState.Empty when all && allEmpty && voters[0].Id == identity.NodeId:
                Save(FormationState.Prepared, Draw());
                break;
            case FormationState.Prepared when all && allPrepared && !oneFormed:
                Save(FormationState.Promised, identity.ClusterId);
                break;
            case FormationState.Promised when oneFormed || (all && allPromised):
                Save(FormationState.Formed, identity.ClusterId);
                break;
            default:
                break;
        }
    }

    private Id128 Draw()
    {
        Span<byte> bytes = stackalloc byte[16];
        do
        {
            random.NextBytes(bytes);
        } while (bytes.IndexOfAnyExcept((byte)0) < 0);
        return Id128.Read(bytes);
    }

    private void Save(FormationState state, Id128 clusterId)
    {
        saving = true;
        worker.SaveIdentity(WithKeys() with { State = state, ClusterId = clusterId });
    }

    /// <summary>
    /// Joins the cluster that invites this node. An empty directory has acknowledged nothing, so it can break nothing.
    /// </summary>
    private void Join(PeerConnection from, FormationFrame frame)
    {
        if (
            saving
            || identity.State != FormationState.Empty
            || frame.State != FormationState.Formed
            || options.Key is not { } key
            || IsOtherCluster(from, frame)
        )
            return;
        _ = QuorumMembers.ReadConfiguration(frame.Invitation); // the log would not open with an impossible one
        if (
            QuorumMembers.Read(frame.Invitation.Span).Find(key.Id) is not { IsVoter: false } self
            || self.Name != identity.NodeName // this directory is a copy of that member's
        )
            return;
        saving = true;
        worker.SaveIdentity(
            identity with
            {
                NodeId = key.Id,
                ClusterId = frame.ClusterId,
                State = FormationState.Formed,
                Voters = [.. frame.Voters.Select(static v => new StoredVoter(v.Name, v.Id, ""))],
                Joined = frame.Invitation,
                JoinedIndex = frame.AppliedIndex,
                JoinedTerm = frame.AppliedTerm,
                HasLists = true,
            }
        );
    }

    /// <summary>
    /// Whether most of the connected voters in this node's settings belong to another cluster than a node that invites
    /// this one. Anyone who has the cluster's secret can send an invitation, and take the name of a voter that is down.
    /// After all voters have moved, none of those in the settings may be left.
    /// </summary>
    private bool IsOtherCluster(PeerConnection from, FormationFrame frame)
    {
        int others = 0;
        for (int i = 0; i < connections.Count; i++)
        {
            if (
                connections.At(i) is { Formation: { State: FormationState.Formed } seed } connection
                && connection != from
                && Array.Exists(voters, v => v.Name == connection.Name)
            )
                others += seed.ClusterId == frame.ClusterId ? -1 : 1;
        }

        return others > 0;
    }

    /// <summary>Returns the Raft id of a peer; 0 if it is not a member.</summary>
    private ulong MemberIdOf(PeerConnection from, FormationFrame frame)
    {
        if (frame.Name != from.Name)
            return 0;
        ulong founder = Array.Find(voters, v => v.Name == frame.Name)?.Id ?? 0;
        if (frame.State != FormationState.Formed)
        {
            // A founder has the id of its name as long as its cluster is being formed. Later, an empty directory is a
            // new node, whatever its name is.
            return frame.State == FormationState.Promised || identity.State != FormationState.Formed ? founder : 0;
        }

        ulong id = frame.MemberId;
        ReadOnlySpan<byte> proven = from.ProvenKey.Span;
        ReadOnlySpan<byte> known = KeyOf(id).Span;
        bool isProven = known.IsEmpty
            ? id == founder || (!proven.IsEmpty && MemberKey.IdOf(proven) == id)
            : known.SequenceEqual(proven);

        // Two nodes have one key if the data directory of one is a copy. Only one of them may vote.
        bool isOther = events.FindMember(id) is { } member && member.Name != from.Name;
        return isProven && !isOther ? id : 0;
    }

    /// <summary>
    /// Checks once for each connection that a peer has the private key for the public key that it shows.
    /// </summary>
    private void CheckKey(PeerConnection from, FormationFrame frame)
    {
        if (
            from.ProvenKey.IsEmpty
            && !frame.PublicKey.IsEmpty
            && MemberKey.Verify(
                frame.PublicKey.Span,
                MemberProof.Of(from.Name, network.InfoOf(from.Peer).Binding.Span),
                frame.Proof.Span
            )
        )
            from.ProvenKey = frame.PublicKey;
    }

    /// <summary>
    /// Returns the identity with the keys that the other founders have shown. They are recorded only while the cluster
    /// is formed, and later in the list of members. A cluster that was formed by a version without keys has none until
    /// its first list, so that each of its voters can still go back to that version.
    /// </summary>
    private StoredIdentity WithKeys() =>
        identity with
        {
            Voters =
            [
                .. identity.Voters.Select(v =>
                    v.PublicKey.IsEmpty && connections.Voter(v.Id) is { ProvenKey: { IsEmpty: false } shown }
                        ? v with
                        {
                            PublicKey = shown,
                        }
                        : v
                ),
            ],
        };

    private void Bind(PeerConnection connection) =>
        connection.IsBound =
            identity is { State: FormationState.Formed, IsRemoved: false }
            && connection is { VoterId: not 0, Formation: { State: FormationState.Formed } frame }
            && frame.ClusterId == identity.ClusterId
            && !problems.IsHard(connection)
            && events.FindMember(connection.VoterId) is not null;

    private void Send(PeerConnection connection, string refusal) => Send(Describe(connection, refusal), connection);

    private void Send(FormationFrame frame, PeerConnection connection)
    {
        frame.Write(outbox.Head);
        connection.IsFormationSent |= outbox.TrySend(connection);
    }

    private FormationFrame Describe(PeerConnection connection, string refusal) =>
        new()
        {
            Name = identity.NodeName,
            ClusterId = identity.ClusterId,
            State = identity.State,
            Voters = voters,
            Refusal = refusal,
            MemberId = identity.State == FormationState.Formed ? identity.NodeId : 0,
            PublicKey = options.Key?.PublicKey ?? default,
            Proof = connection.OwnProof ??=
                options.Key?.Sign(MemberProof.Of(identity.NodeName, network.InfoOf(connection.Peer).Binding.Span)),
            Endpoint = options.Endpoint(),
            Zone = options.Zone,
            Level = QuorumMembers.NewestLevel,
        };

    /// <summary>
    /// Returns a sentence that says why this voter and another cannot work together; empty if they can.
    /// </summary>
    /// <param name="from">The connection to the other voter.</param>
    /// <param name="frame">Its state.</param>
    /// <param name="mayPass">Whether the problem may only come from the order of frames, and disappear.</param>
    private string Compare(PeerConnection from, FormationFrame frame, out bool mayPass)
    {
        mayPass = false;
        if (frame.Name != from.Name)
            return $"{from.Name} identifies itself as {frame.Name}.";
        bool isFormed = identity.State == FormationState.Formed;
        if (frame.ClusterId != 0 && identity.ClusterId != 0 && frame.ClusterId != identity.ClusterId)
            return isFormed && frame.State == FormationState.Formed && events.FindVoter(from.Name) is null
                ? VoterRefusals.TwoClusters(from.Name, frame.ClusterId, identity.NodeName, identity.ClusterId)
                : VoterRefusals.OtherCluster(from.Name, frame.ClusterId, identity.NodeName, identity.ClusterId);
        if (!isFormed && frame.State != FormationState.Formed && !frame.Voters.SequenceEqual(voters))
            return VoterRefusals.OtherVoters(Describe(voters), from.Name, Describe(frame.Voters));
        mayPass = true;
        if (!frame.Invitation.IsEmpty && identity.State == FormationState.Empty && IsOtherCluster(from, frame))
            return VoterRefusals.InvitedByOther(from.Name, from.Place, frame.ClusterId, identity.NodeName);
        mayPass = false;
        if (identity.State == FormationState.Empty && frame.State == FormationState.Formed)
            return frame.Refusal;
        if (isFormed && frame.State == FormationState.Formed && from.VoterId == 0)
            return VoterRefusals.OtherKey(from.Name, from.Place, identity.NodeName);
        mayPass = true;
        if (isFormed && frame.State == FormationState.Empty)
            return LostVoter(frame.Name);
        if (isFormed && frame.State == FormationState.Prepared)
            return VoterRefusals.OldCopy(from.Name);
        if (frame.State == FormationState.Formed && identity.State == FormationState.Prepared)
            return VoterRefusals.OldCopy(identity.NodeName);
        int ahead = identity.State - frame.State;
        if (ahead >= 2)
            return VoterRefusals.LostDiskWhileForming(from.Name, identity.NodeName);
        if (ahead <= -2)
            return VoterRefusals.LostDiskWhileForming(identity.NodeName, from.Name);
        mayPass = false;
        return frame.Refusal.Length > 0 ? $"{from.Name} rejects this node: {frame.Refusal}" : "";
    }

    /// <summary>
    /// Says what to do about a node with an empty directory; nothing if it has not the name of a voter, or if another
    /// directory already takes the place.
    /// </summary>
    private string LostVoter(string name) =>
        events.FindVoter(name) is null ? "" : VoterRefusals.LostDisk(name, identity.NodeName);

    private static string Describe(IReadOnlyList<FormationVoter> list) =>
        string.Join(", ", list.Select(static v => v.Name));
}

/// <summary>What the formation needs from its voter.</summary>
internal interface IFormationEvents
{
    /// <summary>The cluster is formed, or this node has joined it. The new identity is durable.</summary>
    void OnFormed();

    /// <summary>Another member says that the list of members is without this node.</summary>
    void OnRemoved(PeerConnection from, FormationFrame frame);

    /// <summary>Returns a member in any list that this voter knows; null if there is none with this id.</summary>
    QuorumMember? FindMember(ulong id);

    /// <summary>Returns the voter that a name means; null if there is none.</summary>
    QuorumMember? FindVoter(string name);
}
