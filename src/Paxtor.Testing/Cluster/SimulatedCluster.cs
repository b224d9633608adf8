using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Time;
using Paxtor.Quorum;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Testing.Disks;
using Paxtor.Testing.Network;
using Paxtor.Testing.Tracing;

namespace Paxtor.Testing;

/// <summary>
/// A deterministic simulation of a cluster, on one thread and in virtual time. The same seed and the same calls produce
/// the same run.
/// </summary>
/// <remarks>
/// The real consensus, storage, client and lock code runs on a simulated network, disks and clocks, into which the test
/// injects faults. See <see cref="SimulatedNode.Run"/> for the rules that your code must follow.
/// </remarks>
/// <example>
/// <code>
/// using Paxtor.Testing;
///
/// SimulatedCluster cluster = new(new Simulation(seed: 1));
/// cluster.Start();
/// SimulatedNode node = cluster["c1@sim"];
/// Task work = node.Run(async () =&gt;
/// {
///     await using LockHandle handle = await node.Locks.AcquireAsync("report");
///     while (handle.IsHeld)
///         await node.Delay(TimeSpan.FromSeconds(1));
/// });
/// cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
/// cluster.Partition(["c1@sim"], ["v1@sim", "v2@sim", "v3@sim"]);
/// Assert.True(cluster.Simulation.RunUntil(() =&gt; work.IsCompleted, TimeSpan.FromMinutes(1)));
/// </code>
/// </example>
public sealed class SimulatedCluster
{
    private readonly List<SimulatedNode> nodes = [];

    /// <summary>Creates the cluster and its nodes, without starting them.</summary>
    /// <param name="simulation">The simulation in which the nodes run.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    public SimulatedCluster(Simulation simulation, SimulatedClusterOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(simulation);
        Simulation = simulation;
        Options = options ?? new SimulatedClusterOptions();
        Fabric = new NetworkFabric(simulation) { Conditions = Options.Network };
        NoticeRandom = new Random(simulation.Seed);
        VoterAddresses =
        [
            .. Enumerable.Range(1, Options.Voters).Select(static i => new VoterAddress($"v{i}@sim", $"sim:{i}")),
        ];
        foreach (VoterAddress voter in VoterAddresses)
            nodes.Add(new SimulatedNode(this, voter.Name, votes: true));
        for (int i = 1; i <= Options.Clients; i++)
            nodes.Add(new SimulatedNode(this, $"c{i}@sim", votes: false));
        for (int i = 1; i <= Options.Spares; i++)
            nodes.Add(new SimulatedNode(this, $"s{i}@sim", votes: true));
        simulation.Trace.NameOf = i => simulation.Loops[i].Name;
    }

    /// <summary>The simulation in which the nodes run.</summary>
    public Simulation Simulation { get; }

    /// <summary>The options with which the cluster was created.</summary>
    public SimulatedClusterOptions Options { get; }

    /// <summary>All nodes, running or not: the voters, then the clients, then the spares.</summary>
    public IReadOnlyList<SimulatedNode> Nodes => nodes;

    /// <summary>The network's latency and fault rates. They can be changed at any time.</summary>
    public NetworkConditions Network
    {
        get => Fabric.Conditions;
        set => Fabric.Conditions = value;
    }

    internal NetworkFabric Fabric { get; }

    /// <summary>Decides how crash notices arrive. Without them, all else runs as it does with them.</summary>
    internal Random NoticeRandom { get; }

    internal IReadOnlyList<VoterAddress> VoterAddresses { get; }

    internal StorageOptions StorageOptions { get; init; } =
        new()
        {
            SegmentBytes = 256 << 10,
            EntryBytesMax = 128 << 10,
            BackgroundStepBytes = 64 << 10,
        };

    internal NodeTimeouts Timeouts { get; init; } = NodeTimeouts.Default;

    internal QuorumStoreOptions StoreOptions { get; init; } = new();

    /// <summary>Gets what the locks, names and processes of all nodes log. For checks.</summary>
    internal ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>Puts a decorator between a node's recipes and its store. For checks.</summary>
    internal Func<SimulatedNode, ICoordinationStore, ICoordinationStore> DecorateStore { get; set; } =
        static (_, store) => store;

    /// <summary>Called with each voter before it starts. For checks.</summary>
    internal Action<SimulatedNode, QuorumVoter> OnVoterMade { get; set; } = static (_, _) => { };

    /// <summary>Changes the settings of each voter that starts.</summary>
    internal Func<QuorumVoterOptions, QuorumVoterOptions> AdjustVoter { get; set; } = static options => options;

    /// <summary>
    /// How long a voter's loop is busy for each key that a command writes or deletes. Default zero. Real voters need
    /// about 2 µs. A greater value makes long turns with few keys.
    /// </summary>
    internal TimeSpan TimePerKey { get; set; }

    /// <summary>Called when a node ends by itself.</summary>
    internal Action<SimulatedNode, Exception> OnNodeFailed { get; set; } =
        static (node, error) => throw new SimulationException($"{node.Name} ended by itself: {error.Message}", error);

    /// <summary>Finds a node by its name.</summary>
    /// <param name="name">The name, such as <c>c1@sim</c>.</param>
    public SimulatedNode this[string name] =>
        nodes.Find(n => string.Equals(n.Name, name, StringComparison.Ordinal))
        ?? throw new ArgumentException($"Unknown node {name}.", nameof(name));

    /// <summary>Starts all nodes that are not running.</summary>
    public void Start()
    {
        foreach (SimulatedNode node in nodes)
        {
            if (!node.IsRunning)
                node.Start();
        }
    }

    /// <summary>
    /// Partitions the network, so that nodes in different groups cannot reach each other. Nodes that are in no group
    /// are unaffected.
    /// </summary>
    /// <param name="groups">The names of the nodes in each group.</param>
    public void Partition(params IReadOnlyCollection<string>[] groups)
    {
        ArgumentNullException.ThrowIfNull(groups);
        for (int i = 0; i < groups.Length; i++)
        {
            for (int j = i + 1; j < groups.Length; j++)
                Fabric.Separate(groups[i], groups[j]);
        }
    }

    /// <summary>Blocks traffic in one direction between two nodes.</summary>
    /// <param name="from">The name of the sender.</param>
    /// <param name="to">The name of the receiver.</param>
    public void Block(string from, string to) => Fabric.SetWay(from, to, open: false);

    /// <summary>Removes all partitions and blocks.</summary>
    public void Heal() => Fabric.OpenAll();

    /// <summary>
    /// Replaces the cluster by a new one with a given state. Each voter gets a new disk. No node may run.
    /// </summary>
    /// <param name="state">The bytes of a snapshot of the state machine.</param>
    internal void Reseed(IReadOnlyList<ReadOnlyMemory<byte>> state)
    {
        Random random = Simulation.CreateRandom();
        Id128 clusterId = new((ulong)random.NextInt64(), (ulong)random.NextInt64(1, long.MaxValue));
        Fabric.Epoch++;
        foreach (SimulatedNode node in nodes)
        {
            if (node.Votes)
                node.ReplaceDisk(
                    SeededDisk.Make(
                        node.Name,
                        VoterAddresses,
                        clusterId,
                        state,
                        StorageOptions with
                        {
                            FillRandom = node.FillRandom,
                        },
                        Simulation.CreateRandom()
                    )
                );
        }
    }

    /// <summary>Returns a value for <see cref="SimulatedNode.Quorum"/>.</summary>
    internal IReadOnlyList<VoterAddress> AddressesOf(params IEnumerable<string> names) =>
        [.. names.Select(name => new VoterAddress(name, $"sim:{nodes.IndexOf(this[name]) + 1}"))];

    internal QuorumVoterOptions VoterOptions(string name) =>
        AdjustVoter(
            new()
            {
                Name = name,
                Voters = VoterAddresses,
                HeartbeatInterval = Options.Heartbeat,
                ElectionTimeout = Options.ElectionTimeout,
                SnapshotEntries = Options.SnapshotEntries,
                SnapshotStepBytes = 1024,
                SnapshotTailEntries = Options.SnapshotTailEntries,
                Limits = StoreOptions.Limits with
                {
                    MaxRequestBytes = Math.Min(StoreOptions.Limits.MaxRequestBytes, StorageOptions.EntryBytesMax / 2),
                },
                MaxBatchBytes = StorageOptions.EntryBytesMax / 2,
                EntryBytesMax = StorageOptions.EntryBytesMax,
            }
        );

    internal void OnStatusChanged(SimulatedNode node, LocalVoterStatus status) =>
        Simulation.Record(TraceKind.Leader, node.Loop!.Index, (long)status.Term, (long)status.Role, status.Leader);
}

/// <summary>Makes the disk of a voter of a new cluster with a given state, as the restore of a backup does.</summary>
internal static class SeededDisk
{
    /// <summary>The index of the log entry that the state stands for.</summary>
    public const ulong Index = VoterDirectoryWriter.Index;

    public static SimulatedDisk Make(
        string name,
        IReadOnlyList<VoterAddress> voters,
        Id128 clusterId,
        IReadOnlyList<ReadOnlyMemory<byte>> state,
        StorageOptions options,
        Random random
    )
    {
        SimulatedDisk disk = new($"/{name}", random);
        VoterDirectoryWriter.Make(disk, options, name, voters, clusterId, state);
        disk.Kill();
        return disk;
    }
}
