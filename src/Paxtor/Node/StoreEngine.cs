using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Node;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor;

/// <summary>An engine, which provides a cluster's store. The default engine is the embedded quorum.</summary>
/// <remarks>
/// <c>UsePostgreSql</c> from <c>Paxtor.PostgreSql</c> and <c>UseEtcd</c> from <c>Paxtor.Etcd</c> select an external
/// store, which all nodes use as clients.
/// </remarks>
public abstract class StoreEngine
{
    /// <summary>The backlog of a job queue that suits a store which keeps its keys in memory.</summary>
    internal const long MemoryBacklogBytes = 128L << 20;

    private protected StoreEngine() { }

    /// <summary>The name of the engine, such as <c>etcd</c>.</summary>
    public abstract string Name { get; }

    /// <summary>The configuration section or the call that selected the engine. Used in error messages.</summary>
    internal abstract string Setting { get; }

    /// <summary>
    /// Validates the engine's settings along with those of the node. The default implementation does nothing.
    /// </summary>
    /// <param name="cluster">The name of the cluster.</param>
    /// <exception cref="PaxtorConfigurationException">
    /// An engine setting is invalid. The message names it and says what to do.
    /// </exception>
    internal virtual void Check(string cluster) { }

    /// <summary>Creates a node's store.</summary>
    /// <param name="context">The node's loop, cluster and loggers.</param>
    /// <exception cref="PaxtorConfigurationException">An engine setting is invalid.</exception>
    /// <remarks>
    /// It is called once per node, on the node's event loop, so it must not block. The node also disposes the store on
    /// that loop.
    /// </remarks>
    internal abstract ICoordinationStore CreateStore(StoreEngineContext context);

    /// <summary>Delays the end of a node's start while it cleans up after nodes that have crashed.</summary>
    /// <exception cref="PaxtorConfigurationException">The node cannot use the store until that is set up.</exception>
    internal virtual Task SettleAsync(PaxtorNode node) => Task.CompletedTask;

    /// <summary>The addresses of the engine's servers and their source, for the log. Null if it has none.</summary>
    internal virtual SettingOrigin? ReadServers() => null;

    /// <summary>The setting that names the engine's servers, for advice.</summary>
    internal virtual string ServersSetting => Setting;

    /// <summary>
    /// Returns the hosts of the engine's servers, if a node that declares actor classes is to listen without being told
    /// to. Null if it does so only when a connection string has set it up.
    /// </summary>
    internal virtual IReadOnlyList<string>? ReadHosts() => null;

    /// <summary>Whether owners are likely to use the engine's servers too.</summary>
    internal virtual bool SharesServers => false;

    /// <summary>Returns the shared servers that do not answer the store, as <c>OwnSockets</c> names them.</summary>
    internal virtual string[] ReadSilentPeers(ICoordinationStore store) => [];

    /// <summary>Whether the revisions of a new store begin above those of all earlier stores.</summary>
    internal virtual bool HasClockRevisions => false;

    /// <summary>Whether selecting another engine too is an error. Otherwise the later choice counts.</summary>
    internal virtual bool IsExclusive => false;

    /// <summary>Whether lock queue entries reuse earlier keys; see <see cref="Locks.LockQueueSlots"/>.</summary>
    internal virtual bool ReusesKeys => true;

    /// <summary>The default of a job queue's <c>MaxBacklogBytes</c>.</summary>
    internal virtual long DefaultBacklogBytes => MemoryBacklogBytes;

    /// <summary>The clock of the nodes. A test cluster has its own.</summary>
    internal virtual TimeProvider Time => BootTimeProvider.Instance;

    /// <summary>Makes the network of a node. A test cluster has its own. Default null: TCP.</summary>
    /// <param name="name">The name of the node.</param>
    /// <param name="incarnation">The incarnation of the node.</param>
    /// <param name="loop">The loop of the node.</param>
    /// <exception cref="PaxtorConfigurationException">The node cannot take part.</exception>
    internal virtual INodeNetwork? CreateNetwork(string name, long incarnation, SerialLoop loop) => null;

    /// <summary>Whether the store runs outside the nodes. The defaults below suit such a store.</summary>
    internal virtual bool IsExternal => true;

    /// <summary>Whether this node votes, and no other node does or is about to. On the loop.</summary>
    internal virtual bool IsAlone => false;

    /// <summary>Identifies the voter's data directory. 0 on a node that has none.</summary>
    internal virtual ulong DirectoryId => 0;

    /// <summary>Identifies a node's store within this process. 0 while it is unknown. Thread-safe.</summary>
    internal virtual ulong IdOf(ICoordinationStore store) => 0;

    /// <summary>Whether the store uses the connection to a node, so that it must stay open. On the loop.</summary>
    internal virtual bool Keeps(string name) => false;

    /// <summary>Called on the loop before the network starts. Returns the handler of the store's own frames.</summary>
    internal virtual INetworkHandler? Attach(NodeRuntime node)
    {
        node.Reporter.PollStore();
        return null;
    }

    /// <summary>Called on the loop with the endpoint at which others reach the node; empty if they cannot.</summary>
    internal virtual void Start(string endpoint) { }

    /// <summary>Called when the node is disposed, before it leaves.</summary>
    internal virtual void BeginStop() { }

    /// <summary>Called when the node has closed its store and its network.</summary>
    internal virtual ValueTask CloseAsync() => default;

    /// <summary>Reads the state of a node. On the loop.</summary>
    internal virtual NodeState ReadState(NodeRuntime node)
    {
        IStoreStatus? status = node.Store as IStoreStatus;
        string problem = status?.Problem is { Length: > 0 } own ? own : node.Services.Sessions.Denial?.Message ?? "";
        return new NodeState(VoterRoleNames.Client, "", node.Store.HasQuorum, status?.KnownRevision ?? 0, problem)
        {
            HasLostStore = status is { KnownRevision: > 0 } and IStorePresence { Absence: not null },
        };
    }

    /// <summary>Returns up to two nodes that revoke this node's lease if it crashes. On the loop.</summary>
    internal virtual IReadOnlyList<(string Name, string Endpoint)> ChooseReceivers(NodeRuntime node) =>
        [
            .. node
                .Services.Members!.All.Where(m => m.Name != node.Settings.Name && m.Public.Endpoint is not null)
                .Take(2)
                .Select(static m => (m.Name, m.Public.Endpoint!)),
        ];
}

/// <summary>The node's services and settings that an engine needs to create its store.</summary>
/// <param name="Loop">The event loop of the node.</param>
/// <param name="Cluster">The name of the cluster. Nodes of different clusters must not see each other's keys.</param>
/// <param name="RequestTimeout">The timeout of one store request.</param>
/// <param name="LoggerFactory">Creates the engine's loggers.</param>
internal sealed record StoreEngineContext(
    EventLoop Loop,
    string Cluster,
    TimeSpan RequestTimeout,
    ILoggerFactory LoggerFactory
)
{
    /// <summary>The node, for the embedded engine and test clusters.</summary>
    public NodeRuntime? Node { get; init; }
}
