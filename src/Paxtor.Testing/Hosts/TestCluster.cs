using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Node;
using Paxtor.Testing.Hosts;
using Paxtor.Testing.Stores;
using Paxtor.Transport;

namespace Paxtor.Testing;

/// <summary>
/// An in-memory cluster for testing applications that use Paxtor. Its nodes run on the thread pool as in production,
/// but need no ports, files or other processes.
/// </summary>
/// <remarks>
/// <para>The cluster always has a quorum, and sessions do not expire on a slow machine. Only <see cref="Kill"/>,
/// <see cref="CutOff"/> and <see cref="Pause"/> expire them, immediately rather than after the TTL. Consensus, disks
/// and TLS are not exercised. This class is thread-safe.</para>
/// <para>A node that joins as <c>web1</c> is named <c>web1@test</c>. Its settings for sessions, locks and actors apply.
/// Where a real node would terminate the process, as for <see cref="OnLost.FailFast"/>, only the node stops and logs
/// why. To add a whole application, call <c>AddTestCluster</c> on its services.</para>
/// </remarks>
/// <example>
/// <code>
/// using Paxtor.Testing;
///
/// await using TestCluster cluster = new();
/// PaxtorNode n1 = await cluster.StartNodeAsync("n1");
/// PaxtorNode n2 = await cluster.StartNodeAsync("n2");
///
/// await using LockHandle held = await n1.Locks.AcquireAsync("import");
/// cluster.CutOff("n1");
///
/// await using LockHandle next = await n2.Locks.AcquireAsync("import");
/// Assert.True(held.Lost.IsCancellationRequested);
/// Assert.True(next.Token &gt; held.Token);
/// </code>
/// </example>
public sealed class TestCluster : IAsyncDisposable
{
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly Dictionary<string, TestNode> nodes = new(StringComparer.Ordinal);
    private readonly List<Task> ending = [];
    private readonly MemoryFabric fabric = new();
    private readonly TestClock clock;
    private readonly SerialLoop loop;
    private readonly MemoryStore store;
    private Exception? failure;
    private string? clusterName;
    private int unnamed;
    private bool disposed;

    /// <summary>Creates a cluster without nodes.</summary>
    /// <param name="start">
    /// The initial time of the cluster's clock, for testing schedules, or null for the current time.
    /// </param>
    public TestCluster(DateTimeOffset? start = null)
    {
        clock = new TestClock(start);
        loop = new SerialLoop(BootTimeProvider.Instance, seed: 1, error => Volatile.Write(ref failure, error));
        store = new MemoryStore(loop);
    }

    /// <summary>
    /// The cluster's clock, which runs in real time and skips ahead on <see cref="AdvanceAsync"/>. Hosts that join get
    /// it as their <see cref="TimeProvider"/>.
    /// </summary>
    public TimeProvider Time => clock;

    /// <summary>Starts a node without a host.</summary>
    /// <param name="name">The node's name, such as <c>n1</c>, or null to generate one.</param>
    /// <param name="configure">Configures the node, for example to register actor classes.</param>
    /// <param name="loggerFactory">The node's logger factory, or null to disable logging.</param>
    /// <returns>The node. It stops when it or the cluster is disposed.</returns>
    /// <exception cref="PaxtorConfigurationException">A node with this name is already running.</exception>
    public Task<PaxtorNode> StartNodeAsync(
        string? name = null,
        Action<PaxtorOptions>? configure = null,
        ILoggerFactory? loggerFactory = null
    )
    {
        PaxtorOptions options = new();
        configure?.Invoke(options);
        Configure(options, ChooseName(name));
        return PaxtorNode.StartAsync(options, loggerFactory ?? NullLoggerFactory.Instance);
    }

    /// <summary>Simulates a node's crash. Other nodes can take over its locks and virtual actors immediately.</summary>
    /// <remarks>
    /// The node's host keeps running, and its owners' <c>Lost</c> tokens are cancelled. A new node may join under the
    /// same name.
    /// </remarks>
    /// <param name="node">The name under which the node joined.</param>
    /// <exception cref="ArgumentException">No node with this name is running.</exception>
    public void Kill(string node)
    {
        lock (gate)
        {
            TestNode killed = Find(node);
            Remove(killed);
            ending.Add(killed.KillAsync());
        }
    }

    /// <summary>Partitions a node from all other nodes and the quorum until <see cref="Heal"/>.</summary>
    /// <remarks>
    /// Its owners' <c>Lost</c> tokens are cancelled, and then other nodes can take over its locks and virtual actors.
    /// In production, this takes the session's TTL. Code that keeps running has its
    /// <see cref="PaxtorOptions.SessionGrace"/> first, which <see cref="AdvanceAsync"/> can skip.
    /// </remarks>
    /// <param name="node">The name under which the node joined.</param>
    /// <exception cref="ArgumentException">No node with this name is running.</exception>
    public void CutOff(string node)
    {
        lock (gate)
        {
            TestNode found = Find(node);
            fabric.CutOff(found.Name);
            found.CutOff();
        }
    }

    /// <summary>
    /// Expires a node's session without the node noticing, as if its machine had been suspended. Use it to test that
    /// stale fencing tokens are rejected.
    /// </summary>
    /// <remarks>
    /// Other nodes can take over its locks and virtual actors, while its code believes that it owns them until
    /// <see cref="Heal"/>.
    /// </remarks>
    /// <param name="node">The name under which the node joined.</param>
    /// <exception cref="ArgumentException">No node with this name is running.</exception>
    public void Pause(string node)
    {
        lock (gate)
        {
            TestNode found = Find(node);
            fabric.CutOff(found.Name);
            found.Store?.Pause();
        }
    }

    /// <summary>
    /// Reconnects all nodes after <see cref="CutOff"/> or <see cref="Pause"/>. Paused nodes then cancel their owners'
    /// <c>Lost</c> tokens.
    /// </summary>
    public void Heal()
    {
        lock (gate)
        {
            fabric.Heal();
            foreach (TestNode node in nodes.Values)
                node.Store?.Heal();
        }
    }

    /// <summary>
    /// Advances the clock on all nodes, triggering the timers, scheduled and queued jobs, reminders, idle deactivations
    /// and timeouts that become due. No session expires.
    /// </summary>
    /// <param name="span">The time to skip: zero or more, and at most 10,000 days over all calls.</param>
    /// <returns>
    /// A task that completes when the nodes have dispatched what was due. Your code may still be running, so wait for
    /// its effect.
    /// </returns>
    /// <exception cref="TimeoutException">The nodes did not become idle within 30 s.</exception>
    /// <remarks>
    /// <para>Something that was due several times happens once. To observe each run of a schedule, advance from one due
    /// time to the next.</para>
    /// <para>It also drives code that uses the injected <see cref="TimeProvider"/>, but not <c>DateTime.UtcNow</c>, nor
    /// <c>Task.Delay</c> or <c>PeriodicTimer</c> without a provider.</para>
    /// </remarks>
    public async Task AdvanceAsync(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        // A schedule counts from the moment at which a node has first seen it. So that must not come after the leap.
        // Yielding lets the timers fire on the thread pool, as those of a real clock do, not in the test's context.
        await SettleAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        clock.Advance(span);
        await SettleAsync().ConfigureAwait(false);
    }

    /// <summary>Kills all nodes that are still running, and leaves no background work behind.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] ends;
        lock (gate)
        {
            if (disposed)
                return;
            disposed = true;
            foreach (TestNode node in nodes.Values.ToArray())
                Kill(node.Name);
            ends = [.. ending];
        }

        await Task.WhenAll(ends).ConfigureAwait(false);
        loop.Dispose();
        if (Volatile.Read(ref failure) is { } error)
            throw new InvalidOperationException($"The store of the test cluster has failed: {error.Message}", error);
    }

    /// <summary>Changes the settings of a node so that it joins this cluster.</summary>
    internal void Configure(PaxtorOptions options, string name)
    {
        options.Sources.ConnectionWarning = EngineSetting.IgnoredConnection(options);
        TestEngine engine = new(this, options.Engine?.Setting ?? nameof(TestCluster));
        options.ClearDeployment();
        (options.Engine, options.Name, options.Listen) = (engine, name, MemoryNetwork.Endpoint);
        options.SessionWitness = false;
        options.SurvivePauses = false; // the cluster's clock does that
        options.Processes.VerifyRoundTrips ??= true;
        // In production the program ends. Here that would end the tests.
        options.OnFatal ??= static _ => { };
    }

    /// <summary>Returns the full name of a node that joins.</summary>
    internal string ChooseName(string? name) =>
        name is null ? $"node{Interlocked.Increment(ref unnamed)}@test" : FullName(name);

    /// <summary>
    /// Refuses the nodes of a second cluster, which would share no locks with the first in production.
    /// </summary>
    internal void Check(string name)
    {
        string first = Interlocked.CompareExchange(ref clusterName, name, null) ?? name;
        if (first != name)
            throw new PaxtorConfigurationException(
                $"Paxtor:Cluster is '{name}', but this test cluster has nodes of the cluster '{first}'. Create a "
                    + "separate TestCluster for each."
            );
    }

    internal MemoryNetwork CreateNetwork(string name, long incarnation, SerialLoop nodeLoop)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(disposed, this);
            if (nodes.ContainsKey(name))
                throw new PaxtorConfigurationException(
                    $"The test cluster already has a node {name}. Stop its host first, or give this one another name."
                );
            MemoryNetwork network = new(fabric, nodeLoop, name, incarnation);
            TestNode node = new(name, nodeLoop, network);
            network.OnClosed = () => Ended(node);
            nodes.Add(name, node);
            return network;
        }
    }

    internal TestStore CreateStore(StoreEngineContext context)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(disposed, this);
            TestNode node = nodes.Values.FirstOrDefault(n => ReferenceEquals(n.Loop, context.Loop))
                ?? throw new InvalidOperationException("The test killed this node before it had started.");
            node.Runtime = context.Node;
            return node.Store = new TestStore(context.Loop, store, fabric);
        }
    }

    private static string FullName(string name) => name.Contains('@', StringComparison.Ordinal) ? name : $"{name}@test";

    private TestNode Find(string name) =>
        nodes.GetValueOrDefault(FullName(name))
        ?? throw new ArgumentException(
            nodes.Count == 0
                ? $"Node {name} is not running in the test cluster: no node has joined it. A WebApplicationFactory "
                    + "starts its host with CreateClient()."
                : $"Node {name} is not running in the test cluster. Running nodes: {string.Join(", ", nodes.Keys)}.",
            nameof(name)
        );

    private void Ended(TestNode node)
    {
        lock (gate)
            Remove(node);
        node.Store?.End();
    }

    /// <summary>Makes room for a new node with the same name. Does nothing if there is one.</summary>
    private void Remove(TestNode node)
    {
        fabric.Remove(node.Network);
        if (ReferenceEquals(nodes.GetValueOrDefault(node.Name), node))
            nodes.Remove(node.Name);
    }

    /// <summary>Waits until all loops are idle at the same moment, with no message between them.</summary>
    private async Task SettleAsync()
    {
        long begun = BootTimeProvider.Instance.GetTimestamp();
        while (!IsIdle())
        {
            if (BootTimeProvider.Instance.GetElapsedTime(begun) > SettleTimeout)
                throw new TimeoutException(
                    $"The nodes of the test cluster did not become idle within {SettleTimeout.TotalSeconds} s, so the "
                        + "clock was not advanced."
                );
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System).ConfigureAwait(false);
        }
    }

    private bool IsIdle()
    {
        long posts = fabric.Posts;
        lock (gate)
            return loop.IsIdle && nodes.Values.All(static n => n.Loop.IsIdle) && posts == fabric.Posts;
    }
}
