using System.Globalization;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>
/// Workers are killed again and again while a map runs. <c>PAXTOR_KILLS</c> sets how often. The default is few.
/// </summary>
public sealed class KillTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Map_WhoseWorkersAreKilled_GivesEachResultOnce()
    {
        int kills = Environment.GetEnvironmentVariable("PAXTOR_KILLS") is { } wanted
            ? int.Parse(wanted, CultureInfo.InvariantCulture)
            : TestOptions.Scale(2, 4);
        Random random = new(1);
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "kills",
            Hosts = [new PoolHost("localhost", 6) { Workers = 3 }],
            Arguments = [workers.Tag],
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            int killed = 0;
            Dictionary<int, long> results = [];
            // The inputs end when all kills are done.
            await foreach (
                JobResult<int, long> result in pool.MapAsync(
                    Enumerable.Range(0, int.MaxValue).TakeWhile(_ => Volatile.Read(ref killed) < kills),
                    n => Chores.Sum(n),
                    new MapOptions { MaxAttempts = 100 }
                )
            )
            {
                Assert.True(results.TryAdd(result.Index, result.Result), $"the result {result.Index} came twice");
                if (killed < kills && results.Count % 50 == 0 && workers.Programs is { Length: > 0 } running)
                {
                    int worker = running[random.Next(running.Length)];
                    Signals.Send(worker, Signals.SIGKILL);
                    // The next results may be there already. The next kill must not choose this process again.
                    await WorkerProcesses.EndedAsync(worker);
                    Volatile.Write(ref killed, killed + 1);
                }
            }

            Assert.Equal(Enumerable.Range(0, results.Count), results.Keys.Order());
            foreach ((int index, long result) in results)
                Assert.Equal(Chores.Sum(index), result);
        }

        await workers.GoneAsync();
    }
}
