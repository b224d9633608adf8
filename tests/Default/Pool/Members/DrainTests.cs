using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Pools;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Members;

/// <summary>Members that get no new jobs, and leave the pool when they have finished their own.</summary>
public sealed class DrainTests
{
    /// <summary>
    /// The master and another worker map, and the master starts single jobs. A job that runs a second time fails.
    /// </summary>
    [Fact]
    [Trait("Run", "Full")]
    public async Task Drain_WhileManyMembersStartJobs_EachJobRunsOnce()
    {
        WorkerProcesses workers = new();
        string folder = Directory.CreateDirectory(Path.Combine(Home.Path, "drained")).FullName;
        string enough = Path.Combine(Home.Path, "drained-enough");
        PoolHost host = new("localhost", 6) { Workers = 3 };
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("drained", workers, host)))
        {
            Task<int> mapped = MapAsync();
            Task<int> single = RunAsync();
            Task<int> fromWorker = pool.RunAsync(
                () => Chores.MapOnlyOnceAsync(folder, 2_000_000, enough),
                new JobOptions { Node = "drained@localhost" }
            );
            for (int i = 0; i < TestOptions.Scale(1, 4); i++)
            {
                string node = i % 2 == 0 ? "drained-2@localhost" : "drained-3@localhost";
                await pool.RunAsync(() => Chores.Sum(1), new JobOptions { Node = node });
                await pool.DrainAsync(node).WaitAsync(Wait.Limit);
                Assert.DoesNotContain(pool.Members, m => m.Node == node);
                Assert.Equal(2, workers.Programs.Length);
                PoolStartReport again = await pool.StartWorkersAsync([host]);
                Assert.Equal((node, 0), (Assert.Single(again.Started), again.Failures.Count));
            }

            await File.WriteAllBytesAsync(enough, []);
            int count = await mapped + await single + await fromWorker;
            Assert.Equal(count, Directory.GetFiles(folder).Length);
            Assert.Equal(0, pool.Member.LostCount);

            async Task<int> MapAsync()
            {
                int ended = 0;
                IEnumerable<int> numbers = Enumerable.Range(0, 1_000_000).TakeWhile(_ => !File.Exists(enough));
                await foreach (JobResult<int, int> one in pool.MapAsync(numbers, n => Chores.RunOnlyOnce(folder, n)))
                {
                    Assert.Equal((one.Input, 1), (one.Result, one.Attempts));
                    ended++;
                }

                return ended;
            }

            async Task<int> RunAsync()
            {
                int ended = 0;
                for (; !File.Exists(enough); ended++)
                    await pool.RunAsync(() => Chores.RunOnlyOnce(folder, 1_000_000 + ended));
                return ended;
            }
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Drain_AWorkerThatDiesMeanwhile_ItsJobRunsAgainElsewhere()
    {
        WorkerProcesses workers = new();
        string folder = Directory.CreateDirectory(Path.Combine(Home.Path, "draindies")).FullName;
        PoolHost host = new("localhost", 2) { Workers = 2 };
        await using (WorkerPool pool = await WorkerPool.StartAsync(Options("draindies", workers, host)))
        {
            string first = Path.Combine(folder, "first");
            Task<string> job = pool.RunAsync(() => Chores.RunOnce(folder), new JobOptions { RunAgainWhenLost = true });
            await Wait.UntilAsync(() => File.Exists(first));
            string[] ran = (await File.ReadAllTextAsync(first)).Split(' ');
            Task drained = pool.DrainAsync(ran[1]);
            Assert.True(Shown(pool).Members.Single(m => m.Node == ran[1]).IsDraining);
            PoolException refused = await Assert.ThrowsAsync<PoolException>(() =>
                pool.RunAsync(() => Chores.Add(1, 2), new JobOptions { Node = ran[1] })
            );
            Assert.Equal($"{ran[1]} accepts no new jobs, because it is being drained.", refused.Message);
            PoolStartReport early = await pool.StartWorkersAsync([host]);
            Assert.Contains("being drained", Assert.Single(early.Failures).Reason, StringComparison.Ordinal);
            Assert.False(drained.IsCompleted);

            Signals.Send(int.Parse(ran[0], System.Globalization.CultureInfo.InvariantCulture), Signals.SIGKILL);
            Assert.Equal("the first has ended", await job.WaitAsync(Wait.Limit));
            await drained.WaitAsync(Wait.Limit);
            Assert.False(pool.Member.ExpectsWorkers);
            Assert.Single(workers.Programs);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Drain_WhatMustStay_IsRefused()
    {
        WorkerProcesses workers = new();
        PoolHost host = new("localhost", 2) { Workers = 2 };
        await using WorkerPool pool = await WorkerPool.StartAsync(Options("stays", workers, host));
        await RefusedAsync("stays-master@localhost", "Stop the pool instead");
        await RefusedAsync("stranger@localhost", "has no member named stranger@localhost");
        // A job drains the other worker.
        await pool.RunAsync(() => Chores.DrainAsync("stays-2@localhost"), new JobOptions { Node = "stays@localhost" });
        await RefusedAsync("stays@localhost", "Start another worker first");
        JobFaultedException fromWorker = await Assert.ThrowsAsync<JobFaultedException>(() =>
            pool.RunAsync(() => Chores.DrainAsync("stays@localhost"))
        );
        Assert.Contains("Start another worker first", fromWorker.Message, StringComparison.Ordinal);
        Assert.Equal(["stays-master@localhost", "stays@localhost"], pool.Members.Select(static m => m.Node));

        async Task RefusedAsync(string node, string why)
        {
            PoolException error = await Assert.ThrowsAsync<PoolException>(() => pool.DrainAsync(node));
            Assert.Contains(why, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Drain_AnAttachedNode_LeavesThePoolAndCanJoinAgain()
    {
        await using PaxtorNode voter = await PaxtorNode.StartAsync(TestNodes.Options("web"));
        PaxtorOptions other = TestNodes.Options("web2", voter);
        await using PaxtorNode attached = await PaxtorNode.StartAsync(other.AddPoolMember());
        await voter.WhenMemberAsync(attached.Name, default);
        PoolOptions options = new()
        {
            Name = "lends",
            Host = "localhost",
            Node = voter,
            Hosts = [],
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        await pool.AttachAsync(attached.Name);
        Task<string> job = pool.RunAsync(
            () => Work.WaitAsync("lent", default),
            new JobOptions { Node = attached.Name }
        );
        await Work.Gate("lent begun").Task.WaitAsync(Wait.Limit);
        Task drained = pool.DrainAsync(attached.Name);
        Assert.Equal(pool.Node, await pool.RunAsync(() => Work.Where()));
        Assert.False(drained.IsCompleted);
        Work.Gate("lent").SetResult("done");
        Assert.Equal("done", await job);
        await drained.WaitAsync(Wait.Limit);
        Assert.Equal(AttachResult.Attached, await pool.AttachAsync(attached.Name));
    }

    private static PoolView Shown(WorkerPool pool) =>
        RunningPools.All.Select(static p => p.Read()).Single(v => v.Name == pool.Name);

    private static PoolOptions Options(string name, WorkerProcesses workers, PoolHost host) =>
        new()
        {
            Name = name,
            Hosts = [host],
            Arguments = [workers.Tag],
        };
}
