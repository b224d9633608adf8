using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>Jobs whose type differs between the node that enqueues them and the node that runs them.</summary>
public sealed class DeploymentTests : QueueCluster
{
    private const string Unread = "does not read";

    [Fact]
    public async Task JobOfANewDerivedType_WaitsForAnInstanceThatCanReadIt()
    {
        string name = $"{Name}.messages";
        IHost old = Build("old", add: s => s.AddJobQueue<OldMessage, Ignore<OldMessage>>(name, Slow));
        await old.StartAsync();
        await Client.GetJobQueue<NewMessage>(name).EnqueueAsync(new Sms(), new() { Id = "sms" });
        QueuedJob? job = await Wait.ForAsync(() => Queues.GetJobAsync(name, "sms"), static j => j!.Error is not null);
        Assert.Equal((QueuedJobState.Scheduled, 1), (job!.State, job.Attempts));
        Assert.Contains("cannot be read as OldMessage", job.Error);

        await old.StopAsync();
        await Build("new", add: s => s.AddJobQueue<NewMessage, Ignore<NewMessage>>(name, Slow)).StartAsync();
        await Cluster.AdvanceAsync(Hour);
        await Wait.UntilAsync(async () => (await Queues.GetJobAsync(name, "sms"))!.State == QueuedJobState.Completed);

        static void Slow(JobQueueOptions options) => options.BackOff = Hour;
    }

    [Fact]
    public async Task ArgumentsThatStayUnreadable_UseUpTheirRetries_AndThenFreeTheirKey()
    {
        await Client.GetJobQueue<int[]>(Name).EnqueueAsync([1], new() { Id = "bad", Key = "key" });
        await AddAsync("good", "key");
        await StartAsync(configure: static o => o.MaxRetries = 1);
        await UntilAsync("bad", QueuedJobState.Scheduled);
        await Cluster.AdvanceAsync(Hour);
        await NextAsync("good");
        QueuedJob failed = await UntilAsync("bad", QueuedJobState.Failed);
        Assert.Equal(2, failed.Attempts);
        Assert.Contains("cannot be read as Work", failed.Error);
    }

    [Fact]
    public async Task RenamedProperty_IsReportedOnce_WithoutItsValue()
    {
        await StartAsync();
        IJobQueue<EarlierWork> queue = Client.GetJobQueue<EarlierWork>(Name);
        for (int i = 0; i < 3; i++)
        {
            await queue.EnqueueAsync(new EarlierWork("private"));
            Run run = await NextAsync();
            Assert.Null(run.Text);
            run.Return();
        }

        await Wait.UntilAsync(async () => (await InfoAsync()).Running == 0);
        await Log.UntilAsync(Unread);
        string warning = Assert.Single(Log.Lines, static line => line.Contains(Unread, StringComparison.Ordinal));
        Assert.Contains(Name, warning);
        Assert.Contains("Work.caption", warning, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("private", warning);
    }

    [Fact]
    public async Task RenamedPropertyOfANestedObject_IsReported_ButNoComputedOrAddedOne()
    {
        string name = $"{Name}.orders";
        await Build("a", add: s => s.AddJobQueue<Order, Ignore<Order>>(name)).StartAsync();
        await Client.GetJobQueue<Order>(name).EnqueueAsync(new Order([new Item(2)], "note"));
        await Client.GetJobQueue<EarlierOrder>(name).EnqueueAsync(new EarlierOrder([new EarlierItem(2)]));
        await Wait.UntilAsync(async () => await Queues.GetAsync(name) is { Ready: 0, Running: 0 });
        await Log.UntilAsync(Unread);
        string warning = Assert.Single(Log.Lines, static line => line.Contains(Unread, StringComparison.Ordinal));
        Assert.Contains("Item.amount", warning, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("total", warning, StringComparison.OrdinalIgnoreCase);
    }

    [JsonDerivedType(typeof(OldMail), "mail")]
    public abstract record OldMessage;

    public sealed record OldMail : OldMessage;

    [JsonDerivedType(typeof(NewMail), "mail")]
    [JsonDerivedType(typeof(Sms), "sms")]
    public abstract record NewMessage;

    public sealed record NewMail : NewMessage;

    public sealed record Sms : NewMessage;

    public sealed record EarlierWork(string Caption);

    public sealed record EarlierItem(int Amount);

    public sealed record EarlierOrder(EarlierItem[] Items);

    public sealed record Item(int Quantity);

    public sealed record Order(Item[] Items, string? Note)
    {
        public int Total => Items.Sum(static item => item.Quantity);
    }

    private sealed class Ignore<TJob> : IJobHandler<TJob>
    {
        public Task RunAsync(TJob job, JobAttempt attempt, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
