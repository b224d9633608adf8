using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// The parts of a real node, and the stages that start them. Each stage tells <see cref="NodeShutdown"/> how to undo
/// it, so a node stops in the reverse order, also after a failed start. A part is null until its stage has run.
/// </summary>
internal sealed partial class NodeRuntime
{
    /// <summary>Every node connects to every voter, so this limits the size of a cluster.</summary>
    public const int MaxPeersOfVoter = 8_192;

    private readonly NodeSettings settings;
    private readonly ILoggerFactory loggers;
    private readonly long incarnation = NewIncarnation();
    private PausingMembers? pausingMembers;

    public NodeRuntime(NodeSettings settings, ILoggerFactory loggers)
    {
        this.settings = settings;
        this.loggers = settings.StartsQuietly ? new QuietStart(loggers) : loggers;
        Log = loggers.CreateLogger("Paxtor.Node");
        Failure = new(settings.Name, settings.Options.OnFatal, NodeFailure.PatienceOf(settings.Session.Margin), Log);
        Shutdown = new NodeShutdown(this);
        Reporter = new NodeReporter(this);
    }

    public NodeSettings Settings => settings;

    public ILogger Log { get; }

    public NodeFailure Failure { get; }

    public NodeShutdown Shutdown { get; }

    public NodeReporter Reporter { get; }

    public SerialLoop Loop { get; private set; } = null!;

    public StoreEngine Engine { get; private set; } = null!;

    public INodeNetwork Network { get; private set; } = null!;

    public ICoordinationStore Store { get; private set; } = null!;

    public NodeServices Services { get; private set; } = null!;

    public ThreadSessionWatchdog? Watchdog { get; private set; }

    public SessionWitness? Witness { get; private set; }

    /// <summary>Null with the embedded quorum, without actors, and in a test cluster.</summary>
    public Predecessors? Predecessors { get; private set; }

    public ProcessRuntime Processes => Services.Processes!;

    public NameService Names => Services.Names!;

    /// <summary>Runs the stages. If one fails, nothing is left running.</summary>
    /// <exception cref="PaxtorConfigurationException">A check fails, or the directory or port is unusable.</exception>
    public async Task StartAsync(IServiceProvider? application, CancellationToken cancellationToken)
    {
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            StartChecks.Run(settings, application, Log);
            CallFilters? filters = CallFilters.Of(application, settings.Options.Sources.Name);
            OpenLoop();
            OpenEngine();
            OpenNetwork();
            cancellationToken.ThrowIfCancellationRequested();
            // In one turn of the loop, so that frames arrive only when everything is ready for them.
            await Loop.RunOnLoopAsync(() =>
                {
                    CreateStore();
                    NodeWarnings.Start(this);
                    CreateServices(application, filters);
                    StartWitness();
                    WatchPauses();
                    Connect();
                    WatchCredentials();
                    Join();
                    Reporter.Start();
                })
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            await Shutdown.KillAsync().ConfigureAwait(false);
            if (Network is null)
                settings.Security.Dispose();
            if (e is not TransportException)
                throw;
            string subject = settings.Listen is { } listen ? $"Paxtor:Listen '{listen}'" : "Paxtor";
            throw new PaxtorConfigurationException($"{subject}: {e.Message}", e);
        }

        string kind =
            settings.Voters.Any(v => v.Name == settings.Name) ? "voter"
            : settings.IsVoter ? "client that can become a voter"
            : Engine.IsExternal ? $"client of {Engine.Name}"
            : "client";
        LogLevel level = settings.StartsQuietly ? LogLevel.Debug : LogLevel.Information;
        LogStarted(Log, level, settings.Name, kind, settings.Cluster);
    }

    /// <summary>Runs code with the store, on its loop.</summary>
    public Task<T> OnStoreAsync<T>([OnLoop] Func<ICoordinationStore, ValueTask<T>> action) =>
        Loop.RunOnLoopAsync(() => action(Store));

    /// <summary>Starts a timer that stops with the node. Its callback may arm it again. On the loop.</summary>
    public void After(TimeSpan delay, Action<LoopTimer> callback)
    {
        LoopTimer? timer = null;
        timer = Loop.CreateTimer(_ => callback(timer!), this);
        timer.Arm(delay);
        Shutdown.Add(StopPhase.Loop, timer.Dispose);
    }

    /// <summary>Expires the session at once, and notifies the owners of locks and actors. Thread-safe.</summary>
    public void LoseSession()
    {
        if (Services?.Sessions.Valid is { } session)
            Watchdog!.Lose(session, SessionLoss.Expired);
    }

    private void OpenLoop()
    {
        TimeProvider time = PausingMembers.StartClock(settings, Log)
            ?? settings.Engine?.Time
            ?? BootTimeProvider.Instance;
        Loop = new SerialLoop(time, RandomNumberGenerator.GetInt32(int.MaxValue), Failure.Report)
        {
            Timeouts = NodeTimeouts.Derive(
                settings.RequestTimeout,
                settings.Declarations.CallOptions.Timeout,
                settings.Session.SurvivedStall,
                settings.Options.StopTimeout
            ),
        };
        Shutdown.Add(StopPhase.Close, Loop.Dispose);
        if (settings.Options.OnFatal is null)
            LastResort.Prepare();
    }

    private void OpenEngine()
    {
        Engine = settings.Engine ?? EmbeddedEngine.Open(settings, Failure, loggers);
        Shutdown.AddAwaited(StopPhase.Close, Engine.CloseAsync);
    }

    private void OpenNetwork()
    {
        Network = Engine.CreateNetwork(settings.Name, incarnation, Loop)
            ?? new TcpNetwork(Loop, NetworkOptions(), loggers.CreateLogger("Paxtor.Transport"));
        Shutdown.AddAwaited(StopPhase.Close, Network.DisposeAsync);
        Shutdown.AddAwaited(StopPhase.Close, settings.Credentials.DisposeAsync);
        Failure.StopAll = Shutdown.StopAfterFailure;
    }

    private void CreateStore()
    {
        Store = Engine.CreateStore(new(Loop, settings.Cluster, settings.RequestTimeout, loggers) { Node = this });
        // The last step on the loop, since it may complete on another thread.
        Shutdown.AddAwaited(StopPhase.Loop, Store.DisposeAsync);
    }

    private void CreateServices(IServiceProvider? application, CallFilters? filters)
    {
        Watchdog = new ThreadSessionWatchdog(Loop, settings.Session.StopGrace, reason =>
            Failure.Report(new InvalidOperationException(reason))
        )
        {
            ExitFollowsStop = settings.HasHost,
        };
        if (settings.Pauses.AwaitsOthers && Network is TcpNetwork tcp)
            pausingMembers = new PausingMembers(Loop, tcp, settings, Engine.DirectoryId, Engine.Keeps, Log);
        Services = new NodeServices(
            new NodeServicesOptions
            {
                Name = settings.Name,
                Incarnation = incarnation,
                Store = Store,
                Network = Network,
                Watchdog = Watchdog,
                Scheduler = new ThreadPoolScheduler(Loop.Time, pausingMembers?.Calls),
                OnBroken = Failure.Report,
                Session = settings.Session,
                IsKeptByQuorum = name => Engine.Keeps(name) || pausingMembers?.Keeps(name) == true,
                Listens = () => Network.LocalEndPoint is not null,
                Declarations = settings.Declarations,
                Locks = settings.Options.Locks,
                ReusesKeys = Engine.ReusesKeys,
                ReleasesCollectedLocks = true,
                AdmitsOnlyMembers = Engine.IsExternal && Network is TcpNetwork,
                Access = settings.Security.Access,
                Cluster = settings.Cluster,
                StoreId = () => Engine.IdOf(Store),
                Section = settings.Section,
                CopiesMessages = settings.CopiesLocalMessages,
                Services = application,
                ServiceKey = settings.Options.Sources.Name,
                Filters = filters,
                Loggers = loggers,
            }
        );
        Shutdown.Add(StopPhase.Abort, () => Processes.Abort());
        Shutdown.Add(StopPhase.Loop, () => Services.Close(inOrder: false));
        if (Engine.SharesServers && OwnSockets.AreListed)
            Services.Sessions.Interrupt = () => OwnSockets.ShutDown(Engine.ReadSilentPeers(Store));
    }

    private void StartWitness()
    {
        if (!settings.Options.SessionWitness || Network is not TcpNetwork tcp)
            return;
        WitnessProcess.MarkPrograms();
        Witness = new SessionWitness(
            tcp,
            () => Engine.ChooseReceivers(this),
            settings.Session.CrashDelay,
            Loop,
            loggers.CreateLogger("Paxtor.Session")
        );
        Services.Sessions.OnUsed = Witness.Begin;
        Services.Sessions.OnRevoked = Witness.End;
        Shutdown.Add(StopPhase.Loop, Witness.Close);
    }

    private void WatchPauses()
    {
        pausingMembers?.Start(Services);
        Shutdown.Add(StopPhase.Loop, () => pausingMembers?.Dispose());
        if (Loop.Time is not PausingClock clock)
            return;
        ProcessMark mark = ProcessMark.Of(Environment.ProcessId) with
        {
            CrashDelay = settings.Session.CrashDelay,
            Directory = Engine.DirectoryId,
        };
        Services.Sessions.Record = Services.Sessions.Record with { Process = mark.ToString() };
        // Without a longer lease, a pause is harmless only while no other voter can let the lease expire.
        if (settings.Pauses.Allowance == TimeSpan.Zero)
            Loop.AtEndOfTurn(() => clock.SkipsPauses = Engine.IsAlone);
        else
            PausingMembers.StopIfShared(clock, Services.Sessions, Log);
    }

    private void Connect()
    {
        Remoting remoting = Services.Remoting!;
        Shutdown.AddLeave("notifying the other nodes", () => Loop.RunOnLoopAsync(() => remoting.Close(inOrder: true)));
        if (settings.Options.Backplane is { } backplane)
        {
            Shutdown.Add(StopPhase.Abort, backplane.Close);
            Shutdown.AddLeave("delivering SignalR messages", backplane.FlushAsync);
            backplane.Start(this);
        }

        INetworkHandler actors = (INetworkHandler?)Services.Gate ?? remoting;
        Network.Start(new NodeFrameRouter(Engine.Attach(this), actors, Services.CrashNotices));
    }

    private void WatchCredentials()
    {
        settings.Credentials.Start(Use, Loop.Time, Log, Failure.Report);
        Advertise(settings.Security);

        void Use(TransportSecurity changed)
        {
            (Network as TcpNetwork)?.Use(changed);
            Loop.Post(Advertise, changed);
        }

        // Tells the other nodes by which credentials this one accepts them.
        void Advertise(TransportSecurity security) =>
            Services.Sessions.Record = Services.Sessions.Record with
            {
                Accepted = security.Accepted,
                Issuer = security.Issuer ?? "",
            };
    }

    private void Join()
    {
        string? endpoint = AdvertisedEndpoint.Of(
            settings.Name,
            settings.Advertise,
            settings.Listen,
            Network.LocalEndPoint
        );
        Engine.Start(endpoint ?? "");
        if (settings.HasHost)
            Names.SetTakesWork(false);
        Services.Sessions.Record = Services.Sessions.Record with { Application = settings.Application };
        Services.Start(endpoint ?? "");
        SlowHandlerWatch watch = new(Processes, Loop, Services.Sessions);
        After(SlowHandlerWatch.Interval, watch.OnTimer);
        if (Services.Gate is not null && Services.Sessions.Record.Classes.Count > 0)
            Predecessors = new Predecessors(Loop, Services, settings.Name);
        if (Network is TcpNetwork)
            Services.Starvation.Start();

        // Also after the stop timeout, because nothing else would stop a handler before its successor.
        Shutdown.AddAwaited(StopPhase.Leave, () => new(Watchdog!.CloseAsync(settings.Session.Margin)));
        Shutdown.AddLeave("releasing its locks", () => Loop.RunOnLoopAsync(() => Services.LockService.CloseAsync()));
        // Other nodes accept a connection only while this node has its session.
        if (settings.Options.Backplane is { } backplane)
            Shutdown.AddLeave("connecting to the other SignalR instances", backplane.FinishJoiningAsync);
        // Actors stop first, since they may need their locks and the quorum until they exit. Each releases its claim,
        // so that it can start elsewhere at once.
        Shutdown.AddAwaited(StopPhase.Leave, Shutdown.StopActorsAsync);
        Shutdown.AddLeave("stopping virtual actors", () => Loop.RunOnLoopAsync(() => Names.Leave()));
    }

    private TcpNetworkOptions NetworkOptions()
    {
        TcpNetworkOptions options = new()
        {
            LocalName = settings.Name,
            Incarnation = (ulong)incarnation,
            ClusterName = settings.Cluster,
            ListenEndpoint = settings.Listen,
            Security = settings.Security,
            Tls = settings.Options.LacksTls13 ? TlsPolicy.Platform.WithoutTls13 : TlsPolicy.Platform,
            OperatorNames = settings.Voters.Select(static v => v.Name).ToHashSet(StringComparer.Ordinal),
        };
        if (settings.IsVoter)
            options = options with { MaxPeers = MaxPeersOfVoter };
        return settings.Pauses.AwaitsOthers
            ? options with
            {
                HasPausingPeers = true,
                PingInterval = PausingMembers.PingInterval,
            }
            : options;
    }

    /// <summary>
    /// Returns the time of the start in milliseconds, followed by ten random bits in case the clock is set back.
    /// </summary>
    private static long NewIncarnation() =>
        (BootTimeProvider.Instance.GetUtcNow().ToUnixTimeMilliseconds() << 10)
        | (uint)RandomNumberGenerator.GetInt32(1 << 10);

    [LoggerMessage(EventId = 201, Message = "The node {Node} is running as a {Kind} in the cluster {Cluster}.")]
    private static partial void LogStarted(ILogger logger, LogLevel level, string node, string kind, string cluster);
}
