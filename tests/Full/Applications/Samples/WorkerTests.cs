using Microsoft.AspNetCore.Mvc.Testing;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class WorkerTests
{
    [Fact(Timeout = 60_000)]
    public async Task WhenAWorkerIsCutOff_ItStops_AndTheOtherOneGoesOn()
    {
        await using TestCluster cluster = new();
        await using WebApplicationFactory<Invoicing> worker1 = Workers.Start<Invoicing>(cluster, "worker1");
        await worker1.LogsAsync("is sending invoices");
        await using WebApplicationFactory<Invoicing> worker2 = Workers.Start<Invoicing>(cluster, "worker2");

        cluster.CutOff("worker1");

        await worker1.LogsAsync("The lock was lost");
        await worker2.LogsAsync("is sending invoices");
    }
}
