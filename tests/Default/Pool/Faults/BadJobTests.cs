using Paxtor.Pool.Tests.Kit;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>Jobs that end the process of their worker.</summary>
[Trait("Run", "Full")]
public sealed class BadJobTests
{
    /// <summary>
    /// Two of many items end their workers. They fail, with the reason, and all others have their results. The program
    /// that started the map goes on.
    /// </summary>
    [Fact]
    public async Task Map_WithItemsThatEndTheirWorker_LosesOnlyThem()
    {
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "bad",
            Hosts = [new PoolHost("localhost", 4) { Workers = 2 }],
            Arguments = [workers.Tag],
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Dictionary<int, JobResult<int, int>> results = [];
            await foreach (
                JobResult<int, int> result in pool.MapAsync(Enumerable.Range(0, 200), n => Chores.SquareOrDie(n))
            )
                results.Add(result.Index, result);
            Assert.Equal(200, results.Count);
            foreach ((int index, JobResult<int, int> result) in results)
            {
                if (index % 100 != 50)
                    Assert.Equal(index * index, result.Result);
            }

            JobLostException exit = Assert.IsType<JobLostException>(results[50].Error);
            Assert.Contains("Chores.SquareOrDie(Int32)", exit.Message, StringComparison.Ordinal);
            Assert.Contains("code 3", exit.Message, StringComparison.Ordinal);
            JobLostException overflow = Assert.IsType<JobLostException>(results[150].Error);
            Assert.Contains("Stack overflow", string.Join('\n', overflow.LastLines), StringComparison.Ordinal);
            Assert.Equal((3, 3), (results[50].Attempts, results[150].Attempts));

            // The workers are there again.
            Assert.Equal(16, await pool.RunAsync(() => Chores.SquareOrDie(4)));
        }

        await workers.GoneAsync();
    }
}
