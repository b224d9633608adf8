using Paxtor.Raft.Tests.Harness;

namespace Paxtor.Raft.Tests.Fuzz;

// The members change while all else goes wrong.
internal sealed partial class RaftFuzz
{
    /// <summary>The time in which a healthy group must reach a goal.</summary>
    private const int GoalTicks = 1_000;

    private readonly SimMembers? _members;

    /// <summary>
    /// Whether the driver also proposes changes that no leader would propose by itself. The promises hold all the same.
    /// But such a change can need a member that is not there.
    /// </summary>
    private readonly bool _reckless;
    private readonly bool _forces;

    public SimMembers? Members => _members;

    /// <summary>The disks that were lost.</summary>
    public int Wipes { get; private set; }

    /// <summary>The members that heard of their removal.</summary>
    public int Told { get; private set; }

    /// <summary>The snapshots that were sent to learners.</summary>
    public int SnapshotsToLearners { get; private set; }

    /// <summary>Whether too many disks were lost, or the driver did what it must not do.</summary>
    public bool IsLost { get; private set; }

    private void MoveMembers(SimNode node)
    {
        switch (_random.Next(40))
        {
            case < 16:
                foreach (var leader in Awake().Where(each => each.Raft.Role == RaftRole.Leader).ToList())
                    Lead(leader);
                break;
            case < 20:
                Tell(node);
                break;
            case < 24:
                _members!.Goal = ChooseGoal(Awake());
                _members.Force = _forces && _random.Next(2) == 0;
                break;
            case < 25:
                Wipe(node);
                break;
            case < 30:
                LetPass(_random.Next(1, 40));
                break;
            case < 35:
                ChangeInPart(node);
                break;
            default:
                TakeTurns(node);
                break;
        }
    }

    private IEnumerable<SimNode> Awake() => _cluster.Up.Where(node => !_paused.Contains(node.Id));

    /// <summary>The driver of a leader does its part, and sometimes more than that.</summary>
    private void Lead(SimNode leader)
    {
        if (_reckless && _random.Next(3) != 0)
            ChangeRecklessly(leader);
        else
            _members!.Lead(leader);
        foreach (var learner in leader.Raft.Configuration.Learners.ToArray())
        {
            if (_random.Next(30) == 0 && !_cluster.Nodes.ContainsKey(learner))
                _cluster.Lose(learner);
            else if (_random.Next(3) != 0)
                _members!.Invite(leader.Raft, learner);
        }
    }

    private void ChangeRecklessly(SimNode leader)
    {
        var list = leader.Raft.Configuration;
        var members = (ulong[])[.. list.Voters, .. list.Learners];
        var member = members[_random.Next(members.Length)];
        if (list.IsLearner(member))
            _members!.Propose(leader, RaftMembershipAction.Promote, member);
        else if (member != leader.Id && _random.Next(2) == 0)
            _members!.Propose(leader, RaftMembershipAction.Remove, member);
        else if (members.Length < 8)
            _members!.Propose(leader, RaftMembershipAction.AddLearner, _members.NewId());
    }

    private void Tell(SimNode node)
    {
        var others = Awake().Where(each => each != node).ToList();
        if (others.Count > 0)
            Told += _members!.Tell(node, others[_random.Next(others.Count)]) ? 1 : 0;
    }

    /// <summary>Some of the members, and new nodes.</summary>
    private List<ulong> ChooseGoal(IEnumerable<SimNode> from)
    {
        var list = _cluster.Oracle.LastList;
        var goal = from.Select(node => node.Id).Where(id => list.IsMember(id) && _random.Next(3) != 0).Take(5).ToList();
        for (var more = _random.Next(3); goal.Count == 0 || (more > 0 && goal.Count < 5); more--)
            goal.Add(_members!.NewId());
        return goal;
    }

    /// <summary>A disk is lost, unless the group would end with it.</summary>
    private void Wipe(SimNode node)
    {
        if (!CanRecover(without: node.Id))
            return;
        Wipes++;
        _cluster.Lose(node.Id);
    }

    /// <summary>Time passes without new faults. Those that are cut off, paused or down stay so.</summary>
    private void LetPass(int ticks)
    {
        for (; ticks > 0; ticks--)
        {
            foreach (var node in Awake())
                node.Raft.Tick();
            for (var rounds = 0; rounds < 3; rounds++)
            {
                TurnAndWriteAll();
                DeliverInOrder();
            }

            if (_cluster.Leader is { } leader && !_paused.Contains(leader.Id))
                Lead(leader);
        }
    }

    private void DeliverInOrder()
    {
        var place = 0;
        for (var left = _cluster.Network.Count; left > 0; left--)
        {
            if (_paused.Contains(_cluster.Network[place].To))
                place++;
            else
                _cluster.Deliver(place);
        }
    }

    /// <summary>A leader proposes a change. Some of the others hear of it, and then something happens to it.</summary>
    private void ChangeInPart(SimNode node)
    {
        if (_paused.Contains(node.Id))
            return;
        if (node.Raft.Role != RaftRole.Leader && !Elect(node, patience: 20))
            return;
        for (var rounds = _random.Next(2) * _random.Next(4); rounds > 0; rounds--)
        {
            TurnAndWriteAll();
            DeliverInOrder();
        }

        Lead(node);
        if (_random.Next(3) == 0)
            _cluster.Propose(node.Id, $"change{++_proposals}");
        var reached = Awake().Where(each => each == node || _random.Next(2) == 0).Select(each => each.Id).ToHashSet();
        Spread(reached, rounds: _random.Next(4));

        if (_random.Next(3) == 0)
            Crash(node);
        else if (_random.Next(3) == 0)
            _paused.Add(node.Id);
    }

    /// <summary>
    /// Two nodes lead in turn. Both get the votes of all, but each reaches only a part of the others with its changes.
    /// </summary>
    private void TakeTurns(SimNode one)
    {
        if (_random.Next(2) == 0 && _cluster.Leader is { } leader && !_paused.Contains(leader.Id))
            one = leader;
        var part = Awake().Where(_ => _random.Next(2) == 0).Select(each => each.Id).Append(one.Id).ToHashSet();
        var rest = Awake().Select(each => each.Id).Where(id => !part.Contains(id)).ToHashSet();
        if (rest.Count == 0)
            return;
        var other = _cluster[rest.ElementAt(_random.Next(rest.Count))];
        var turns = _random.Next(2, 5);
        for (var turn = 0; turn < turns; turn++)
        {
            if (turn > 0 && one.Raft.Role == RaftRole.Leader)
            {
                Crash(one); // it may not know yet that it was deposed
                _cluster.Restart(one.Id);
            }

            // A voter refuses another candidate for two ticks after its vote.
            for (var ticks = 0; ticks < 2 && one.Raft.Role != RaftRole.Leader; ticks++)
            {
                foreach (var voter in Awake().Where(each => each != one))
                    voter.Raft.Tick();
            }

            if (one.Raft.Role == RaftRole.Leader || Elect(one, patience: 20))
            {
                Lead(one);
                Spread(part, rounds: _random.Next(2) * _random.Next(1, 4));
            }

            (one, other, part, rest) = (other, one, rest, part);
        }

        if (_random.Next(3) == 0)
            Wipe(other);
    }

    /// <summary>Only messages among some nodes arrive. The others are lost.</summary>
    private void Spread(HashSet<ulong> among, int rounds)
    {
        for (; rounds > 0; rounds--)
        {
            TurnAndWriteAll();
            DeliverSome(message => !among.Contains(message.From) || !among.Contains(message.To), percent: 0);
            DeliverInOrder();
        }
    }

    /// <summary>
    /// Whether the nodes that have their disks, but for one, are a majority of the last committed list, and of each
    /// newer one that one of them holds.
    /// </summary>
    private bool CanRecover(ulong without = 0)
    {
        var healthy = _cluster.Nodes.Values.Where(node => node.Id != without).ToList();
        return _cluster.Oracle.OpenLists(healthy).All(list => IsMajority(list, healthy));
    }

    private bool IsMajority(RaftConfiguration list, List<SimNode> healthy) =>
        healthy.Count(node => list.IsVoter(node.Id) && !WasLeftBehind(node, list)) >= list.QuorumSize;

    /// <summary>
    /// Whether a node does not know the voters, or votes before it got its first snapshot. The leader cannot take that
    /// snapshot if it needs this node to commit. Both happen only where the driver does not wait for all of them.
    /// </summary>
    private bool WasLeftBehind(SimNode node, RaftConfiguration list) =>
        (_reckless || _forces)
        && (!list.Voters.ToArray().All(node.Knows) || (node.Disk.LastIndex == 0 && node.Invitation.Index > 0));

    /// <summary>
    /// The faults are over, but for a few nodes that are lost for good. The group finds a leader, who reaches a goal.
    /// </summary>
    private void MustReachGoal()
    {
        while (_cluster.Network.Count > 0)
            _cluster.Drop(0);
        if (!CanRecover())
        {
            Assert.True(
                _reckless || _forces || Wipes > 0,
                $"The group has ended, though no disk was lost: {_cluster.Oracle.LastList}."
            );
            IsLost = true;
            return;
        }

        foreach (var node in _cluster.Nodes.Values.OrderBy(_ => _random.Next()).ToList())
        {
            if (_random.Next(2) == 0)
                Wipe(node);
        }

        Recover();
        var list = _cluster.Leader!.Raft.Configuration;
        _members!.Force = false;
        _members.Reach(ChooseGoal(_cluster.Up.Where(node => !WasLeftBehind(node, list))), GoalTicks);
        _cluster.TickAll(20);
        var leader = _cluster.Leader!;
        Assert.Equal(_members.Goal.Order(), leader.Raft.Configuration.Voters.ToArray());
        MustAgree(leader, _members.Goal.Select(id => _cluster[id]));
    }
}
