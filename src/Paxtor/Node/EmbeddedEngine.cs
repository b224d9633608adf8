using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Files;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// The embedded engine of a node: the client of the quorum and, on a voter, the voter with its data directory and its
/// log thread. On the loop, except where noted.
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="storage">The voter's storage. Null for a node that does not vote.</param>
/// <param name="failure">Ends the node when its voter cannot go on.</param>
/// <param name="loggers">The loggers.</param>
internal sealed partial class EmbeddedEngine(
    NodeSettings settings,
    VoterStorage? storage,
    NodeFailure failure,
    ILoggerFactory loggers
) : StoreEngine, IVoterReader, IQuorumVoterEvents
{
    private readonly ILogger logger = loggers.CreateLogger("Paxtor.Quorum");
    private readonly ILogger auditLog = loggers.CreateLogger("Paxtor.Audit");
    private readonly ILogger clientLog = loggers.CreateLogger("Paxtor.Client");
    private LogThread? worker;
    private INetwork? network;
    private QuorumStore? store;
    private NodeReporter? reporter;
    private string ownEndpoint = "";

    public override string Name => "embedded";

    internal override string Setting => "Paxtor:Quorum";

    internal override bool IsExternal => false;

    // One half, which another thread reads atomically.
    internal override ulong IdOf(ICoordinationStore store) => ((QuorumStore)store).ClusterId.Low;

    /// <summary>The voter. Null on a node that does not vote.</summary>
    public QuorumVoter? Voter { get; private set; }

    /// <summary>Null without a data directory.</summary>
    public VoterMemory? Memory { get; private init; }

    /// <summary>
    /// The bytes that are left on the disk for the voter. Null when there is no limit, or it is not known. Thread-safe.
    /// </summary>
    public long? FreeDiskBytes => storage?.FreeBytes is { } free and < long.MaxValue ? free : null;

    /// <summary>
    /// Makes the engine. On a voter it opens the data directory and recovers its content, and blocks for as long as
    /// that takes.
    /// </summary>
    /// <exception cref="PaxtorConfigurationException">The directory cannot be used. The message says why.</exception>
    public static EmbeddedEngine Open(NodeSettings settings, NodeFailure failure, ILoggerFactory loggers)
    {
        if (!settings.IsVoter)
            return new EmbeddedEngine(settings, null, failure, loggers);
        VoterMemory? memory = settings.DataDirectory is null
            ? null
            : new VoterMemory(HeapLimitOf(settings), loggers.CreateLogger("Paxtor.Quorum"));
        memory?.ReportLimit(); // Before the recovery, which may already need more.
        try
        {
            IDisk disk = settings.DataDirectory is { } directory
                ? PhysicalDisk.OpenDirectory(directory, settings.Options.DirectIO)
                : new MemoryDisk();
            StorageOptions options =
                settings.DataDirectory is null ? new StorageOptions { SegmentBytes = 32 << 20 }
                : settings.SavesDiskSpace ? StorageOptions.Compact
                : new StorageOptions();
            VoterStorage opened = VoterStorage.Open(
                disk,
                options,
                VoterIdentity.Configured(settings.Name, settings.Voters),
                identity => RequireFounder(settings, identity)
            );
            EmbeddedEngine engine = new(settings, opened, failure, loggers) { Memory = memory };
            if (settings.DataDirectory is { } own)
            {
                KeepOthersOut(own, engine.logger);
                if (RestoreNote.Read(own) is { } note)
                    LogRestored(engine.auditLog, note);
            }

            return engine;
        }
        catch (StorageInUseException) when (settings.IsSoleVoterOfTest)
        {
            ILogger log = loggers.CreateLogger("Paxtor.Node");
            LogTestInMemory(log, settings.DataDirectory);
            settings.DataDirectory = settings.Listen = settings.Advertise = null;
            return Open(settings, failure, loggers);
        }
        catch (Exception e)
            when (e
                    is StorageException
                        or IOException
                        or UnauthorizedAccessException
                        or ArgumentException
                        or NotSupportedException
            )
        {
            // A second start of a single node suggests another directory. Then both programs would own the same lock.
            string remedy = e switch
            {
                StorageInUseException when settings.Voters.Count == 1 =>
                    " Note that nodes with the quorum 'single' do not share locks: to share them, list three voters in "
                        + "Paxtor:Quorum. A test needs no directory: set Paxtor:Durability to Memory.",
                StorageInUseException =>
                    " A test needs no directory: set Paxtor:Durability to Memory. Such a node keeps no data, and does not share locks with this one.",
                UnauthorizedAccessException or IOException => " Set it to a directory that this user can write.",
                _ => "",
            };
            throw new PaxtorConfigurationException(
                $"Paxtor:DataDirectory '{settings.DataDirectory}' cannot be used: {e.Message}{remedy}",
                e
            );
        }
    }

    private static long HeapLimitOf(NodeSettings settings) =>
        settings.Options.HeapLimitBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Refuses the only voter of a cluster if it may not found one. It would wait for ever.</summary>
    private static void RequireFounder(NodeSettings settings, StoredIdentity identity)
    {
        if (settings.Voters.Count != 1 || identity.State != FormationState.Empty)
            return;
        if ((settings.Options.Found && !identity.OnlyJoins) || settings.Voters[0].Name != settings.Name)
            return;
        throw new PaxtorConfigurationException(
            $"Paxtor:Quorum is '{PaxtorOptions.SingleQuorum}' and Paxtor:DataDirectory '{settings.DataDirectory}' is "
                + "empty, but this node is not allowed to bootstrap a cluster: "
                + (
                    identity.OnlyJoins
                        ? "the directory belongs to a cluster that continues without this node. List the current "
                            + "voters in Paxtor:Quorum. For a new cluster, use a different directory."
                        : "Paxtor:Found is false. If the data is lost, restore a backup ('paxtor restore'). If this is a new cluster, set Paxtor:Found to true."
                )
        );
    }

    internal override ICoordinationStore CreateStore(StoreEngineContext context) =>
        CreateStore(context.Loop, context.Node!.Network);

    /// <summary>
    /// Makes the client of the quorum, which is the node's store, and the voter if the node votes. The voter does
    /// nothing before its start.
    /// </summary>
    public QuorumStore CreateStore(EventLoop loop, INetwork nodeNetwork)
    {
        network = nodeNetwork;
        if (storage is { } opened)
            Voter = CreateVoter(opened, loop, nodeNetwork);
        store = new QuorumStore(
            loop,
            nodeNetwork,
            settings.Voters,
            Voter is null ? null : new LocalVoter(Voter),
            new QuorumStoreOptions { RequestTimeout = settings.RequestTimeout },
            clientLog
        )
        {
            OnVoterChanged = () => reporter?.Publish(),
            OnStoreSize = (_, _) => Memory?.Check(LargestStore(), Voter!.Machine.KeyCount),
        };
        return store;
    }

    internal override INetworkHandler Attach(NodeRuntime node)
    {
        reporter = node.Reporter;
        if (Voter is { } voter)
        {
            node.Shutdown.Add(StopPhase.Loop, voter.Stop);
            node.Shutdown.AddLeave("leaving the quorum", async () =>
            {
                TaskCompletionSource left = new(TaskCreationOptions.RunContinuationsAsynchronously);
                await node.Loop.RunOnLoopAsync(() => voter.Leave(() => left.TrySetResult())).ConfigureAwait(false);
                await left.Task.ConfigureAwait(false);
            });
        }

        return new QuorumFrameRouter(Voter, store!);
    }

    internal override void Start(string endpoint)
    {
        ownEndpoint = endpoint;
        Voter?.Start();
    }

    internal override NodeState ReadState(NodeRuntime node)
    {
        LocalVoterStatus? status = Voter?.Status;
        bool isClient = Voter is not { Raft: not null } && !store!.IsListed; // with or without an empty directory
        return new NodeState(
            VoterRoleNames.Of(isClient ? null : status),
            status is { Leader.Length: > 0 } ? status.Leader : store!.LeaderName,
            store!.HasQuorum,
            store.KnownRevision,
            status is { Problem.Length: > 0 } ? status.Problem : store.Problem
        )
        {
            MeetsOnlyAnotherCluster = store.MeetsOnlyAnotherCluster,
            IsSplit = store.IsSplit,
            Voter = ReadLocalVoter(),
            SpareVoters = Voter?.SpareVoters is >= 0 and var spare ? spare : null,
            DownVoters = Voter?.DownVoters,
        };
    }

    /// <summary>
    /// Whether this node's voter hears a leader, and has applied all that was committed when the node started. True if
    /// the node is not in the latest list of voters, unless its voter has a second cluster. On the loop.
    /// </summary>
    /// <param name="session">The lease of the node's session. Null when it has none.</param>
    public bool IsVoterReady(LeaseId? session) =>
        Voter is not { } voter
        || (!store!.IsListed && !voter.Status.IsSplit)
        // The lease was granted after the node's start, and a voter applies everything in order.
        || (voter.Status.HasQuorum && session is { } lease && voter.Machine.FindLease(lease) is not null);

    internal override bool IsAlone =>
        Voter?.Raft is { Configuration: { Voters: [var only], Learners: [] } } raft && only == raft.Id;

    internal override ulong DirectoryId => storage?.Key.Id ?? 0;

    internal override bool Keeps(string name) => store!.Keeps(name);

    internal override IReadOnlyList<(string Name, string Endpoint)> ChooseReceivers(NodeRuntime node) =>
        store!.ChooseTwo();

    /// <summary>
    /// Reads the last status that each voter sent, in the order of the latest list of voters. Then come the voters in
    /// the settings that work in another cluster.
    /// </summary>
    public Task<IReadOnlyList<PaxtorVoterStatus>> ReadVotersAsync() =>
        Task.FromResult<IReadOnlyList<PaxtorVoterStatus>>([
            .. store!
                .Voters.ToArray()
                .Where(voter => voter.IsListed || IsConfiguredButForeign(voter))
                .Select(voter =>
                    StatusOf(voter) with
                    {
                        CertificateExpires =
                            voter.Peer is not { } peer ? settings.Security.Expires
                            : network!.IsConnected(peer) ? network.InfoOf(peer).CertificateExpires
                            : null,
                    }
                ),
        ]);

    /// <summary>Reads the status of this node's voter. Returns null when the node does not vote.</summary>
    private PaxtorVoterStatus? ReadLocalVoter()
    {
        foreach (VoterLink voter in store!.Voters)
        {
            if (voter.IsLocal)
                return StatusOf(voter);
        }

        return null;
    }

    /// <inheritdoc cref="LogThread.BeginStop"/>
    internal override void BeginStop() => worker?.BeginStop();

    void IQuorumVoterEvents.OnFatal(Exception error) => failure.Report(error);

    void IQuorumVoterEvents.OnRemoved() => reporter?.Publish();

    void IQuorumVoterEvents.OnStatusChanged(LocalVoterStatus status) => reporter?.Publish();

    /// <summary>
    /// Ends the log thread and closes the directory. The voter must have stopped. Waits until all queued entries are on
    /// disk, but at most for <see cref="PaxtorOptions.StopTimeout"/>, because a disk that hangs may never answer. In
    /// that case the directory stays in use until the disk answers.
    /// </summary>
    internal override async ValueTask CloseAsync()
    {
        if (storage is null)
            return;
        Task closing = Task.Factory.StartNew(
            Close,
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            await closing.WaitAsync(settings.Options.StopTimeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogDiskHangs(logger, settings.DataDirectory ?? "memory", settings.Options.StopTimeout);
        }
    }

    /// <summary>
    /// Removes the rights of other users from a data directory that was made by hand, copied, or made by an earlier
    /// version.
    /// </summary>
    private static void KeepOthersOut(string directory, ILogger logger)
    {
        try
        {
            if (OwnerOnly.ModeIfOpen(directory) is not { } mode)
                return;
            // The directory may be shared, such as /tmp. Then others need their rights.
            if (Directory.EnumerateDirectories(directory).Any())
            {
                LogOpen(logger, directory, $"it has mode {mode}, and contains other directories");
                return;
            }

            OwnerOnly.Narrow(directory);
            LogNarrowed(logger, directory, mode);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The directory belongs to another user, as volumes of containers do, or its file system has no modes.
            LogOpen(logger, directory, e.Message);
        }
    }

    private QuorumVoter CreateVoter(VoterStorage opened, EventLoop loop, INetwork nodeNetwork)
    {
        StoreLimits limits = new();
        QuorumVoterOptions options = new()
        {
            Name = settings.Name,
            Voters = settings.Voters,
            HeartbeatInterval = settings.Options.Heartbeat,
            ElectionTimeout = settings.Options.ElectionTimeout,
            SnapshotEntries = settings.Options.SnapshotEntries,
            Limits = limits,
            HeapBytes = HeapLimitOf(settings),
            Access = new StoreAccess(limits),
            AuditLog = auditLog,
            Key = opened.Key,
            Endpoint = () => ownEndpoint,
            Zone = settings.Zone,
            MayFound = settings.Options.Found,
            EndsWithItsVoter = settings.Options.EndsWithItsVoter,
        };
        // The log reaches back to the snapshot before the last, and both intervals must fit few small segments.
        if (settings.SavesDiskSpace)
            options = options with { SnapshotBytes = 512 << 10, HasLightSnapshots = true };
        options.Validate();
        return new QuorumVoter(
            options,
            opened.Identity,
            opened.TakeRecovered(),
            loop,
            nodeNetwork,
            events => worker = new LogThread(opened, events, logger),
            this,
            logger
        );
    }

    /// <summary>A voter that is new or behind will receive the store of the others.</summary>
    private long LargestStore()
    {
        long largest = 0;
        foreach (VoterLink voter in store!.Voters)
        {
            if (voter is { IsConnected: true, IsForeign: false, Status.HasQuorum: true })
                largest = Math.Max(largest, voter.Status.StoredBytes);
        }

        return largest;
    }

    private bool IsConfiguredButForeign(VoterLink voter) =>
        voter is { IsForeign: true, Status.Leader.Length: > 0 } && settings.Voters.Any(v => v.Name == voter.Name);

    private PaxtorVoterStatus StatusOf(VoterLink voter)
    {
        bool reached = voter is { IsConnected: true, StatusCount: > 0 };
        VoterStatusFrame status = reached ? voter.Status : default;
        bool isRefused = store!.Refuses(voter);
        string? problem =
            status.IsSplit ? status.Problem
            : voter.IsForeign ? "It belongs to a different cluster than the voters that this node has used so far."
            : Filled(status.Problem) ?? (isRefused && status.HasQuorum ? Filled(store.Problem) : null);
        return new PaxtorVoterStatus
        {
            Name = voter.Name,
            Endpoint = voter.Endpoint,
            IsReached = reached,
            Role = reached ? VoterRoleNames.Of(status) : "",
            Leader = Filled(status.Leader),
            HasQuorum = status.HasQuorum && !isRefused,
            Term = (long)status.Term,
            Revision = status.AppliedRevision,
            CommitIndex = (long)status.CommitIndex,
            AppliedIndex = (long)status.AppliedIndex,
            FirstIndex = (long)status.FirstIndex,
            LastIndex = (long)status.LastIndex,
            SnapshotIndex = (long)status.SnapshotIndex,
            Sessions = status.Leases,
            ClusterId = status.ClusterId == 0 ? null : status.ClusterId.ToString("x32", null),
            Problem = problem,
        };
    }

    private static string? Filled(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private void Close()
    {
        worker?.Dispose();
        storage?.Dispose();
    }

    [LoggerMessage(
        EventId = 209,
        Level = LogLevel.Warning,
        Message = "Other users had access to the data directory {Directory} (mode {Mode}). Its mode is 700 now."
    )]
    private static partial void LogNarrowed(ILogger logger, string directory, string mode);

    [LoggerMessage(
        EventId = 210,
        Level = LogLevel.Warning,
        Message = "Other users have access to the data directory {Directory}: {Reason}. Give the node its own directory."
    )]
    private static partial void LogOpen(ILogger logger, string directory, string reason);

    [LoggerMessage(
        EventId = 242,
        Level = LogLevel.Information,
        Message = "{Directory} is in use, so this test host has its own cluster, in memory. To share locks and actors "
            + "between test hosts, call AddTestCluster."
    )]
    private static partial void LogTestInMemory(ILogger logger, string? directory);

    [LoggerMessage(EventId = 254, Level = LogLevel.Information, Message = "{Note}.")]
    private static partial void LogRestored(ILogger logger, string note);

    [LoggerMessage(
        EventId = 208,
        Level = LogLevel.Error,
        Message = "The disk of {Directory} has not responded for {Timeout}. The node is shutting down without waiting "
            + "for it. The directory remains in use until the disk responds or the process exits."
    )]
    private static partial void LogDiskHangs(ILogger logger, string directory, TimeSpan timeout);
}
