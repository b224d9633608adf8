namespace Paxtor.Raft.Tests.Harness;

// The members of the group: one truth at each index, and no two neighbouring majorities without a common voter.
internal sealed partial class SafetyOracle(RaftConfiguration founders)
{
    private readonly List<(ulong Index, RaftConfiguration List)> _committedLists = [(0, founders)];
    private readonly Dictionary<(ulong Index, ulong Term), RaftConfiguration> _lists = [];
    private readonly Dictionary<ulong, (ulong, ulong, ulong, ulong, ulong)> _checked = [];

    /// <summary>The last committed list.</summary>
    public RaftConfiguration LastList => _committedLists[^1].List;

    /// <summary>The lists that were in a log, and did not commit.</summary>
    public int OverwrittenLists =>
        _lists.Keys.Count(list => _committedTerm.TryGetValue(list.Index, out var term) && term != list.Term);

    /// <summary>Whether a committed list has the node.</summary>
    public bool WasMember(ulong id) => _committedLists.Exists(each => each.List.IsMember(id));

    public ulong CommittedTerm(ulong index) => index == 0 ? 0 : _committedTerm[index];

    /// <summary>A node has read its disk.</summary>
    public void SawStart(RaftNode node)
    {
        _checked.Remove(node.Id);
        SawLists(node);
    }

    /// <summary>
    /// The configuration of a node is a function of its snapshot and log, and the same as that of others at the same
    /// index.
    /// </summary>
    public void SawLists(RaftNode node)
    {
        var seen = (node.FirstIndex, node.LastIndex, node.Log.LastTerm, node.Snapshot.Index, node.ConfigurationIndex);
        if (_checked.TryGetValue(node.Id, out var before) && before == seen)
            return;
        _checked[node.Id] = seen;
        RaftConfiguration? next = null;
        var open = 0;
        for (var index = node.LastIndex; index >= node.FirstIndex; index--)
        {
            if (node.Log[index].Kind != RaftEntryKind.Configuration)
                continue;
            CheckNext(node, ReadList(node.Log[index]), ref next);
            open += index > MaxCommit ? 1 : 0;
        }

        Assert.True(open <= 1, $"Node {node.Id} has {open} lists that are not committed.");
        // A new member begins with the list that it was invited with.
        var offset = node.FirstIndex - 1;
        CheckNext(node, node.Snapshot.Index == 0 ? node.Snapshot.Configuration : ListAt(offset), ref next);
        Assert.True(
            node.Snapshot.Index == 0 || ListAt(node.Snapshot.Index).Equals(node.Snapshot.Configuration),
            $"The snapshot {node.Snapshot.Index} of node {node.Id} has another list than was committed."
        );
    }

    /// <summary>
    /// The last committed list, and each newer one in the logs of some nodes that can still be committed.
    /// </summary>
    public IEnumerable<RaftConfiguration> OpenLists(IEnumerable<SimNode> nodes)
    {
        var committed = (CommittedTerm(MaxCommit), MaxCommit);
        return nodes
            .Select(node => node.LastListEntry())
            .Where(entry => (entry.Term, entry.Index).CompareTo(committed) > 0)
            .Select(entry => SimMembers.Read(entry.Data))
            .Append(LastList);
    }

    private RaftConfiguration ReadList(in RaftEntry entry)
    {
        if (!_lists.TryGetValue((entry.Index, entry.Term), out var list))
            _lists[(entry.Index, entry.Term)] = list = SimMembers.Read(entry.Data);
        return list;
    }

    private RaftConfiguration ListAt(ulong index) => _committedLists.FindLast(each => each.Index <= index).List;

    private static void CheckNext(RaftNode node, RaftConfiguration list, ref RaftConfiguration? next)
    {
        Assert.True(list.IsMember(node.Id), $"Node {node.Id} has a list without itself: {list}.");
        if (next is null)
            Assert.True(list.Equals(node.Configuration), $"Node {node.Id} has {node.Configuration}, its log {list}.");
        else
            CheckNeighbours(list, next);
        next = list;
    }

    private static void CheckNeighbours(RaftConfiguration list, RaftConfiguration next)
    {
        var (before, after) = (list.Voters.ToArray(), next.Voters.ToArray());
        Assert.True(
            before.Except(after).Count() + after.Except(before).Count() <= 1 && !before.Any(next.IsLearner),
            $"More than one voter changes: {list}, then {next}."
        );
    }
}
