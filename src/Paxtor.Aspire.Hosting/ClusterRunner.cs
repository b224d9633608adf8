using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Transport;

namespace Paxtor.Aspire.Hosting;

/// <summary>Starts and stops the cluster of a resource, and reports its state to Aspire. Thread-safe.</summary>
internal sealed partial class ClusterRunner(
    PaxtorResource resource,
    QuorumValue quorum,
    ParameterResource secret,
    IServiceProvider services
) : IHostedLifecycleService, IHealthCheck, IAsyncDisposable, IDisposable
{
    private const string DashboardName = "dashboard";

    /// <summary>As for <c>paxtor node</c>.</summary>
    private const int FatalExitCode = 74;

    /// <summary>How long the voters outlast the AppHost's other resources, which need a quorum to shut down.</summary>
    private static readonly TimeSpan ClientShutdownLimit = TimeSpan.FromSeconds(5);

    private readonly ResourceNotificationService notifications =
        services.GetRequiredService<ResourceNotificationService>();
    private readonly IDistributedApplicationEventing eventing =
        services.GetRequiredService<IDistributedApplicationEventing>();
    private readonly ILogger console = services.GetRequiredService<ResourceLoggerService>().GetLogger(resource);
    private readonly ILogger hostLog = services.GetRequiredService<ILogger<PaxtorResource>>();
    private readonly TimeProvider time = TimeProvider.System;
    private readonly DateTimeOffset runBegan = TimeProvider.System.GetUtcNow();
    private readonly CancellationTokenSource exiting = new();

    /// <summary>Held during a start or a stop.</summary>
    private readonly SemaphoreSlim changing = new(1);
    private VoterPorts? ports;
    private ClusterDirectory? directory;
    private volatile RunningCluster? cluster;

    /// <summary>Null while the voters do not run.</summary>
    public RunningCluster? Cluster => cluster;

    private DateTime Now => time.GetUtcNow().UtcDateTime;

    /// <summary>Chooses the ports, and starts the cluster unless it has <c>WithExplicitStart</c>.</summary>
    public async Task InitializeAsync(CancellationToken cancellationToken)
    {
        if (resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
            await ChangeAsync(ChoosePortsAsync, cancellationToken).ConfigureAwait(false);
        else
            await StartClusterAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Starts the cluster, unless it runs.</summary>
    /// <returns>Why it has not started, or null.</returns>
    public Task<string?> StartClusterAsync(CancellationToken cancellationToken) =>
        ChangeAsync(StartVotersAsync, cancellationToken);

    /// <summary>Stops the cluster, if it runs. Its ports and data stay for the next start.</summary>
    public Task StopClusterAsync() => StopAsync(only: null, exitCode: 0);

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        cluster is { } running
            ? running.CheckHealthAsync(context, cancellationToken)
            : Task.FromResult(HealthCheckResult.Unhealthy("The voters are not running."));

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Aspire has told the projects to stop by now, but does not wait for them.</summary>
    async Task IHostedLifecycleService.StoppedAsync(CancellationToken cancellationToken)
    {
        if (cluster is { } running)
            await running.WaitForClientsToLeaveAsync(ClientShutdownLimit, time).ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
#pragma warning disable VSTHRD103 // CancelAsync is banned.
        exiting.Cancel();
#pragma warning restore VSTHRD103
        await changing.WaitAsync().ConfigureAwait(false);
        try
        {
            RunningCluster? running = cluster;
            cluster = null;
            if (running is not null)
                await running.DisposeAsync().ConfigureAwait(false);
            directory?.Dispose();
            directory = null;
            ports?.Dispose();
        }
        finally
        {
            changing.Release();
        }
    }

    /// <summary>Services of an AppHost that is disposed synchronously must allow that too.</summary>
#pragma warning disable VSTHRD002 // Nothing in it resumes on the caller's context.
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    /// <summary>Runs a step of the start, and reports its failure.</summary>
    private async Task<string?> ChangeAsync(Func<CancellationToken, Task> step, CancellationToken cancellationToken)
    {
        using CancellationTokenSource cancelled = CancellationTokenSource.CreateLinkedTokenSource(
            exiting.Token,
            cancellationToken
        );
        await changing.WaitAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
        try
        {
            cancelled.Token.ThrowIfCancellationRequested();
            await step(cancelled.Token).ConfigureAwait(false);
            return null;
        }
        catch (OperationCanceledException) when (cancelled.IsCancellationRequested)
        {
            if (cluster is null)
                await PublishStateAsync(KnownResourceStates.NotStarted).ConfigureAwait(false);
            return "The start was cancelled.";
        }
#pragma warning disable CA1031 // Aspire does not await the start, so the state of the resource is the only report.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Exception? unexpected = e is PaxtorConfigurationException ? null : e;
            LogFailedToStart(console, unexpected, resource.Name, e.Message);
            LogFailedToStart(hostLog, unexpected, resource.Name, e.Message);
            await PublishStateAsync(KnownResourceStates.FailedToStart).ConfigureAwait(false);
            return e.Message;
        }
        finally
        {
            if (cluster is null)
                ReleaseKeptDirectory();
            changing.Release();
        }
    }

    private async Task ChoosePortsAsync(CancellationToken cancellationToken)
    {
        if (ports is not null)
            return;
        ports = new VoterPorts(resource.Voters);
        quorum.Set(ports.Quorum);
        await eventing
            .PublishAsync(new ConnectionStringAvailableEvent(resource, services), cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task StartVotersAsync(CancellationToken cancellationToken)
    {
        if (cluster is not null)
            return;
        await PublishStateAsync(KnownResourceStates.Starting).ConfigureAwait(false);
        await ChoosePortsAsync(cancellationToken).ConfigureAwait(false);
        await eventing
            .PublishAsync(new BeforeResourceStartedEvent(resource, services), cancellationToken)
            .ConfigureAwait(false);
        string text = await secret.GetValueAsync(cancellationToken).ConfigureAwait(false) ?? "";
        if (!ClusterSecret.TryParse(text, out _, out string? problem))
            throw new PaxtorConfigurationException(
                $"The parameter '{secret.Name}' is invalid: {problem} Remove 'Parameters:{secret.Name}' from the "
                    + "AppHost's settings and user secrets to have a secret generated."
            );
        directory ??= resource.DataDirectory is { } path
            ? ClusterDirectory.Open(path, ports!.Count)
            : ClusterDirectory.CreateTemporary(ports!.Count, console);
        LogDirectory(console, directory.Root);
        RunningCluster started = await RunningCluster
            .StartAsync(resource.Name, text, ports!, directory, console, cancellationToken)
            .ConfigureAwait(false);
        cluster = started;
        UrlSnapshot link = new(DashboardName, started.DashboardUrl, IsInternal: false)
        {
            DisplayProperties = new("Paxtor dashboard"),
        };
        await notifications
            .PublishUpdateAsync(resource, snapshot =>
                snapshot with
                {
                    State = KnownResourceStates.Running,
                    StartTimeStamp = Now,
                    StopTimeStamp = null,
                    ExitCode = null,
                    Urls = snapshot.Urls.Add(link),
                }
            )
            .ConfigureAwait(false);
        _ = StopAfterFatalErrorAsync(started);
        if (resource.DataDirectory is not null)
            _ = EarlierSessions.RevokeAsync(started.Voters[0], runBegan, started.Ended, console);
    }

    private async Task StopAfterFatalErrorAsync(RunningCluster started)
    {
        if (await started.Ended.ConfigureAwait(false) is not { } error)
            return;
        LogFatal(hostLog, resource.Name, error.Message);
        await StopAsync(started, FatalExitCode).ConfigureAwait(false);
    }

    /// <param name="only">The start to end. Null for the current one.</param>
    /// <param name="exitCode">The exit code that Aspire shows.</param>
    private async Task StopAsync(RunningCluster? only, int exitCode)
    {
        await changing.WaitAsync().ConfigureAwait(false);
        try
        {
            if (cluster is not { } running || running != (only ?? running))
                return;
            cluster = null;
            await PublishStateAsync(KnownResourceStates.Stopping).ConfigureAwait(false);
            await running.DisposeAsync().ConfigureAwait(false);
            ReleaseKeptDirectory();
            await notifications
                .PublishUpdateAsync(resource, snapshot =>
                    snapshot with
                    {
                        State = KnownResourceStates.Exited,
                        StopTimeStamp = Now,
                        ExitCode = exitCode,
                        Urls = snapshot.Urls.RemoveAll(static url => url.Name == DashboardName),
                    }
                )
                .ConfigureAwait(false);
        }
        finally
        {
            changing.Release();
        }

        if (notifications.TryGetCurrentState(resource.Name, out ResourceEvent? state))
            await eventing
                .PublishAsync(new ResourceStoppedEvent(resource, services, state), CancellationToken.None)
                .ConfigureAwait(false);
    }

    /// <summary>Lets the user delete or replace it while the cluster does not run.</summary>
    private void ReleaseKeptDirectory()
    {
        if (resource.DataDirectory is null)
            return;
        directory?.Dispose();
        directory = null;
    }

    private Task PublishStateAsync(string state) =>
        notifications.PublishUpdateAsync(resource, snapshot => snapshot with { State = state });

    [LoggerMessage(Level = LogLevel.Information, Message = "The data is in {Directory}.")]
    private static partial void LogDirectory(ILogger logger, string directory);

    [LoggerMessage(Level = LogLevel.Error, Message = "The Paxtor cluster '{Resource}' failed to start. {Reason}")]
    private static partial void LogFailedToStart(ILogger logger, Exception? error, string resource, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "A voter of the Paxtor cluster '{Resource}' has failed: {Reason}")]
    private static partial void LogFatal(ILogger logger, string resource, string reason);
}
