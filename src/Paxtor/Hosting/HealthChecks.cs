using Microsoft.Extensions.Diagnostics.HealthChecks;
using Paxtor.Processes;

namespace Paxtor.Hosting;

/// <summary>
/// Unhealthy when the node cannot go on, its store is gone, or only another cluster answers. Waiting does not help.
/// </summary>
internal sealed class LiveCheck(PaxtorNode node, bool isProduction = false) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        IReadOnlyDictionary<string, object> data = NodeHealth.Data(node.Status);
        // In production a restore may be about to bring the tables back, and a restarted node would create empty ones.
        if (node.LostStore is { } lost)
            return Task.FromResult(
                new HealthCheckResult(
                    isProduction ? HealthStatus.Degraded : context.Registration.FailureStatus,
                    lost,
                    data: data
                )
            );
        if (node.IsStranded)
            return Task.FromResult(
                new HealthCheckResult(
                    context.Registration.FailureStatus,
                    $"The voters belong to a different cluster than the one that {node.Name} was using. Restart the "
                        + "application.",
                    exception: null,
                    data
                )
            );
        return Task.FromResult(
            node.Failure?.Error is { } error
                ? new HealthCheckResult(
                    context.Registration.FailureStatus,
                    $"The Paxtor node {node.Name} cannot continue: {node.Status.Problem}",
                    error,
                    data
                )
                : HealthCheckResult.Healthy($"The Paxtor node {node.Name} is running.", data)
        );
    }
}

/// <summary>
/// Healthy while the node can own locks and names, because it has a quorum and a valid session. A voter must also hear
/// the leader and have caught up. Otherwise a rolling update would go on to the next voter, and take the majority.
/// Degraded while permanent names fail repeatedly, the thread pool is starved, the voter's disk is nearly full or its
/// store outgrows its memory, a host of actors, a SignalR instance or a subscription cannot be reached, or the node's
/// certificate expires soon.
/// </summary>
internal sealed class ReadyCheck(PaxtorNode node) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        PaxtorNodeStatus status = node.Status;
        string? starved = node.Starvation is { IsStarved: true } ? StarvationMonitor.Problem : null;
        IReadOnlyDictionary<string, object> data = NodeHealth.Data(status);
        if (
            !status.HasQuorum
            || (!status.SessionValid && !node.IsViewer)
            || !await node.IsVoterReadyAsync(cancellationToken).ConfigureAwait(false)
        )
            return new HealthCheckResult(
                context.Registration.FailureStatus,
                NodeHealth.Reason(status),
                exception: null,
                data
            );
        string? unreached = node.ReachProblem is { } text ? Node.LogLine.Show(text) : null;
        if (
            node.Predecessors is { } earlier
            && await earlier.CheckAsync(cancellationToken).ConfigureAwait(false) is { } why
        )
            return new HealthCheckResult(
                context.Registration.FailureStatus,
                $"{why} {unreached}".TrimEnd(),
                exception: null,
                data
            );
        if (node.FailingNames is { Count: > 0 } failing)
        {
            string first =
                $"{failing.Count} permanent actors in the cluster are failing repeatedly. The first is {failing[0]}.";
            return HealthCheckResult.Degraded(
                Node.LogLine.Show(first),
                exception: null,
                new Dictionary<string, object>(data, StringComparer.Ordinal) { ["names.failing"] = failing.Count }
            );
        }

        // With a quorum, an external engine has a problem only if it rejects writes.
        string? rejected = node.Engine is null ? null : status.Problem;
        // A slow disk must not hide the memory, since a store that grows quickly causes both.
        string? voter = node.MemoryProblem is { } memory ? $"{memory} {node.DiskProblem}".TrimEnd() : node.DiskProblem;
        return (starved ?? rejected ?? voter ?? unreached ?? node.SecurityProblem) is { } problem
            ? HealthCheckResult.Degraded(problem, exception: null, data)
            : HealthCheckResult.Healthy(
                $"The Paxtor node {status.Name} has a quorum{(node.IsViewer ? "" : " and a session")}.",
                data
            );
    }
}

/// <summary>Describes a node for health checks.</summary>
internal static class NodeHealth
{
    public static IReadOnlyDictionary<string, object> Data(PaxtorNodeStatus status)
    {
        Dictionary<string, object> data = new(StringComparer.Ordinal)
        {
            ["node"] = status.Name,
            ["role"] = status.Role,
            ["quorum"] = status.HasQuorum,
            ["session"] = status.SessionValid,
            ["revision"] = status.Revision,
        };
        if (status.Leader is { } leader)
            data["leader"] = leader;
        if (status.Problem is { } problem)
            data["problem"] = problem;
        return data;
    }

    public static string Reason(PaxtorNodeStatus status)
    {
        if (status.Problem is { } problem)
            return problem;
        return status switch
        {
            { Role: Node.VoterRoleNames.Starting } => $"The Paxtor node {status.Name} has not started.",
            { HasQuorum: false } =>
                $"The Paxtor node {status.Name} has no quorum: it must reach a majority of the voters.",
            { SessionValid: false } =>
                $"The Paxtor node {status.Name} has no session, so it cannot hold locks or run virtual actors.",
            _ => $"The voter {status.Name} has no contact with the leader, or has not caught up with it.",
        };
    }
}
