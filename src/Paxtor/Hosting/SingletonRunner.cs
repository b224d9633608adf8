using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Runs a singleton from the moment at which its host has started until it begins to stop. The ownership is released
/// only after the service has ended, so one that outlasts the host keeps it until the process exits.
/// </summary>
internal sealed class SingletonRunner : IHostedLifecycleService, IAsyncDisposable
{
    /// <summary>How long to wait for the service of a host that is disposed without a stop.</summary>
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(2);

    private readonly SingletonRegistration registration;
    private readonly IServiceProvider services;
    private readonly HostedNode hosted;
    private readonly ServiceWork work;
    private readonly ILogger log;
    private readonly Lock gate = new();
    private readonly TaskCompletionSource electorEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private SingletonElector? elector;
    private bool hasBegunStop;
    private Task? stopping;

    public SingletonRunner(SingletonRegistration registration, IServiceProvider services)
    {
        this.registration = registration;
        this.services = services;
        log = GuardedLoggerFactory.Of(services.GetService<ILoggerFactory>()).CreateLogger("Paxtor.Singletons");
        work = new ServiceWork(registration, services.GetRequiredService<IServiceScopeFactory>(), log);
        // The node is made before this object, so that the container disposes it later.
        hosted = services.FindNode(registration.Cluster) ?? throw SingletonRules.NoNode(registration);
        if (registration.Schedule is { } schedule)
            Node.Admin.Jobs.Register(registration.Key, schedule);
    }

    public SingletonRegistration Registration => registration;

    public PaxtorNode Node => hosted.Node;

    /// <summary>The state of the singleton on this node. Thread-safe.</summary>
    public SingletonStatus Status => Volatile.Read(ref elector)?.Status ?? new SingletonStatus(SingletonPhase.Waiting);

    public bool TakesWork => hosted.TakesWork;

    /// <exception cref="PaxtorConfigurationException">
    /// The same service would also run on every node, or it needs a missing service.
    /// </exception>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        SingletonRules.CheckNotHosted(registration, services);
        if (hosted.TakesWork)
            SingletonRules.CheckServices(registration, services);
        return Task.CompletedTask;
    }

    /// <summary>Checks the service, and joins the election once the host has started. Needs no quorum.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!hosted.TakesWork)
            return;
        // Some hosts do not call StartingAsync.
        SingletonRules.CheckNotHosted(registration, services);
        SingletonRules.CheckServices(registration, services);

        await Node.StartAsync(cancellationToken).ConfigureAwait(false);
        if (registration.State is { } state)
            CheckState(state.GenericTypeArguments[0]);
        LockService service = Node.LockService!;
        service.Check(registration.Key, null);
        SingletonMetrics.Publish(registration);
        hosted.WorkBegins.UnsafeRegister(_ => service.Loop.Post(Elect, service), null);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Begins the stop, which would otherwise wait until the runs of other jobs have finished.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        BeginStop(letsRunFinish: registration.Schedule is not null, cancellationToken);
        return Task.CompletedTask;
    }

    /// <summary>Waits until the service has stopped, and another node can take over.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        BeginStop(letsRunFinish: false, cancellationToken);
        lock (gate)
            return stopping ??= WaitForStopAsync(cancellationToken);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Ends the service of a host that is disposed before it has stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource limit = new(DisposeTimeout);
        if (Volatile.Read(ref elector) is { } begun)
            CancelWork(begun, limit.Token);
        await StopAsync(limit.Token).ConfigureAwait(false);
    }

    private void CheckState(Type type)
    {
        try
        {
            int version = registration.Options.StateVersion;
            StateReader.Check(Node.ProcessRuntime.Serializer, type, version, isOfSingleton: true);
        }
        catch (ContractException e)
        {
            throw new ContractException($"The state of the singleton {registration}: {e.Message}", e);
        }
    }

    /// <summary>On the loop.</summary>
    private void Elect(LockService service)
    {
        SingletonElector begun = new(service, registration, work, log) { Starvation = Node.Starvation };
        lock (gate)
        {
            if (hasBegunStop)
                return;
            elector = begun;
        }

        // An exception here is an error in Paxtor, and ends the node.
        LoopTasks.Run(service.Loop, RunElectorAsync(begun));
    }

    /// <summary>Only the first call has an effect.</summary>
    private void BeginStop(bool letsRunFinish, CancellationToken hurry)
    {
        SingletonElector? begun;
        lock (gate)
        {
            if (hasBegunStop)
                return;
            hasBegunStop = true;
            begun = elector;
        }

        if (begun is null)
            return;
        if (letsRunFinish)
        {
            begun.Loop.Post(static e => e.StopAfterRun(), begun);
            hosted.FinishTimeOver.UnsafeRegister(_ => CancelWork(begun, hurry), null);
        }
        else
        {
            CancelWork(begun, hurry);
        }
    }

    private void CancelWork(SingletonElector begun, CancellationToken hurry)
    {
        // The elector must hear of the stop before the service ends, or it would begin another tenure. Its own stop of
        // the work has no token, so the work gets that first.
        begun.Loop.Post(
            static s =>
            {
                s.Work.Stop(s.Hurry);
                s.Elector.Stop();
            },
            (Elector: begun, Work: work, Hurry: hurry)
        );

        // Not only through the loop, because it may have ended.
        work.Stop(hurry);
    }

    private async Task WaitForStopAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref elector) is null)
            return;
        await electorEnded.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (work.IsRunning)
            SingletonLogMessages.OutlastsHost(log, registration.Key, registration.Service.Name);
    }

    [OnLoop]
    private async ValueTask RunElectorAsync(SingletonElector begun)
    {
        await begun.RunAsync();
        electorEnded.SetResult();
    }
}
