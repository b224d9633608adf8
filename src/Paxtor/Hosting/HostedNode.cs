using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Store;

namespace Paxtor.Hosting;

/// <summary>
/// Starts and stops a node with its host. The node starts before the application's hosted services and stops after
/// them, so that they can use locks from their start to their end.
/// </summary>
internal sealed partial class HostedNode : IHostedLifecycleService
{
    private readonly PaxtorOptions options;
    private readonly string section;
    private readonly string cluster;
    private readonly IHostEnvironment? environment;
    private readonly ILogger log;
    private readonly TimeSpan startupTimeout;
    private volatile bool hasHostStarted;

    /// <exception cref="PaxtorConfigurationException">A setting is wrong.</exception>
    public HostedNode(
        PaxtorOptions options,
        string section,
        IHostEnvironment? environment,
        ILoggerFactory loggers,
        IServiceProvider? services = null
    )
    {
        this.options = options;
        this.section = section;
        this.environment = environment;
        log = GuardedLoggerFactory.Of(loggers).CreateLogger("Paxtor.Node");
        NodeSettings settings = NodeSettings.Read(options);
        cluster = settings.Cluster;
        startupTimeout = settings.Engine is null ? default : ReadStartupTimeout(services);
        Node = new PaxtorNode(settings, loggers, services);
    }

    public PaxtorNode Node { get; }

    /// <summary>
    /// Returns the locks for a service: those of the process for which the service is made, if it runs in this cluster,
    /// or else the node's.
    /// </summary>
    public ILocks LocksFor(ProcessCell? process) => IsOf(process) ? process.Locks : Node.DeferredLocks;

    /// <summary>Returns the processes for a service, in the same way. Then links belong to the process.</summary>
    public IProcesses ProcessesFor(ProcessCell? process) => IsOf(process) ? process.Processes : Node.EarlyProcesses;

    public INames Names => Node.EarlyNames;

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            DevelopmentDefaults.Prepare(options, environment);
            await Node.StartAsync(cancellationToken).ConfigureAwait(false);
            using CancellationTokenSource patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            if (startupTimeout > TimeSpan.Zero)
                patience.CancelAfter(startupTimeout / 4);
            await Node.SettleAsync(patience.Token).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (PaxtorConfigurationException e) when (section != PaxtorOptions.SectionName)
        {
            throw new PaxtorConfigurationException(PaxtorOptionsValidator.InSection(e.Message, section), e);
        }

        if (Node.LockService is { Store.Engine: IStorePresence store } locks)
            locks.Loop.Post(
                token => LoopTasks.Run(locks.Loop, GuardStartAsync(locks, store, token)),
                cancellationToken
            );
        if (environment?.IsDevelopment() == true && options.Quorum is [PaxtorOptions.SingleQuorum])
            LogSingle(log, Node.Name, options.Durability == DurabilityMode.Disk ? options.DataDirectory : "memory");
    }

    /// <summary>Called by hosts that do not call <see cref="StartingAsync"/>.</summary>
    public Task StartAsync(CancellationToken cancellationToken) => Node.StartAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        hasHostStarted = true;
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Does nothing, because other services may still need the node. See <see cref="StoppedAsync"/>. Hosts that do not
    /// call that method dispose the node with the services.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Node.DisposeAsync().AsTask();

    /// <summary>
    /// Fails the lock requests that hold up the host's start while the database is missing, since their callers may be
    /// the ones to create it. A background service passes another token, and keeps waiting. On the loop.
    /// </summary>
    private async ValueTask GuardStartAsync(LockService locks, IStorePresence store, CancellationToken starting)
    {
        LoopAutoResetEvent pause = new(locks.Loop);
        // The next answer may predate a database that was created just before a request. The one after that cannot.
        (object? seen, LockRequest[] waiting, LockRequest[] stuck) = (null, [], []);
        for (; !hasHostStarted; await pause.WaitAsync(FirstQuorum.Patience / 2).ConfigureAwait(false))
        {
            if (store.Absence is not { } absence || absence == seen)
                continue;
            foreach (LockRequest request in stuck.Where(r => r.IsEndlessBut(starting)))
                request.Fail(
                    new QuorumUnavailableException(
                        $"The host cannot start, because it waits for the lock {request.Key}. {Node.Status.Problem} "
                            + "To wait for another program that creates it, pass a timeout."
                    )
                );
            (seen, waiting, stuck) = (absence, locks.Unanswered, waiting);
        }
    }

    /// <summary>By name, since this package refers only to the host's abstractions.</summary>
    private static TimeSpan ReadStartupTimeout(IServiceProvider? services)
    {
        const string Host = "Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting";
        const string Options = $"Microsoft.Extensions.Options.IOptions`1[[{Host}]], Microsoft.Extensions.Options";
        return Type.GetType(Options) is { } type && services?.GetService(type) is IOptions<object> host
            ? Type.GetType(Host)?.GetProperty("StartupTimeout")?.GetValue(host.Value) as TimeSpan? ?? default
            : default;
    }

    private bool IsOf([NotNullWhen(true)] ProcessCell? process) => process?.Runtime.Cluster == cluster;

    [LoggerMessage(
        EventId = 207,
        Level = LogLevel.Information,
        Message = "Development: the node {Node} is the only voter, with its data in {Directory}. In production, set Paxtor:Quorum to all voters."
    )]
    private static partial void LogSingle(ILogger log, string node, string? directory);
}
