using System.Diagnostics;
using System.Runtime.Versioning;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>Workers on this machine: they start, join, and end with the pool.</summary>
public sealed class DirectStartTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Start_OnThisMachine_WorkersAreMembersAndEndWithThePool()
    {
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "direct",
            Hosts = [new PoolHost("localhost") { Workers = 2 }],
            Arguments = [workers.Tag, "it's \"quoted\" $HOME"],
        };
        long began = Stopwatch.GetTimestamp();
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            output.WriteLine($"started in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
            Assert.Empty(pool.Report.Failures);
            Assert.Equal(["direct@localhost", "direct-2@localhost"], pool.Report.Started);
            Assert.Equal(
                ["direct-2@localhost", "direct-master@localhost", "direct@localhost"],
                pool.Member.Members.Select(static m => m.Node).Order(StringComparer.Ordinal)
            );
            Assert.Equal(2, workers.Programs.Length);

            PoolStartReport again = await pool.StartWorkersAsync([new PoolHost("localhost") { Workers = 2 }]);
            Assert.Equal((0, 2, 0), (again.Started.Count, again.TakenIn.Count, again.Failures.Count));
            began = Stopwatch.GetTimestamp();
            PoolStartReport third = await pool.StartWorkersAsync([new PoolHost("localhost") { Workers = 3 }]);
            output.WriteLine($"one more in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
            Assert.Equal(["direct-3@localhost"], third.Started);
            began = Stopwatch.GetTimestamp();
        }

        output.WriteLine($"stopped in {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_OnOneHostByTwoNames_HasTheWorkersOfBoth()
    {
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "alias",
            Hosts = [new PoolHost("localhost"), new PoolHost("127.0.0.1")],
            Arguments = [workers.Tag],
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Equal(["alias@localhost", "alias-2@localhost"], pool.Report.Started);
            Assert.Equal(2, workers.Programs.Length);
            Assert.Equal(3, pool.Members.Count);
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Start_OfTheSameByTwoCallersAtOnce_StartsEachOnce()
    {
        WorkerProcesses workers = new();
        await using (
            WorkerPool pool = await WorkerPool.StartAsync(
                new PoolOptions
                {
                    Name = "twice",
                    Hosts = [],
                    Arguments = [workers.Tag],
                }
            )
        )
        {
            PoolStartReport[] reports = await Task.WhenAll(
                pool.StartWorkersAsync([new PoolHost("localhost")]),
                pool.StartWorkersAsync([new PoolHost("localhost")])
            );
            Assert.Equal(["twice@localhost"], reports.SelectMany(static r => r.Started));
            Assert.Equal(["twice@localhost"], reports.SelectMany(static r => r.TakenIn));
            Assert.Single(workers.Programs);
            Assert.Equal(
                3,
                await pool.RunAsync(() => Paxtor.Workers.Chores.Add(1, 2), new JobOptions { Node = "twice@localhost" })
            );
        }

        await workers.GoneAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    [UnsupportedOSPlatform("windows")]
    public async Task Start_OutputAndCaches_AreForThisUserAlone()
    {
        WorkerProcesses workers = new();
        // Another name for this machine, which no other test uses: its output file is from an earlier version.
        string output = Path.Combine(Home.Path, ".paxtor.worker.out.--1"),
            cache = Path.Combine(Home.Path, ".cache", "paxtor");
        await File.WriteAllTextAsync(output, "");
        await using (
            await WorkerPool.StartAsync(
                new PoolOptions
                {
                    Name = "private",
                    Hosts = [new PoolHost("::1")],
                    Arguments = [workers.Tag],
                }
            )
        )
        {
            string[] made =
            [
                output,
                Path.Combine(cache, "worker"),
                Path.Combine(cache, "worker", WorkerFiles.OfThisProcess().Hash),
                Path.Combine(cache, "code"),
            ];
            Assert.DoesNotContain(made, static p => (File.GetUnixFileMode(p) & (UnixFileMode)0b000_111_111) != 0);
        }

        await workers.GoneAsync();
    }
}
