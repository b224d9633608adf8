using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Paxtor;
using Paxtor.Testing;

namespace App._1.Tests;

/// <summary>Runs instances of the worker in an in-memory cluster, without ports or files.</summary>
public sealed class WorkerTests
{
    [Fact(Timeout = 60_000)]
    public async Task WhenTheWorkingInstanceIsKilled_AnotherTakesOver()
    {
        CancellationToken cancellationToken = TestContext.Current.CancellationToken;
        await using TestCluster cluster = new();
        using IHost first = await StartAsync(cluster, "first", cancellationToken);
        await WorkingAsync(first, cancellationToken);
        using IHost second = await StartAsync(cluster, "second", cancellationToken);

        cluster.Kill("first");

        await WorkingAsync(second, cancellationToken);
        await first.StopAsync(cancellationToken);
        await second.StopAsync(cancellationToken);
    }

    private static async Task<IHost> StartAsync(TestCluster cluster, string name, CancellationToken cancellationToken)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.AddPaxtor();
        builder.Services.AddClusterSingleton<Worker>("worker");
        builder.Services.AddTestCluster(cluster, name);
        builder.Logging.AddFakeLogging();
        IHost host = builder.Build();
        await host.StartAsync(cancellationToken);
        return host;
    }

    /// <summary>Waits until the worker of an instance writes to the log.</summary>
    private static async Task WorkingAsync(IHost host, CancellationToken cancellationToken)
    {
        await foreach (FakeLogRecord record in host.Services.GetFakeLogCollector().GetLogsAsync(cancellationToken))
        {
            if (record.Category == typeof(Worker).FullName)
                break;
        }
    }
}
