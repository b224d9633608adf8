using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests;

/// <summary>An existing probe that answers 503 to a degraded check.</summary>
public sealed class ReadinessProbeTests
{
    [Theory]
    [InlineData(true, HttpStatusCode.ServiceUnavailable)]
    [InlineData(false, HttpStatusCode.OK)]
    public async Task FailedJob_FailsSuchAProbe_OnlyIfItIncludesPaxtorsChecks(bool hasChecks, HttpStatusCode unchanged)
    {
        await using TestCluster cluster = new();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.AddPaxtor();
        IHealthChecksBuilder checks = builder.Services.AddHealthChecks();
        if (hasChecks)
            checks.AddPaxtor();
        builder.Services.AddTestCluster(cluster);
        builder.Services.AddClusterSingleton<Failing>("nightly", Schedule.Cron("0 2 * * *"), static options =>
        {
            options.RunAtStart = true;
            options.MaxRetries = 0;
        });
        await using WebApplication app = builder.Build();
        app.MapHealthChecks("/default");
        app.MapHealthChecks("/unchanged", Strict(null));
        app.MapHealthChecks("/filtered", Strict(static check => !check.Tags.Contains("paxtor")));
        await app.StartAsync();
        IScheduledJobs jobs = app.Services.GetRequiredService<IScheduledJobs>();
        await Wait.UntilAsync(async () =>
            (await jobs.GetAsync("nightly")).Runs.Any(static run => run.Outcome == ScheduledJobOutcome.Failed)
        );

        using HttpClient client = app.GetTestClient();
        await Wait.UntilAsync(async () => await StatusAsync("/unchanged") == unchanged);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync("/filtered"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync("/default"));
        await app.StopAsync();

        async Task<HttpStatusCode> StatusAsync(string path)
        {
            using HttpResponseMessage response = await client.GetAsync(new Uri(path, UriKind.Relative));
            return response.StatusCode;
        }
    }

    private static HealthCheckOptions Strict(Func<HealthCheckRegistration, bool>? predicate) =>
        new() { Predicate = predicate, ResultStatusCodes = { [HealthStatus.Degraded] = 503 } };

    internal sealed class Failing : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            throw new InvalidOperationException("The report has failed.");
    }
}
