using System.Diagnostics;
using System.Globalization;
using System.Text;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>However the master fails, no worker outlives it for longer than the grace.</summary>
public sealed class MasterFailureTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Master_Killed_WorkersEndLongBeforeTheGrace()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 2, 60);
        Assert.Equal(2, workers.Programs.Length);
        long began = Stopwatch.GetTimestamp();
        Signals.Send(master.Id, Signals.SIGKILL);
        await master.WaitForExitAsync();
        await workers.GoneAsync();
        output.WriteLine($"gone in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        Assert.Contains("The worker ends itself: ", Home.OutputOf("localhost"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Master_KilledWhileJobsHoldEveryThread_WorkersEndWithAllTheyStarted()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 1, 60, "busy");
        int worker = Assert.Single(workers.Programs);
        // The worker, its guardian, two programs that a job has started, each of which may just be becoming another;
        // the master itself.
        Assert.InRange(workers.Running.Length, 5, 7);
        Signals.Send(master.Id, Signals.SIGKILL);
        await master.WaitForExitAsync();
        await WorkerProcesses.EndedAsync(worker);
        await workers.GoneAsync();
        // The proof, and not only that its port is closed for some time.
        Assert.Contains(
            "the process of the master doomed-master@localhost has ended",
            Home.OutputOf("localhost"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Master_KilledWhileJobsDoTheirWorst_NothingOfThemIsLeft()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 1, 6, "worst");
        int worker = Assert.Single(workers.Programs);
        // The worker, its guardian and the master; a program that left its group, one that starts others, and some of
        // these.
        await workers.UntilAsync(static running => running.Length >= 8);
        Signals.Send(master.Id, Signals.SIGKILL);
        await master.WaitForExitAsync();
        long began = Stopwatch.GetTimestamp();
        await WorkerProcesses.EndedAsync(worker);
        output.WriteLine($"the worker gone in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        await workers.GoneAsync();
    }

    [Fact]
    public async Task Master_KilledWhileItsWorkerStands_TheWorkerEndsWithoutGoingOn()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 1, 5);
        int worker = Assert.Single(workers.Programs);
        Signals.Send(worker, Signals.SIGSTOP);
        Signals.Send(master.Id, Signals.SIGKILL);
        await master.WaitForExitAsync();
        await workers.GoneAsync();
    }

    [Fact]
    public async Task Master_Stands_WorkersEndAfterTheGrace()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 1, 5);
        try
        {
            int worker = Assert.Single(workers.Programs);
            Signals.Send(master.Id, Signals.SIGSTOP);
            long began = Stopwatch.GetTimestamp();
            await WorkerProcesses.EndedAsync(worker);
            output.WriteLine($"gone in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        }
        finally
        {
            Signals.TrySend(master.Id, Signals.SIGCONT);
            Signals.TrySend(master.Id, Signals.SIGKILL);
            await master.WaitForExitAsync();
        }

        await workers.GoneAsync();
    }

    [Fact]
    public async Task Master_GoesOnAfterTheGrace_HasNewWorkers()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 2, 2);
        int[] old = workers.Programs;
        Signals.Send(master.Id, Signals.SIGSTOP);
        foreach (int worker in old)
            await WorkerProcesses.EndedAsync(worker);
        Signals.Send(master.Id, Signals.SIGCONT);
        await master.StandardInput.WriteLineAsync("work");
        Assert.Equal("WORKS", await master.StandardOutput.ReadLineAsync().WaitAsync(Wait.Limit));
        Assert.Empty(workers.Programs.Intersect(old));
        master.StandardInput.Close();
        await master.WaitForExitAsync();
        Assert.Equal(0, master.ExitCode);
        await workers.GoneAsync();
    }

    [Fact]
    public async Task Master_EndsInOrder_WorkersEnd()
    {
        WorkerProcesses workers = new();
        using Process master = await StartAsync(workers, 1, 60);
        master.StandardInput.Close();
        await master.WaitForExitAsync();
        Assert.Equal(0, master.ExitCode);
        await workers.GoneAsync();
    }

    private static async Task<Process> StartAsync(
        WorkerProcesses workers,
        int count,
        int graceSeconds,
        params string[] more
    )
    {
        string program = Path.Combine(AppContext.BaseDirectory, "PoolMaster");
        ProcessStartInfo info = new(
            program,
            [
                count.ToString(CultureInfo.InvariantCulture),
                graceSeconds.ToString(CultureInfo.InvariantCulture),
                workers.Tag,
                .. more,
            ]
        )
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (more is ["worst"]) // So much memory may jobs take.
            info.Environment["DOTNET_GCHeapHardLimit"] = "0x8000000";
        Process master = Process.Start(info)!;
        StringBuilder errors = new();
        master.ErrorDataReceived += (_, line) =>
        {
            lock (errors)
                errors.AppendLine(line.Data);
        };
        master.BeginErrorReadLine();
        string? told;
        try
        {
            told = await master.StandardOutput.ReadLineAsync().WaitAsync(Wait.Limit);
        }
        catch (TimeoutException)
        {
            told = "nothing";
            master.Kill();
        }

        lock (errors)
            Assert.True(told == "READY", $"The master said {told}: {errors}");
        return master;
    }
}
