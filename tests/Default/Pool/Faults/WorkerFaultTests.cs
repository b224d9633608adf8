using System.Diagnostics;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.Workers;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>Workers that die, and workers that cannot be started.</summary>
public sealed class WorkerFaultTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_Killed_IsStartedAgainEachTimeAndTakesJobs()
    {
        int kills = TestOptions.Scale(2, 3);
        WorkerProcesses workers = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("killed", workers, 2)))
        {
            for (int i = 0; i < kills; i++)
            {
                PoolMemberInfo member = pool.Member.Members.Single(static m => m.Node == "killed-2@localhost");
                JobOptions there = new() { Node = member.Node };
                int id = await pool.RunAsync(() => Chores.ProcessId(), there);
                Assert.False(pool.Member.ExpectsWorkers);
                TaskCompletionSource<bool> left = new(TaskCreationOptions.RunContinuationsAsynchronously);
                pool.Member.MembersChanged += change =>
                    _ = change.Left.Contains(member) && left.TrySetResult(pool.Member.ExpectsWorkers);
                Signals.Send(id, Signals.SIGKILL);
                Assert.True(await left.Task.WaitAsync(Wait.Limit));
                WorkerEnd? end = await pool.Member.WhenEndedAsync(member.Node).WaitAsync(Wait.Limit);
                Assert.Equal("killed by signal 9, possibly by the system's out-of-memory killer", end?.Reason);
                await BackAsync(pool, member);
                Assert.NotEqual(id, await pool.RunAsync(() => Chores.ProcessId(), there));
            }

            Assert.Equal(kills, pool.Member.LostCount);
            Assert.Equal(3, pool.Member.Members.Count);
        }

        await workers.GoneAsync();
    }

    [Fact]
    public async Task Worker_Killed_ItsReplacementRunsTheJobThatIsForThisNode()
    {
        WorkerProcesses workers = new();
        string folder = Directory.CreateDirectory(Path.Combine(Home.Path, "runthere")).FullName;
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("there", workers, 1)))
        {
            Task<string> job = pool.RunAsync(
                () => Chores.RunOnce(folder),
                new JobOptions { Node = "there@localhost", RunAgainWhenLost = true }
            );
            await Wait.UntilAsync(() => File.Exists(Path.Combine(folder, "first")));
            Signals.Send(Assert.Single(workers.Programs), Signals.SIGKILL);
            Assert.Equal("the first has ended", await job.WaitAsync(Wait.Limit));
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_KilledBeforeItHasConfirmedAJob_TheErrorSaysHowItEnded()
    {
        WorkerProcesses workers = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("unconfirmed", workers, 2)))
        {
            JobOptions there = new() { Node = "unconfirmed@localhost" };
            JobOptions other = new() { Node = "unconfirmed-2@localhost" };
            // The first job fetches the code. The connection to a paused worker may not last that long.
            await pool.RunAsync(() => Chores.ProcessId(), other);
            int id = await pool.RunAsync(() => Chores.ProcessId(), there);
            Signals.Send(id, Signals.SIGSTOP);
            Task job = pool.RunAsync(() => Chores.Block(), there).WaitAsync(Wait.Limit);
            // When a later job is done, the start of the first one was sent.
            await pool.RunAsync(() => Chores.ProcessId(), other);
            Signals.Send(id, Signals.SIGKILL);
            JobLostException error = await Assert.ThrowsAsync<JobLostException>(() => job);
            Assert.Contains("killed by signal 9", error.Message, StringComparison.Ordinal);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_LostWhileACallerStartsIt_StartsOnce()
    {
        WorkerProcesses workers = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("once", workers, 1)))
        {
            PoolMemberInfo member = pool.Member.Members.Single(static m => m.Role == PoolRole.Worker);
            Signals.Send(Assert.Single(workers.Programs), Signals.SIGKILL);
            await pool.Member.WhenEndedAsync(member.Node).WaitAsync(Wait.Limit);
            PoolStartReport again = await pool.StartWorkersAsync([new PoolHost("localhost")]);
            Assert.Empty(again.Failures);
            await BackAsync(pool, member);
            Assert.Single(workers.Programs);
            Assert.Equal(2, pool.Member.Members.Count);
        }

        await workers.GoneAsync();
    }

    /// <summary>The remote shell runs the command here, unless the host is said to be down.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_LostWithItsHost_IsBackWhenTheHostIs()
    {
        WorkerProcesses workers = new();
        string down = Path.Combine(Home.Path, "host-down");
        PoolOptions options = Options("hostdown", workers, 1);
        options.Host = "127.0.0.1";
        options.Hosts = [new PoolHost("127.0.0.2")];
        options.RemoteShellArguments = [];
        options.RemoteShell = await ScriptAsync(
            "breaking-shell",
            $"if [ -e {down} ]; then echo 'No route to host' >&2; exit 255; fi\nfor c; do :; done\nexec sh -c \"$c\"\n"
        );
        TestLog log = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(options, log))
        {
            Assert.Empty(pool.Report.Failures);
            PoolMemberInfo member = pool.Member.Members.Single(static m => m.Role == PoolRole.Worker);
            await File.WriteAllBytesAsync(down, []);
            Signals.Send(Assert.Single(workers.Programs), Signals.SIGKILL);
            await Wait.UntilAsync(() => log.Has("The next attempt to start it on 127.0.0.2 is in 2 s."));
            Assert.True(log.Has("hostdown@127.0.0.2 on 127.0.0.2 was lost and will be restarted in 0 s: killed by"));
            Assert.True(log.Has("exited with code 255: No route to host"));
            File.Delete(down);
            await BackAsync(pool, member);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_KilledWithProgramsThatItsJobsStarted_NoneIsLeft()
    {
        WorkerProcesses workers = new();
        PoolOptions options = Options("children", workers, 1);
        options.MasterTakesJobs = false;
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            string tag = workers.Tag;
            int id = await pool.RunAsync(() => Chores.StartChildren(tag));
            Assert.Equal([id], workers.Programs);
            Assert.True(WorkerProcesses.IsOfThisProcess(id));
            // And its guardian, and the two; each of these may just be becoming another.
            int[] running = workers.Running;
            Assert.InRange(running.Length, 4, 6);
            Signals.Send(id, Signals.SIGKILL);
            await workers.GoneAsync(running);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_CutOffByTheMaster_EndsByItself()
    {
        WorkerProcesses workers = new();
        await using WorkerPool pool = await WorkerPool.StartAsync(Options("struck", workers, 1));
        PoolMemberInfo member = pool.Member.Members.Single(static m => m.Role == PoolRole.Worker);
        int old = Assert.Single(workers.Programs);
        Assert.True(pool.Member.Table.Remove(member));
        WorkerEnd? end = await pool.Member.WhenEndedAsync(member.Node).WaitAsync(Wait.Limit);
        Assert.StartsWith("terminated itself: ", end?.Reason, StringComparison.Ordinal);
        await WorkerProcesses.EndedAsync(old);
        await BackAsync(pool, member);
    }

    /// <summary>
    /// It is stopped, so that it neither ends by itself nor works; nothing would keep it from going on later, where its
    /// job would run beside the second run of it.
    /// </summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_ThatStands_HasEndedBeforeItsJobRunsAgain()
    {
        WorkerProcesses workers = new();
        string folder = Directory.CreateDirectory(Path.Combine(Home.Path, "runonce")).FullName;
        PoolOptions options = Options("stands", workers, 2);
        (options.MasterTakesJobs, options.MasterGrace) = (false, TimeSpan.FromSeconds(6));
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            IAsyncEnumerator<JobResult<int, string>> results = pool.MapAsync(
                    [1],
                    x => Chores.RunOnce(folder),
                    new MapOptions { RunAgainWhenLost = true }
                )
                .GetAsyncEnumerator();
            Task<bool> result = results.MoveNextAsync().AsTask();
            await Wait.UntilAsync(() => result.IsCompleted || File.Exists(Path.Combine(folder, "first")));
            Assert.False(result.IsCompleted, $"{result.Exception} {pool.Report.Failures.FirstOrDefault()}");
            string[] first = (await File.ReadAllTextAsync(Path.Combine(folder, "first"))).Split(' ');
            Signals.Send(int.Parse(first[0], System.Globalization.CultureInfo.InvariantCulture), Signals.SIGSTOP);
            PoolMemberInfo member = pool.Member.Members.Single(m => m.Node == first[1]);
            Assert.True(pool.Member.Table.Remove(member));
            Assert.True(await result.WaitAsync(Wait.Limit));
            Assert.Equal(("the first has ended", 2), (results.Current.Result, results.Current.Attempts));
            await results.DisposeAsync();
        }

        await workers.GoneAsync();
    }

    /// <summary>64 MiB can wait for its connection.</summary>
    [Fact]
    [Trait("Run", "Alone")]
    public async Task Worker_ThatStands_GetsAllJobsWhenItGoesOn()
    {
        WorkerProcesses workers = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("room", workers, 1)))
        {
            int worker = Assert.Single(workers.Programs);
            byte[] argument = new byte[250_000];
            await StartJob(); // Compiles the code for it before the pause.
            Signals.Send(worker, Signals.SIGSTOP);
            long paused = Stopwatch.GetTimestamp();
            List<Task<int>> runs = [];
            // A worker that is silent for 6 s is lost, so on a slow machine it gets some of the jobs after its pause.
            while (runs.Count < 400 && Stopwatch.GetElapsedTime(paused) < TimeSpan.FromSeconds(2))
                runs.Add(StartJob());
            Signals.Send(worker, Signals.SIGCONT);
            while (runs.Count < 400)
                runs.Add(StartJob());
            int[] lengths = await Task.WhenAll(runs).WaitAsync(Wait.Limit);
            Assert.All(lengths, static n => Assert.Equal(250_000, n));

            Task<int> StartJob() => pool.RunAsync(() => Chores.LengthOf(argument));
        }

        await workers.GoneAsync();
    }

    /// <summary>
    /// A worker that was cut off lives on while another was started under its name: each ends by itself.
    /// </summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_CutOffAndReplaced_TheOldOneEndsAndTheNewOneStays()
    {
        WorkerProcesses workers = new();
        PoolOptions options = Options("replaced", workers, 1);
        (options.MasterTakesJobs, options.MasterGrace) = (false, TimeSpan.FromMinutes(1));
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            int old = Assert.Single(workers.Programs);
            // It does nothing in order any more: only the watchdog is left.
            string go = Go.New();
            await pool.SpawnAsync(() => Chores.BlockThreads(go));
            await Go.SayAsync(go).WaitAsync(Wait.Limit);
            Signals.Send(old, Signals.SIGSTOP);
            Assert.True(pool.Member.Table.Remove(pool.Member.Members.Single(static m => m.Role == PoolRole.Worker)));
            // The network has not found out yet that it does not answer.
            await Wait.UntilAsync(() => pool.Member.Members.Count == 2);
            Task ended = pool.Member.WhenEndedAsync("replaced@localhost");
            Assert.False(ended.IsCompleted);
            Signals.Send(old, Signals.SIGCONT);
            await WorkerProcesses.EndedAsync(old);
            await ended.WaitAsync(Wait.Limit);
            Assert.Equal(3, await pool.RunAsync(() => Chores.Add(1, 2)).WaitAsync(Wait.Limit));
            Assert.Single(workers.Programs);
            Assert.Equal(2, pool.Member.Members.Count);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Worker_EndedByItsJob_TheJobIsAnErrorAndNothingIsLeft()
    {
        WorkerProcesses workers = new();
        string[] ways = ["exit", "exit in a finalizer", "fail fast", "exception", "stack"];
        PoolOptions options = Options("dying", workers, ways.Length);
        options.MasterTakesJobs = false;
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Empty(pool.Report.Failures);
            await Task.WhenAll(
                ways.Select(
                    async (way, i) =>
                    {
                        string node = pool.Report.Started[i];
                        JobLostException lost = await Assert.ThrowsAsync<JobLostException>(() =>
                            pool.RunAsync(() => Chores.Die(way), new JobOptions { Node = node }).WaitAsync(Wait.Limit)
                        );
                        Assert.Equal(node, lost.Node);
                        WorkerEnd? end = await pool.Member.WhenEndedAsync(node).WaitAsync(Wait.Limit);
                        Assert.StartsWith(
                            way.StartsWith("exit", StringComparison.Ordinal)
                                ? "exited with code 3"
                                : "exited with code 134 (abort",
                            end?.Reason,
                            StringComparison.Ordinal
                        );
                        // Each has only its own lines, although all end at the same time.
                        string text = string.Join('\n', end!.LastLines);
                        foreach ((string of, string words) in LastWords)
                            Assert.True(of == way == text.Contains(words, StringComparison.Ordinal), $"{way}: {text}");
                    }
                )
            );
        }

        await workers.GoneAsync();
    }

    private static readonly (string Way, string Words)[] LastWords =
    [
        ("fail fast", "a job has had enough"),
        ("exception", "on a thread of a job's own"),
        ("stack", "Chores.Recurse"),
    ];

    [Fact]
    [Trait("Run", "Full")]
    public async Task Guardian_Killed_TheWorkerAndWhatItsJobsStartedEnd()
    {
        WorkerProcesses workers = new();
        PoolOptions options = Options("unguarded", workers, 1);
        options.MasterTakesJobs = false;
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            string tag = workers.Tag;
            int worker = await pool.RunAsync(() => Chores.StartChildren(tag));
            string status = await File.ReadAllTextAsync($"/proc/{worker}/status");
            int guardian = int.Parse(
                status.Split('\n').Single(static l => l.StartsWith("PPid:", StringComparison.Ordinal))[5..],
                System.Globalization.CultureInfo.InvariantCulture
            );
            int[] running = workers.Running;
            Assert.Contains(guardian, running);
            Signals.Send(guardian, Signals.SIGKILL);
            await workers.GoneAsync(running);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Stop_WhileAWorkerStarts_LeavesNothing()
    {
        WorkerProcesses workers = new();
        PoolOptions options = Options("early", workers, 1);
        options.Hosts = [];
        string fifo = await FifoAsync("stopfifo");
        options.DotNet = await ScriptAsync("stopped-dotnet", $"echo > {fifo}\nsleep 1000\n");
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Task<PoolStartReport> start = pool.StartWorkersAsync([new PoolHost("localhost")]);
        await File.ReadAllTextAsync(fifo).WaitAsync(Wait.Limit);
        await pool.StopAsync().WaitAsync(Wait.Limit);
        Assert.Empty(workers.Running);
        Assert.Single((await start).Failures);
    }

    /// <summary>The stop of a pool waits for the starts that it has cancelled.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_CancelledAfterItsWaitForTheJoin_Ends()
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        string told = await FifoAsync("has-settings");
        PoolOptions options = new()
        {
            RemoteShell = await ScriptAsync("silent-shell", $"cat > /dev/null\necho > {told}\nexec sleep 1000\n"),
            RemoteShellArguments = [],
        };
        WorkerStarter starter = new(options);
        using CancellationTokenSource stop = new();
        Task<(ShellProcess? Shell, PoolStartFailure? Failure)> start = starter.StartAsync(
            new WorkerLocation(new PoolHost("127.0.0.2"), "silent@127.0.0.2", false),
            network.Credentials,
            Task.FromCanceled(new CancellationToken(canceled: true)),
            stop.Token
        );
        await File.ReadAllTextAsync(told).WaitAsync(Wait.Limit);
        await stop.CancelAsync();
        PoolStartFailure? failure = (await start.WaitAsync(Wait.Limit)).Failure;
        Assert.Contains("the start was cancelled", failure?.Reason, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Shell_KilledBeforeTheWorkerHasJoined_StartFailsAndTheWorkerIsNotLetIn()
    {
        // A remote shell that is slow: it runs the command only once it is told to, whether or not it lives itself.
        WorkerProcesses workers = new();
        string told = await FifoAsync("told"),
            go = await FifoAsync("go");
        string shell = await ScriptAsync(
            "slow-shell",
            $"for c; do :; done\ncat > {Home.Path}/settings\n(read x < {go}; exec sh -c \"$c\" < {Home.Path}/settings > /dev/null 2>&1) &\necho $$ > {told}\nwait\n"
        );
        PoolOptions options = new()
        {
            Name = "late",
            Host = "127.0.0.1",
            Hosts = [new PoolHost("127.0.0.2")],
            RemoteShell = shell,
            RemoteShellArguments = [],
            Arguments = [workers.Tag],
        };
        ProgramCache.Fill(WorkerFiles.OfThisProcess());
        Task<WorkerPool> start = WorkerPool.StartAsync(options);
        int id = int.Parse(
            await File.ReadAllTextAsync(told).WaitAsync(Wait.Limit),
            System.Globalization.CultureInfo.InvariantCulture
        );
        Signals.Send(id, Signals.SIGKILL);
        await using WorkerPool pool = await start;
        PoolStartFailure failure = Assert.Single(pool.Report.Failures);
        Assert.Contains("exited with code 137", failure.Reason, StringComparison.Ordinal);
        await File.WriteAllTextAsync(go, "go\n").WaitAsync(Wait.Limit);
        await workers.GoneAsync();
        // Its lifeline and its joining are both refused; whichever is first ends it.
        Assert.Matches(
            "The master does not expect late@127.0.0.2: its start was abandoned|the master late-master@127.0.0.1 has removed this node from the pool",
            Home.OutputOf("127.0.0.2")
        );
        Assert.Single(pool.Members);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Join_ByAnotherVersion_IsRefused()
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync();
        await using PoolNode node = await PoolNode.JoinAsync(
            network.Credentials,
            "old@localhost",
            PoolRole.Worker,
            static _ => { },
            Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance
        );
        IPoolMembers master = node.Processes.Get<IPoolMembers>(ProcessRef.Named(MembersProcess.LocalName, node.Master));
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
        {
            await foreach (
                string members in master.JoinAsync(
                    node.Name,
                    PoolRole.Worker,
                    0,
                    0,
                    "",
                    "0.0.1",
                    CancellationToken.None
                )
            )
                Assert.Fail(members);
        });
        Assert.Contains("old@localhost runs Paxtor 0.0.1", error.Message, StringComparison.Ordinal);
        Assert.Single(network.Master.Members);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_WithoutDotNet_IsReported()
    {
        WorkerProcesses workers = new();
        PoolOptions options = Options("nodotnet", workers, 1);
        options.DotNet = "/nowhere/dotnet";
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        PoolStartFailure failure = Assert.Single(pool.Report.Failures);
        Assert.Contains("there is no dotnet at /nowhere/dotnet", failure.Reason, StringComparison.Ordinal);
        Assert.Single(pool.Member.Members);
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_OnAnotherRuntime_NamesTheOutputFileAndShowsItsLastLines()
    {
        WorkerProcesses workers = new();
        string program = await ScriptAsync(
            "old-dotnet",
            "echo 'You must install or update .NET to run this application.' >&2\nexit 150\n"
        );
        PoolOptions options = Options("oldnet", workers, 1);
        options.DotNet = program;
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        PoolStartFailure failure = Assert.Single(pool.Report.Failures);
        Assert.Equal("The worker exited with code 150.", failure.Reason);
        Assert.Equal("~/.paxtor.worker.out.localhost", failure.OutputFile);
        Assert.Contains("You must install or update .NET to run this application.", failure.LastLines);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_WithADotNetThatLacksTheRuntime_NamesTheRemedy()
    {
        PoolOptions options = Options("noruntime", new WorkerProcesses(), 1);
        options.DotNet = await ScriptAsync("lacking-dotnet", "shift\nexec dotnet exec --fx-version 99.0.0 \"$@\"\n");
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Matches("no fitting runtime: install the .NET runtime 1", Assert.Single(pool.Report.Failures).Reason);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_ThatHangs_IsGivenUp()
    {
        WorkerProcesses workers = new();
        string program = await ScriptAsync("hanging-dotnet", "sleep 1000\n");
        PoolOptions options = Options("hangs", workers, 1);
        options.DotNet = program;
        options.StartTimeout = TimeSpan.FromSeconds(1);
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Contains("not ready within 1 s", Assert.Single(pool.Report.Failures).Reason, StringComparison.Ordinal);
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_WithARemoteShellThatIsNotThere_IsReportedForEachHost()
    {
        PoolOptions options = new()
        {
            Name = "noshell",
            Host = "127.0.0.1",
            Hosts = [new PoolHost("127.0.0.2"), new PoolHost("127.0.0.3")],
            RemoteShell = "no-such-shell",
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Equal(["127.0.0.2", "127.0.0.3"], pool.Report.Failures.Select(static f => f.Host));
        Assert.All(pool.Report.Failures, static f =>
            Assert.Contains("'no-such-shell' cannot be run", f.Reason, StringComparison.Ordinal)
        );
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_WithARemoteShellThatFails_ShowsWhatItSaid()
    {
        string program = await ScriptAsync("failing-shell", "echo 'Permission denied (publickey).' >&2\nexit 255\n");
        PoolOptions options = new()
        {
            Name = "denied",
            Host = "127.0.0.1",
            Hosts = [new PoolHost("127.0.0.2")],
            RemoteShell = program,
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Equal(
            $"{program} exited with code 255: Permission denied (publickey).",
            Assert.Single(pool.Report.Failures).Reason
        );
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_GivenUpByTheCaller_LeavesNothing()
    {
        WorkerProcesses workers = new();
        using CancellationTokenSource stop = new();
        PoolOptions options = Options("givenup", workers, 1);
        string fifo = await FifoAsync("fifo");
        options.DotNet = await ScriptAsync("telling-dotnet", $"echo > {fifo}\nsleep 1000\n");
        Task<WorkerPool> start = WorkerPool.StartAsync(options, cancellationToken: stop.Token);
        await File.ReadAllTextAsync(fifo).WaitAsync(Wait.Limit);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
        await workers.GoneAsync();
    }

    /// <summary>Waits until a worker that was lost is a member again.</summary>
    private static Task BackAsync(WorkerPool pool, PoolMemberInfo lost) =>
        Wait.UntilAsync(() => pool.Member.Members.Any(m => m.Node == lost.Node && m.Incarnation > lost.Incarnation));

    private static PoolOptions Options(string name, WorkerProcesses workers, int count) =>
        new()
        {
            Name = name,
            Hosts = [new PoolHost("localhost") { Workers = count }],
            Arguments = [workers.Tag],
        };

    /// <summary>
    /// Another process writes the file. A child that this one forks meanwhile would keep it open for writing, and such
    /// a file cannot be executed.
    /// </summary>
    private static Task<string> ScriptAsync(string name, string text) =>
        MakeAsync(name, """printf '#!/bin/sh\n%s' "$1" >"$0" && chmod 700 "$0" """, text);

    private static Task<string> FifoAsync(string name) => MakeAsync(name, """mkfifo -m 600 "$0" """, "");

    private static async Task<string> MakeAsync(string name, string command, string argument)
    {
        string path = Path.Combine(Home.Path, name);
        Assert.Equal((0, "", ""), await ChildProcess.RunAsync("sh", "-c", command, path, argument));
        return path;
    }
}
