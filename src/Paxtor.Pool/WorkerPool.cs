using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Paxtor.Node;
using Paxtor.Pool.Api;
using Paxtor.Pool.Files;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Master;
using Paxtor.Pool.Members;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Programs;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// A pool of worker processes that run methods of your program on this and other machines. The process that starts the
/// pool is its master. <see cref="IPool"/> has the methods that run jobs.
/// </summary>
/// <remarks>
/// <para>Dispose of the pool to stop it. Workers also exit if the master exits or crashes, unless
/// <see cref="PoolOptions.MasterFailover"/> is set. This class is thread-safe.</para>
/// <para>A lost worker is restarted under the same name for as long as the pool runs. The first restart is immediate.
/// If it is lost again within a minute, the backoff doubles from 1 s to 4 s, or up to a minute while it cannot be
/// started. A first start is retried only after a transient failure of ssh, and for a limited time.</para>
/// <para>A worker exits even if its jobs spin or block every thread, and its child processes are killed. A child that
/// has left the worker's process group is found by the variable <c>PAXTOR_WORKER</c>, on Linux only. It survives if it
/// has removed that variable, or is in <c>exec</c> during the last search.</para>
/// <para>These guarantees depend on clocks: after its whole machine was paused, a worker keeps running jobs until its
/// watchdog next checks.</para>
/// </remarks>
/// <example>
/// <code>
/// PoolOptions options = new() { Hosts = [new PoolHost("localhost", 2)] };
/// await using WorkerPool pool = await WorkerPool.StartAsync(options);
///
/// long sum = await pool.RunAsync(() =&gt; Sums.UpTo(1_000));
/// await foreach (var each in pool.MapAsync(Enumerable.Range(1, 100), n =&gt; Sums.UpTo(n)))
///     Console.WriteLine($"{each.Input}: {each.Result}");
///
/// public static class Sums
/// {
///     public static long UpTo(int n) =&gt; Enumerable.Range(1, n).Sum(i =&gt; (long)i);
/// }
/// </code>
/// </example>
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
    /// Starts a pool with workers on the configured hosts, and waits until each has started or failed.
    /// </summary>
    /// <remarks>
    /// <para>The pool runs without the workers that failed, which <see cref="Report"/> lists. To return sooner, see
    /// <see cref="PoolOptions.WaitForAllWorkers"/>.</para>
    /// <para>A host needs the master's .NET runtime version and, if remote, <c>sh</c>, <c>tar</c> and <c>ssh</c> access
    /// without a prompt. The program is copied to <c>~/.cache/paxtor</c> there. Remote Windows hosts are not supported.
    /// For the network, see <see cref="PoolOptions.Host"/>.</para>
    /// <para>A worker on another platform gets the assemblies and native libraries that the program has for it. It does
    /// not start if the program lacks them because of a runtime identifier, or for one Linux but not the other. Shared
    /// frameworks such as ASP.NET Core come from the master, so their few parts for its own system do not work
    /// elsewhere, such as <c>System.Security.Cryptography.Pkcs</c> from Windows.</para>
    /// <para>Workers get the <c>configProperties</c> of your <c>runtimeconfig.json</c>, except startup hooks, paths,
    /// app-local ICU, thread counts, and the GC's heap limits, counts and affinity. They also get the time zone and the
    /// <c>AppContext</c> switches that the program has at this call. Unless you set them,
    /// <c>System.Runtime.TieredPGO</c> is false, <c>System.Runtime.TieredCompilation.CallCountThreshold</c> is 5000,
    /// and <c>System.Threading.ThreadPool.UnfairSemaphoreSpinLimit</c> is 0. Attached nodes keep their own
    /// settings.</para>
    /// <para>Publishing with trimming or Native AOT fails with PAXTORPOOL1; a program that starts no pool can set the
    /// MSBuild property <c>PaxtorStartsPool</c> to false.</para>
    /// </remarks>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="loggerFactory">The master's logger factory, or null to disable logging.</param>
    /// <param name="cancellationToken">Cancels the start, and stops the workers that have started.</param>
    /// <exception cref="PoolException">
    /// Nothing was started, because an option is invalid; the hosts file is missing or unreadable; the program is
    /// published with Native AOT, or as a single file without <c>IncludeAllContentForSelfExtract</c>; or local workers
    /// are configured and the user has no home directory.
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
            // A factory that fails here would fail each job.
            _ = made.Jobs.Serializer;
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
    /// Attaches a running node of the application's cluster to the pool called <see cref="PoolOptions.Name"/>. If this
    /// process is not the master of such a pool, starts one without workers first.
    /// </summary>
    /// <param name="node">The node's name.</param>
    /// <param name="options">
    /// The pool's options. <see cref="PoolOptions.Node"/> is required. If a pool is started,
    /// <see cref="PoolOptions.Hosts"/> and <see cref="PoolOptions.HostsFile"/> are cleared.
    /// </param>
    /// <param name="loggerFactory">The master's logger factory, or null to disable logging.</param>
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

    /// <summary>Starts workers on more hosts. Workers that are already running there are kept.</summary>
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

    private protected override Task<AttachResult> RequestAttachAsync(
        string other,
        CancellationToken cancellationToken
    ) => master.AttachAsync(other, cancellationToken);

    private protected override Task RequestDrainAsync(
        string other,
        PoolMemberInfo? member,
        CancellationToken cancellationToken
    )
    {
        master.Drain(other);
        return Task.CompletedTask;
    }

    private protected override Task RequestStopAsync(CancellationToken cancellationToken) =>
        master.StopAsync().WaitAsync(cancellationToken);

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
        EventId = 528,
        Level = LogLevel.Warning,
        Message = "A job uses JobContext.Files, and gets the master's working directory only because the pool is "
            + "confined to this machine. Set PoolOptions.FilesDirectory."
    )]
    private static partial void LogDefaultFiles(ILogger log);
}
