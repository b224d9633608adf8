using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Quorum.Client;
using Paxtor.Sessions;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// The services of a node above its store: session, locks, members, processes and names. A real node and a simulated
/// one make them here and differ in the options.
/// </summary>
[OnLoop]
internal sealed class NodeServices
{
    private readonly NodeServicesOptions options;

    public NodeServices(NodeServicesOptions options)
    {
        this.options = options;
        ICoordinationStore store = options.Store;
        ILoggerFactory loggers = options.Loggers;
        Sessions = new SessionManager(
            store,
            options.Name,
            options.Incarnation,
            options.Session,
            options.Watchdog,
            loggers.CreateLogger("Paxtor.Session")
        );
        CrashNotices = new CrashNotices(store, options.Session.TimeToLive, loggers.CreateLogger("Paxtor.Session"));
        Store = new AdmittingStore(store, loggers.CreateLogger("Paxtor.Locks"));
        LockService = new LockService(
            Store,
            Sessions,
            options.Name,
            options.Incarnation,
            options.Locks,
            loggers.CreateLogger("Paxtor.Locks")
        )
        {
            Slots = new(options.ReusesKeys),
            ReleasesCollected = options.ReleasesCollectedLocks,
            Access = options.Access,
        };
        Locks = new NodeLocks(LockService);
        Starvation = new StarvationMonitor(store.Loop, options.Scheduler, loggers.CreateLogger("Paxtor.Node"));
        if (options.Declarations is not { } declarations)
            return;
        Members = new MemberList(store, loggers.CreateLogger("Paxtor.Members"));
        // It observes the members first, so that a link finds the connection of a node that has just joined.
        if (options.AdmitsOnlyMembers)
            Gate = new MemberGate(store, Members, () => Remoting!, loggers.CreateLogger("Paxtor.Members"));
        Processes = new ProcessRuntime(
            options.Name,
            options.Incarnation,
            declarations,
            options.Scheduler,
            LockService,
            loggers,
            options.Services,
            options.OnBroken
        )
        {
            Cluster = options.Cluster,
            ServiceKey = options.ServiceKey,
            StoreId = options.StoreId,
            CopiesMessages = options.CopiesMessages,
            Filters = options.Filters,
        };
        Remoting = new Remoting(
            store.Loop,
            options.Network,
            Members,
            Processes,
            declarations,
            options.IsKeptByQuorum,
            options.Listens,
            new RemotingOptions(),
            loggers.CreateLogger("Paxtor.Processes")
        )
        {
            Access = options.Access,
            Section = options.Section,
        };
        Processes.Remoting = Remoting;
        Names = new(Store, Sessions, Members, Processes, Starvation, loggers.CreateLogger("Paxtor.Names"));
        Names.Host.Access = options.Access;
        Remoting.Activity = Activity = new ActivityExchange(Remoting, new(LockService, Processes.Metrics));
        (store as QuorumStore)?.OnStoreSize += Names.Idle.OnStoreSize;
        Remoting.Commands = Commands = new NodeCommands(
            this,
            store.Loop,
            options.Name,
            options.Access,
            options.Session.TimeToLive
        );
    }

    /// <summary>The store behind admission control, for locks, names, states and job queues.</summary>
    public AdmittingStore Store { get; }

    /// <inheritdoc cref="QuorumStore.RefusesJobs"/>
    public bool StoreRefusesJobs => (options.Store as QuorumStore)?.RefusesJobs == true;

    public SessionManager Sessions { get; }

    /// <summary>Revokes the sessions of crashed nodes.</summary>
    public CrashNotices CrashNotices { get; }

    public LockService LockService { get; }

    /// <summary>Started only on nodes whose thread pool can starve while that of others works.</summary>
    public StarvationMonitor Starvation { get; }

    /// <summary>The locks, for any thread.</summary>
    public NodeLocks Locks { get; }

    /// <summary>The members of the cluster. Null on a node without processes.</summary>
    public MemberList? Members { get; }

    /// <summary>The processes. Null on a node without processes.</summary>
    public ProcessRuntime? Processes { get; }

    /// <summary>The connections to the processes of other nodes. Null on a node without processes.</summary>
    public Remoting? Remoting { get; }

    public MemberGate? Gate { get; }

    /// <summary>The names. Null on a node without processes.</summary>
    public NameService? Names { get; }

    /// <summary>The commands of operators. Null on a node without processes.</summary>
    public NodeCommands? Commands { get; }

    /// <summary>What the nodes have done lately. Null on a node without processes.</summary>
    public ActivityExchange? Activity { get; }

    /// <summary>Starts the services. The network and the voter must have started.</summary>
    /// <param name="endpoint">The endpoint at which other nodes dial this one. Empty when they cannot.</param>
    public void Start(string endpoint)
    {
        if (options.Declarations is { } declarations)
            Sessions.Record = Sessions.Record with
            {
                Endpoint = endpoint,
                Classes = ClassId.Of(declarations),
                Versions = Names!.Versions.Advertise(),
                TakesNoWork = declarations.TakesNoWork,
            };
        bool onlyReads = options.Access.Role == AccessRole.Viewer;
        if (!onlyReads)
            Sessions.Start();
        Members?.Start();
        // The simulator has no dashboard, and its seeds must not depend on this timer.
        if (!options.Scheduler.IsDeterministic)
            Activity?.Start();
        if (!onlyReads)
            Names?.Start(options.Session.TimeToLive);
    }

    /// <summary>
    /// Closes the connections to other nodes and ends the background work. Releases no locks or names.
    /// </summary>
    /// <param name="inOrder">Whether to tell the other nodes that this one leaves.</param>
    public void Close(bool inOrder)
    {
        Starvation.Close();
        Activity?.Close();
        Names?.Close();
        Remoting?.Close(inOrder);
        Members?.Close();
    }
}

/// <summary>The parts and settings of <see cref="NodeServices"/>.</summary>
internal sealed record NodeServicesOptions
{
    /// <summary>The node's name, <c>name@host</c>.</summary>
    public required string Name { get; init; }

    public required long Incarnation { get; init; }

    /// <summary>The store. Its loop is the node's.</summary>
    public required ICoordinationStore Store { get; init; }

    public required INetwork Network { get; init; }

    public required ISessionWatchdog Watchdog { get; init; }

    /// <summary>Runs the processes.</summary>
    public required ProcessScheduler Scheduler { get; init; }

    /// <summary>Ends the node, because an invariant is broken.</summary>
    public required Action<Exception> OnBroken { get; init; }

    public required SessionOptions Session { get; init; }

    /// <summary>Whether the client of the embedded quorum keeps a connection to a node. Called on the loop.</summary>
    public required Func<string, bool> IsKeptByQuorum { get; init; }

    /// <summary>Whether other nodes can dial this one.</summary>
    public required Func<bool> Listens { get; init; }

    /// <summary>The process classes that can be started here. Null for a node without processes and names.</summary>
    public required ProcessDeclarations? Declarations { get; init; }

    public LockServiceOptions Locks { get; init; } = new();

    /// <inheritdoc cref="StoreEngine.ReusesKeys"/>
    public bool ReusesKeys { get; init; } = true;

    /// <summary>See <see cref="LockService.ReleasesCollected"/>.</summary>
    public bool ReleasesCollectedLocks { get; init; }

    /// <summary>See <see cref="MemberGate"/>.</summary>
    public bool AdmitsOnlyMembers { get; init; }

    /// <summary>What the credential of this node allows.</summary>
    public PeerAccess Access { get; init; } = PeerAccess.Full;

    /// <summary>The name of the cluster, for metrics.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>See <see cref="ProcessRuntime.StoreId"/>.</summary>
    public Func<ulong>? StoreId { get; init; }

    /// <inheritdoc cref="NodeSettings.Section"/>
    public string Section { get; init; } = PaxtorOptions.SectionName;

    /// <summary>See <see cref="ProcessRuntime.CopiesMessages"/>.</summary>
    public bool CopiesMessages { get; init; }

    /// <summary>The application's services. Null when it has none.</summary>
    public IServiceProvider? Services { get; init; }

    /// <inheritdoc cref="ProcessRuntime.ServiceKey"/>
    public string ServiceKey { get; init; } = "";

    /// <summary>See <see cref="ProcessRuntime.Filters"/>.</summary>
    public CallFilters? Filters { get; init; }

    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;
}
