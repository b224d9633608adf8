using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Hosting;

namespace Paxtor.Aspire.Hosting;

/// <summary>The voters of a resource and their dashboard, from a start to the next stop.</summary>
internal sealed class RunningCluster : IHealthCheck, IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<PaxtorNode> voters = [];
    private readonly TaskCompletionSource<Exception?> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LocalDashboard? dashboard;

    private RunningCluster() { }

    public IReadOnlyList<PaxtorNode> Voters => voters;

    /// <summary>The address of Paxtor's dashboard, with its access key.</summary>
    public string DashboardUrl => dashboard!.Url;

    /// <summary>Completes with the fatal error of a voter, or with null once this object is disposed.</summary>
    public Task<Exception?> Ended => ended.Task;

    /// <exception cref="PaxtorConfigurationException">A voter cannot start. Nothing is left running.</exception>
    public static async Task<RunningCluster> StartAsync(
        string name,
        string secret,
        VoterPorts ports,
        ClusterDirectory directory,
        ILogger console,
        CancellationToken cancellationToken
    )
    {
        RunningCluster cluster = new();
        try
        {
            for (int i = 0; i < ports.Count; i++)
            {
                PaxtorOptions options = new()
                {
                    Name = VoterPorts.NameOf(i),
                    Cluster = name,
                    Quorum = { ports.Count == 1 ? PaxtorOptions.SingleQuorum : ports.Quorum },
                    Listen = ports.EndpointOf(i),
                    DataDirectory = directory.PathOf(i),
                    Secret = secret,
                    IsDevelopment = true,
                    SurvivePauses = true,
                    // A voter owns no lock, so it needs no crash detection, and its failure need not end the AppHost.
                    SessionWitness = false,
                    OnFatal = error => cluster.ended.TrySetResult(error),
                };
                ConsoleLog log = new(console, $"v{i + 1}");
                cluster.voters.Add(await PaxtorNode.StartAsync(options, log, cancellationToken).ConfigureAwait(false));
            }

            cluster.dashboard = await LocalDashboard
                .StartAsync(cluster.voters[0], port: 0, new ConsoleLog(console, "dashboard"), cancellationToken)
                .ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Healthy when every voter is ready.</summary>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        string? warning = null;
        foreach (PaxtorNode voter in voters)
        {
            HealthCheckResult result = await new ReadyCheck(voter)
                .CheckHealthAsync(context, cancellationToken)
                .ConfigureAwait(false);
            if (result.Status == HealthStatus.Unhealthy)
                return result;
            // WaitFor does not accept Degraded, and a failing permanent actor recovers only once its project runs.
            if (result.Status == HealthStatus.Degraded)
                warning ??= result.Description;
        }

        return HealthCheckResult.Healthy(warning ?? $"{voters.Count} of {voters.Count} voters healthy.");
    }

    /// <summary>Waits until only the voters have sessions, or the time is over.</summary>
    public async Task WaitForClientsToLeaveAsync(TimeSpan limit, TimeProvider time)
    {
        long begun = time.GetTimestamp();
        using PeriodicTimer timer = new(PollInterval, time);
        while (time.GetElapsedTime(begun) < limit && voters[0].Members.Any(m => !voters.Exists(v => v.Name == m.Name)))
            await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        ended.TrySetResult(null);
        if (dashboard is not null)
            await dashboard.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(voters.Select(static voter => voter.DisposeAsync().AsTask())).ConfigureAwait(false);
    }
}
