using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Runs a singleton in a host. Its start does not wait for the service. Its stop ends the service first, and then
/// releases the ownership.
/// </summary>
internal sealed class SingletonRunner : IHostedLifecycleService, IAsyncDisposable
{
    /// <summary>
    /// How long to wait until the store confirms a release, when the host no longer waits for the service.
    /// </summary>
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    private readonly SingletonRegistration registration;
    private readonly IServiceProvider services;
    private readonly HostedNode hosted;
    private readonly ServiceWork work;
    private readonly ILogger log;
    private readonly Lock gate = new();
    private readonly TaskCompletionSource electorEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private SingletonElector? elector;
    private volatile SingletonPhase phaseWithoutElector = SingletonPhase.Waiting;
    private Task? stopping;

    public SingletonRunner(SingletonRegistration registration, IServiceProvider services)
    {
        this.registration = registration;
        this.services = services;
        log = GuardedLoggerFactory.Of(services.GetService<ILoggerFactory>()).CreateLogger("Paxtor.Singletons");
        work = new ServiceWork(registration, services.GetRequiredService<IServiceScopeFactory>(), log);
        // The node is made before this object, so that the container disposes it later.
        hosted = services.GetKeyedService<HostedNode>(registration.Cluster)
            ?? throw SingletonRules.NoNode(registration);
        if (registration.Schedule is { } schedule)
            Node.Admin.Jobs.Register(registration.Key, schedule);
    }

    public SingletonRegistration Registration => registration;

    public PaxtorNode Node => hosted.Node;

    /// <summary>The state of the singleton on this node. Thread-safe.</summary>
    public SingletonStatus Status => Volatile.Read(ref elector)?.Status ?? new SingletonStatus(phaseWithoutElector);

    /// <exception cref="PaxtorConfigurationException">
    /// The same service would also run on every node, or it needs a missing service and the settings are strict.
    /// </exception>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        SingletonRules.CheckNotHosted(registration, services);
        SingletonRules.CheckServices(registration, services, Node.IsStrict);
        return Task.CompletedTask;
    }

    /// <summary>Starts to wait for the ownership. Needs no quorum. Only the node must have started.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!hosted.RunsServices)
            return;
        // Some hosts do not call StartingAsync.
        SingletonRules.CheckNotHosted(registration, services);
        if (SingletonRules.CheckServices(registration, services, Node.IsStrict) is { } missing)
        {
            phaseWithoutElector = SingletonPhase.LacksServices;
            SingletonLogMessages.LacksServices(log, registration.Key, missing);
            return;
        }

        await Node.StartAsync(cancellationToken).ConfigureAwait(false);
        if (registration.State is { } state)
            StateReader.Check(
                Node.ProcessRuntime.Serializer,
                state.GenericTypeArguments[0],
                registration.Options.StateVersion
            );
        LockService service = Node.LockService!;
        service.Check(registration.Key, null);
        string? application = services.GetService<IHostEnvironment>()?.ApplicationName;
        SingletonMetrics.Publish(registration);
        await service
            .Loop.RunOnLoopAsync(() =>
            {
                service.Singletons.Add(registration.Key, application, registration.Service);
                SingletonElector begun = new(service, registration, work, log) { Starvation = Node.Starvation };
                lock (gate)
                    elector = begun;
                // An exception here is an error in Paxtor, and ends the node.
                LoopTasks.Run(service.Loop, RunElectorAsync(begun));
            })
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops the service, then releases the ownership, so that another node takes over at once.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        lock (gate)
            return stopping ??= RunStopAsync(cancellationToken);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Called for a host that was not stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource limit = new(ReleaseTimeout);
        await StopAsync(limit.Token).ConfigureAwait(false);
    }

    private async Task RunStopAsync(CancellationToken cancellationToken)
    {
        // The elector must hear of the stop before the service ends, or it would begin another tenure. Its own stop of
        // the work has no token, so the work gets that first.
        SingletonElector? begun = Volatile.Read(ref elector);
        begun?.Loop.Post(
            static s =>
            {
                s.Work.Stop(s.Hurry);
                s.Elector.Stop();
            },
            (Elector: begun, Work: work, Hurry: cancellationToken)
        );

        // Not only through the loop, because it may have ended.
        work.Stop(cancellationToken);
        if (begun is null)
            return;
        if (await EndsAsync(cancellationToken).ConfigureAwait(false) || Node.Failure?.Error is not null)
            return;
        if (!work.IsRunning)
            return;
        if (registration.Options.OnLost == OnLost.FailFast)
        {
            Node.Failure?.Report(
                new InvalidOperationException(
                    $"The singleton {registration} did not stop within the host's HostOptions.ShutdownTimeout, so its "
                        + "node is terminated (OnLost = FailFast). Its code must stop when its stopping token is "
                        + "cancelled. With OnLost = Fence, the node would only release ownership."
                )
            );
            return;
        }

        begun.Loop.Post(static k => k.Abandon(), begun);
        using CancellationTokenSource limit = new(ReleaseTimeout + begun.Loop.StallAllowance);
        await EndsAsync(limit.Token).ConfigureAwait(false);
    }

    private async ValueTask RunElectorAsync(SingletonElector begun)
    {
        await begun.RunAsync().ConfigureAwait(false);
        electorEnded.SetResult();
    }

    /// <summary>Waits until the ownership is released and the elector has ended.</summary>
    private async Task<bool> EndsAsync(CancellationToken limit)
    {
        try
        {
            await electorEnded.Task.WaitAsync(limit).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return false;
        }
    }
}
