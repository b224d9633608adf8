using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>The phases of a singleton on this node.</summary>
internal enum SingletonPhase
{
    /// <summary>The node waits for the ownership or for a quorum.</summary>
    Waiting,

    /// <summary>The node runs the service.</summary>
    Running,

    /// <summary>The node has the ownership, and the service has returned.</summary>
    Resting,

    /// <summary>The node has the ownership, and waits for the next due time.</summary>
    Scheduled,

    /// <summary>The service has failed here, and the node pauses.</summary>
    BackingOff,

    /// <summary>The singleton was stopped here.</summary>
    Stopped,

    /// <summary>The node cannot create the service, and does not ask for the ownership.</summary>
    LacksServices,
}

/// <summary>The state of a singleton on this node, for health checks.</summary>
/// <param name="Phase">The phase.</param>
/// <param name="Token">The token of the current tenure, or zero.</param>
/// <param name="Faults">The number of failures in a row on this node.</param>
/// <param name="FaultedAt">The timestamp of the last failure.</param>
/// <param name="Error">The exception of the last failure.</param>
/// <param name="Due">The next due time, while the node waits for it. Null when there is none.</param>
internal sealed record SingletonStatus(
    SingletonPhase Phase,
    long Token = 0,
    int Faults = 0,
    long FaultedAt = 0,
    Exception? Error = null,
    DateTimeOffset? Due = null
)
{
    /// <summary>Whether this node owns a scheduled job that is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The last failure, on any node, of a scheduled job that this node owns, until a run completes.</summary>
    public ScheduledJobRun? Failure { get; init; }
}

/// <summary>Degraded while a singleton fails repeatedly on this node.</summary>
internal sealed class SingletonCheck(string cluster, IServiceProvider services, TimeProvider time) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        Dictionary<string, object> data = new(StringComparer.Ordinal);
        List<string> failing = [];
        Exception? error = null;
        foreach (
            SingletonRunner runner in services
                .GetServices<IHostedService>()
                .OfType<SingletonRunner>()
                .Where(r => r.Registration.Cluster == cluster)
        )
        {
            SingletonStatus status = runner.Status;
            SingletonRegistration singleton = runner.Registration;
            data[singleton.Key.ToString()] = Describe(status);
            if (status.Phase == SingletonPhase.LacksServices)
                failing.Add($"{singleton} {Describe(status)}.");
            if (status.Failure is { } run && (run.RetriesExhausted || status.Faults == 0))
            {
                error ??= status.Faults > 0 ? status.Error : null;
                failing.Add(
                    $"{singleton} has failed on {run.Node} in attempt {run.Attempt} of its run for {run.Due:u}"
                        + $"{(run.RetriesExhausted ? ", with no retry left" : "")}: {run.Error}"
                );
                continue;
            }

            bool fails =
                status.Phase == SingletonPhase.BackingOff
                || (
                    status.Faults > 0
                    // The node that keeps the ownership knows that no later run has succeeded.
                    && (
                        status.Phase == SingletonPhase.Scheduled
                        || !FailureBackoff.IsForgotten(singleton.Options, time, status.FaultedAt)
                    )
                );
            if (!fails)
                continue;
            error ??= status.Error;
            failing.Add(
                $"{singleton} has failed on this node {status.Faults} time(s) in a row: "
                    + (status.Error is { } last ? FaultInfo.MessageOf(last) : "")
            );
        }

        return Task.FromResult(
            failing.Count == 0
                ? HealthCheckResult.Healthy("No singleton is failing on this node.", data)
                : HealthCheckResult.Degraded(LogLine.Show(string.Join(" ", failing)), error, data)
        );
    }

    private static string Describe(SingletonStatus status) =>
        status.Phase switch
        {
            SingletonPhase.Running => $"runs here, token {status.Token}",
            SingletonPhase.Resting => $"has returned here, token {status.Token}",
            SingletonPhase.Scheduled when status.IsPaused => $"is paused, token {status.Token}",
            SingletonPhase.BackingOff when status.Token != 0 => $"waits here for a retry, token {status.Token}",
            SingletonPhase.Scheduled when status.Due is { } due => $"runs here at {due:u}, token {status.Token}",
            SingletonPhase.Scheduled => $"has no further due time, token {status.Token}",
            SingletonPhase.BackingOff => "failed here; pauses",
            SingletonPhase.LacksServices => "cannot run here: its constructor needs a missing service",
            SingletonPhase.Stopped => "stopped",
            _ => "waits for its turn",
        };
}
