using Contoso.Shop;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Testing;

namespace Paxtor.JobQueues.Tests;

/// <summary>What a job keeps of EF Core's exceptions, whose stack traces exceed the limit.</summary>
public sealed class StoredErrorTests
{
    [Theory]
    [InlineData("query", "InvoiceHandler.FindInvoiceAsync")]
    [InlineData("save", "InvoiceHandler.SaveInvoiceAsync")]
    public async Task Error_HasTheInnermostMessage_AndTheApplicationsFrames(string job, string frame)
    {
        string error = await FailAsync(job, maxBacklogBytes: null);
        Assert.InRange(error.Length, 1, 2000);
        Assert.Contains("no such table: Invoices", error);
        Assert.Contains($"at Contoso.Shop.{frame}", error);
        Assert.Contains("at Contoso.Shop.InvoiceHandler.RunAsync", error);
    }

    [Fact]
    public async Task ShortErrorOfAFullQueue_IsTheInnermostMessage()
    {
        string error = await FailAsync("save", maxBacklogBytes: 1);
        Assert.InRange(error.Length, 1, 100);
        Assert.Contains("no such table: Invoices", error);
    }

    private static async Task<string> FailAsync(string job, long? maxBacklogBytes)
    {
        await using TestCluster cluster = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(static options => options.Patient());
        builder.Services.AddTestCluster(cluster, "a");
        builder.Services.AddJobQueue<string, InvoiceHandler>("invoices", options =>
        {
            options.MaxRetries = 0;
            options.MaxBacklogBytes = maxBacklogBytes;
        });
        using IHost host = builder.Build();
        await host.StartAsync();
        EnqueueResult added = await host.Services.GetRequiredService<IJobQueue<string>>().EnqueueAsync(job);
        IJobQueues queues = host.Services.GetRequiredService<IJobQueues>();
        QueuedJob? failed = await Wait.ForAsync(
            () => queues.GetJobAsync("invoices", added.Id),
            static stored => stored!.State == QueuedJobState.Failed
        );
        await host.StopAsync();
        return failed!.Error!;
    }
}
