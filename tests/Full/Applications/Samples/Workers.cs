using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Paxtor.Testing;

namespace Samples.Tests;

/// <summary>Runs worker programs as nodes of a test cluster.</summary>
internal static class Workers
{
    /// <summary>Starts the program to which a class belongs.</summary>
    public static WebApplicationFactory<T> Start<T>(TestCluster cluster, string name)
        where T : class
    {
        WebApplicationFactory<T> worker = new WebApplicationFactory<T>().WithWebHostBuilder(web =>
            web.Configure(static _ => { }) // a worker has no endpoints
                .ConfigureServices(services => services.AddTestCluster(cluster, name).AddFakeLogging())
        );
        _ = worker.Services; // starts it
        return worker;
    }

    /// <summary>Waits until a program logs a text.</summary>
    public static async Task LogsAsync<T>(this WebApplicationFactory<T> worker, string text)
        where T : class
    {
        FakeLogCollector log = worker.Services.GetFakeLogCollector();
        await foreach (FakeLogRecord record in log.GetLogsAsync(TestContext.Current.CancellationToken))
        {
            if (record.Message.Contains(text, StringComparison.Ordinal))
                break;
        }
    }
}
