using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Serialization;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor;

/// <summary>
/// A node of a Paxtor cluster, which provides access to locks, actors and scheduled jobs. Thread-safe.
/// </summary>
/// <remarks>
/// <para>With a host, call <c>AddPaxtor</c> and inject the node. If it is used before the host starts, the
/// first request for a lock, actor or job starts it. Without a host, call
/// <see cref="StartAsync(PaxtorOptions, ILoggerFactory, CancellationToken)"/>.</para>
/// <para>The activity source <c>Paxtor</c> has the spans <c>paxtor.lock.acquire</c>, <c>paxtor.lock.release</c>,
/// <c>paxtor.quorum.request</c>, and <c>paxtor.singleton.start</c>, <c>.stop</c> and <c>.run</c>. An actor message that
/// is sent in a trace has a span named after its contract and method; activations, timers and reminders have none. If
/// the nodes listen to that source, <c>Activity.Baggage</c> flows with the message, but OpenTelemetry's
/// <c>Baggage.Current</c> does not. Baggage beyond 64 items or 8,192 characters is omitted, as is a trace state over
/// 512 characters.</para>
/// <para>Log providers, meter listeners and span exporters run on separate threads, but a blocked sampler delays your
/// code. A blocked <c>TaskScheduler</c> that you pass to <c>ContinueWith</c> on a lock request can cost the node its
/// session, so use <c>await</c>.</para>
/// <para>A plug-in's <c>AssemblyLoadContext</c> can be collected about 2 s after its node is disposed. It stays loaded
/// while a node or serializer of the host that has handled its types is alive, and permanently if the host shares its
/// Paxtor but turns off JSON reflection or dynamic code. Load Npgsql in the host, and start no worker pool, since both
/// keep the context loaded too.</para>
/// </remarks>
/// <example>
/// <code>
/// PaxtorOptions options = new() { Quorum = { PaxtorOptions.SingleQuorum }, DataDirectory = "data" };
/// await using PaxtorNode node = await PaxtorNode.StartAsync(options);
///
/// await using LockHandle held = await node.Locks.AcquireAsync("import");
/// await feed.ImportAsync(held.Token, held.Lost);
/// </code>
/// </example>
[DebuggerDisplay("{Status}")]
public sealed class PaxtorNode : IAsyncDisposable
{
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly NodeSettings settings;
    private readonly GuardedLoggerFactory loggers;
    private readonly IServiceProvider? services;
    private readonly DeferredLocks deferredLocks;
    private readonly DeferredProcesses deferredProcesses;
    private readonly NodeNames deferredNames;
    private NodeRuntime? runtime;
    private Task? starting;
    private bool disposed;

    /// <summary>Makes a node that has not started. It disposes what <paramref name="settings"/> opened.</summary>
    internal PaxtorNode(NodeSettings settings, ILoggerFactory loggers, IServiceProvider? services = null)
    {
        this.services = services;
        this.settings = settings;
        this.loggers = GuardedLoggerFactory.Of(loggers);
        deferredProcesses = new DeferredProcesses(AwaitStartAsync, settings.Cluster, settings.Name);
        deferredNames = new NodeNames(settings.Declarations, deferredProcesses)
        {
            Start = AwaitStartAsync,
            Requests = Requests,
        };
        deferredLocks = new DeferredLocks(AwaitStartAsync);
        Admin = new ClusterAdmin(this, settings, () => Started, this.loggers.CreateLogger("Paxtor.Audit"));
        Quorum = new PaxtorQuorum(() => Started);
    }

    /// <summary>The node's name, <c>name@host</c>.</summary>
    public string Name => settings.Name;

    /// <summary>The cluster's locks. Requests wait until the node has started.</summary>
    public ILocks Locks => (ILocks?)Runtime?.Services.Locks ?? deferredLocks;

    /// <summary>The cluster's actors. Asynchronous requests wait until the node has started.</summary>
    public IProcesses Processes => Runtime?.Processes.Processes ?? deferredProcesses;

    /// <summary>
    /// The cluster's virtual actors, addressed by key. Asynchronous requests wait until the node has started.
    /// </summary>
    public INames Names => Runtime?.Names.Public ?? deferredNames;

    /// <summary>The cluster's scheduled jobs. Requests wait until the node has started.</summary>
    public IScheduledJobs Jobs => Admin.Jobs;

    /// <summary>The membership of the embedded quorum, which a voter can also change.</summary>
    public PaxtorQuorum Quorum { get; }

    /// <summary>A snapshot of the node's role, quorum and session.</summary>
    public PaxtorNodeStatus Status =>
        Runtime?.Reporter.Status
        ?? new PaxtorNodeStatus(
            Name,
            VoterRoleNames.Starting,
            null,
            HasQuorum: false,
            SessionValid: false,
            null,
            0,
            deferredLocks.Failure?.Message
        );

    /// <summary>Starts a node as its host would, for a request that comes first.</summary>
    internal Func<Task>? StartOnRequest { get; init; }

    internal WebRequests Requests { get; } = new();

    /// <summary>The commands of operators.</summary>
    internal ClusterAdmin Admin { get; }

    /// <summary>The name of the store that the nodes use, such as <c>etcd</c>. Null with the embedded quorum.</summary>
    internal string? Engine => settings.Engine?.Name;

    /// <inheritdoc cref="StoreEngine.DefaultBacklogBytes"/>
    internal long DefaultBacklogBytes => settings.Engine?.DefaultBacklogBytes ?? StoreEngine.MemoryBacklogBytes;

    /// <inheritdoc cref="PaxtorOptions.MaxQueueWorkers"/>
    internal int? MaxQueueWorkers => settings.Options.MaxQueueWorkers;

    /// <summary>For services, which may be injected before the start.</summary>
    internal (ILocks Locks, IProcesses Processes, INames Names) Early =>
        (deferredLocks, deferredProcesses, deferredNames);

    /// <summary>The problem with the free space on the voter's disk, or null.</summary>
    internal string? DiskProblem => Secrets.Redact((Runtime?.Engine as EmbeddedEngine)?.Voter?.DiskProblem);

    /// <summary>The problem with the voter's memory, or null.</summary>
    internal string? MemoryProblem => (Runtime?.Engine as EmbeddedEngine)?.Memory?.Problem;

    internal StarvationMonitor? Starvation => Runtime?.Services.Starvation;

    /// <summary>Whether other nodes will learn at once if this process ends without notice. Thread-safe.</summary>
    internal bool IsWitnessed => Runtime?.Witness?.IsActive == true;

    /// <summary>The problem with the node's credentials, present or soon, or null.</summary>
    internal string? SecurityProblem => settings.Credentials.ProblemAt(TimeProvider.System.GetUtcNow());

    /// <summary>Whether the node's credential only allows reading. Such a node needs no session.</summary>
    internal bool IsViewer => Role == AccessRole.Viewer;

    /// <summary>The role of the node's credential.</summary>
    internal AccessRole Role => settings.Security.Access.Role;

    /// <summary>The name of the cluster in the settings.</summary>
    internal string Cluster => settings.Cluster;

    /// <summary>The nodes that have a session. Empty before the start.</summary>
    internal IReadOnlyCollection<Member> Members => Runtime?.Names.Members.All ?? [];

    /// <summary>
    /// Whether this node's voter can do without another one. Then that one may be restarted. True if this node does not
    /// vote. False before the start.
    /// </summary>
    internal Task<bool> IsVoterReadyAsync(CancellationToken cancellationToken) =>
        Runtime is var node && node?.Engine is EmbeddedEngine { Voter: not null } engine
            ? node.OnStoreAsync<bool>(_ => new(engine.IsVoterReady(node.Services.Sessions.Valid?.Lease)))
                .WaitAsync(cancellationToken)
            : Task.FromResult(node is not null);

    internal Predecessors? Predecessors => Runtime?.Predecessors;

    /// <summary>The permanent names whose starts fail repeatedly, each with the reason.</summary>
    internal IReadOnlyList<string> FailingNames => Runtime?.Names.Permanents.Failing ?? [];

    /// <summary>
    /// Why this node cannot reach a host of actors or a SignalR instance, or a subscription is interrupted; or null.
    /// </summary>
    internal string? ReachProblem =>
        Runtime?.Services.Remoting?.Unreachable.Problem
        ?? settings.Options.Backplane?.Problem
        ?? Runtime?.Names.TopicProblems.Describe();

    /// <summary>The names of a running node, for tests.</summary>
    internal NameService NameService => Runtime!.Names;

    /// <summary>The locks of a running node, for code on its loop. Null before the start.</summary>
    internal LockService? LockService => Runtime?.Services.LockService;

    /// <summary>The processes of a running node, for tests.</summary>
    internal ProcessRuntime ProcessRuntime => Runtime!.Processes;

    /// <summary>The links of a running node to the processes of others.</summary>
    internal Remoting Remoting => Runtime!.Services.Remoting!;

    /// <summary>The endpoint on which a running node listens. Null when it does not listen.</summary>
    internal System.Net.IPEndPoint? LocalEndPoint => Runtime!.Network.LocalEndPoint;

    /// <summary>Waits until this running node knows another node as a member.</summary>
    internal Task WhenMemberAsync(string name, CancellationToken cancellationToken) =>
        Runtime!.Reporter.WhenMemberAsync(name, cancellationToken);

    /// <summary>
    /// Closes the connection of this running node to a node that has ended. Its successor with the same name can then
    /// connect at once.
    /// </summary>
    internal Task DisconnectAsync(string name) =>
        Started.Loop.RunOnLoopAsync(() => ((TcpNetwork)Started.Network).Close(name));

    /// <summary>
    /// Returns the latest status of each voter or etcd member, in configuration order. It needs no quorum.
    /// </summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <remarks>
    /// A status is at most about 500 ms old, or 1 s with etcd. By default, an etcd member that is down delays the call
    /// by up to 2 s, and a slow first read of the member list by up to 10 s. The result is empty before the node has
    /// started.
    /// </remarks>
    public Task<IReadOnlyList<PaxtorVoterStatus>> GetVotersAsync(CancellationToken cancellationToken = default) =>
        Runtime is { } node && (node.Engine as IVoterReader ?? node.Store as IVoterReader) is { } voters
            ? node.OnStoreAsync<IReadOnlyList<PaxtorVoterStatus>>(_ => new(voters.ReadVotersAsync()))
                .WaitAsync(cancellationToken)
            : Task.FromResult<IReadOnlyList<PaxtorVoterStatus>>([]);

    /// <summary>Lists all held locks with their queues, in no particular order.</summary>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    /// <remarks>Each queue is a linearizable snapshot, but different locks may be read at different times.</remarks>
    public IAsyncEnumerable<LockQueue> ListLocksAsync(CancellationToken cancellationToken = default) =>
        Started.Services.Locks.ListAsync(cancellationToken);

    /// <summary>
    /// Writes a backup of the running cluster to a file. From it, <c>paxtor restore</c> creates a new cluster whose
    /// fencing tokens exceed the earlier ones.
    /// </summary>
    /// <remarks>
    /// <para>The backup is a linearizable snapshot of everything that does not belong to a session. A job that was
    /// running runs again after a restore. States in an <c>IStateStore</c> are not included, so back up that store
    /// separately. The call waits while another backup is being read.</para>
    /// <para>The file gets its name only when it is complete and synced to disk.</para>
    /// </remarks>
    /// <param name="file">The new file. It must not exist.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The revision of the store in the backup.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">Leader changes or stalls kept interrupting the backup.</exception>
    /// <exception cref="InvalidOperationException">
    /// The node has not started, or does not use the embedded quorum. Back up other engines with their own tools.
    /// </exception>
    /// <exception cref="IOException">The file exists or cannot be written.</exception>
    public Task<long> BackupAsync(string file, CancellationToken cancellationToken = default) =>
        StoreBackup.WriteAsync(Started, file, cancellationToken);

    /// <inheritdoc cref="StoreBackup.ReadAsync"/>
    internal Task<StoreBackup> ReadBackupAsync(Action? onWait, CancellationToken cancellationToken) =>
        StoreBackup.ReadAsync(Started, onWait, cancellationToken);

    /// <summary>The failure that ended the node.</summary>
    internal NodeFailure? Failure => Runtime?.Failure;

    /// <summary>
    /// Whether the node has lost its session, and only voters of another cluster have a quorum. It must be started
    /// again to use them, because revisions and tokens would not fit.
    /// </summary>
    internal bool IsStranded =>
        Runtime is { Reporter.State.MeetsOnlyAnotherCluster: true, Services.Sessions.Valid: null };

    /// <summary>The problem, if the database or the tables that the node has used are gone.</summary>
    internal string? LostStore =>
        Runtime?.Reporter.State is { HasLostStore: true } state ? Secrets.Redact(state.Problem) : null;

    internal NodeRuntime? Runtime => Volatile.Read(ref runtime);

    internal IPayloadSerializer Serializer => settings.Declarations.Serializer;

    /// <inheritdoc cref="ProcessDeclarations.JsonReader"/>
    internal JsonStateReader? JsonReader => settings.Declarations.JsonReader;

    /// <summary>The node's clock, also before its start.</summary>
    internal TimeProvider Time => Runtime?.Loop.Time ?? settings.Engine?.Time ?? TimeProvider.System;

    internal ILoggerFactory Loggers => loggers;

    internal NodeRuntime Started =>
        Runtime ?? throw new InvalidOperationException("The node has not started. Start its host first.");

    /// <summary>
    /// Creates and starts a node without a host. It does not wait for a quorum, so nodes can start in any order.
    /// </summary>
    /// <param name="options">The node's options, which are read once.</param>
    /// <param name="loggerFactory">
    /// The logger factory. If null, the node logs nothing, but reports on standard error when it is waiting for its
    /// first quorum.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the start. During the wait for PostgreSQL, it stops waiting and returns the node instead.
    /// </param>
    /// <exception cref="PaxtorConfigurationException">
    /// A setting is invalid or cannot be used: a directory is damaged, in use or belongs to another node, or a port is
    /// in use. The message names the setting and says what to do. Nothing is left running.
    /// </exception>
    /// <remarks>
    /// Requests that need a quorum wait for one. With PostgreSQL, the start waits for the first connection attempt, and
    /// up to 30 s for overdue sessions of crashed nodes or the pause after a restore.
    /// </remarks>
    public static async Task<PaxtorNode> StartAsync(
        PaxtorOptions options,
        ILoggerFactory? loggerFactory = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        NodeSettings read = NodeSettings.Read(options);
        read.HasNoLog = loggerFactory is null;
        PaxtorNode node = new(read, loggerFactory ?? NullLoggerFactory.Instance);
        await node.StartAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await node.SettleAsync(cancellationToken).ConfigureAwait(false);
            return node;
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Shuts the node down gracefully: releases its locks, hands over its actors and leadership, and closes its
    /// connections.
    /// </summary>
    /// <remarks>
    /// This takes at most <see cref="PaxtorOptions.StopTimeout"/>, plus a moment to close files, sockets and logs.
    /// An <see cref="OnLost.FailFast"/> owner that is still running then has its <c>Lost</c> token cancelled, and gets
    /// one <see cref="PaxtorOptions.SessionMargin"/> to return. If it does not, <see cref="PaxtorOptions.OnFatal"/> is
    /// called before this method returns. The node of a host leaves it until the session expires, so that the process
    /// can exit normally. No successor starts meanwhile.
    /// </remarks>
    public ValueTask DisposeAsync() => new(StopAsync(null));

    /// <summary>Disposes the node. A host's deadline extends the stop timeout for running handlers.</summary>
    internal async Task StopAsync(HostDeadline? deadline)
    {
        Task? begun;
        bool first;
        lock (gate)
        {
            first = !disposed;
            disposed = true;
            begun = starting;
        }

        Requests.Dispose();
        if (begun is null)
        {
            if (first)
                settings.Security.Dispose();
            return;
        }

        // The caller of the start got its exception.
        await begun.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            if (Runtime is { } running)
                await running.Shutdown.LeaveAsync(deadline).ConfigureAwait(false);
        }
        finally
        {
            // The application may dispose its providers, or exit, next.
            loggers.Flush(FlushTimeout);
            Spans.Flush(FlushTimeout);
            Metric.Flush();
        }
    }

    /// <summary>Starts the node. Later calls await the same start.</summary>
    internal Task StartAsync(CancellationToken cancellationToken)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(disposed, this);
            // Not on the caller's thread, because recovery reads the disk. When the start fails or is cancelled, it
            // closes what it has opened.
            return starting ??= Detached.RunAsync(() => RunAsync(cancellationToken));
        }
    }

    /// <inheritdoc cref="NameService.SetTakesWork"/>
    internal void SetTakesWork(bool takesWork)
    {
        if (Runtime is { } running)
            running.Loop.Post(running.Names.SetTakesWork, takesWork);
    }

    /// <summary>Waits until the node has started. Throws if it could not, or was stopped.</summary>
    internal Task WhenStartedAsync(CancellationToken cancellationToken)
    {
        lock (gate)
            ObjectDisposedException.ThrowIf(disposed, this);
        cancellationToken.ThrowIfCancellationRequested();
        return Runtime is null ? AwaitStartAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Ends the node as a crash would. For tests.</summary>
    internal Task KillAsync() => Runtime!.Shutdown.KillAsync();

    /// <summary>Runs code with the store, on the loop. Turns errors of the store into public ones.</summary>
    internal async Task<T> OnStoreAsync<T>([OnLoop] Func<ICoordinationStore, ValueTask<T>> action)
    {
        try
        {
            return await Started.OnStoreAsync(action).ConfigureAwait(false);
        }
        catch (StoreException e) when (StoreErrors.HasPublic(e))
        {
            throw StoreErrors.ToPublic(e);
        }
    }

    /// <summary>See <see cref="StoreEngine.SettleAsync"/>. Call it once, after the start.</summary>
    /// <remarks>The token only ends the wait, and does not fail the start.</remarks>
    internal async Task SettleAsync(CancellationToken cancellationToken)
    {
        Task settled = settings.Engine is { } engine ? engine.SettleAsync(this) : Task.CompletedTask;
        await settled.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (settled.IsFaulted)
            await settled.ConfigureAwait(false);
    }

    private async Task AwaitStartAsync(CancellationToken cancellationToken)
    {
        Task start = StartOnRequest is null ? StartAsync(CancellationToken.None) : StartOnRequest();
        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (gate)
            ObjectDisposedException.ThrowIf(disposed, this);
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            NodeRuntime started = new(settings, loggers);
            await started.StartAsync(services, cancellationToken).ConfigureAwait(false);
            started.Names.Public.Requests = started.Processes.Requests = Requests;
            Volatile.Write(ref runtime, started);
            deferredLocks.Begin(started.Services.Locks);
            deferredProcesses.Begin(started.Processes);
            deferredNames.Begin(started.Names);
        }
        catch (Exception e)
        {
            deferredLocks.Failure = e;
            loggers.Flush(FlushTimeout);
            throw;
        }
    }
}
