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
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Timeout = 60_000)]
    public async Task WhenTheWorkingInstanceIsKilled_AnotherTakesOver()
    {
        await using TestCluster cluster = new();
        using IHost first = await StartAsync(cluster, "first");
        await WorkingAsync(first);
        using IHost second = await StartAsync(cluster, "second");

        cluster.Kill("first");

        await WorkingAsync(second);
        await first.StopAsync(Cancelled);
        await second.StopAsync(Cancelled);
    }

    private static async Task<IHost> StartAsync(TestCluster cluster, string name)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.AddPaxtor();
        builder.Services.AddClusterSingleton<Worker>("worker");
        builder.Services.AddTestCluster(cluster, name);
        builder.Logging.AddFakeLogging();
        IHost host = builder.Build();
        await host.StartAsync(Cancelled);
        return host;
    }

    /// <summary>Waits until the worker of an instance writes to the log.</summary>
    private static async Task WorkingAsync(IHost host)
    {
        await foreach (FakeLogRecord record in host.Services.GetFakeLogCollector().GetLogsAsync(Cancelled))
        {
            if (record.Category == typeof(Worker).FullName)
                break;
        }
    }
}
