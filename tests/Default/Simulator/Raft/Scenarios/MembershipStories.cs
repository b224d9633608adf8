using Paxtor.Raft.Tests.Harness;
using static Paxtor.Raft.RaftMembershipAction;

namespace Paxtor.Raft.Tests.Scenarios;

/// <summary>How groups were lost when their members changed, and how this one lives on.</summary>
public sealed class MembershipStories
{
    [Fact]
    public void Two_leaders_change_the_members_and_only_one_change_can_commit()
    {
        // Without rule 1, voters 2 and 3 commit the removal of 1. Then 1 wins with 4 and 5, and overwrites it.
        var story = new Story(voters: 4);
        story.Elect(1);
        story.Join(1, 5);
        CutOff(story, [1, 5], [2, 3, 4]);
        story.Change(1, Promote, 5);
        story.Settle();
        Assert.True(story[5].Configuration.IsVoter(5));

        LoseLeader(story, 2, 3, 4);
        story.TimeOut(2);
        while (story[2].Role != RaftRole.Leader)
        {
            story.Turn(2, 3, 4);
            foreach (var id in (ulong[])[2, 3, 4])
                story.FinishWrites(id);
            story.Deliver(_ => true);
        }

        Assert.Equal(RaftProposeResult.ConfigurationPending, story.Members.Propose(story.Cluster[2], Remove, 1));
        story.Settle();
        story.Change(2, Remove, 1);
        CutOff(story, [2, 3], [4]);
        story.Settle();
        Assert.Equal(story[2].LastIndex, story[2].Commit);

        story.Heal();
        CutOff(story, [1, 4, 5], [2, 3]);
        story.Pass(5 * Story.ElectionTimeout);
        Assert.DoesNotContain((ulong[])[1, 4, 5], id => story[id].Role == RaftRole.Leader);
    }

    [Fact]
    public void A_removed_voter_never_has_the_newest_log()
    {
        // Without rule 3, the entry that removes 3 reaches only 3, and 1 dies. Then 3 does not campaign, and refuses 2.
        var story = new Story();
        story.Elect(1);
        story.Change(1, Remove, 3);
        story.Turn(1);
        Assert.DoesNotContain(story.Network, message => message.To == 3);
        story.Lose(_ => true);
        story.Crash(1);
        story.Pass(5 * Story.ElectionTimeout);
        Assert.Contains((ulong[])[2, 3], id => story[id].Role == RaftRole.Leader);
    }

    [Fact]
    public void Of_two_voters_the_leader_leaves_though_each_kind_of_message_is_lost_once()
    {
        var story = new Story(voters: 2);
        story.Elect(1);
        Assert.Throws<ArgumentException>(() => story.Members.Propose(story.Cluster[1], Remove, 1));
        var lost = new HashSet<(RaftMessageType, ulong)>();
        story.Cluster.Loses = message => lost.Add((message.Type, message.From));
        story.Members.Reach([2], ticks: 20 * Story.ElectionTimeout);
        Assert.Equal((RaftRole.Leader, story[2].LastIndex), (story[2].Role, story[2].Commit));
        Assert.True(lost.Count > 5);

        // 2 needs nobody now. 1 does not know that yet, and asks in vain.
        story.Pass(5 * Story.ElectionTimeout);
        Assert.Equal(RaftRole.Leader, story[2].Role);
        Assert.True(story.Members.Tell(story.Cluster[1], by: story.Cluster[2]));
        story.Propose(2, "alone");
        story.Settle();
        story.Applied(2, "alone");
    }

    [Fact]
    public void A_voter_that_takes_itself_for_a_learner_gives_its_vote()
    {
        var story = new Story(voters: 2);
        story.Elect(1);
        story.Join(1, 3);
        CutOff(story, [1, 2], [3]);
        story.Change(1, Promote, 3);
        story.Settle();
        Assert.Equal(story[1].LastIndex, story[1].Commit);
        story.Crash(1);
        story.Heal();
        Assert.False(story[3].Configuration.IsVoter(3));
        story.Pass(5 * Story.ElectionTimeout);
        Assert.Equal(RaftRole.Leader, story[2].Role);
        Assert.True(story[3].Configuration.IsVoter(3));
    }

    [Fact]
    public void With_fewer_voters_entries_and_reads_need_no_further_answer()
    {
        var story = new Story(voters: 2);
        story.Elect(1);
        story.Isolate(2);
        story.Propose(1, "a");
        var read = story.Read(1);
        story.Settle();
        var last = story[1].LastIndex;
        Assert.Equal((last - 1, null), (story[1].Commit, story.Outcome(1, read)));
        story.Change(1, Remove, 2);
        Assert.Equal(last, story[1].Commit);
        story.Turn(1);
        Assert.True(story.Outcome(1, read));
        story.Applied(1, "a");
    }

    [Fact]
    public void The_longest_log_in_the_lowest_term_wins_since_it_is_told_the_term()
    {
        // Each of the two refuses the other's pre-votes: for its short log, and for its low term.
        var story = new Story();
        story.Past(1, term: 1, vote: 1, 1, 1, 1);
        story.Past(2, term: 4, vote: 2, 1, 1);
        story.Crash(3);
        story.Pass(10 * Story.ElectionTimeout);
        Assert.Equal(RaftRole.Leader, story[1].Role);
    }

    [Fact]
    public void A_learner_begins_with_a_snapshot_that_names_it()
    {
        var story = new Story();
        story.Elect(1);
        story.Propose(1, "a");
        story.Settle();
        story.Cluster[1].TakeSnapshot();
        story.Change(1, AddLearner, 4);
        story.Settle();
        Assert.True(story.Members.Invite(story[1], 4));
        story.Pass(5);
        Assert.Equal(0UL, story[4].LastIndex);
        Assert.Equal(story[1].ConfigurationIndex, story[1].SnapshotNeeded);

        Assert.True(story.Cluster[1].TakeSnapshot());
        Assert.Equal(0UL, story[1].SnapshotNeeded);
        story.Pass(5);
        Assert.True(story[4].Snapshot.Configuration.IsLearner(4));
        Assert.Equal(story[1].LastIndex, story[4].LastIndex);
    }

    [Fact]
    public void A_learner_never_has_the_newest_log()
    {
        // Without rule 4, the first entry of leader 2 reaches only 4, and 2 dies. 1 needs the vote of 4 and does not
        // get it, 3 needs that of 1, and 4 does not know that it votes.
        var story = new Story();
        story.Elect(1);
        story.Join(1, 4);
        story.Isolate(1);
        story.Change(1, Promote, 4);
        story.Settle();
        LoseLeader(story, 2, 3, 4);
        story.Cluster.Loses = message => message is { Type: RaftMessageType.Append, To: 3 };
        story.Elect(2);
        story.Pass(3);
        Assert.True(story[4].LastIndex < story[2].LastIndex);
        story.Crash(2);
        story.Heal();
        story.Cluster.Loses = _ => false;
        story.Pass(10 * Story.ElectionTimeout);
        Assert.NotNull(story.Cluster.Leader);
    }

    [Fact]
    public void No_voter_changes_while_one_that_stays_is_away()
    {
        // Without rule 5, 2 gives way to 4 while 3 is away, and 1 dies. 3 and 4 are a majority, but 3 has never heard
        // of 4.
        var story = new Story();
        story.Elect(1);
        story.Join(1, 4);
        story.Isolate(3);
        story.Pass(2 * Story.ElectionTimeout);
        ulong[] goal = [1, 3, 4];
        Assert.Equal(new RaftMembershipStep(RaftMembershipAction.Wait, 3), story[1].NextStep(goal));
        Assert.Equal(new RaftMembershipStep(Promote, 4), story[1].NextStep(goal, force: true));
        story.Heal();
        story.Members.Reach(goal, ticks: 10 * Story.ElectionTimeout);
        story.Crash(1);
        story.Pass(5 * Story.ElectionTimeout);
        Assert.Contains((ulong[])[3, 4], id => story[id].Role == RaftRole.Leader);
    }

    [Fact]
    public void All_voters_move_to_new_machines_while_the_old_ones_live()
    {
        var story = new Story();
        story.Elect(1);
        story.Propose(1, "a");
        story.Members.Reach([4, 5, 6], ticks: 50 * Story.ElectionTimeout);
        story.Pass(5);
        foreach (var id in (ulong[])[1, 2, 3])
        {
            var leader = story.Cluster.Leader!;
            Assert.True(story.Members.Tell(story.Cluster[id], by: leader));
        }

        story.Propose(story.Cluster.Leader!.Id, "b");
        story.Settle();
        Assert.Equal(3, story.Cluster.Nodes.Count);
        Assert.All(story.Cluster.Nodes.Values, node => Assert.Equal("b", node.Applied[^1]));
    }

    private static void CutOff(Story story, ulong[] some, ulong[] others)
    {
        foreach (var one in some)
        {
            foreach (var other in others)
                story.CutBetween(one, other);
        }
    }

    private static void LoseLeader(Story story, params ulong[] ids)
    {
        foreach (var id in ids)
            story[id].LeaderUnreachable();
    }
}
