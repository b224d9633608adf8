using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Paxtor.Node;
using Paxtor.Pool.Files;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// A pool of workers that this program starts. This program is the pool's master. The workers end with it, however it
/// ends. Dispose of the pool to stop it. Thread-safe.
/// </summary>
/// <remarks>
/// <para>A lost worker is restarted under the same name for as long as the pool runs. The first restart is immediate.
/// If it is lost again within a minute, the delay doubles from 1 s to 4 s, and while it cannot be started, up to a
/// minute. Workers that failed in <see cref="StartAsync"/> are not retried.</para>
/// <para>A worker exits even if its jobs spin or block every thread, and its child processes are killed. A child that
/// has left the worker's process group is found by the variable <c>PAXTOR_WORKER</c>, on Linux only. It survives if it
/// has removed that variable, or is in <c>exec</c> during the last search.</para>
/// <para>These guarantees depend on clocks: after its whole machine was paused, a worker keeps running jobs until its
/// watchdog next checks.</para>
/// </remarks>
[DebuggerDisplay("{Name}: {Report}")]
public sealed partial class WorkerPool : JobPool, IAsyncDisposable
{
    /// <summary>The last pool of each name whose master is this process.</summary>
    private static readonly ConcurrentDictionary<string, WorkerPool> Masters = new(StringComparer.Ordinal);

    private readonly PoolMaster master;
    private readonly WorkerStarts starts;
    private IReadOnlyList<PoolStartFailure> standbyFailures = [];

    /// <summary>The report, once it changes no more.</summary>
    private PoolStartReport? report;

    private WorkerPool(PoolMaster master, WorkerStarts starts)
        : base(master.Node) => (this.master, this.starts) = (master, starts);

    /// <summary>
    /// The result of starting the pool's workers. Without <see cref="PoolOptions.WaitForAllWorkers"/>, the result so
    /// far.
    /// </summary>
    public PoolStartReport Report => report ?? ReportSoFar();

    /// <summary>Completes when every worker of the start runs or has failed.</summary>
    internal Task AllStarted => starts.All;

    /// <summary>Completes when the pool has stopped, whichever member requested it.</summary>
    public Task Stopped => master.Stopped;

    /// <summary>The credentials that workers join with, for tests.</summary>
    internal JoinCredentials Credentials => master.Credentials;

    /// <summary>
    /// Starts a pool, with a worker on each host in the hosts file. Returns when every worker runs, or has failed.
    /// Those that failed are in <see cref="Report"/>, and the others run all the same. To return sooner, see
    /// <see cref="PoolOptions.WaitForAllWorkers"/>.
    /// </summary>
    /// <param name="options">The settings. Null for the defaults.</param>
    /// <param name="loggerFactory">Creates the loggers of the master. Null to log nothing.</param>
    /// <param name="cancellationToken">Cancels the start. Workers that were started end.</param>
    /// <exception cref="PoolException">
    /// Nothing was started. A setting is wrong, or the hosts file does not exist or cannot be read. Or this program has
    /// no files to send to workers, because it is published as a single file or compiled ahead of time. Or workers
    /// would run on this machine, and this user has no home directory.
    /// </exception>
    public static async Task<WorkerPool> StartAsync(
        PoolOptions? options = null,
        ILoggerFactory? loggerFactory = null,
        CancellationToken cancellationToken = default
    )
    {
        AmbientState.Leave();
        options ??= new PoolOptions();
        // Before anything starts that would have to be ended.
        _ = WorkerFiles.TrustedOfThisProcess();
        // Runs meanwhile. Each start of a worker waits for the files, and reports what is wrong with them.
        _ = Task.Run(WorkerFiles.OfThisProcess, CancellationToken.None);
        PoolOptionsValidator.Check(options);
        IReadOnlyList<PoolHost> hosts = options.Hosts is { } set
            ? HostList.Check(set)
            : HostsFile.Read(options.HostsFile);
        ILogger log = (loggerFactory = GuardedLoggerFactory.Of(loggerFactory)).CreateLogger("Paxtor.Pool");
        if (NearbyProgram.FindRemoteShell(options.RemoteShell) is { } nearby)
            LogNearbyShell(log, options.RemoteShell, nearby);
        // Without a home directory, .NET has no place for certificates either, and its error would be less clear.
        if (hosts.Any(static h => h.IsHere))
            _ = UserHome.Directory();
        string here = options.Host
            ?? (options.Node is null && hosts.All(static h => h.IsHere) ? "localhost" : System.Net.Dns.GetHostName());
        PoolMaster started = await PoolMaster
            .StartAsync(options, hosts, here, loggerFactory, cancellationToken)
            .ConfigureAwait(false);
        using CancellationTokenSource cancelStarts = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task starting = Task.CompletedTask;
        try
        {
            // The workers load their program now, and join when the rest of the pool is ready.
            WorkerStarts begun = started.StartWorkers(hosts, cancelStarts.Token);
            starting = begun.All;
            // Workers on this machine can open the master's files anyway.
            started.Node.Services.Add(
                options.FilesDirectory is null && PoolMaster.IsForThisMachine(options, here) && Directory.Exists(".")
                    ? new FileRoot(".", options.FileBytesMax) { OnFirstUse = () => LogDefaultFiles(log) }
                    : new FileRoot(options.FilesDirectory, options.FileBytesMax)
            );
            WorkerPool made = new(started, begun);
            await made.BeginAsync(output: options.Output, cancellationToken: cancellationToken).ConfigureAwait(false);
            await started.OpenAsync(made, cancellationToken).ConfigureAwait(false);
            Masters[options.Name] = made;
            _ = ForgetAsync(made);
            await (options.WaitForAllWorkers ? starting : begun.WhenUsableAsync()).ConfigureAwait(false);
            if (options.MasterFailover)
                made.standbyFailures = await started.WhenGuardedAsync(cancellationToken).ConfigureAwait(false);
            if (starting.IsCompleted)
                made.report = made.ReportSoFar();
            cancellationToken.ThrowIfCancellationRequested();
            return made;
        }
        catch
        {
#pragma warning disable CA1849, VSTHRD103, MA0042 // Nothing that is registered there takes long.
            cancelStarts.Cancel();
#pragma warning restore CA1849, VSTHRD103, MA0042
            await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await started.StopAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Attaches a running node of the application's cluster to the pool with the name in the options, if this process
    /// is its master. Otherwise starts that pool, without workers, and attaches the node to it.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="options">
    /// The settings of the pool. <see cref="PoolOptions.Node"/> is required. A new pool ignores
    /// <see cref="PoolOptions.Hosts"/>.
    /// </param>
    /// <param name="loggerFactory">Creates the loggers of the master. Null to log nothing.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="PoolException">
    /// The node cannot be attached. A pool that was started for it is stopped.
    /// </exception>
    public static async Task<(WorkerPool Pool, AttachResult Result)> AttachAsync(
        string node,
        PoolOptions options,
        ILoggerFactory? loggerFactory = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        if (Masters.GetValueOrDefault(options.Name) is { Stopped.IsCompleted: false } running)
            return (running, await running.AttachAsync(node, cancellationToken).ConfigureAwait(false));
        options.Hosts = [];
        options.HostsFile = null;
        WorkerPool made = await StartAsync(options, loggerFactory, cancellationToken).ConfigureAwait(false);
        try
        {
            return (made, await made.AttachAsync(node, cancellationToken).ConfigureAwait(false));
        }
        catch
        {
            await made.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Starts workers on more hosts. Workers that run there already are kept.</summary>
    /// <param name="hosts">The hosts, each with the total number of its workers.</param>
    /// <param name="cancellationToken">Cancels the starts that are not complete.</param>
    /// <exception cref="PoolException">A host cannot be used, or the pool is stopping.</exception>
    public Task<PoolStartReport> StartWorkersAsync(
        IEnumerable<PoolHost> hosts,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(hosts);
        return StartAllAsync(HostList.Check(hosts));

        async Task<PoolStartReport> StartAllAsync(IReadOnlyList<PoolHost> valid)
        {
            WorkerStarts more = master.StartWorkers(valid, cancellationToken);
            await more.All.ConfigureAwait(false);
            return more.Report;
        }
    }

    /// <summary>Stops the pool, like <see cref="JobPool.StopAsync"/>.</summary>
    public async ValueTask DisposeAsync() => await master.StopAsync().ConfigureAwait(false);

    private PoolStartReport ReportSoFar()
    {
        PoolStartReport workers = starts.Report;
        return workers with { Failures = [.. workers.Failures, .. standbyFailures] };
    }

    private static async Task ForgetAsync(WorkerPool pool)
    {
        await pool.Stopped.ConfigureAwait(false);
        Masters.TryRemove(new(pool.Name, pool));
    }

    [LoggerMessage(
        EventId = 527,
        Level = LogLevel.Warning,
        Message = "The remote shell '{Program}' is not in PATH; using {File}. Set PoolOptions.RemoteShell to its path."
    )]
    private static partial void LogNearbyShell(ILogger log, string program, string file);

    [LoggerMessage(
        EventId = 528,
        Level = LogLevel.Warning,
        Message = "A job uses JobContext.Files, and gets the master's working directory only because the pool is "
            + "confined to this machine. Set PoolOptions.FilesDirectory."
    )]
    private static partial void LogDefaultFiles(ILogger log);
}
