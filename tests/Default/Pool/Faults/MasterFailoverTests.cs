using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using Paxtor.Pool.Members;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>A pool that outlives its master: <see cref="PoolOptions.MasterFailover"/>.</summary>
[Trait("Run", "Full")]
public sealed class MasterFailoverTests(ITestOutputHelper output)
{
    /// <summary>
    /// How many masters are killed one after another. The variable asks for more than CI has time for.
    /// </summary>
    private static readonly int Masters = int.TryParse(
        Environment.GetEnvironmentVariable("PAXTOR_MASTERS"),
        out int masters
    )
        ? masters
        : TestOptions.Scale(1, 2);

    /// <summary>A worker dies with each master. So the next master does not see its end.</summary>
    [Fact]
    public async Task Masters_KilledOneAfterAnotherWhileAnotherMemberMaps_EveryResultComesOnce()
    {
        WorkerProcesses workers = new();
        await using PaxtorNode own = await StartNodeAsync();
        await using ChildProcess first = await StartMasterAsync(workers, own);
        IPool pool = await FailoverMaster.PoolOf(workers.Tag).WaitAsync(Wait.Limit);
        Task killing = KillAsync();
        await MapAsync(pool, () => killing.IsCompleted);
        await killing;

        // The last master starts lost workers again.
        JobOptions onWorker = new() { Node = "outliving@localhost" };
        int killed = 0;
        await UntilAsync(async () => (killed = await pool.RunAsync(() => Chores.ProcessId(), onWorker)) != 0);
        Signals.Send(killed, Signals.SIGKILL);
        await UntilAsync(async () => await pool.RunAsync(() => Chores.ProcessId(), onWorker) != killed);
        await pool.StopAsync().WaitAsync(Wait.Limit);
        await workers.GoneAsync();

        async Task KillAsync()
        {
            for (int i = 0; i < Masters; i++)
            {
                string master = pool.Master;
                long began = Stopwatch.GetTimestamp();
                PaxtorVoterStatus[] voters = await WhenGuardedAsync(pool);
                output.WriteLine($"guarded after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");
                int process =
                    i == 0 ? first.Id : Listeners.Find(PortOf(voters.Single(v => v.Name == master)), workers.Programs);
                int worker = 0;
                await UntilAsync(async () =>
                {
                    string node = pool.Members.First(static m => m.Kind == PoolMemberKind.Worker).Node;
                    worker = await pool.RunAsync(() => Chores.ProcessId(), new JobOptions { Node = node });
                    return true;
                });
                began = Stopwatch.GetTimestamp();
                Signals.Send(worker, Signals.SIGKILL);
                Signals.Send(process, Signals.SIGKILL);
                await Wait.UntilAsync(() => pool.Master != master);
                output.WriteLine($"{pool.Master} after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");
            }
        }
    }

    /// <summary>
    /// The session of the master lives for 10 minutes, and the next master would wait for the worker for longer. So
    /// both ends are proven.
    /// </summary>
    [Fact]
    public async Task MasterAndWorker_Killed_TheJobRunsAgainLongBeforeTheGrace()
    {
        string folder = Directory.CreateDirectory(Path.Combine(Home.Path, "runwithoutmaster")).FullName;
        WorkerProcesses workers = new();
        await using PaxtorNode own = await StartNodeAsync();
        await using ChildProcess master = await StartMasterAsync(workers, own, graceSeconds: 2_000);
        IPool pool = await FailoverMaster.PoolOf(workers.Tag).WaitAsync(Wait.Limit);
        Task<string> job = pool.RunAsync(
            () => Chores.RunOnce(folder),
            new JobOptions { Node = "outliving@localhost", RunAgainWhenLost = true }
        );
        string first = Path.Combine(folder, "first");
        await Wait.UntilAsync(() => File.Exists(first));
        int worker = int.Parse((await File.ReadAllTextAsync(first)).Split(' ')[0], CultureInfo.InvariantCulture);
        master.Signal(Signals.SIGKILL);
        Signals.Send(worker, Signals.SIGKILL);
        Assert.Equal("the first has ended", await job.WaitAsync(Wait.Limit));
        await pool.StopAsync().WaitAsync(Wait.Limit);
        await workers.GoneAsync();
    }

    /// <param name="isPaused">Whether the master is paused before it hears of the drain.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Master_KilledWhileAWorkerIsDrained_TheNextOneLetsItFinishAndDoesNotReplaceIt(bool isPaused)
    {
        WorkerProcesses workers = new();
        string go = Path.Combine(Home.Path, $"drainwithoutmaster{isPaused}");
        await using PaxtorNode own = await StartNodeAsync();
        await using ChildProcess master = await StartMasterAsync(workers, own);
        IPool pool = await FailoverMaster.PoolOf(workers.Tag).WaitAsync(Wait.Limit);
        await WhenGuardedAsync(pool);
        string node = "outliving-2@localhost";
        Task<int> job = pool.RunAsync(() => Chores.WaitFor(go), new JobOptions { Node = node });
        await Wait.UntilAsync(() => File.Exists(Chores.WaitsFor(go)));
        string first = pool.Master;
        if (isPaused)
            master.Signal(Signals.SIGSTOP);
        Task drained = pool.DrainAsync(node);
        if (!isPaused)
            await WhenDrainingAsync();
        master.Signal(Signals.SIGKILL);
        await Wait.UntilAsync(() => pool.Master != first);
        await WhenDrainingAsync();
        Assert.False(drained.IsCompleted);
        await File.WriteAllBytesAsync(go, []);
        int worker = await job.WaitAsync(Wait.Limit);
        await drained.WaitAsync(Wait.Limit);
        Assert.DoesNotContain(worker, workers.Programs);
        Assert.DoesNotContain(pool.Members, m => m.Node == node);
        await pool.StopAsync().WaitAsync(Wait.Limit);
        await workers.GoneAsync();

        Task WhenDrainingAsync() => Wait.UntilAsync(() => ((JobPool)pool).Member.Members.Any(static m => m.IsDraining));
    }

    [Fact]
    public async Task Master_PausedWhileAnotherMemberMaps_LeavesThePoolToTheNextOne()
    {
        WorkerProcesses workers = new();
        await using PaxtorNode own = await StartNodeAsync();
        await using ChildProcess master = await StartMasterAsync(workers, own);
        IPool pool = await FailoverMaster.PoolOf(workers.Tag).WaitAsync(Wait.Limit);
        string first = pool.Master;
        master.Signal(Signals.SIGSTOP);
        await MapAsync(pool, () => pool.Master != first);
        master.Signal(Signals.SIGCONT);
        Assert.Equal("STOPPED", await master.LineAsync());
        // A member finds the next master before it gets that master's list of the members.
        await Wait.UntilAsync(() => pool.Members.All(m => m.Node != first));
        Assert.Equal(
            (PoolMemberKind.Master, false),
            (pool.Members.Single(m => m.Node == pool.Master).Kind, pool.Members.Any(m => m.Node == first))
        );
        await MapAsync(pool, static () => true);
        await pool.StopAsync().WaitAsync(Wait.Limit);
        await workers.GoneAsync();
    }

    [Fact]
    public async Task Master_KilledWhileAJobMaps_TheJobGoesOnAndThenThePoolEnds()
    {
        WorkerProcesses workers = new();
        string file = Path.Combine(Home.Path, workers.Tag);
        await using ChildProcess master = await StartMasterAsync(workers, null, file);
        master.Signal(Signals.SIGKILL);
        // The next master says so in its output.
        await Wait.UntilAsync(() => Home.OutputOf("localhost").Contains("is taking over", StringComparison.Ordinal));
        await File.WriteAllBytesAsync(file + ".enough", []);
        await workers.GoneAsync();
        Assert.True(File.Exists(file), Home.OutputOf("localhost"));
        await AssertCompleteAsync(file);
    }

    /// <param name="joinsLast">Whether the worker that dies has joined after the standbys.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Run", "Long")]
    public async Task Master_LostWhileWorkersRunOnOtherHosts_TheNextOneStartsThemFromItsHost(bool joinsLast)
    {
        WorkerProcesses workers = new();
        await using Sshd sshd = await Sshd.StartAsync();
        PoolOptions options = new()
        {
            Name = "spread",
            Host = "127.0.0.1",
            Hosts = [new PoolHost(Sshd.HostA, 4), new PoolHost(Sshd.HostB, 4)],
            RemoteShellArguments = sshd.Arguments,
            MasterFailover = true,
            Arguments = [workers.Tag],
        };
        string file = Path.Combine(Home.Path, workers.Tag);
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Empty(pool.Report.Failures);
        Assert.Equal(
            [$"spread-standby@{Sshd.HostA}", $"spread-standby@{Sshd.HostB}"],
            pool.Members.Where(static m => m.Kind == PoolMemberKind.Standby).Select(static m => m.Node).Order()
        );
        await pool.SpawnAsync(
            () => FailoverMaster.MapToFileAsync(file),
            new JobOptions { Node = $"spread@{Sshd.HostA}" }
        );
        if (joinsLast)
            Assert.Empty((await pool.StartWorkersAsync([new PoolHost(Sshd.HostB, 4) { Workers = 2 }])).Failures);
        JobOptions onOther = new() { Node = joinsLast ? $"spread-2@{Sshd.HostB}" : $"spread@{Sshd.HostB}" };
        int other = await pool.RunAsync(() => Chores.ProcessId(), onOther);
        // A failing node ends its processes before its voter. What it writes in between is the next master's list.
        IReadOnlyList<PoolMemberInfo> members = pool.Member.Roster.Now;
        pool.Member.Node.ProcessRuntime.Abort();
        await Wait.UntilAsync(() => pool.Member.Node.ProcessRuntime.Table.Snapshot().Count == 0);
        await pool.Member.Node.Quorum.GetAsync();
        Assert.Equal(members, pool.Member.Roster.Now);
        await pool.Member.Node.KillAsync();
        Signals.Send(other, Signals.SIGKILL);
        // All workers, the next master, and two standbys.
        int all = joinsLast ? 6 : 5;
        await Wait.UntilAsync(
            () => workers.Programs.Length == all,
            () => $"{all} programs, not {workers.Programs.Length}. They wrote:\n{Home.OutputOf("", sshd.RemoteHome)}"
        );
        await File.WriteAllBytesAsync(file + ".enough", []);
        await workers.GoneAsync();
        await AssertCompleteAsync(file);
    }

    /// <summary>One standby is left, and has no majority: it must not take the pool, and must not stay.</summary>
    [Fact]
    public async Task Master_KilledTogetherWithAStandby_NoProcessIsLeft()
    {
        WorkerProcesses workers = new();
        await using PaxtorNode own = await StartNodeAsync();
        await using ChildProcess master = await StartMasterAsync(workers, own);
        IPool pool = await FailoverMaster.PoolOf(workers.Tag).WaitAsync(Wait.Limit);
        PaxtorVoterStatus[] voters = await WhenGuardedAsync(pool);
        int standby = Listeners.Find(PortOf(voters.First(v => v.Name != pool.Master)), workers.Programs);
        master.Signal(Signals.SIGKILL);
        Signals.Send(standby, Signals.SIGKILL);
        await workers.GoneAsync();
        await ((JobPool)pool).Member.MasterLost.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task Stop_OnTheFirstMaster_EndsTheStandbysToo()
    {
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "guarded",
            Hosts = [new PoolHost("localhost")],
            MasterFailover = true,
            Arguments = [workers.Tag],
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Empty(pool.Report.Failures);
            Assert.Equal(
                [PoolMemberKind.Master, PoolMemberKind.Worker, PoolMemberKind.Standby, PoolMemberKind.Standby],
                pool.Members.Select(static m => m.Kind).OrderBy(static k => k)
            );
            JobCodeException refused = await Assert.ThrowsAsync<JobCodeException>(() =>
                pool.RunAsync(
                    () => Chores.Add(1, 2),
                    new JobOptions { Node = pool.Members.First(static m => m.Kind == PoolMemberKind.Standby).Node }
                )
            );
            Assert.Contains("does not accept jobs", refused.Message, StringComparison.Ordinal);
            // Otherwise their wait would be logged as slow.
            IReadOnlyList<LockQueueEntry> seat = await Wait.ForAsync(
                () => pool.Member.Node.Locks.GetQueueAsync("paxtor.pool.master"),
                static queue => queue.Count == 3
            );
            Assert.All(seat.Skip(1), static waiter => Assert.True(waiter.IsStandby));
            Assert.Equal(3, workers.Programs.Length);
            // They go on without this process. So nothing waits for their end when it has crashed.
            Assert.DoesNotContain(workers.Programs, WorkerProcesses.IsOfThisProcess);
        }

        await workers.GoneAsync();
    }

    /// <summary>
    /// The master's process may exit as soon as the pool has stopped. A shell that it is killing then stays suspended.
    /// </summary>
    [Fact]
    public async Task Stop_WhileAStandbysStartIsAbandoned_ReturnsWhenItsProcessesAreGone()
    {
        WorkerProcesses workers = new();
        string dotNet = Path.Combine(Home.Path, workers.Tag);
        // A chain of processes, which are killed one by one.
        const string Script = """
            #!/bin/sh
            nest() { if [ $1 = 0 ]; then sleep 600; else (nest $(($1 - 1))); fi; :; }
            nest 20
            """;
        await ChildProcess.RunAsync("sh", "-c", "echo \"$1\" >\"$0\"; chmod +x \"$0\"", dotNet, Script);
        PoolOptions options = new()
        {
            Hosts = [],
            MasterFailover = true,
            DotNet = dotNet,
            StartTimeout = TimeSpan.FromSeconds(1),
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        await workers.GoneAsync([.. workers.Running.Take(2)]);
        await pool.StopAsync().WaitAsync(Wait.Limit);
        Assert.Empty(workers.Running);
    }

    [Fact]
    public async Task Start_WithTooLittleTimeToFindTheNextMaster_IsRefused()
    {
        PoolOptions options = new()
        {
            MasterFailover = true,
            MasterGrace = TimeSpan.FromSeconds(9),
            Hosts = [],
        };
        PoolException error = await Assert.ThrowsAsync<PoolException>(() => WorkerPool.StartAsync(options));
        Assert.Contains("PoolOptions.MasterGrace", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Maps until a condition holds, and checks that every result has come once.</summary>
    private async Task MapAsync(IPool pool, Func<bool> enough)
    {
        Dictionary<int, long> results = [];
        await foreach (
            JobResult<int, long> one in pool.MapAsync(FailoverMaster.NumbersUntil(enough), n =>
                FailoverMaster.SquareAsync(n)
            )
        )
            results.Add(one.Index, one.Result);
        output.WriteLine($"{results.Count} results");
        Assert.Equal(
            Enumerable.Range(0, results.Count).Select(static n => (long)n * n),
            results.OrderBy(static r => r.Key).Select(static r => r.Value)
        );
    }

    /// <summary>Checks the results that <see cref="FailoverMaster.MapToFileAsync"/> has written.</summary>
    private static async Task AssertCompleteAsync(string file)
    {
        string[] lines = await File.ReadAllLinesAsync(file);
        Assert.Equal(
            Enumerable.Range(0, lines.Length).Select(static n => $"{n} {(long)n * n}"),
            lines.OrderBy(static l => int.Parse(l.Split(' ')[0], CultureInfo.InvariantCulture))
        );
    }

    /// <summary>Waits until the master and two standbys vote.</summary>
    private static async Task<PaxtorVoterStatus[]> WhenGuardedAsync(IPool pool)
    {
        PaxtorVoterStatus[] voters = [];
        await UntilAsync(async () =>
        {
            voters = [.. await ((JobPool)pool).Member.Node.GetVotersAsync()];
            return voters.Length == 3 && voters.All(v => v.IsReached && pool.Members.Any(m => m.Node == v.Name));
        });
        return voters;
    }

    private static int PortOf(PaxtorVoterStatus voter) =>
        int.Parse(voter.Endpoint.AsSpan(voter.Endpoint.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);

    /// <summary>Waits for a condition that cannot be read while the master or a worker is away.</summary>
    private static Task UntilAsync(
        Func<Task<bool>> holds,
        [CallerArgumentExpression(nameof(holds))] string what = ""
    ) => Wait.UntilAsync(() => Wait.RetryAsync(holds, IsAway, what), what);

    private static bool IsAway(Exception e) => e is PoolException or ProcessException or InvalidOperationException;

    private static Task<PaxtorNode> StartNodeAsync() =>
        PaxtorNode.StartAsync(TestNodes.Options("caller").AddPoolMember());

    /// <param name="workers">Has the tag of the workers.</param>
    /// <param name="own">A node of this process, which is attached. Null for none.</param>
    /// <param name="file">The file for the results of a job that maps. Null for none.</param>
    /// <param name="graceSeconds">See <see cref="PoolOptions.MasterGrace"/>. Null for the default.</param>
    private static async Task<ChildProcess> StartMasterAsync(
        WorkerProcesses workers,
        PaxtorNode? own,
        string? file = null,
        int? graceSeconds = null
    )
    {
        ChildProcess master = ChildProcess.Start(
            "TestWorker",
            [
                "master",
                "failover",
                "2",
                workers.Tag,
                own is null ? "" : $"{own.Name}:{own.LocalEndPoint!.Port.ToString(CultureInfo.InvariantCulture)}",
                own?.Name ?? "",
                file ?? "",
                graceSeconds?.ToString(CultureInfo.InvariantCulture) ?? "",
            ]
        );
        Assert.Equal("READY", await master.LineAsync());
        return master;
    }
}
