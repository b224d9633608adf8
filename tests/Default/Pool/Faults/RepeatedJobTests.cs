using System.Diagnostics;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Faults;

/// <summary>A job that kills its worker costs nothing to the jobs before it and behind it.</summary>
[Trait("Run", "Full")]
public sealed class RepeatedJobTests : IDisposable
{
    private const int Jobs = 400;
    private const int Killer = 150;
    private readonly TempFolder folder = new();

    [Theory]
    [InlineData(true, 3, 0)]
    [InlineData(true, 2, 0)]
    [InlineData(true, 1, 0)]
    [InlineData(false, 3, 0)]
    [InlineData(true, 2, 200_000)]
    [InlineData(true, 2, 300_000)]
    public async Task OnOneSlot_AllOtherJobsRunOnce(bool runAgain, int maxAttempts, int resultBytes)
    {
        MapOptions options = new() { RunAgainWhenLost = runAgain, MaxAttempts = maxAttempts };

        JobResult<int, byte[]>[] results = await MapAsync(slots: 1, options, resultBytes);

        int attempts = runAgain ? maxAttempts : 1;
        Assert.Equal([Killer], results.Where(static r => r.Error is not null).Select(static r => r.Input));
        Assert.Equal([(Killer, attempts)], results.Select(r => (r.Input, Runs(r.Input))).Where(IsSpecial));
        Assert.Equal([(Killer, attempts)], results.Select(static r => (r.Input, r.Attempts)).Where(IsSpecial));

        static bool IsSpecial((int Input, int Times) job) => job.Input == Killer || job.Times != 1;
    }

    [Fact]
    public async Task OnSeveralSlots_OnlyTheJobsBesideItLoseAnAttempt()
    {
        JobResult<int, byte[]>[] results = await MapAsync(slots: 3, new MapOptions(), resultBytes: 0);

        JobResult<int, byte[]> failed = Assert.Single(results, static r => r.Error is not null);
        Assert.Equal((Killer, 3, 3), (failed.Input, failed.Attempts, Runs(Killer)));
        Assert.All(results, r => Assert.InRange(Runs(r.Input), 1, r.Attempts));
        // Two slots beside each of its attempts but the last, which runs alone.
        Assert.InRange(results.Where(static r => r.Input != Killer).Sum(static r => r.Attempts - 1), 0, 2 * 2);
    }

    [Fact]
    public async Task AmongJobsWithNestedOnes_ItRunsNoMoreOftenThanAllowed()
    {
        JobResult<int, byte[]>[] results = await MapAsync(slots: 1, new MapOptions(), resultBytes: 0, isNested: true);

        JobResult<int, byte[]> failed = Assert.Single(results, static r => r.Error is not null);
        Assert.Equal((Killer, 3, 3), (failed.Input, failed.Attempts, Runs(Killer)));
        Assert.All(results, r => Assert.Equal(r.Attempts, Runs(r.Input)));
    }

    public void Dispose() => folder.Dispose();

    public static async Task<byte[]> CountOrKillAsync(string folder, int number, int resultBytes, bool isNested)
    {
        File.AppendAllText(Path.Combine(folder, $"{number}"), "x");
        if (number == Killer)
        {
            using Process worker = Process.GetCurrentProcess();
            worker.Kill();
        }

        return isNested ? await JobContext.Current!.Pool.RunAsync(() => Bytes(resultBytes)) : Bytes(resultBytes);
    }

    public static byte[] Bytes(int count) => new byte[count];

    private int Runs(int number) => File.ReadAllText(Path.Combine(folder.Path, $"{number}")).Length;

    private async Task<JobResult<int, byte[]>[]> MapAsync(
        int slots,
        MapOptions options,
        int resultBytes,
        bool isNested = false
    )
    {
        WorkerProcesses workers = new();
        PoolOptions settings = new()
        {
            Name = "repeated",
            Hosts = [new PoolHost("localhost", slots) { Workers = 1 }],
            Arguments = [workers.Tag],
        };
        string path = folder.Path;
        using CancellationTokenSource limit = new(Wait.Limit);
        JobResult<int, byte[]>[] results;
        await using (WorkerPool pool = await WorkerPool.StartAsync(settings))
        {
            results = await pool.MapAsync(
                    Enumerable.Range(0, Jobs),
                    n => CountOrKillAsync(path, n, resultBytes, isNested),
                    options
                )
                .ToArrayAsync(limit.Token);
        }

        await workers.GoneAsync();
        Assert.Equal(Jobs, results.Length);
        return results;
    }
}
