using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Store;

namespace Paxtor.Hosting;

/// <summary>
/// The node of an application. It starts with the host, or with the first request if that comes earlier.
/// </summary>
internal sealed partial class HostedNode : IAsyncDisposable, IDisposable
{
    private readonly Lock gate = new();
    private readonly NodeSettings settings;
    private readonly PaxtorOptions options;
    private readonly string section;
    private readonly IHostEnvironment? environment;
    private readonly ILogger log;
    private readonly HostTimeouts timeouts;
    private readonly IHostApplicationLifetime? lifetime;
    private readonly WorkGate work = new();
    private readonly CancellationTokenSource finishTimeOver = new();
    private Task? starting;
    private Exception? failure;
    private bool isStopping;

    /// <summary>The token of requests that hold up the host's start. None for those before it.</summary>
    private CancellationToken hostStart;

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
        DevelopmentPort.Open(options);
        settings = NodeSettings.Read(options);
        timeouts = HostTimeouts.Read(services);
        // A container without a host would never signal its start.
        lifetime = services?.GetService<IHostApplicationLifetime>();
        settings.HasHost = lifetime is not null;
        settings.Options.StopTimeout = timeouts.StopTimeout(options);
        Node = new PaxtorNode(settings, loggers, services) { StartOnRequest = StartEarlyAsync };
        work.Opened.UnsafeRegister(_ => TakeWork(), null);
        // Tests often remove all hosted services, and NodeLifetime with them.
        lifetime?.ApplicationStarted.UnsafeRegister(_ => OnHostStarted(), null);
        lifetime?.ApplicationStopping.UnsafeRegister(_ => Node.Requests.OnHostStopping(), null);
        if (services is not null)
            Node.Requests.Observe(services, loggers);
    }

    public PaxtorNode Node { get; }

    /// <inheritdoc cref="NodeSettings.Application"/>
    public string Application => settings.Application;

    /// <summary>Whether the node has a voter, and that is not the only one.</summary>
    public bool VotesWithOthers => settings.IsVoter && settings.Voters.Any(voter => voter.Name != settings.Name);

    /// <summary>
    /// Returns the locks for a service: those of the process for which the service is made, if that process runs on
    /// this node, or else the node's.
    /// </summary>
    public ILocks LocksFor(ProcessCell? process) => IsOf(process) ? process.Locks : Node.Early.Locks;

    /// <summary>Returns the processes for a service, in the same way. Then links belong to the process.</summary>
    public IProcesses ProcessesFor(ProcessCell? process) => IsOf(process) ? process.Processes : Node.Early.Processes;

    public INames Names => Node.Early.Names;

    /// <summary>Whether background services run at all, such as the relay of an outbox.</summary>
    public bool RunsServices => options.Host != HostKind.DocumentTool;

    /// <summary>Whether singletons, jobs and supervisors run too.</summary>
    public bool TakesWork => RunsServices && options.TakesWork;

    /// <inheritdoc cref="WorkGate.Opened"/>
    public CancellationToken WorkBegins => work.Opened;

    /// <summary>Signals that the host shuts down, and running work has had its time to finish.</summary>
    public CancellationToken FinishTimeOver => finishTimeOver.Token;

    /// <summary>Starts the node for the host, or joins the start that a request has begun.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        lock (gate)
        {
            hostStart = cancellationToken;
            if (starting is not null)
                return starting.WaitAsync(cancellationToken);
            return starting = RunStartAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Waits briefly until the cluster has accepted the application's work. If that takes longer, a refusal stops the
    /// running host instead. A voter does not wait, since the others may start only after it.
    /// </summary>
    /// <exception cref="PaxtorConfigurationException">The work belongs to another application.</exception>
    public async Task AwaitApplicationCheckAsync(CancellationToken cancellationToken)
    {
        Task answer = work.Refusal.WaitAsync(VotesWithOthers ? TimeSpan.Zero : timeouts.Answer, cancellationToken);
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!work.Refusal.IsCompleted)
            _ = StopIfRefusedAsync();
        else if (await work.Refusal.ConfigureAwait(false) is { } refusal)
            throw new PaxtorConfigurationException(refusal);
    }

    /// <summary>Stops the host, and makes its stop throw, so that the process does not exit with code 0.</summary>
    public void Fail(Exception error)
    {
        Interlocked.CompareExchange(ref failure, error, null);
        lifetime?.StopApplication();
    }

    /// <summary>Returns the error of <see cref="Fail"/> once, since a host may be stopped twice.</summary>
    public Exception? TakeFailure() => Interlocked.Exchange(ref failure, null);

    public void OnHostStarted() => work.OnHostStarted();

    /// <param name="deadline">Cancelled when the host waits no longer.</param>
    public void OnHostStopping(CancellationToken deadline)
    {
        lock (gate)
        {
            isStopping = true;
            Node.SetTakesWork(false);
        }

        finishTimeOver.CancelAfter(timeouts.FinishTime(options));
        deadline.UnsafeRegister(_ => finishTimeOver.Cancel(), null);
    }

    /// <summary>Stops the node after its host's services.</summary>
    /// <param name="deadline">Cancelled when the host waits no longer.</param>
    public Task StopAsync(CancellationToken deadline) =>
        Node.StopAsync(options.ChosenStopTimeout is null ? new HostDeadline(FinishTimeOver, deadline) : null);

    public ValueTask DisposeAsync()
    {
        finishTimeOver.CancelAfter(TimeSpan.Zero);
        return Node.DisposeAsync();
    }

#pragma warning disable VSTHRD002 // A container's Dispose throws for a service without this method.
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    private void TakeWork()
    {
        lock (gate)
        {
            if (!isStopping)
                Node.SetTakesWork(true);
        }
    }

    private Task StartEarlyAsync()
    {
        lock (gate)
        {
            if (starting is null)
                LogEarlyStart(log);
            return starting ??= RunStartAsync(CancellationToken.None);
        }
    }

    private async Task RunStartAsync(CancellationToken cancellationToken)
    {
        if (options.Sources.PostponedError is { } error)
            throw new PaxtorConfigurationException(error);
        try
        {
            await Node.StartAsync(cancellationToken).ConfigureAwait(false);
            BeginApplicationCheck();
            DevelopmentDefaults.IgnoreInGit(settings.DataDirectory, environment, log);
            DevelopmentPort.Publish(options, Node);
            using CancellationTokenSource patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            if (settings.Engine is not null && timeouts.Startup > TimeSpan.Zero)
                patience.CancelAfter(timeouts.Startup.Value / 4);
            await Node.SettleAsync(patience.Token).ConfigureAwait(false);
            // An existing test may ask for the application's health at once.
            if (settings.IsSoleVoterOfTest)
            {
                patience.CancelAfter(settings.Session.TimeToLive);
                await Node.WhenMemberAsync(Node.Name, patience.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (PaxtorConfigurationException e) when (section != PaxtorOptions.SectionName)
        {
            throw new PaxtorConfigurationException(SettingErrors.InSection(e.Message, section), e);
        }

        if (Node.LockService is { Store.Engine: IStorePresence store } locks)
            locks.Loop.Post(s => LoopTasks.Run(locks.Loop, GuardStartAsync(locks, s)), store);
        if (environment?.IsDevelopment() == true && options.Quorum is [PaxtorOptions.SingleQuorum])
            LogSingle(log, Node.Name, settings.DataDirectory ?? "memory");
    }

    /// <summary>
    /// Fails the lock requests that hold up the host's start while the database is missing, since their callers may be
    /// the ones to create it. A background service passes another token, and keeps waiting.
    /// </summary>
    [OnLoop]
    private async ValueTask GuardStartAsync(LockService locks, IStorePresence store)
    {
        LoopAutoResetEvent pause = new(locks.Loop);
        // The next answer may predate a database that was created just before a request. The one after that cannot.
        (object? seen, LockRequest[] waiting, LockRequest[] stuck) = (null, [], []);
        TimeSpan interval = TimeSpan.FromSeconds(1);
        for (; !work.HasHostStarted; await pause.WaitAsync(interval))
        {
            if (store.Absence is not { } absence || absence == seen)
                continue;
            foreach (LockRequest request in stuck.Where(r => r.IsEndlessBut(hostStart)))
                request.Fail(
                    new QuorumUnavailableException(
                        $"The host cannot start, because it waits for the lock {request.Key}. {Node.Status.Problem} "
                            + "With EF Core, call IRelationalDatabaseCreator.CreateAsync before taking a lock. "
                            + "To wait for another program that creates it, pass a timeout."
                    )
                );
            (seen, waiting, stuck) = (absence, locks.Unanswered, waiting);
        }
    }

    private void BeginApplicationCheck()
    {
        DeclaredWork[] declared = RunsServices ? ApplicationCheck.WorkOf(settings) : [];
        NodeRuntime runtime = Node.Started;
        if (declared.Length == 0)
            work.OnChecked(refusal: null);
        else
            runtime.Loop.Post(r => LoopTasks.Run(r.Loop, CheckApplicationAsync(r, declared)), runtime);
    }

    [OnLoop]
    private async ValueTask CheckApplicationAsync(NodeRuntime runtime, DeclaredWork[] declared)
    {
        if (await new ApplicationCheck(runtime).RunAsync(declared) is not { } refusals)
            return;
        string text = SettingErrors.InSection(string.Join(Environment.NewLine, refusals), section);
        work.OnChecked(refusals.Count == 0 ? null : text);
    }

    private async Task StopIfRefusedAsync()
    {
        if (await work.Refusal.ConfigureAwait(false) is not { } refusal)
            return;
        LogRefused(log, refusal);
        Fail(new PaxtorConfigurationException(refusal));
    }

    /// <summary>A node's declarations identify it, and unlike its runtime, they exist while it starts.</summary>
    private bool IsOf([NotNullWhen(true)] ProcessCell? process) =>
        ReferenceEquals(process?.Runtime.Declarations, settings.Declarations);

    [LoggerMessage(EventId = 240, Level = LogLevel.Critical, Message = "{Refusal} The host is shutting down.")]
    private static partial void LogRefused(ILogger log, string refusal);

    [LoggerMessage(
        EventId = 206,
        Level = LogLevel.Information,
        Message = "The node starts before its host, because the application has made a request. Singletons, jobs, "
            + "reminders and other nodes' new actors wait until the host has started."
    )]
    private static partial void LogEarlyStart(ILogger log);

    [LoggerMessage(
        EventId = 207,
        Level = LogLevel.Information,
        Message = "Development: the node {Node} is the only voter, with its data in {Directory}. In production, set Paxtor:Quorum to all voters."
    )]
    private static partial void LogSingle(ILogger log, string node, string? directory);
}
