using System.Net;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Voter;
using Paxtor.Sessions;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>Runs a real node. It puts together loop, network, engine and services, and stops them in order.</summary>
internal sealed partial class NodeRuntime : IAsyncDisposable
{
    /// <summary>How often the state of a store is published that does not report its changes.</summary>
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    /// <summary>How often the log repeats a problem with the credentials.</summary>
    private static readonly TimeSpan SecurityInterval = TimeSpan.FromHours(1);

    private readonly NodeSettings settings;
    private readonly ILogger logger;
    private readonly NodeFailure failure;
    private readonly SerialLoop loop;
    private readonly INodeNetwork network;
    private readonly EmbeddedEngine? embeddedEngine;
    private ICoordinationStore? store;
    private LoopTimer? publishTimer;
    private LoopTimer? securityTimer;
    private LoopTimer? quorumTimer;
    private LoopTimer? waitTimer;
    private PausingMembers? pausingMembers;
    private ThreadSessionWatchdog? watchdog;
    private SessionWitness? witness;
    private NodeServices? services;
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeState nodeState = new(VoterRoleNames.Client, "", HasQuorum: false, 0, "");
    private PaxtorVoterStatus? localVoter;
    private int spareVoters = -1;
    private int downVoters = -1;
    private int stopping;

    public NodeRuntime(
        NodeSettings settings,
        ILogger logger,
        NodeFailure failure,
        SerialLoop loop,
        INodeNetwork network,
        EmbeddedEngine? embeddedEngine
    )
    {
        this.settings = settings;
        this.logger = logger;
        this.failure = failure;
        this.loop = loop;
        this.network = network;
        this.embeddedEngine = embeddedEngine;
    }

    public NodeFailure Failure => failure;

    public ILocks Locks => services!.Locks;

    public LockService LockService => services!.LockService;

    public StarvationMonitor Starvation => services!.Starvation;

    public NodeCommands Commands => services!.Commands!;

    public ActivityExchange Activity => services!.Activity!;

    public ProcessRuntime Processes => services!.Processes!;

    public NameService Names => services!.Names!;

    public PaxtorNodeStatus Status
    {
        get
        {
            NodeState now = Volatile.Read(ref nodeState);
            bool runs = failure.Error is null && Volatile.Read(ref stopping) == 0;
            Session? session = runs ? services?.Sessions.Valid : null;
            string? problem =
                failure.Error is { } error ? error.Message
                : now.Problem.Length > 0 ? now.Problem
                : null;
            return new PaxtorNodeStatus(
                settings.Name,
                now.Role,
                now.Leader.Length > 0 ? now.Leader : null,
                runs && now.HasQuorum,
                session is not null,
                session?.Lease.ToString(),
                now.Revision,
                Secrets.Redact(problem)
            );
        }
    }

    /// <summary>See <see cref="PaxtorNode.IsStranded"/>. Thread-safe.</summary>
    public bool IsStranded => Volatile.Read(ref nodeState).MeetsOnlyAnotherCluster && services?.Sessions.Valid is null;

    /// <summary>See <see cref="PaxtorNode.LostStore"/>. Thread-safe.</summary>
    public string? LostStore =>
        Volatile.Read(ref nodeState) is { HasLostStore: true } state ? Secrets.Redact(state.Problem) : null;

    /// <summary>The last status of this node's voter. Null when the node does not vote. Thread-safe.</summary>
    public PaxtorVoterStatus? VoterStatus => Volatile.Read(ref localVoter);

    /// <summary>
    /// The problem with the free space on the disk of this node's voter. Null when there is none. Thread-safe.
    /// </summary>
    public string? DiskProblem => Secrets.Redact(embeddedEngine?.Voter?.DiskProblem);

    /// <summary>See <see cref="EmbeddedEngine.FreeDiskBytes"/>. Null when the node does not vote.</summary>
    public long? FreeDiskBytes => embeddedEngine?.FreeDiskBytes;

    /// <summary>
    /// See <see cref="QuorumVoter.SpareVoters"/>. Null when this node does not lead. Thread-safe.
    /// </summary>
    public int? SpareVoters => Volatile.Read(ref spareVoters) is var spare and >= 0 ? spare : null;

    /// <summary>See <see cref="QuorumVoter.DownVoters"/>. Thread-safe.</summary>
    public int? DownVoters => Volatile.Read(ref downVoters) is var down and >= 0 ? down : null;

    /// <summary>See <see cref="QuorumVoter.Signer"/>. Null when this node does not vote. On the loop.</summary>
    public MemberSigner? MemberSigner => embeddedEngine?.Voter?.Signer;

    /// <summary>When this node's certificate expires. Null when the nodes use a secret. Thread-safe.</summary>
    public DateTimeOffset? CertificateExpires => settings.Security.Expires;

    /// <summary>Whether other nodes will learn at once if this process ends without notice. Thread-safe.</summary>
    public bool IsWitnessed => witness?.IsActive == true;

    /// <summary>The events that this node keeps. Null with the embedded quorum, which keeps them itself.</summary>
    public MemberHistory? History { get; private set; }

    /// <summary>Null with the embedded quorum, without actors, and in a test cluster.</summary>
    public Predecessors? Predecessors { get; private set; }

    /// <summary>See <see cref="PaxtorNode.GetVotersAsync"/>.</summary>
    public async Task<IReadOnlyList<PaxtorVoterStatus>> GetVotersAsync(CancellationToken cancellationToken)
    {
        PaxtorVoterStatus[] voters = [];
        if (embeddedEngine is { } embedded)
        {
            await loop.RunOnLoopAsync(() => voters = embedded.ReadVoters())
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        else if (store is IVoterReader servers)
        {
            return await loop.RunOnLoopAsync(() =>
                    new ValueTask<IReadOnlyList<PaxtorVoterStatus>>(servers.ReadVotersAsync())
                )
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }

        return voters;
    }

    /// <summary>See <see cref="EmbeddedEngine.IsVoterReady"/>. Thread-safe.</summary>
    public async Task<bool> IsVoterReadyAsync(CancellationToken cancellationToken)
    {
        bool isReady = true;
        if (embeddedEngine is { Voter: not null } embedded)
        {
            await loop.RunOnLoopAsync(() => isReady = embedded.IsVoterReady(services!.Sessions.Valid?.Lease))
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }

        return isReady;
    }

    /// <summary>See <see cref="PaxtorNode.BackupAsync"/>.</summary>
    public async Task<long> BackupAsync(string file, CancellationToken cancellationToken)
    {
        if (settings.Engine is { } engine)
            throw new InvalidOperationException(
                $"This node uses the engine {engine.Name}. Create the backup with the tools of {engine.Name}."
            );
        DateTimeOffset takenAt = loop.Time.GetUtcNow();
        StoreSnapshot? state = null;
        try
        {
            Task read = loop.RunOnLoopAsync(async () =>
                state = await StoreBackup.ReadAsync(store!).ConfigureAwait(false)
            );
            await read.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (NoQuorumException e)
        {
            throw StoreErrors.ToPublic(e, "There is no quorum to read the cluster's state.");
        }

        BackupFile.Write(file, takenAt, state!.Revision, state.Encode());
        return state.Revision;
    }

    /// <summary>See <see cref="PaxtorNode.ListLocksAsync"/>.</summary>
    public IAsyncEnumerable<LockQueue> ListLocksAsync(CancellationToken cancellationToken) =>
        services!.Locks.ListAsync(cancellationToken);

    /// <summary>Runs code with the store, on its loop.</summary>
    public Task<T> OnStoreAsync<T>(Func<ICoordinationStore, ValueTask<T>> action) =>
        loop.RunOnLoopAsync(() => action(store!));

    /// <summary>Leaves the cluster in order. See <see cref="PaxtorNode.DisposeAsync"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref stopping, 1) != 0)
        {
            await stopped.Task.ConfigureAwait(false);
            return;
        }

        embeddedEngine?.BeginStop();
        long begun = loop.Time.GetTimestamp();
        if (failure.Error is null)
        {
            // The processes may need their locks, and the quorum, until the end. Each releases its name, so that the
            // name starts elsewhere at once.
            await WithinAsync(loop.RunOnLoopAsync(() => Names.Leave()), begun, "stopping virtual actors")
                .ConfigureAwait(false);
            await WithinAsync(Processes.StopAsync(settings.StopTimeout).AsTask(), begun, "stopping actors")
                .ConfigureAwait(false);
            await WithinAsync(loop.RunOnLoopAsync(() => LockService.CloseAsync()), begun, "releasing its locks")
                .ConfigureAwait(false);
            // Also when the time for the stop is over, because nothing else would stop a handler before its successor.
            await watchdog!.CloseAsync(settings.SessionMargin).ConfigureAwait(false);
            if (embeddedEngine?.Voter is { } voter)
                await WithinAsync(LeaveAsync(voter), begun, "leaving the quorum").ConfigureAwait(false);
            await WithinAsync(
                    loop.RunOnLoopAsync(() => services!.Remoting!.Close(inOrder: true)),
                    begun,
                    "notifying the other nodes"
                )
                .ConfigureAwait(false);
        }
        else
        {
            watchdog?.Dispose();
        }

        await StopAsync().ConfigureAwait(false);
        LogStopped(logger, settings.Name);
    }

    /// <summary>
    /// Ends the node at once, as a crash would. Nothing is released or handed over. The data on disk stays.
    /// </summary>
    public async Task KillAsync()
    {
        if (Interlocked.Exchange(ref stopping, 1) == 0)
        {
            watchdog?.Dispose();
            try
            {
                if (failure.Error is null && services is not null)
                    await WithinAsync(loop.RunOnLoopAsync(Abort), loop.Time.GetTimestamp(), "stopping actors")
                        .ConfigureAwait(false);
            }
            finally
            {
                await StopAsync().ConfigureAwait(false);
            }
        }

        await stopped.Task.ConfigureAwait(false);

        // In one turn of the loop, which would otherwise tell other nodes of the aborted processes.
        void Abort()
        {
            Processes.Abort();
            services.Remoting?.Close(inOrder: false);
        }
    }

    /// <summary>Makes the parts that live on the loop and starts them. On the loop.</summary>
    public void Assemble(
        ILoggerFactory loggers,
        long incarnation,
        IServiceProvider? applicationServices,
        CallFilters? filters
    )
    {
        ApplicationCode.Failed += LogCallbackFailed;
        store = embeddedEngine?.CreateStore(loop, network)
            ?? settings.Engine!.CreateStore(
                new StoreEngineContext(loop, settings.Cluster, settings.RequestTimeout, loggers) { Node = this }
            );
        watchdog = new ThreadSessionWatchdog(loop, SessionOptions.StopGraceOf(settings.SessionMargin), reason =>
            failure.Report(new InvalidOperationException(reason))
        );
        Func<string, bool> isKept = embeddedEngine is { } embedded ? embedded.Keeps : static _ => false;
        ulong directory = embeddedEngine?.DirectoryId ?? 0;
        if (settings.Pauses.AwaitsOthers && network is TcpNetwork sockets)
            pausingMembers = new PausingMembers(loop, sockets, settings, directory, isKept, logger);
        services = new NodeServices(
            new NodeServicesOptions
            {
                Name = settings.Name,
                Incarnation = incarnation,
                Store = store,
                Network = network,
                Watchdog = watchdog,
                Scheduler = new ThreadPoolScheduler(loop.Time, pausingMembers?.Calls),
                OnBroken = failure.Report,
                Session = new SessionOptions
                {
                    TimeToLive = settings.SessionTimeToLive,
                    RenewalInterval = settings.SessionRenewal,
                    Margin = settings.SessionMargin,
                    Grace = settings.SessionGrace,
                    CrashDelay = settings.SessionCrashDelay,
                    PauseAllowance = settings.Pauses.Allowance,
                },
                IsKeptByQuorum = name => isKept(name) || pausingMembers?.Keeps(name) == true,
                Listens = () => network.LocalEndPoint is not null,
                Declarations = settings.Declarations,
                Locks = settings.Locks,
                ReleasesCollectedLocks = true,
                AdmitsOnlyMembers = embeddedEngine is null && network is TcpNetwork,
                Access = settings.Security.Access,
                Cluster = settings.Cluster,
                CopiesMessages = settings.CopiesLocalMessages,
                Services = applicationServices,
                Filters = filters,
                Loggers = loggers,
            }
        );

        if (settings.Engine?.ReadSharedPorts() is { } ports && OwnSockets.AreListed)
            services.Sessions.Interrupt = () => OwnSockets.ShutDown(ports);
        if (settings.SessionWitness && network is TcpNetwork tcp)
        {
            WitnessProcess.MarkPrograms();
            witness = new SessionWitness(
                tcp,
                () => loop.RunOnLoopAsync(() => ValueTask.FromResult(ChooseReceivers())),
                settings.SessionCrashDelay,
                loop.Time,
                loggers.CreateLogger("Paxtor.Session")
            );
            services.Sessions.OnUsed = witness.Begin;
            services.Sessions.OnRevoked = witness.End;
        }

        pausingMembers?.Start(services);
        if (loop.Time is PausingClock clock)
        {
            ProcessMark mark = ProcessMark.Of(Environment.ProcessId) with
            {
                CrashDelay = settings.SessionCrashDelay,
                Directory = directory,
            };
            services.Sessions.Record = services.Sessions.Record with { Process = mark.ToString() };
            // Without a longer lease, a pause is harmless only while no other voter can let the lease expire.
            if (settings.Pauses.Allowance == TimeSpan.Zero)
                loop.AtEndOfTurn(() => clock.SkipsPauses = embeddedEngine?.IsAlone == true);
        }

        // Frames arrive only after this turn, when everything is ready for them.
        INetworkHandler? processes = (INetworkHandler?)services.Gate ?? services.Remoting;
        network.Start(new NodeFrameRouter(embeddedEngine?.Frames, processes, services.CrashNotices));
        if (embeddedEngine is not null)
        {
            embeddedEngine.OnChanged = Publish;
            quorumTimer = loop.CreateTimer(static s => ((NodeRuntime)s!).WarnWithoutQuorum(), this);
            quorumTimer.Arm(settings.SessionTimeToLive);
        }
        else
        {
            History = new MemberHistory(services.Members!, loop.Time);
            services.Sessions.AnnouncesLeave = true;
            store.ObserveQuorum(_ => Publish());
            publishTimer = loop.CreateTimer(static s => ((NodeRuntime)s!).OnPublishTimer(), this);
            publishTimer.Arm(PublishInterval);
        }

        waitTimer = loop.CreateTimer(static s => ((NodeRuntime)s!).SayIfWaiting(), this);
        waitTimer.Arm(FirstQuorum.Patience + loop.StallAllowance);
        securityTimer = loop.CreateTimer(static s => ((NodeRuntime)s!).CheckSecurity(), this);
        CheckSecurity();
        settings.Credentials.Start(UseCredentials, loop.Time, logger, failure.Report);

        Publish(settings.Security);
        string endpoint = AdvertisedEndpoint.Of(
            settings.Name,
            settings.Advertise,
            settings.Listen,
            network.LocalEndPoint
        ) ?? "";
        embeddedEngine?.Endpoint = endpoint;
        embeddedEngine?.Voter?.Start();
        services.Start(endpoint);
        if (embeddedEngine is null && network is TcpNetwork && services.Sessions.Record.Classes.Count > 0)
            Predecessors = new Predecessors(loop, services, settings.Name);
        if (network is TcpNetwork)
            Starvation.Start();
        Publish();
        NodeGauges.Add(this, settings.Name, settings.Cluster);
        ProcessGauges.Add(Processes, settings.Cluster);
        NameMetrics.Add(Names, settings.Cluster);
    }

    private void OnPublishTimer()
    {
        Publish();
        publishTimer!.Arm(PublishInterval);
    }

    private void UseCredentials(TransportSecurity changed)
    {
        (network as TcpNetwork)?.Use(changed);
        loop.Post(static s => s.Runtime.Publish(s.Changed), (Runtime: this, Changed: changed));
    }

    /// <summary>Tells the other nodes by which credentials this one accepts them.</summary>
    private void Publish(TransportSecurity security) =>
        services!.Sessions.Record = services.Sessions.Record with
        {
            Accepted = security.Accepted,
            Issuer = security.Issuer ?? "",
        };

    private void CheckSecurity()
    {
        if (settings.Credentials.ProblemAt(loop.Time.GetUtcNow()) is { } problem)
            LogSecurityProblem(logger, problem);
        securityTimer!.Arm(SecurityInterval);
    }

    private void SayIfWaiting()
    {
        // A node that is alone can only be slow.
        if (Status is { HasQuorum: false, SessionValid: false } status && embeddedEngine?.IsAlone != true)
            FirstQuorum.Report(settings, status.Problem, logger);
    }

    /// <summary>
    /// Logs which voters a new node does not reach. Nothing else shows that <c>Quorum</c> has a wrong port. A voter
    /// that refuses a connection may not have started yet.
    /// </summary>
    private void WarnWithoutQuorum()
    {
        if (store is not QuorumStore embedded)
            return;
        if (embedded.HasQuorum)
        {
            WarnOfOldSeeds(embedded);
            return;
        }

        string missing = string.Join(
            ", ",
            embedded
                .Voters.ToArray()
                .Where(static voter => voter is { IsListed: true, IsConnected: false })
                .Select(static voter => $"{voter.Name} at {voter.Endpoint}")
        );
        if (missing.Length > 0)
            LogNoQuorum(logger, settings.Name, settings.SessionTimeToLive.TotalSeconds, missing);
    }

    /// <summary>
    /// Logs which nodes in <c>Quorum</c> do not vote. The operator may have added them there to make them voters, or
    /// the voters have changed since. When no node in the setting is left, this node finds no voter at its next start.
    /// </summary>
    private void WarnOfOldSeeds(QuorumStore embedded)
    {
        string[] votes =
        [
            .. embedded
                .Voters.ToArray()
                .Where(static v => v.IsListed && (v.StatusCount == 0 || v.Status.ClusterId != 0))
                .Select(static v => v.Name),
        ];
        string[] others = [.. settings.Voters.Select(static v => v.Name).Except(votes)];
        if (others.Length > 0)
            LogOldSeeds(logger, string.Join(", ", others), string.Join(", ", votes));
        quorumTimer!.Arm(SecurityInterval);
    }

    /// <summary>Publishes the state that the loop knows, for other threads.</summary>
    private void Publish()
    {
        if (embeddedEngine is { } embedded)
        {
            Volatile.Write(ref localVoter, embedded.ReadLocalVoter());
            Volatile.Write(ref spareVoters, embedded.Voter?.SpareVoters ?? -1);
            Volatile.Write(ref downVoters, embedded.Voter?.DownVoters ?? -1);
            Volatile.Write(ref nodeState, embedded.ReadState());
            if (nodeState.IsSplit)
                LoseSession(); // the other cluster does not wait for the time to live
            return;
        }

        IStoreStatus? status = store as IStoreStatus;
        Volatile.Write(
            ref nodeState,
            new NodeState(
                VoterRoleNames.Client,
                "",
                store!.HasQuorum,
                status?.KnownRevision ?? 0,
                status?.Problem is { Length: > 0 } problem ? problem : services?.Sessions.Denial?.Message ?? ""
            )
            {
                HasLostStore = status is { KnownRevision: > 0 } and IStorePresence { Absence: not null },
            }
        );
    }

    /// <summary>Returns up to two nodes that revoke this node's lease if it crashes. On the loop.</summary>
    private IReadOnlyList<(string Name, string Endpoint)> ChooseReceivers() =>
        embeddedEngine?.ChooseReceivers()
        ??
        [
            .. (services!.Members?.All ?? [])
                .Where(m => m.Name != settings.Name && m.Public.Endpoint is not null)
                .Take(2)
                .Select(static m => (m.Name, m.Public.Endpoint!)),
        ];

    private async Task LeaveAsync(QuorumVoter voter)
    {
        TaskCompletionSource left = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await loop.RunOnLoopAsync(() => voter.Leave(() => left.TrySetResult())).ConfigureAwait(false);
        await left.Task.ConfigureAwait(false);
    }

    /// <summary>Waits for a step of the stop, within the time for the whole stop.</summary>
    private async Task WithinAsync(Task step, long begun, string what)
    {
        TimeSpan left = settings.StopTimeout - loop.Time.GetElapsedTime(begun);
        try
        {
            await step.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, loop.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogCutShort(logger, what, settings.StopTimeout);
        }
    }

    /// <summary>
    /// Stops a node that cannot go on, for example because its loop is dead or its disk has failed. The owners of its
    /// locks and names are notified of the loss at once, and the other nodes see that it is gone.
    /// </summary>
    public void StopActing()
    {
        LoseSession();

        // On another thread, because the threads of the loop and the log must end.
        _ = Task.Run(KillAsync);
    }

    /// <summary>
    /// Ends the session at once, as if its time to live had passed. The owners of locks and names are notified.
    /// Thread-safe.
    /// </summary>
    public void LoseSession()
    {
        if (services?.Sessions.Valid is { } session)
            watchdog!.Lose(session, SessionLoss.Expired);
    }

    private async Task StopAsync()
    {
        ApplicationCode.Failed -= LogCallbackFailed;
        NodeGauges.Remove(this);
        if (services is not null)
        {
            Processes.Abort();
            ProcessGauges.Remove(Processes);
            NameMetrics.Remove(Names);
        }

        try
        {
            if (failure.Error is null)
                await WithinAsync(loop.RunOnLoopAsync(StopOnLoopAsync), loop.Time.GetTimestamp(), "stopping the loop")
                    .ConfigureAwait(false);
            await settings.Credentials.DisposeAsync().ConfigureAwait(false);
            await network.DisposeAsync().ConfigureAwait(false);
            if (embeddedEngine is not null)
                await embeddedEngine.DisposeAsync().ConfigureAwait(false);
            loop.Dispose();
        }
        catch (Exception e)
        {
            LogStopFailed(logger, e);
            stopped.TrySetException(e);
            throw;
        }
        finally
        {
            (loop.Time as PausingClock)?.Dispose();
        }

        stopped.TrySetResult();
    }

    private async ValueTask StopOnLoopAsync()
    {
        embeddedEngine?.Voter?.Stop();
        witness?.Close();
        services?.Close(inOrder: false);
        publishTimer?.Dispose();
        securityTimer?.Dispose();
        quorumTimer?.Dispose();
        waitTimer?.Dispose();
        pausingMembers?.Dispose();
        if (store is { } open)
            await open.DisposeAsync().ConfigureAwait(false);
    }

    [LoggerMessage(
        EventId = 271,
        Level = LogLevel.Warning,
        Message = "A {Kind} was dropped, because the application's listener or scheduler threw. Further ones within a "
            + "minute are only counted, in paxtor.callback.dropped."
    )]
    private partial void LogCallbackFailed(string kind, Exception error);

    [LoggerMessage(EventId = 202, Level = LogLevel.Information, Message = "The node {Node} has stopped.")]
    private static partial void LogStopped(ILogger logger, string node);

    [LoggerMessage(
        EventId = 212,
        Level = LogLevel.Warning,
        Message = "{Node} found no quorum within {Seconds} s. Unreachable voters: {Voters}. Start them, or correct "
            + "their endpoints in Paxtor:Quorum."
    )]
    private static partial void LogNoQuorum(ILogger logger, string node, double seconds, string voters);

    [LoggerMessage(
        EventId = 215,
        Level = LogLevel.Warning,
        Message = "Paxtor:Quorum lists nodes that are not voters: {Others}. The voters are {Voters}. Make those nodes "
            + "voters with 'paxtor quorum replace' or 'set', or list the current voters in Paxtor:Quorum at the next "
            + "deployment of this node."
    )]
    private static partial void LogOldSeeds(ILogger logger, string others, string voters);

    [LoggerMessage(EventId = 211, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogSecurityProblem(ILogger logger, string problem);

    [LoggerMessage(EventId = 203, Level = LogLevel.Error, Message = "The node did not shut down cleanly.")]
    private static partial void LogStopFailed(ILogger logger, Exception error);

    [LoggerMessage(
        EventId = 204,
        Level = LogLevel.Warning,
        Message = "Shutdown timed out while {What}: Paxtor:StopTimeout is {Timeout}."
    )]
    private static partial void LogCutShort(ILogger logger, string what, TimeSpan timeout);

    // Members for small clusters that are built on nodes, such as a pool.

    /// <summary>The endpoint on which the node listens. Null when it does not listen.</summary>
    public IPEndPoint? LocalEndPoint => network.LocalEndPoint;

    /// <summary>
    /// Closes the connection to a node that has ended, so that its successor with the same name can connect at once.
    /// </summary>
    public Task DisconnectAsync(string name) => loop.RunOnLoopAsync(() => ((TcpNetwork)network).Close(name));

    /// <summary>Waits until this node knows another node as a member.</summary>
    public async Task WhenMemberAsync(string name, CancellationToken cancellationToken)
    {
        TaskCompletionSource found = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IDisposable? registration = null;
        MemberList members = services!.Members!;
        await loop.RunOnLoopAsync(() =>
            {
                registration = members.Observe(Look);
                Look();
            })
            .ConfigureAwait(false);
        try
        {
            await found.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            loop.Post(static r => r.Dispose(), registration!);
        }

        void Look()
        {
            if (members.Find(name) is not null)
                found.TrySetResult();
        }
    }
}
