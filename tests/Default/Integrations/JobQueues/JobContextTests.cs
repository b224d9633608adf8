using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>The request context travels from the enqueue to each attempt.</summary>
public sealed class JobContextTests : QueueCluster
{
    [Fact]
    public async Task EachAttempt_HasTheContextOfItsEnqueue_AndNoOther()
    {
        PaxtorRequestContext.Set("tenant", "host");
        IHost host = await StartAsync(configure: static o => o.Workers = 1);
        PaxtorRequestContext.Set("tenant", "acme gmbh\n\u00e4");
        await AddAsync("remote");
        (await NextAsync("remote")).Throw("Not yet.");
        await UntilAsync("remote", QueuedJobState.Scheduled);

        PaxtorRequestContext.Set("tenant", "globex");
        await host.Services.GetRequiredService<IJobQueue<Work>>().EnqueueAsync(new("local"));
        await Queues.RetryAsync(Name, "remote");
        PaxtorRequestContext.Clear();
        await AddAsync("none");

        Dictionary<string, string?> tenants = [];
        for (int i = 0; i < 3; i++)
        {
            Run run = await NextAsync();
            tenants.Add(run.Text, run.Tenant);
            run.Return();
        }

        Assert.Equal(("globex", "acme gmbh\n\u00e4", null), (tenants["local"], tenants["remote"], tenants["none"]));
    }

    [Fact]
    public async Task RecurringJob_RunsInTheContextOfItsLatestEnqueue()
    {
        await StartAsync();
        EnqueueOptions hourly = new()
        {
            Id = "report",
            Schedule = Schedule.Every(Hour),
            Replace = true,
        };
        foreach (string tenant in (string[])["acme", "globex"])
        {
            PaxtorRequestContext.Set("tenant", tenant);
            await AddAsync("same", hourly);
            await Cluster.AdvanceAsync(Hour);
            Run run = await NextAsync();
            Assert.Equal(tenant, run.Tenant);
            run.Return();
            await UntilAsync("report", QueuedJobState.Scheduled);
        }
    }

    [Fact]
    public void StoredContext_AppliesOnlyToTheArgumentsThatItWasStoredWith()
    {
        PaxtorRequestContext.Set("tenant", "acme");
        StoredJob job = NewJob.Create([1], new EnqueueOptions(), Noon).Record;

        Assert.Equal("acme", QueuedJob.Of(StoredWith([1])).Context["tenant"]);
        Assert.Empty(StoredWith([2]).Context);

        StoredJob StoredWith(byte[] arguments)
        {
            StoredJobProto stored = new()
            {
                Stage = (int)JobStage.Ready,
                Arguments = arguments,
                TraceParent = StoredJobProto.Read(job.Encode()).TraceParent,
            };
            return StoredJob.Decode("id", stored.ToArray());
        }
    }
}
