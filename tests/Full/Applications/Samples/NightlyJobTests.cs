using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class NightlyJobTests
{
    [Fact(Timeout = 60_000)]
    public async Task EachNight_OneOfTwoNodes_SendsTheReport()
    {
        await using TestCluster cluster = new(new DateTimeOffset(2026, 3, 1, 18, 0, 0, TimeSpan.Zero));
        await using WebApplicationFactory<NightlyJob> node1 = Workers.Start<NightlyJob>(cluster, "node1");
        await using WebApplicationFactory<NightlyJob> node2 = Workers.Start<NightlyJob>(cluster, "node2");

        await cluster.AdvanceAsync(TimeSpan.FromHours(8));
        await Task.WhenAny(node1.LogsAsync("The report of 2026-03-02"), node2.LogsAsync("The report of 2026-03-02"));

        await cluster.AdvanceAsync(TimeSpan.FromHours(24));
        await Task.WhenAny(node1.LogsAsync("The report of 2026-03-03"), node2.LogsAsync("The report of 2026-03-03"));

        Assert.Equal(2, CountReports(node1) + CountReports(node2));
    }

    private static int CountReports(WebApplicationFactory<NightlyJob> node) =>
        node
            .Services.GetFakeLogCollector()
            .GetSnapshot()
            .Count(static record => record.Message.StartsWith("The report of", StringComparison.Ordinal));
}
