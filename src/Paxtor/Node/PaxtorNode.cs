using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Text;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor;

/// <summary>A node of a cluster. It gives access to locks, processes and names. Thread-safe.</summary>
/// <remarks>
/// <see cref="StartAsync(PaxtorOptions, ILoggerFactory, CancellationToken)"/> returns a node that has started. A node
/// that an application's host starts (<c>builder.AddPaxtor()</c>) can be injected and used earlier. The first request
/// for a lock, an actor or a job then starts it.
/// </remarks>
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
        deferredNames = new NodeNames(settings.Declarations, deferredProcesses) { Start = AwaitStartAsync };
        deferredLocks = new DeferredLocks(AwaitStartAsync);
        Admin = new ClusterAdmin(this, settings, () => Started, this.loggers.CreateLogger("Paxtor.Audit"));
        Quorum = new PaxtorQuorum(() => Started);
    }

    /// <summary>The node's name, <c>name@host</c>.</summary>
    public string Name => settings.Name;

    /// <summary>The cluster's locks. Requests wait until the node has started.</summary>
    public ILocks Locks => (ILocks?)Runtime?.Services.Locks ?? deferredLocks;

    /// <summary>The cluster's processes. Requests wait until the node has started, if they are asynchronous.</summary>
    public IProcesses Processes => Runtime?.Processes.Processes ?? deferredProcesses;

    /// <summary>
    /// The cluster's names, with one process per key. Requests wait until the node has started, if they are
    /// asynchronous.
    /// </summary>
    public INames Names => Runtime?.Names.Public ?? deferredNames;

    /// <summary>The cluster's scheduled jobs. Requests wait until the node has started.</summary>
    public IScheduledJobs Jobs => Admin.Jobs;

    /// <summary>The members of the embedded quorum. A node that votes can change them.</summary>
    public PaxtorQuorum Quorum { get; }

    /// <summary>The state of the node in the cluster.</summary>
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

    /// <summary>The commands of operators.</summary>
    internal ClusterAdmin Admin { get; }

    /// <summary>The name of the store that the nodes use, such as <c>etcd</c>. Null with the embedded quorum.</summary>
    internal string? Engine => settings.Engine?.Name;

    /// <summary>For services, which may be injected before the start.</summary>
    internal (ILocks Locks, IProcesses Processes, INames Names) Early =>
        (deferredLocks, deferredProcesses, deferredNames);

    /// <summary>The problem with the free space on the voter's disk, or null.</summary>
    internal string? DiskProblem => Secrets.Redact((Runtime?.Engine as EmbeddedEngine)?.Voter?.DiskProblem);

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

    /// <summary>See <see cref="PaxtorOptions.Strict"/>.</summary>
    internal bool IsStrict => settings.Options.Strict;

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

    /// <summary>The names of a running node, for tests.</summary>
    internal NameService NameService => Runtime!.Names;

    /// <summary>The locks of a running node, for code on its loop. Null before the start.</summary>
    internal LockService? LockService => Runtime?.Services.LockService;

    /// <summary>The processes of a running node, for tests.</summary>
    internal ProcessRuntime ProcessRuntime => Runtime!.Processes;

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
    /// Returns the last status that each voter has sent, in the order of the settings. It is at most about half a
    /// second old. With etcd, these are its members, as they were in the last second; one that is down delays the
    /// answer by up to two seconds, and a slow first list of members by up to ten. Needs no quorum. Empty before the
    /// node has started.
    /// </summary>
    /// <param name="cancellationToken">Ends the call.</param>
    public Task<IReadOnlyList<PaxtorVoterStatus>> GetVotersAsync(CancellationToken cancellationToken = default) =>
        Runtime is { } node && (node.Engine as IVoterReader ?? node.Store as IVoterReader) is { } voters
            ? node.OnStoreAsync<IReadOnlyList<PaxtorVoterStatus>>(_ => new(voters.ReadVotersAsync()))
                .WaitAsync(cancellationToken)
            : Task.FromResult<IReadOnlyList<PaxtorVoterStatus>>([]);

    /// <summary>
    /// Lists the locks that have an owner, each with its queue, in no particular order. The data of one lock is from
    /// one moment (linearizable). The data of different locks is from different moments.
    /// </summary>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    public IAsyncEnumerable<LockQueue> ListLocksAsync(CancellationToken cancellationToken = default) =>
        Started.Services.Locks.ListAsync(cancellationToken);

    /// <summary>
    /// Writes a backup of the running cluster. It contains everything that does not belong to a session, from one
    /// moment (linearizable). Only states may be from different moments, since they are saved during the call.
    /// <c>paxtor restore</c> makes a new cluster of it, whose fencing tokens are greater than all earlier ones.
    /// </summary>
    /// <remarks>
    /// The file gets its name only when it is complete and synced to disk. It does not contain states that are kept in
    /// an <c>IStateStore</c>: back up that store separately.
    /// </remarks>
    /// <param name="file">The new file. It must not exist.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>The revision of the store in the backup.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">The keys changed too fast to read them at one moment.</exception>
    /// <exception cref="InvalidOperationException">
    /// The node has not started, or it uses another engine than the embedded quorum. That engine has its own backups.
    /// </exception>
    /// <exception cref="IOException">The file exists or cannot be written.</exception>
    public Task<long> BackupAsync(string file, CancellationToken cancellationToken = default) =>
        StoreBackup.WriteAsync(Started, file, cancellationToken);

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

    private NodeRuntime? Runtime => Volatile.Read(ref runtime);

    private NodeRuntime Started =>
        Runtime ?? throw new InvalidOperationException("The node has not started. Start its host first.");

    /// <summary>
    /// Starts a node. This needs no quorum, so nodes can start in any order. Requests that need a quorum wait for it.
    /// With PostgreSQL, it tries to connect, and waits up to 30 s if it finds overdue sessions of crashed nodes.
    /// </summary>
    /// <param name="options">The settings. They are read once.</param>
    /// <param name="loggerFactory">
    /// Receives the log of the node. Null for no log; a node that waits for its first quorum then says so on the
    /// standard error.
    /// </param>
    /// <param name="cancellationToken">Abandons the start, or ends that wait and returns the node.</param>
    /// <exception cref="PaxtorConfigurationException">
    /// A setting is wrong or cannot be used: a directory is damaged, in use or belongs to another node, or a port is in
    /// use. The message names the setting and says what to do. Nothing is left running.
    /// </exception>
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
        await node.SettleAsync(cancellationToken).ConfigureAwait(false);
        return node;
    }

    /// <summary>
    /// Leaves the cluster in order. The node releases its locks and names, so that others get them at once, hands over
    /// leadership, and closes its connections. It takes at most <see cref="PaxtorOptions.StopTimeout"/>, and a little
    /// more for files, sockets and logs. A handler with <see cref="OnLost.FailFast"/> that still runs then gets the
    /// lost signal and one <see cref="PaxtorOptions.SessionMargin"/> to return. If it does not,
    /// <see cref="PaxtorOptions.OnFatal"/> is called before this method returns.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        Task? begun;
        bool first;
        lock (gate)
        {
            first = !disposed;
            disposed = true;
            begun = starting;
        }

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
                await running.Shutdown.LeaveAsync().ConfigureAwait(false);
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
    internal async Task<T> OnStoreAsync<T>(Func<ICoordinationStore, ValueTask<T>> action)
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
    /// <remarks>The node runs either way, so the token only ends the wait.</remarks>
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
