using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>The request context travels from the enqueue to each attempt, and its loss is never silent.</summary>
public sealed class JobContextTests : QueueCluster
{
    private const string Unknown = "was enqueued or changed by an older version";
    private const string OlderWorker = "with an older version of Paxtor";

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
        Assert.False(Log.Has("older version"), Log.ToString());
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
    public void OlderNode_KeepsTheContextWhenItRewritesAJob_ButNotWhenItReplacesTheArguments()
    {
        PaxtorRequestContext.Set("tenant", "acme");
        StoredJob job = NewJob.Create([1], new EnqueueOptions(), Noon).Record;

        Assert.Equal("acme", QueuedJob.Of(Rewrite([1])).Context["tenant"]);
        Assert.Null(Rewrite([2]).Context);

        StoredJob Rewrite(byte[] arguments)
        {
            string kept = StoredJobProto.Read(job.Encode()).TraceParent;
            StoredJobProto older = new()
            {
                Stage = (int)JobStage.Ready,
                Arguments = arguments,
                TraceParent = kept,
            };
            return StoredJob.Decode("id", older.ToArray());
        }
    }

    [Fact]
    public async Task RecurringJob_ThatAnOlderNodeMayHaveReplaced_IsReported_UntilItIsEnqueuedAgain()
    {
        await StartAsync();
        PaxtorRequestContext.Set("tenant", "acme");
        EnqueueOptions hourly = new()
        {
            Id = "report",
            Schedule = Schedule.Every(Hour),
            Replace = true,
        };
        await AddAsync("same", hourly);
        await NodeQueues.Of(Client).ChangeAsync(Name, c => c.ChangeAsync("report", DropNewFields, default), default);
        await Cluster.AdvanceAsync(Hour);
        Assert.Equal("acme", (await NextAsync()).Tenant);
        await Log.UntilAsync($"The recurring job report of the queue {Name}, and perhaps others, was changed by");

        await AddAsync("same", hourly);
        JobVersion[] stored = await NodeQueues.Of(Client).ReadAsync(Name, q => q.ReadJobsAsync(["report"]), default);
        Assert.False(stored[0].Job!.MayHaveEarlierContext);

        // This stores it without the mark, as the older node does.
        static StoredJob DropNewFields(StoredJob? job, Moment moment) => job! with { MayHaveEarlierContext = true };
    }

    [Fact]
    public async Task JobsOfAnOlderNode_RunWithOneWarning()
    {
        await StartAsync();
        foreach (string id in (string[])["first", "second"])
        {
            byte[] arguments = Encoding.UTF8.GetBytes($$"""{"Text":"{{id}}"}""");
            StoredJob older = NewJob.Create(arguments, new() { Id = id }, Noon).Record with { Context = null };
            await NodeQueues
                .Of(Client)
                .ChangeAsync(Name, c => c.EnqueueAsync(new(older, false), null, default), default);
            Assert.Null((await NextAsync(id)).Tenant);
        }

        await Log.UntilAsync($"The job first of the queue {Name}, and perhaps others, {Unknown}");
        Assert.Equal(1, Log.CountOf(Unknown));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public async Task WorkerOfAnOlderNode_IsReportedOnce_EvenIfItJoinsAfterTheEnqueue(int valueBytes)
    {
        PaxtorRequestContext.Set("tenant", "acme");
        await AddAsync("later", schedule: Schedule.In(24 * Hour));
        await StartOlderWorkerAsync(valueBytes);

        await Wait.UntilAsync(async () =>
        {
            await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
            return Log.Has($"The node older@test runs jobs of the queue {Name} {OlderWorker}");
        });
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(1, Log.CountOf(OlderWorker));
    }
}
