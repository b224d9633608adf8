using System.Text.Json;
using Paxtor.Cli.Tests.Commands;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Tests.JobQueues;

/// <summary>The commands show a queue that needs an operator.</summary>
[Trait("Run", "Full")]
public sealed class QueueStatusTests
{
    [Fact]
    public async Task FullQueueWithoutWorkers_ShowsInTheListAndTheStatus()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        await single.Node.GetJobQueues().ResumeAsync("idle");
        IJobQueue<int> mail = single.Node.GetJobQueue<int>("mail", new() { MaxBacklogBytes = 1 });
        await mail.EnqueueAsync(1);
        await Assert.ThrowsAsync<LimitReachedException>(() => mail.EnqueueAsync(2));

        string shown = await single.ExpectAsync(0, "paxtor queues && paxtor status");
        Assert.Matches("mail +full, no workers +1 ", shown);
        Assert.Contains("Queue mail: full, no workers.", shown);
        Assert.DoesNotContain("Queue idle", shown);
        JsonElement queues = JsonDocument.Parse(await single.ExpectAsync(0, "paxtor queues --json")).RootElement;
        Assert.Equal([false, true], queues.EnumerateArray().Select(static q => q.GetProperty("full").GetBoolean()));
    }

    [Fact]
    public async Task FailingRecurringJob_IsCountedAndListed()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        IJobQueue<int> reports = single.Node.GetJobQueue<int>("reports");
        foreach (string id in (string[])["healthy", "broken"])
            await reports.EnqueueAsync(0, new() { Id = id, Schedule = Schedule.Every(TimeSpan.FromDays(1)) });
        await NodeQueues
            .Of(single.Node)
            .ChangeAsync(
                "reports",
                static client =>
                    client.ChangeAsync("broken", static (job, _) => job! with { Error = "No paper" }, default),
                default
            );

        Assert.Matches("reports +no workers, 1 failing ", await single.ExpectAsync(0, "paxtor queues"));
        await single.ExpectAsync(0, "paxtor queues jobs reports", "paxtor queues jobs reports --state failing");
        string listed = await single.ExpectAsync(0, "paxtor queues jobs reports --state failing");
        Assert.Matches("broken +scheduled, failing .*No paper", listed);
        Assert.DoesNotContain("healthy", listed);
        string json = await single.ExpectAsync(0, "paxtor queues show reports broken --json");
        Assert.True(JsonDocument.Parse(json).RootElement.GetProperty("failing").GetBoolean());
    }
}
