using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>Degraded while a singleton fails repeatedly on this node, or a run does not stop.</summary>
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
            data[singleton.Key.ToString()] = runner.TakesWork
                ? Describe(status)
                : "does not run here: Paxtor:TakesWork is false";
            if (status.Run?.Problem is { } problem)
                failing.Add(problem);
            if (status.Failure is { } run && (run.RetriesExhausted || status.Faults == 0 || status.Run is not null))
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
            SingletonPhase.Stopped => "stopped",
            _ => "waits for its turn",
        };
}
