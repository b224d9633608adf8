using System.Diagnostics;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>However the master fails, no worker outlives it for longer than the grace.</summary>
public sealed class MasterFailureTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_Killed_WorkersEndLongBeforeTheGrace()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 2, 60);
        Assert.Equal(2, workers.Programs.Length);
        long began = Stopwatch.GetTimestamp();
        await master.KillAsync();
        await workers.GoneAsync();
        output.WriteLine($"gone in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        Assert.Contains("The worker ends itself: ", Home.OutputOf("localhost"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_KilledWhileJobsHoldEveryThread_WorkersEndWithAllTheyStarted()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 1, 60, "busy");
        int worker = Assert.Single(workers.Programs);
        // The worker, its guardian, two programs that a job has started, each of which may just be becoming another;
        // the master itself.
        Assert.InRange(workers.Running.Length, 5, 7);
        await master.KillAsync();
        await WorkerProcesses.EndedAsync(worker);
        await workers.GoneAsync();
        // The proof, and not only that its port is closed for some time.
        Assert.Contains(
            "the process of the master doomed-master@localhost has exited",
            Home.OutputOf("localhost"),
            StringComparison.Ordinal
        );
    }

    /// <summary>As by <c>pkill dotnet</c>. This is why workers have a shell where they can.</summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_KilledTogetherWithItsWorker_TheShellKillsThePrograms()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 1, 60, "busy");
        int worker = Assert.Single(workers.Programs);
        master.Signal(Signals.SIGSTOP);
        Signals.Send(worker, Signals.SIGKILL);
        await master.KillAsync();
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Master_KilledWhileJobsDoTheirWorst_NothingOfThemIsLeft()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 1, 6, "worst");
        int worker = Assert.Single(workers.Programs);
        // The worker, its guardian and the master; a program that left its group, one that starts others, and some of
        // these.
        await Wait.UntilAsync(() => workers.Running.Length >= 8);
        await master.KillAsync();
        long began = Stopwatch.GetTimestamp();
        await WorkerProcesses.EndedAsync(worker);
        output.WriteLine($"the worker gone in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_KilledWhileItsWorkerStands_TheWorkerEndsWithoutGoingOn()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 1, 5);
        int worker = Assert.Single(workers.Programs);
        Signals.Send(worker, Signals.SIGSTOP);
        await master.KillAsync();
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_Stands_WorkersEndAfterTheGrace()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 1, 5);
        int worker = Assert.Single(workers.Programs);
        master.Signal(Signals.SIGSTOP);
        long began = Stopwatch.GetTimestamp();
        await WorkerProcesses.EndedAsync(worker);
        output.WriteLine($"gone in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        await master.KillAsync();
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_GoesOnAfterTheGrace_HasNewWorkers()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 2, 5);
        int[] old = workers.Programs;
        master.Signal(Signals.SIGSTOP);
        foreach (int worker in old)
            await WorkerProcesses.EndedAsync(worker);
        master.Signal(Signals.SIGCONT);
        await master.Input.WriteLineAsync("work");
        Assert.Equal("WORKS", await master.LineAsync());
        Assert.Empty(workers.Programs.Intersect(old));
        master.Input.Close();
        Assert.Equal(0, await master.ExitAsync());
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Master_EndsInOrder_WorkersEnd()
    {
        WorkerProcesses workers = new();
        await using ChildProcess master = await StartAsync(workers, 1, 60);
        master.Input.Close();
        Assert.Equal(0, await master.ExitAsync());
        await workers.GoneAsync();
    }

    private static async Task<ChildProcess> StartAsync(
        WorkerProcesses workers,
        int count,
        int graceSeconds,
        params string[] more
    )
    {
        ChildProcess master = ChildProcess.Start(
            "TestWorker",
            ["master", $"{count}", $"{graceSeconds}", workers.Tag, .. more],
            start =>
            {
                if (more is ["worst"]) // So much memory may jobs take.
                    start.Environment["DOTNET_GCHeapHardLimit"] = "0x8000000";
            }
        );
        Assert.Equal("READY", await master.LineAsync());
        return master;
    }
}
