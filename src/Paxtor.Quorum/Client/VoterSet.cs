using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Client;

/// <summary>
/// Chooses the voter for each request, and knows whether any voter reaches a quorum. It prefers the leader. Any other
/// voter with a quorum forwards requests, so a client can work without a connection to the leader.
/// </summary>
/// <remarks>
/// The voters of a cluster change. Each voter tells the committed list, and the latest one counts. The settings only
/// say where to look for a voter. Without a quorum, this client also tries the voters that any node has told of.
/// </remarks>
internal sealed class VoterSet
{
    private readonly EventLoop loop;
    private readonly INetwork network;
    private readonly ILocalVoter? local;
    private readonly VoterDialer dialer;
    private readonly ClusterChoice choice;
    private readonly IReadOnlyList<VoterAddress> seeds;
    private readonly long silenceTicks;
    private readonly long leftBehindTicks;

    /// <summary>
    /// The voters of the list in its order. Then come other nodes that are connected, or where a voter may be found.
    /// </summary>
    private VoterLink[] voters;

    /// <summary>The voters by peer id; null for other peers.</summary>
    private VoterLink?[] byPeer = new VoterLink?[8];

    /// <summary>The latest list of voters; that of the settings until a voter has told another.</summary>
    private IReadOnlyList<VoterAddress> list;

    /// <summary>The log entry with <see cref="list"/>; 0 for the founders.</summary>
    private ulong listIndex;

    /// <summary>The cluster of the node that has told <see cref="list"/>; 0 if it has none.</summary>
    private Id128 listCluster;

    /// <summary>Whether the connections may differ from those that are needed.</summary>
    private bool isStale = true;

    /// <summary>Whether it looks for a quorum, also at nodes that are not in the list.</summary>
    private bool searches;

    /// <summary>The voter to use when the leader cannot be reached. It changes only when it has no quorum.</summary>
    private int fallback;

    private bool flushNeeded;

    /// <summary>The latest term for which a voter has reported a quorum.</summary>
    private ulong latestTerm;

    /// <summary>The timestamp of that report.</summary>
    private long latestTermSince;

    public VoterSet(
        EventLoop loop,
        INetwork network,
        IReadOnlyList<VoterAddress> seeds,
        ILocalVoter? local,
        ILogger? logger
    )
    {
        this.loop = loop;
        this.network = network;
        this.local = local;
        dialer = new VoterDialer(network, seeds, logger);
        choice = new ClusterChoice(seeds, loop.Time, logger);
        this.seeds = list = seeds;
        silenceTicks = loop.Time.ToTimestamp(loop.Timeouts.VoterSilence);
        leftBehindTicks = loop.Time.ToTimestamp(QuorumVoterOptions.LeftBehindAfter);
        Local = local is null ? null : new VoterLink(network.LocalName, peer: null);
        voters = Local is null ? [] : [Local];
        Refresh(loop.Time.GetTimestamp());
        fallback = loop.Random.Next(voters.Length);
        loop.AtEndOfTurn(Flush);
    }

    /// <summary>The voters, and other nodes that may know where they are.</summary>
    public ReadOnlySpan<VoterLink> All => voters;

    /// <summary>The member of this node; null if it is only a client. It need not vote.</summary>
    public VoterLink? Local { get; }

    /// <summary>The cluster that this client follows.</summary>
    public ClusterChoice Choice => choice;

    /// <summary>Returns the voter with a peer id; null if the peer is not a voter.</summary>
    public VoterLink? Of(PeerId peer) => peer.Index < byPeer.Length ? byPeer[peer.Index] : null;

    /// <summary>
    /// Returns two other voters with their addresses, for crash notices. Connected ones come first, then the order is
    /// by name.
    /// </summary>
    public (string Name, string Endpoint)[] ChooseTwo() =>
        [
            .. voters
                .Where(static v => v is { IsListed: true, IsLocal: false, IsForeign: false })
                .OrderBy(static v => !v.IsConnected)
                .ThenBy(static v => v.Name, StringComparer.Ordinal)
                .Take(2)
                .Select(v => (v.Name, dialer.AddressesOf(v.Name, v.Endpoint))),
        ];

    /// <summary>Whether this client keeps a connection to a node.</summary>
    public bool Keeps(string name) => Array.Exists(voters, v => v.IsWanted && v.Name == name);

    /// <summary>Handles a new connection to a voter.</summary>
    public void OnConnected(VoterLink voter) => voter.OnConnected(network.InfoOf(voter.Peer!.Value));

    /// <summary>Handles the status of a voter.</summary>
    /// <returns>False if this status shows for the first time that the voter belongs to another cluster.</returns>
    /// <remarks>
    /// Voters that lost their data and formed a new cluster count revisions from the start. Watches and fencing tokens
    /// of this node would break with them. So this node never uses such a voter; it must be restarted.
    /// </remarks>
    public bool OnStatus(VoterLink voter, VoterStatusFrame status, long now)
    {
        voter.OnStatus(status, now);
        isStale |= status.Voters is not null;
        choice.Hear(voter.Name, status);
        Decide(now);
        if (choice.ClusterId == 0 || status.ClusterId == 0 || voter.IsForeign)
            return true;
        voter.IsForeign = status.ClusterId != choice.ClusterId;
        Learn(voter, now);
        return !voter.IsForeign;
    }

    /// <summary>
    /// Handles the status of a node that this client does not use, but that has found this node. Without a quorum, its
    /// list counts: all voters that this client knew may have been replaced.
    /// </summary>
    /// <returns>Whether the list is a new one.</returns>
    public bool OnStranger(PeerId peer, VoterStatusFrame status, long now)
    {
        if (
            network.InfoOf(peer).Access.Role != AccessRole.Operator
            || status.Voters is not { Count: > 0 } told
            || status.MembersIndex <= listIndex
            || (choice.ClusterId != 0 && status.ClusterId != choice.ClusterId)
            || HasQuorum(now)
        )
            return false;
        SetList(told, status);
        return true;
    }

    /// <summary>Handles the loss of a connection. The calls and watches of the voter have left it.</summary>
    public void OnDisconnected(VoterLink voter)
    {
        voter.OnDisconnected();
        isStale = true;
    }

    /// <summary>
    /// Opens the connections that are needed: to the voters of the latest list, and to all nodes where a voter may be
    /// found while there is no quorum, or the choice of the cluster is not settled. A connection that is no longer
    /// needed is not closed, because its calls may still be answered. Once it is lost, it is not opened again.
    /// </summary>
    public void Refresh(long now)
    {
        Decide(now);
        bool mustSearch = !HasQuorum(now) || !choice.IsSettled;
        if (!isStale && searches == mustSearch)
            return;
        (isStale, searches) = (false, mustSearch);
        List<VoterLink> next = new(voters.Length);
        foreach (VoterAddress voter in list)
            Add(next, voter, isListed: true);
        if (searches)
        {
            foreach (VoterAddress seed in seeds)
                Add(next, seed, isListed: false);
            foreach (VoterLink voter in voters)
            {
                foreach (VoterAddress told in voter.IsForeign ? [] : voter.Told)
                    Add(next, told, isListed: false);
            }
        }

        foreach (VoterLink voter in voters)
        {
            if (next.Contains(voter))
                continue;
            (voter.IsWanted, voter.IsListed) = (false, false);
            if (voter.IsConnected)
                next.Add(voter);
            else
                Forget(voter);
        }

        voters = [.. next];
    }

    /// <summary>The highest revision that a voter has reported.</summary>
    public long KnownRevision
    {
        get
        {
            long highest = 0;
            foreach (VoterLink voter in voters)
                highest = Math.Max(highest, voter.Status.AppliedRevision);
            return highest;
        }
    }

    /// <summary>
    /// Returns the leader, as reported by the voter with a quorum that has the highest term. Empty if no voter has a
    /// quorum.
    /// </summary>
    public string LeaderName(long now)
    {
        VoterLink? best = null;
        foreach (VoterLink voter in voters)
        {
            if (
                HasQuorum(voter, now)
                && !string.IsNullOrEmpty(voter.Status.Leader)
                && (best is null || voter.Status.Term > best.Status.Term)
            )
                best = voter;
        }

        return best?.Status.Leader ?? "";
    }

    /// <summary>Whether any voter reaches a quorum, as far as this node knows.</summary>
    public bool HasQuorum(long now)
    {
        foreach (VoterLink voter in voters)
        {
            if (HasQuorum(voter, now))
                return true;
        }

        return false;
    }

    /// <summary>Whether a voter reaches a quorum of the chosen cluster, as far as this node knows.</summary>
    public bool HasQuorum(VoterLink voter, long now) =>
        voter.HasQuorum(now, silenceTicks) && !choice.Refuses(voter.Status.ClusterId);

    /// <summary>
    /// Whether a voter has missed an election: others have followed the next leader for a while, and it still reports
    /// the term before. So it hangs, or is cut off. A voter that runs reports a new term at once.
    /// </summary>
    public bool IsLeftBehind(VoterLink voter, long now) =>
        voter is { IsForeign: false, Status.HasQuorum: true }
        && voter.Status.Term < latestTerm
        && now - latestTermSince >= leftBehindTicks;

    /// <summary>Whether full disks leave no majority of the connected voters with room in their logs.</summary>
    public bool LacksDiskSpace() =>
        voters.Any(static v => v is { IsListed: true, IsConnected: true, Status.IsLogNearlyFull: true })
        && voters.Count(static v => v is { IsListed: true, IsConnected: true, Status.IsLogNearlyFull: false })
            <= list.Count / 2;

    /// <summary>Returns the voter to use now, or null.</summary>
    public VoterLink? Choose(long now)
    {
        VoterLink? leader = null;
        foreach (VoterLink voter in voters)
        {
            if (
                voter.Status.Role == VoterRole.Leader
                && IsUsable(voter, now)
                && (leader is null || voter.Status.Term > leader.Status.Term)
            )
                leader = voter;
        }

        if (leader is not null)
            return leader;
        if (Local is { } own && IsUsable(own, now))
            return own;
        for (int i = 0; i < voters.Length; i++)
        {
            int index = (fallback + i) % voters.Length;
            if (!IsUsable(voters[index], now))
                continue;
            fallback = index;
            return voters[index];
        }

        return null;
    }

    /// <summary>Returns the timestamp at which the first pause of a voter ends; null if none pauses.</summary>
    public long? PauseEnd(long now)
    {
        long? end = null;
        foreach (VoterLink voter in voters)
        {
            if (HasQuorum(voter, now) && voter.PausedUntil > now && (end is null || voter.PausedUntil < end))
                end = voter.PausedUntil;
        }

        return end;
    }

    /// <summary>
    /// Returns the timestamp at which the quorum counts as lost unless a voter reports; null if it is lost.
    /// </summary>
    public long? QuorumEnd(long now)
    {
        long? end = null;
        foreach (VoterLink voter in voters)
        {
            if (HasQuorum(voter, now) && (end is null || voter.HeardAt + silenceTicks < end))
                end = voter.HeardAt + silenceTicks;
        }

        return end;
    }

    /// <summary>Pauses a voter that has refused a request. Refusals during its pause count as one.</summary>
    public void Pause(VoterLink voter, long now, TimeSpan pause)
    {
        if (voter.PausedUntil > now)
            return;
        voter.PausedUntil = now + loop.Time.ToTimestamp(PauseAfter(voter.Refusals++, pause));
    }

    /// <summary>Returns the pause after a refusal that follows a number of earlier ones.</summary>
    public static TimeSpan PauseAfter(int earlier, TimeSpan first) => new Backoff(first, first * 10).Delay(earlier);

    /// <summary>Queues a frame. It is sent at the end of the turn.</summary>
    /// <returns>False if it will not be sent.</returns>
    public bool TrySend(VoterLink voter, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default)
    {
        if (voter.Peer is not { } peer)
        {
            local!.SendFromClient(head, body);
            return true;
        }

        if (!network.TrySend(peer, head, body))
            return false;
        flushNeeded = true;
        return true;
    }

    /// <summary>Chooses the cluster if that is possible now, and then takes over what its voters have said.</summary>
    private void Decide(long now)
    {
        bool hadChosen = choice.ClusterId != 0;
        choice.Decide(voters, now);
        if (hadChosen || choice.ClusterId == 0)
            return;
        if (listCluster != 0 && listCluster != choice.ClusterId)
            (list, listIndex, isStale) = (seeds, 0, true);
        foreach (VoterLink voter in voters)
            Learn(voter, now);
    }

    /// <summary>Takes over the term and the list of voters from a voter, if it is of the chosen cluster.</summary>
    private void Learn(VoterLink voter, long now)
    {
        VoterStatusFrame status = voter.Status;
        if (status.ClusterId != choice.ClusterId)
            return;
        if (status.HasQuorum && status.Term > latestTerm)
            (latestTerm, latestTermSince) = (status.Term, now);
        if (status.MembersIndex > listIndex && voter.Told.Count > 0)
            SetList(voter.Told, status);
    }

    private void SetList(IReadOnlyList<VoterAddress> told, in VoterStatusFrame status)
    {
        (list, listIndex, listCluster, isStale) = (told, status.MembersIndex, status.ClusterId, true);

        // A voter of another cluster would pass the list on as that of its own.
        Id128 own = Local?.Status.ClusterId ?? 0;
        if (own == 0 || own == status.ClusterId)
            local?.OnVoters(listIndex, list);
    }

    private bool IsUsable(VoterLink voter, long now) => HasQuorum(voter, now) && voter.PausedUntil <= now;

    private void Add(List<VoterLink> next, VoterAddress voter, bool isListed)
    {
        if (next.Exists(v => v.Name == voter.Name) || Open(voter) is not { } link)
            return;
        (link.IsWanted, link.IsListed, link.Endpoint) = (true, isListed, voter.Endpoint);
        next.Add(link);
    }

    /// <summary>Keeps a connection to a voter. Returns null if it cannot be dialed.</summary>
    private VoterLink? Open(VoterAddress voter)
    {
        if (voter.Name == network.LocalName)
            return Local;
        if (dialer.TryOpen(voter.Name, voter.Endpoint) is not { } peer)
            return null;

        // The number may be new, if other code has closed the connection.
        if (Of(peer) is { } known && known.Name == voter.Name)
            return known;
        if (peer.Index >= byPeer.Length)
            Array.Resize(ref byPeer, Math.Max(peer.Index + 1, byPeer.Length * 2));
        VoterLink made = new(voter.Name, peer);
        byPeer[peer.Index] = made;
        if (network.IsConnected(peer))
            made.OnConnected(network.InfoOf(peer));
        return made;
    }

    /// <summary>Stops to dial a node, unless the voter of this node needs it.</summary>
    private void Forget(VoterLink voter)
    {
        if (voter.Peer is not { } peer || Of(peer) != voter)
            return;
        byPeer[peer.Index] = null;
        if (network.NameOf(peer) == voter.Name && (local is null || !local.Keeps(voter.Name)))
            network.Close(peer);
    }

    private void Flush()
    {
        if (!flushNeeded)
            return;
        flushNeeded = false;
        network.Flush();
    }
}

/// <summary>The voter of this node, as its client uses it.</summary>
internal interface ILocalVoter
{
    /// <summary>See <see cref="QuorumVoter.AttachClient"/>.</summary>
    void AttachClient(ILocalClient client);

    /// <summary>See <see cref="QuorumVoter.SendFromClient"/>.</summary>
    void SendFromClient(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default);

    /// <summary>See <see cref="QuorumVoter.OnVoters"/>.</summary>
    void OnVoters(ulong index, IReadOnlyList<VoterAddress> voters);

    /// <summary>See <see cref="QuorumVoter.Keeps"/>.</summary>
    bool Keeps(string name);
}

/// <summary>Makes a <see cref="QuorumVoter"/> an <see cref="ILocalVoter"/>.</summary>
internal sealed class LocalVoter(QuorumVoter voter) : ILocalVoter
{
    public void AttachClient(ILocalClient client) => voter.AttachClient(client);

    public void SendFromClient(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default) =>
        voter.SendFromClient(head, body);

    public void OnVoters(ulong index, IReadOnlyList<VoterAddress> voters) => voter.OnVoters(index, voters);

    public bool Keeps(string name) => voter.Keeps(name);
}
