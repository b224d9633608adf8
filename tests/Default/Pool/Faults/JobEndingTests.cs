using Paxtor.Pool.Jobs;
using Paxtor.Pool.Members;
using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pool.Workers;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>Jobs that exceed their time-out, and jobs that do not heed their token.</summary>
[Trait("Run", "Full")]
public sealed class JobEndingTests
{
    [Fact]
    public async Task Job_ThatHeedsItsToken_EndsAtItsTimeout()
    {
        await using JobNetwork network = await JobNetwork.StartAsync(limits: new() { JobExitTimeout = Wait.Limit });
        JobOptions options = new() { Timeout = TimeSpan.FromMilliseconds(100) };
        JobTimeoutException error = await Assert.ThrowsAsync<JobTimeoutException>(() =>
            network.Pool.RunAsync(() => Work.WaitAsync("timeout", CancellationToken.None), options)
        );
        Assert.Equal(
            "The job Work.WaitAsync(String, CancellationToken) did not complete within 0.1 s (JobOptions.Timeout). "
                + "It was cancelled and has stopped.",
            error.Message
        );
        Assert.Equal(("w1@localhost", options.Timeout), (error.Pid.Node, error.Timeout));
        await Work.Gate("timeout cancelled").Task.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task Job_ThatNothingEndsOnTheMaster_GoesOnAndKeepsItsSlot()
    {
        PoolLimits limits = new() { JobExitTimeout = TimeSpan.FromMilliseconds(100) };
        await using JobNetwork network = await JobNetwork.StartAsync(0, masterTakesJobs: true, limits);
        JobTimeoutException error = await Assert.ThrowsAsync<JobTimeoutException>(() =>
            network.Pool.RunAsync(
                () => Work.SpinUntil("end on master"),
                new JobOptions { Timeout = TimeSpan.FromMilliseconds(100), RunAgainWhenFailed = true }
            )
        );
        Assert.Contains("It keeps running and holds its slots", error.Message, StringComparison.Ordinal);
        JobRunner runner = network.Dispatchers[0].Runner;
        Assert.True(runner.Has(network.MasterNode.Name, error.Running));
        Assert.False(network.MasterNode.MasterLost.IsCompleted);
        Assert.Equal(5, await network.Pool.RunAsync(() => Work.Add(2, 3)));
        Work.Gate("end on master").SetResult("");
        await Wait.UntilAsync(() => !runner.Has(network.MasterNode.Name, error.Running));
    }

    [Fact]
    [Trait("Run", "Alone")]
    public async Task Job_ThatRunsAProgram_ItsProgramIsKilledAndNoOther()
    {
        WorkerProcesses workers = new(),
            first = new(),
            second = new(),
            other = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("programs", workers, 3)))
        {
            int worker = await pool.RunAsync(() => Chores.ProcessId());
            string tag = other.Tag;
            Task<int> neighbour = pool.RunAsync(() => Chores.RunProgram(tag));
            await Wait.UntilAsync(() => other.Running.Length == 1);
            // Long enough for both jobs to start their programs.
            JobOptions options = new() { Timeout = TimeSpan.FromSeconds(5) };
            (string one, string two) = (first.Tag, second.Tag);
            JobTimeoutException[] errors = await Task.WhenAll(
                Assert.ThrowsAsync<JobTimeoutException>(() => pool.RunAsync(() => Chores.RunProgram(one), options)),
                Assert.ThrowsAsync<JobTimeoutException>(() =>
                    pool.RunAsync(() => Chores.RunProgramLaterAsync(two), options)
                )
            );
            Assert.All(errors, static e =>
                Assert.Contains("of the programs that it had started were killed", e.Message, StringComparison.Ordinal)
            );
            Assert.Empty(first.Running);
            Assert.Empty(second.Running);

            // The slots are free, and the worker is the same.
            int[] after = await Task.WhenAll(
                pool.RunAsync(() => Chores.ProcessId()),
                pool.RunAsync(() => Chores.ProcessId())
            );
            Assert.Equal([worker, worker], after);
            Assert.Single(other.Running);
            Assert.False(neighbour.IsCompleted);
            await pool.StopAsync();
            await Assert.ThrowsAnyAsync<PoolException>(() => neighbour);
        }

        await workers.GoneAsync();
        await other.GoneAsync();
    }

    [Fact]
    public async Task Job_ThatNothingEnds_ItsWorkerIsReplacedWhenTheOthersHaveEnded()
    {
        WorkerProcesses workers = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("stuck", workers, 2)))
        {
            string go = Go.New();
            Task<int> neighbour = pool.RunAsync(() => Chores.WaitFor(go));
            await Wait.UntilAsync(() => File.Exists(Chores.WaitsFor(go)));
            JobTimeoutException error = await Assert.ThrowsAsync<JobTimeoutException>(() =>
                pool.RunAsync(() => Chores.Spin(), new JobOptions { Timeout = TimeSpan.FromSeconds(1) })
            );
            Assert.Contains(
                "will be replaced when its other jobs have finished",
                error.Message,
                StringComparison.Ordinal
            );
            Assert.NotEqual(0, error.Running);

            // This job waits for the new worker.
            Task<int> next = pool.RunAsync(() => Chores.ProcessId());
            int old = Assert.Single(workers.Programs);
            await Go.SayAsync(go).WaitAsync(Wait.Limit);
            Assert.Equal(old, await neighbour.WaitAsync(Wait.Limit));
            Assert.NotEqual(old, await next.WaitAsync(Wait.Limit));
            WorkerEnd? end = await pool.Member.WhenEndedAsync("stuck@localhost");
            Assert.Equal(
                "terminated itself: a job did not stop when it was cancelled, and no other job is left",
                end?.Reason
            );
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Alone")]
    public async Task Job_ThatNothingEnds_RunsAgainWhenItsWorkerHasEnded()
    {
        WorkerProcesses workers = new();
        string folder = Directory.CreateDirectory(Path.Combine(Home.Path, "runagain")).FullName;
        PoolOptions options = Options("again", workers, 1);
        options.Hosts = [new PoolHost("localhost", 2) { Workers = 2 }];
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            JobOptions repeated = new()
            {
                Timeout = TimeSpan.FromSeconds(5),
                RunAgainWhenFailed = true,
                RetryDelay = TimeSpan.Zero,
            };
            Assert.Equal("the first has ended", await pool.RunAsync(() => Chores.RunOnce(folder), repeated));

            // No other job is left on the worker, and it still reports the time-out before it ends.
            JobTimeoutException error = await Assert.ThrowsAsync<JobTimeoutException>(() =>
                pool.RunAsync(() => Chores.Block(), new JobOptions { Timeout = TimeSpan.FromSeconds(1) })
            );
            Assert.NotEqual(0, error.Running);
        }

        await workers.GoneAsync();
    }

    /// <summary>One item runs a program for ever, and one blocks for ever. The second costs the only worker.</summary>
    [Fact]
    [Trait("Run", "Alone")]
    public async Task Map_WithItemsThatDoNotEnd_OthersHaveTheirResults()
    {
        WorkerProcesses workers = new(),
            program = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("hangingmap", workers, 2)))
        {
            string tag = program.Tag;
            MapOptions options = new() { Timeout = TimeSpan.FromSeconds(6) };
            List<int> ended = [];
            List<int> timedOut = [];
            await foreach (
                JobResult<int, int> result in pool.MapAsync(
                    Enumerable.Range(0, 40),
                    i => Chores.HangSometimes(i, tag),
                    options
                )
            )
            {
                if (result.Error is null)
                    ended.Add(result.Result);
                else
                    timedOut.Add(IndexOfTimeout(result));
            }

            Assert.Equal([3, 7], timedOut.Order());
            Assert.Equal(Enumerable.Range(0, 40).Except(timedOut), ended.Order());
            Assert.Empty(program.Running);
        }

        await workers.GoneAsync();
    }

    [Fact]
    public async Task Job_CancelledByItsCaller_DoesNotKeepItsWorker()
    {
        WorkerProcesses workers = new();
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("cancelled", workers, 1)))
        {
            int old = Assert.Single(workers.Programs);
            using CancellationTokenSource enough = new();
            string go = Go.New();
            Task job = pool.RunAsync(() => Chores.Hang(go), cancellationToken: enough.Token);
            await Go.SayAsync(go).WaitAsync(Wait.Limit);
            Task<int> next = pool.RunAsync(() => Chores.ProcessId());
            await enough.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => job);
            // It waits behind the first, which does not end, and runs on the old worker as its last job.
            Assert.Equal(old, await next.WaitAsync(Wait.Limit));
            await WorkerProcesses.EndedAsync(old);
            Assert.NotEqual(old, await pool.RunAsync(() => Chores.ProcessId()).WaitAsync(Wait.Limit));
        }

        await workers.GoneAsync();
    }

    private static int IndexOfTimeout(JobResult<int, int> result)
    {
        Assert.IsType<JobTimeoutException>(result.Error);
        return result.Index;
    }

    private static PoolOptions Options(string name, WorkerProcesses workers, int slots) =>
        new()
        {
            Name = name,
            Hosts = [new PoolHost("localhost", slots)],
            Arguments = [workers.Tag],
            JobExitTimeout = TimeSpan.FromSeconds(1),
        };
}
