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
/// A cluster in memory, for tests of applications that use Paxtor. Hosts and nodes join it by name. They run as in
/// production, on the thread pool, but without ports, files and other processes. Thread-safe.
/// </summary>
/// <remarks>
/// <para>The cluster always has a quorum, and a slow machine costs no node its session. Only <see cref="Kill"/>,
/// <see cref="CutOff"/> and <see cref="Pause"/> do. Their effects come at once, not after the time to live.</para>
/// <para>A node that joins as <c>web1</c> is named <c>web1@test</c>. Its settings for sessions, locks and actors apply.
/// Where a real node would terminate the process, as for <see cref="OnLost.FailFast"/>, only the node stops and logs
/// why.</para>
/// </remarks>
/// <example>
/// <code>
/// await using TestCluster cluster = new();
/// await using WebApplicationFactory&lt;Program&gt; web1 = new WebApplicationFactory&lt;Program&gt;()
///     .WithWebHostBuilder(web => web.ConfigureServices(s => s.AddTestCluster(cluster, "web1")));
/// using HttpClient client = web1.CreateClient();
/// cluster.Kill("web1");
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

    /// <summary>Makes a cluster without nodes.</summary>
    /// <param name="start">
    /// The date and time at which the cluster's clock begins, for tests of schedules. Null for the present.
    /// </param>
    public TestCluster(DateTimeOffset? start = null)
    {
        clock = new TestClock(start);
        loop = new SerialLoop(BootTimeProvider.Instance, seed: 1, error => Volatile.Write(ref failure, error));
        store = new MemoryStore(loop);
    }

    /// <summary>
    /// The clock of the cluster. It runs like a real one, and <see cref="AdvanceAsync"/> sets it ahead. Hosts that join
    /// get it as their <see cref="TimeProvider"/>.
    /// </summary>
    public TimeProvider Time => clock;

    /// <summary>Starts a node without a host.</summary>
    /// <param name="name">Its name, such as <c>n1</c>. Null for any.</param>
    /// <param name="configure">Changes its settings, for example to declare process classes.</param>
    /// <param name="loggerFactory">Receives its log. Null for no log.</param>
    /// <returns>The node. It ends when it is disposed, or with the cluster.</returns>
    /// <exception cref="PaxtorConfigurationException">A node with this name runs already.</exception>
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

    /// <summary>
    /// Ends a node as a crash does. Other nodes get its locks and names at once. Its host goes on without a node, and
    /// its code gets the lost signals. A new node may join with the same name.
    /// </summary>
    /// <param name="node">The name with which it joined.</param>
    /// <exception cref="ArgumentException">No node with this name runs.</exception>
    public void Kill(string node)
    {
        lock (gate)
        {
            TestNode killed = Find(node);
            Remove(killed);
            ending.Add(killed.KillAsync());
        }
    }

    /// <summary>
    /// Cuts a node off from all others and from the quorum, until <see cref="Heal"/>. Its code gets the lost signals.
    /// Then other nodes get its locks and names. In production, this takes the time to live of a session.
    /// </summary>
    /// <param name="node">The name with which it joined.</param>
    /// <exception cref="ArgumentException">No node with this name runs.</exception>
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
    /// Lets a node miss the end of its session, as a machine does that was suspended for too long. Other nodes get its
    /// locks and names, but its code still believes that it owns them, until <see cref="Heal"/>. So a test can check
    /// that old fencing tokens are refused.
    /// </summary>
    /// <param name="node">The name with which it joined.</param>
    /// <exception cref="ArgumentException">No node with this name runs.</exception>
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
    /// Ends what <see cref="CutOff"/> and <see cref="Pause"/> did. The nodes reach each other and the quorum again.
    /// Those that were paused notice what they have lost.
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
    /// Sets the clock ahead, on all nodes. Timers, schedules, reminders and time-outs that are due then take effect,
    /// but no session ends. What was due several times since happens once.
    /// </summary>
    /// <param name="span">The time, not negative. At most 10,000 days in all.</param>
    /// <returns>
    /// Completes when the nodes have handled what was due. They have then begun to run your code, which may still run.
    /// </returns>
    /// <exception cref="TimeoutException">The nodes were busy for 30 s without a pause.</exception>
    /// <remarks>
    /// It also drives code that uses the injected <see cref="TimeProvider"/>, but not <c>DateTime.UtcNow</c>, nor
    /// <c>Task.Delay</c> or <c>PeriodicTimer</c> without a provider. To observe each run of a schedule, advance from
    /// one due time to the next.
    /// </remarks>
    public async Task AdvanceAsync(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        // A schedule counts from the moment at which a node has first seen it. So that must not come after the leap.
        await SettleAsync().ConfigureAwait(false);
        clock.Advance(span);
        await SettleAsync().ConfigureAwait(false);
    }

    /// <summary>Ends all nodes that still run. Nothing is left in the background.</summary>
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
        options.Read.Warning = EngineSetting.IgnoredConnection(options);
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
