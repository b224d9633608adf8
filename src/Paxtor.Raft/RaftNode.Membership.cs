using static Paxtor.Raft.RaftInvariantException;

namespace Paxtor.Raft;

// Changes of the members, one voter at a time (thesis 4.1, 4.2). Any two majorities of neighbouring configurations have
// a voter in common, so there is one way to count. The rules, each with the case that breaks without it:
//
//  1. A leader changes nothing before an entry of its own term and the last configuration are committed. Voters 1 to 4;
//     leader 1 adds 5, on 1 and 5 only. Leader 2 removes 1, committed by 2 and 3. Then 1 wins with 1, 4 and 5, and
//     overwrites it. With the rule, 4 has an entry of leader 2, and refuses 1.
//  2. A leader never removes itself: its successor does. Of two voters, the leader commits its own removal and ends.
//     The other one never hears that it is committed, and waits for a dead node.
//  3. The entry that removes a member is never sent to it. A removes C; the entry reaches only C; A dies. C sees itself
//     removed and does not campaign, and refuses B, whose log is shorter. So no node leads.
//  4. A new member begins with a snapshot that names it, and as a learner gets only committed entries. A promotes the
//     learner D, on A only. B leads the next term; its first entry reaches only D; B dies. D does not know that it
//     votes, and refuses A, whose log is older. So no node leads.
//  5. A voter comes or goes only when all voters that stay have the last configuration on disk. A, B and C, and C is
//     away. B gives way to D, then A dies. C and D are a majority, but C has never heard of D.
internal sealed partial class RaftNode
{
    /// <summary>What was committed at the last sample, and one or two election timeouts ago.</summary>
    private ulong committedSample,
        committedBefore;
    private long nextSampleTick;

    /// <summary>
    /// On a leader: the index that the driver's next snapshot must contain, because a new member begins with it. 0 if
    /// <see cref="Snapshot"/> will do.
    /// </summary>
    public ulong SnapshotNeeded
    {
        get => Role == RaftRole.Leader && field > Snapshot.Index ? field : 0;
        private set;
    }

    /// <summary>Whether this node leads, and may propose a configuration.</summary>
    public bool CanChangeConfiguration =>
        OwnTermCommitted && TransferTarget == 0 && configurations.LatestIndex <= Commit;

    /// <summary>
    /// Returns the latest configuration in this node's log in which another node is a member; null if there is none.
    /// Only such nodes send it messages.
    /// </summary>
    public RaftConfiguration? FindConfigurationWith(ulong id) => configurations.LatestWith(id);

    /// <summary>
    /// Returns the next step of this leader towards a set of voters: first all of them join as learners, one after the
    /// other; then voters change one by one, dead ones first and this node last.
    /// </summary>
    /// <param name="goal">The nodes that shall vote. There must be one.</param>
    /// <param name="force">
    /// Whether a majority of the next voters is enough for a step. Otherwise all that stay must be heard.
    /// </param>
    public RaftMembershipStep NextStep(IReadOnlyCollection<ulong> goal, bool force = false)
    {
        if (goal.Count == 0)
            throw new ArgumentException("A group needs a voter.", nameof(goal));
        if (!CanChangeConfiguration)
            return new RaftMembershipStep(RaftMembershipAction.Wait, 0);
        RaftConfiguration current = Configuration;
        foreach (ulong learner in current.Learners)
        {
            if (!goal.Contains(learner))
                return new RaftMembershipStep(RaftMembershipAction.Remove, learner);
        }

        foreach (ulong learner in current.Learners)
        {
            if (!IsCaughtUp(FindFollower(learner)!))
                return new RaftMembershipStep(RaftMembershipAction.Wait, learner);
        }

        foreach (ulong wanted in goal)
        {
            if (!current.IsMember(wanted))
                return new RaftMembershipStep(RaftMembershipAction.AddLearner, wanted);
        }

        ulong silent = 0,
            living = 0;
        foreach (FollowerProgress follower in followers)
        {
            if (follower.IsLearner || goal.Contains(follower.Id))
                continue;
            if (IsActive(follower))
                living = living == 0 ? follower.Id : living;
            else
                silent = silent == 0 ? follower.Id : silent;
        }

        if (silent != 0)
            return WhenReady(RaftMembershipAction.Remove, silent, goal, force);
        if (current.Learners.Length > 0 && current.Voters.Length <= goal.Count)
            return WhenReady(RaftMembershipAction.Promote, current.Learners[0], goal, force);
        if (living != 0)
            return WhenReady(RaftMembershipAction.Remove, living, goal, force);
        return goal.Contains(Id)
            ? new RaftMembershipStep(RaftMembershipAction.None, 0)
            : new RaftMembershipStep(RaftMembershipAction.Transfer, 0);
    }

    /// <summary>Returns a change of one voter if the voters of the next configuration are ready for it.</summary>
    private RaftMembershipStep WhenReady(
        RaftMembershipAction action,
        ulong member,
        IReadOnlyCollection<ulong> goal,
        bool force
    )
    {
        int voters = Configuration.Voters.Length + (action == RaftMembershipAction.Promote ? 1 : -1);
        int ready = persist.DurableIndex >= configurations.LatestIndex ? 1 : 0;
        ulong missing = ready == 1 ? 0 : Id;
        foreach (FollowerProgress follower in followers)
        {
            bool votesNext = follower.Id == member ? action == RaftMembershipAction.Promote : !follower.IsLearner;
            if (!votesNext)
                continue;
            if (IsActive(follower) && follower.Match >= configurations.LatestIndex)
                ready++;
            else if (missing == 0 && (IsActive(follower) || goal.Contains(follower.Id)))
                missing = follower.Id; // a silent voter that also goes may miss it
        }

        bool isMajority = ready >= (voters / 2) + 1;
        return isMajority && (missing == 0 || force)
            ? new RaftMembershipStep(action, member)
            : new RaftMembershipStep(RaftMembershipAction.Wait, missing);
    }

    /// <summary>
    /// Whether a learner has had, for an election timeout, all that was committed an election timeout before. Between
    /// continents, a shorter time would be less than a round trip.
    /// </summary>
    private bool IsCaughtUp(FollowerProgress follower) =>
        IsActive(follower) && now - follower.BehindTick >= options.ElectionTicks;

    /// <summary>Checks at each heartbeat whether the learners keep up.</summary>
    private void WatchLearners()
    {
        if (now >= nextSampleTick)
            (committedBefore, committedSample, nextSampleTick) = (committedSample, Commit, now + options.ElectionTicks);
        foreach (FollowerProgress follower in followers)
        {
            if (follower.IsLearner && (follower.Match < committedBefore || follower.Match < follower.JoinedAt))
                follower.BehindTick = now;
        }
    }

    private RaftConfiguration ReadNextConfiguration(ReadOnlyMemory<byte> data)
    {
        RaftConfiguration next = options.ReadConfiguration(data);
        string? objection = next.IsVoter(Id)
            ? ConfigurationHistory.FindObjection(Configuration, next)
            : "The leader would leave.";
        return objection is null ? next : throw new ArgumentException(objection, nameof(data));
    }

    /// <summary>Counts by a new configuration from now on. The progress of members that stay is kept.</summary>
    private void ChangeMembers(ulong index, RaftConfiguration next)
    {
        configurations.Add(index, next);
        FollowerProgress[] before = followers;
        followers = MakeFollowers();
        for (int i = 0; i < followers.Length; i++)
        {
            if (Array.Find(before, each => each.Id == followers[i].Id) is { } known)
            {
                known.IsLearner = followers[i].IsLearner;
                followers[i] = known;
                continue;
            }

            // It is not heard yet. So nothing is sent to it before it answers a heartbeat.
            followers[i].StartProbing(0, now);
            followers[i].LastHeardTick = now - options.ElectionTicks;
        }

        // With fewer voters, entries and reads may have their majority already, and no answer may come any more.
        CommitByMajority();
        ConfirmReads();
    }

    /// <summary>The last entry that a follower may get.</summary>
    private ulong LastFor(FollowerProgress follower) => follower.IsLearner ? Commit : log.LastIndex;
}

/// <summary>The kinds of step towards a set of voters.</summary>
internal enum RaftMembershipAction
{
    /// <summary>The voters are those of the goal.</summary>
    None,

    /// <summary>Nothing can be done before a member has caught up or is heard, or a change is committed.</summary>
    Wait,

    /// <summary>Propose a configuration with a new learner.</summary>
    AddLearner,

    /// <summary>Propose a configuration in which a learner votes.</summary>
    Promote,

    /// <summary>Propose a configuration without a member.</summary>
    Remove,

    /// <summary>Transfer the leadership to a voter that stays. It then removes this node.</summary>
    Transfer,
}

/// <summary>A step towards a set of voters.</summary>
/// <param name="Action">The kind of step.</param>
/// <param name="Member">
/// The member that it concerns, or that it waits for; 0 if it waits for the commit of the last change.
/// </param>
internal readonly record struct RaftMembershipStep(RaftMembershipAction Action, ulong Member);
