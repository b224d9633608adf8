namespace Paxtor.Raft.Tests.Harness;

/// <summary>
/// The driver's part in changes of the members. Leaders take steps towards a goal, new members are invited, and removed
/// ones are told.
/// </summary>
internal sealed class SimMembers
{
    private readonly SimCluster _cluster;
    private readonly int[] _steps = new int[6];
    private ulong _lastId;

    public SimMembers(SimCluster cluster)
    {
        _cluster = cluster;
        _lastId = cluster.Nodes.Keys.Max();
        Goal = [.. cluster.Oracle.LastList.Voters];
    }

    /// <summary>The nodes that shall vote.</summary>
    public List<ulong> Goal { get; set; }

    public bool Force { get; set; }

    /// <summary>The number of proposals and transfers of a kind that were accepted.</summary>
    public int Steps(RaftMembershipAction action) => _steps[(int)action];

    /// <summary>The id of a new data directory.</summary>
    public ulong NewId() => ++_lastId;

    /// <summary>Reads the data of a list: the number of voters, then the ids of voters and learners.</summary>
    public static RaftConfiguration Read(ReadOnlyMemory<byte> data)
    {
        var ids = data.ToArray().Skip(1).Select(id => (ulong)id).ToArray();
        return new RaftConfiguration(ids[..data.Span[0]], ids[data.Span[0]..], data);
    }

    public static byte[] Write(IEnumerable<ulong> voters, IEnumerable<ulong> learners) =>
        [(byte)voters.Count(), .. voters.Concat(learners).Select(id => checked((byte)id))];

    /// <summary>What the driver of a leader does again and again.</summary>
    public RaftMembershipStep Lead(SimNode node)
    {
        TakeNeededSnapshot(node);
        var step = node.Raft.NextStep(Goal, Force);
        if (step.Action == RaftMembershipAction.AddLearner && _cluster.Oracle.WasMember(step.Member))
        {
            // It was removed meanwhile. Its name now means an empty directory, which has another id.
            Goal[Goal.IndexOf(step.Member)] = NewId();
            step = node.Raft.NextStep(Goal, Force);
        }

        if (step.Action == RaftMembershipAction.Transfer)
            Transfer(node.Raft);
        else if (step.Action is not (RaftMembershipAction.None or RaftMembershipAction.Wait))
            Propose(node, step.Action, step.Member);
        return step;
    }

    /// <summary>A new member begins with a snapshot that names it.</summary>
    public static void TakeNeededSnapshot(SimNode node)
    {
        if (node.Raft.SnapshotNeeded is > 0 and var needed && node.AppliedIndex >= needed)
            node.TakeSnapshot();
    }

    /// <summary>Proposes a change of one member, also where the leader would not take that step.</summary>
    public RaftProposeResult Propose(SimNode node, RaftMembershipAction action, ulong member)
    {
        var list = node.Raft.Configuration;
        var voters = list.Voters.ToArray().Where(id => id != member);
        var learners = list.Learners.ToArray().Where(id => id != member);
        if (action == RaftMembershipAction.Promote)
            voters = voters.Append(member);
        else if (action == RaftMembershipAction.AddLearner)
            learners = learners.Append(member);
        _cluster.Oracle.SawCommit(node.Raft);
        var result = node.Raft.TryPropose(RaftEntryKind.Configuration, Write(voters, learners), out _);
        _steps[(int)action] += result == RaftProposeResult.Accepted ? 1 : 0;
        _cluster.Trace?.Invoke($"{node.Id} {action} {member} at {node.Raft.LastIndex}: {result}");
        return result;
    }

    /// <summary>Starts a learner that never began, if the list that names it is committed.</summary>
    public bool Invite(RaftNode leader, ulong learner)
    {
        if (leader.ConfigurationIndex > leader.Commit || !leader.Configuration.IsLearner(learner))
            return false;
        if (_cluster.Nodes.ContainsKey(learner) || _cluster.Gone.Contains(learner))
            return false;
        leader.Log.TryTermAt(leader.ConfigurationIndex, out var term);
        _cluster.Join(learner, leader.Configuration, (term, leader.ConfigurationIndex));
        return true;
    }

    /// <summary>
    /// A node hears from a member that it was removed. It believes that only if the list without it is committed, and
    /// newer than its log and than the list with which it was invited. Then it ends.
    /// </summary>
    public bool Tell(SimNode node, SimNode by)
    {
        var (log, teller) = (node.Raft.Log, by.Raft);
        _cluster.Oracle.SawCommit(teller);
        var isCommitted = teller.ConfigurationIndex <= teller.Commit;
        if (!isCommitted || teller.Configuration.IsMember(node.Id) || !node.Knows(by.Id))
            return false;
        var list = (_cluster.Oracle.CommittedTerm(teller.ConfigurationIndex), teller.ConfigurationIndex);
        if (list.CompareTo((log.LastTerm, log.LastIndex)) <= 0 || list.CompareTo(node.Invitation) <= 0)
            return false;
        Assert.False(_cluster.Oracle.LastList.IsMember(node.Id), $"Member {node.Id} was sent away.");
        _cluster.Lose(node.Id);
        return true;
    }

    /// <summary>
    /// The leader takes steps until the goal is reached. Each new member starts when it may.
    /// </summary>
    public void Reach(IEnumerable<ulong> goal, int ticks)
    {
        Goal = [.. goal];
        RaftMembershipStep step = default;
        for (; ticks > 0; ticks--)
        {
            _cluster.TickAll();
            if (_cluster.Leader is not { } leader)
                continue;
            step = Lead(leader);
            if (step.Action == RaftMembershipAction.None)
                return;
            foreach (var learner in leader.Raft.Configuration.Learners.ToArray())
                Invite(leader.Raft, learner);
        }

        var list = _cluster.Leader?.Raft.Configuration;
        Assert.Fail($"The goal {string.Join(',', Goal)} is not reached: {list}, next step {step}.");
    }

    private void Transfer(RaftNode leader)
    {
        var target = Goal.FirstOrDefault(id => leader.GetProgress(id) is { Active: true, IsLearner: false });
        _steps[(int)RaftMembershipAction.Transfer] += leader.TransferLeadership(target) ? 1 : 0;
    }
}
