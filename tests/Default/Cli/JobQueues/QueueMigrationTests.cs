using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Cli.Tests.Migration;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Tests.JobQueues;

/// <summary>A paused queue with jobs in every state survives a backup, and a move to another engine.</summary>
[Trait("Run", "Full")]
public sealed class QueueMigrationTests : IDisposable
{
    private const string Queue = "mail";

    /// <summary>The jobs of one key. Their ids sort otherwise, and the first runs when the cluster is copied.</summary>
    private static readonly string[] Keyed = ["running", "z", "a", "m"];

    private static readonly Schedule Monthly = Schedule.Every(TimeSpan.FromDays(30));

    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Jobs_RunInOrder_AfterARestore_AndAfterAMove()
    {
        await using LocalQuorum home = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        await FillAndLeaveAsync(home, _ => RunAsync("backup", folder["online"], "--quorum", home.Address));
        string exported = await RunAsync("migrate", "export", folder["moved"], "--quorum", home.Address);
        Assert.Matches(@"with reminders: 0;.*\nJob queues: 1; their waiting, running and failed jobs: 8\.", exported);
        await using AnyEngine away = await AnyEngine.StartAsync(EngineKind.Postgres);
        string[] import = ["migrate", "import", folder["moved"], .. away.Arguments];
        await RunAsync(import);
        await CheckAsync(options => away.Configure(options, "app"));
        (_, _, string refusal) = await ChildProcess.RunAsync("Paxtor.Cli", import);
        Assert.Contains("such as a record of the queue mail", refusal, StringComparison.Ordinal);

        // A voter's own data has the indexes as they were, and the job still running.
        await home.KillAsync(0);
        await RunAsync("backup", folder["stopped"], "--data", home.DataOf(0));
        foreach (string backup in (string[])[folder["online"], folder["stopped"]])
        {
            string voter = $"app@127.0.0.1:{OwnPorts.Take()}";
            await RunAsync("restore", backup, "--quorum", voter, "--to", $"{backup}.restored");
            await CheckAsync(options =>
            {
                options.Quorum.Add(PaxtorOptions.SingleQuorum);
                options.DataDirectory = Directory.GetDirectories($"{backup}.restored").Single();
            });
        }
    }

    /// <summary>A backup of 3de42c50's command has the jobs without any of their indexes.</summary>
    [Fact]
    public async Task QueueWithoutIndexes_IsRepaired_ByAnExportAndImport()
    {
        await using LocalQuorum home = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        await FillAndLeaveAsync(home, static async node =>
        {
            Transaction delete = Transaction.Of(Operation.Delete(KeyRange.Prefix(QueueKeys.AllIndexes)));
            await node.OnStoreAsync(store => store.CommitAsync(delete));
        });

        await RunAsync("migrate", "export", folder["moved"], "--quorum", home.Address);
        await using LocalQuorum away = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        await RunAsync("migrate", "import", folder["moved"], "--quorum", away.Address);
        await CheckAsync(options => options.Quorum.Add(away.Address));
    }

    /// <summary>That command meets the marker of the migration in a cluster and in a file, and exports none.</summary>
    [Fact]
    [Trait("Run", "Long")]
    public async Task CommandOfTheLastRelease_ImportsListsAndExportsTheQueue()
    {
        string old = Path.Combine(await OldRelease.BuildAsync(), "Paxtor.Cli");
        await using LocalQuorum home = await LocalQuorum.StartAsync(DurabilityMode.Disk);
        await FillAndLeaveAsync(home, static _ => Task.CompletedTask);
        await RunAsync("migrate", "export", folder["new"], "--quorum", home.Address);

        await using AnyEngine between = await AnyEngine.StartAsync(EngineKind.Postgres);
        await RunProgramAsync(old, ["migrate", "import", folder["new"], .. between.Arguments]);
        Assert.Contains(Queue, await RunProgramAsync(old, ["queues", .. between.Arguments]), StringComparison.Ordinal);
        await RunProgramAsync(old, ["migrate", "export", folder["old"], .. between.Arguments]);

        await RunAsync("migrate", "import", folder["old"], "--replace", "--quorum", home.Address);
        await CheckAsync(options => options.Quorum.Add(home.Address));
    }

    /// <summary>Fills the queue through a node that then crashes, so that a job stays running.</summary>
    private static async Task FillAndLeaveAsync(LocalQuorum quorum, Func<PaxtorNode, Task> beforeCrash)
    {
        using (IHost host = await StartAsync<Troubled>(options => options.Quorum.Add(quorum.Address)))
        {
            PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
            await FillAsync(node);
            await beforeCrash(node);
            // A graceful shutdown would leave no running job.
            await node.KillAsync();
        }

        await RunAsync("sessions", "end", "app", "-y", "--watch", "0", "--quorum", quorum.Address);
    }

    private static async Task FillAsync(PaxtorNode node)
    {
        IJobQueue<string> queue = node.GetJobQueue<string>(Queue);
        IJobQueues queues = node.GetJobQueues();
        await EnqueueAsync("completed");
        await EnqueueAsync("failed");
        await EnqueueAsync("scheduled", schedule: Schedule.In(TimeSpan.FromDays(1)));
        await EnqueueAsync("recurring", schedule: Monthly);
        foreach (string id in Keyed)
            await EnqueueAsync(id, key: "acme");
        await Wait.ForAsync(
            () => queues.GetAsync(Queue),
            static q => q is { Ready: 0, Running: 1, Failed: 1, Blocked: 3 }
        );
        await queues.PauseAsync(Queue);
        await EnqueueAsync("waiting");

        Task EnqueueAsync(string id, string? key = null, Schedule? schedule = null) =>
            queue.EnqueueAsync(
                id,
                new()
                {
                    Id = id,
                    Key = key,
                    Schedule = schedule,
                }
            );
    }

    private static async Task CheckAsync(Action<PaxtorOptions> configure)
    {
        using IHost host = await StartAsync<Recorder>(configure, retries: 1);
        IJobQueues queues = host.Services.GetRequiredService<IJobQueues>();
        ConcurrentQueue<string> ran = host.Services.GetRequiredService<ConcurrentQueue<string>>();
        await Wait.ForAsync(() => queues.GetAsync(Queue), static q => q is { Nodes: 1, Running: 0 });
        JobQueueInfo info = Assert.Single(await queues.ListAsync());
        Assert.Equal((true, 2, 3, 2, 1), (info.IsPaused, info.Ready, info.Blocked, info.Scheduled, info.Failed));
        Assert.Contains("No disk", (await queues.GetJobAsync(Queue, "failed"))?.Error, StringComparison.Ordinal);
        Assert.Empty(ran);
        JobSearch search = new(host.Services.GetRequiredService<PaxtorNode>(), Queue);
        Assert.Equal("recurring", Assert.Single((await search.ListRecurringAsync(null, 10, default)).Jobs).Id);

        await queues.ResumeAsync(Queue);
        await UntilDrainedAsync();
        Assert.Equal(Keyed, ran.Where(static job => job != "waiting"));
        Assert.Single(ran, "waiting");

        ran.Clear();
        string[] others = ["failed", "recurring", "scheduled"];
        foreach (string id in others)
            Assert.True(await queues.RetryAsync(Queue, id));
        await UntilDrainedAsync();
        Assert.Equal(others, ran.Order(StringComparer.Ordinal));
        QueuedJob next = await queues.ListJobsAsync(Queue, QueuedJobState.Scheduled).SingleAsync();
        Assert.Equal(("recurring", Monthly), (next.Id, next.Schedule));
        await host.StopAsync();

        Task UntilDrainedAsync() =>
            Wait.ForAsync(() => queues.GetAsync(Queue), static q => q is { Ready: 0, Blocked: 0, Running: 0 });
    }

    private static async Task<IHost> StartAsync<THandler>(Action<PaxtorOptions> configure, int retries = 0)
        where THandler : class, IJobHandler<string>
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(options =>
        {
            options.Name = "app@127.0.0.1";
            options.SessionWitness = false;
            configure(options.Patient());
        });
        builder.Services.AddSingleton(new ConcurrentQueue<string>());
        builder.Services.AddJobQueue<string, THandler>(Queue, options => options.MaxRetries = retries);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static Task<string> RunAsync(params string[] arguments) => RunProgramAsync("Paxtor.Cli", arguments);

    private static async Task<string> RunProgramAsync(string program, string[] arguments)
    {
        (int code, string output, string errors) = await ChildProcess.RunAsync(program, arguments);
        Assert.True(code == 0, $"{arguments[0]} {arguments[1]} exits with {code}: {errors}");
        return output;
    }

    private sealed class Troubled : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) =>
            job switch
            {
                "failed" => throw new IOException("No disk"),
                "running" => new TaskCompletionSource().Task.WaitAsync(cancellationToken),
                _ => Task.CompletedTask,
            };
    }

    private sealed class Recorder(ConcurrentQueue<string> ran) : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            ran.Enqueue(job);
            return Task.CompletedTask;
        }
    }
}
