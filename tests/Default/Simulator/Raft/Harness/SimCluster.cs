using System.Text;

namespace Paxtor.Raft.Tests.Harness;

/// <summary>A few nodes, the messages between them, and who can hear whom.</summary>
internal sealed class SimCluster
{
    private readonly HashSet<(ulong From, ulong To)> _cut = [];
    private readonly Func<RaftOptions, RaftOptions>? _tune;
    private ulong _contexts;

    public SimCluster(int seed, int voters, int learners = 0, Func<RaftOptions, RaftOptions>? tune = null)
    {
        Random = new Random(seed);
        _tune = tune;
        var all = Enumerable.Range(1, voters + learners).Select(id => (ulong)id).ToArray();
        var configuration = new RaftConfiguration(all[..voters], all[voters..]);
        Oracle = new SafetyOracle(configuration);
        foreach (var id in all)
            Join(id, configuration);
    }

    public Random Random { get; }

    public SafetyOracle Oracle { get; }

    public SortedDictionary<ulong, SimNode> Nodes { get; } = [];

    /// <summary>The ids whose disks are lost, or that were removed. No node ever has them again.</summary>
    public HashSet<ulong> Gone { get; } = [];

    /// <summary>The messages under way, oldest first.</summary>
    public List<RaftMessage> Network { get; } = [];

    /// <summary>Gets a line for every message that arrives, and for what happens to nodes.</summary>
    public Action<string>? Trace { get; set; }

    /// <summary>Whether a message is lost on its way. By default none is.</summary>
    public Func<RaftMessage, bool> Loses { get; set; } = _ => false;

    public HashSet<ulong> SlowDisks { get; } = [];

    public SimNode this[ulong id] => Nodes[id];

    public IEnumerable<SimNode> Up => Nodes.Values.Where(node => node.IsUp);

    public SimNode? Leader => Up.Where(node => node.Raft.Role == RaftRole.Leader).MaxBy(node => node.Raft.Term);

    /// <summary>A node with an empty disk starts.</summary>
    /// <param name="id">The id of its new data directory.</param>
    /// <param name="list">A committed list that names it.</param>
    /// <param name="invitation">Term and index of that list.</param>
    public void Join(ulong id, RaftConfiguration list, (ulong Term, ulong Index) invitation = default)
    {
        Assert.DoesNotContain(id, Gone);
        Trace?.Invoke($"{id} joins by {list} of {invitation}");
        var options = new RaftOptions { Id = id, ReadConfiguration = SimMembers.Read };
        options = _tune?.Invoke(options) ?? options;
        var first = new RaftSnapshot(0, 0, list);
        Nodes.Add(id, new SimNode(options, first, Oracle, new Random(Random.Next())) { Invitation = invitation });
    }

    /// <summary>A node ends for good, also before it began.</summary>
    public void Lose(ulong id)
    {
        Trace?.Invoke($"{id} is lost");
        Gone.Add(id);
        if (Nodes.Remove(id, out var node) && node.IsUp)
            node.Crash(Random);
    }

    public void Cut(ulong from, ulong to) => _cut.Add((from, to));

    public void Heal() => _cut.Clear();

    public bool IsCut(ulong from, ulong to) => _cut.Contains((from, to));

    public RaftProposeResult Propose(ulong id, string value) =>
        Nodes[id].Raft.TryPropose(RaftEntryKind.Normal, Encoding.UTF8.GetBytes(value), out _);

    public ulong Read(ulong id, out RaftReadResult result)
    {
        result = Nodes[id].Read(++_contexts);
        return _contexts;
    }

    /// <summary>
    /// Takes a message off the network and gives it to its receiver, unless that is down or cut off, or has never heard
    /// of the sender.
    /// </summary>
    public void Deliver(int place, bool keepCopy = false)
    {
        var message = Network[place];
        if (!keepCopy)
            Network.RemoveAt(place);
        var arrives =
            Nodes.TryGetValue(message.To, out var to)
            && to.IsUp
            && !IsCut(message.From, message.To)
            && to.Knows(message.From)
            && !Loses(message);
        if (arrives)
        {
            Trace?.Invoke(message.ToString());
            to!.Raft.Step(message);
        }

        ReportShipping(message, arrives);
    }

    public void Drop(int place)
    {
        var message = Network[place];
        Network.RemoveAt(place);
        ReportShipping(message, arrived: false);
    }

    public void Restart(ulong id)
    {
        Nodes[id].Start(new Random(Random.Next()));
        Trace?.Invoke($"{id} starts at {Nodes[id].Raft.LastIndex} with {Nodes[id].Raft.Configuration}");
    }

    /// <summary>Turns, writes and delivers until nothing more happens.</summary>
    public void Settle(int limit = 100_000)
    {
        for (var moved = true; moved; )
        {
            Assert.True(limit-- > 0, "The cluster never comes to rest.");
            moved = false;
            foreach (var node in Up)
            {
                moved |= node.Turn(Network);
                if (node.Disk.IsWriting && !SlowDisks.Contains(node.Id))
                {
                    node.FinishWrites(node.Disk.Writing);
                    moved = true;
                }
            }

            for (var arrived = Network.Count; arrived > 0; arrived--)
            {
                Deliver(0);
                moved = true;
            }
        }
    }

    public void TickAll(int ticks = 1)
    {
        for (; ticks > 0; ticks--)
        {
            foreach (var node in Up)
                node.Raft.Tick();
            Settle();
        }
    }

    private void ReportShipping(in RaftMessage message, bool arrived)
    {
        if (message.Type != RaftMessageType.InstallSnapshot)
            return;
        if (!Nodes.TryGetValue(message.From, out var from) || !from.IsUp)
            return;
        if (arrived)
            from.Raft.SnapshotSent(message.To);
        else
            from.Raft.SnapshotFailed(message.To);
    }
}
