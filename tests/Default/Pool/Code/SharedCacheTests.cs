using Paxtor.Pool.Code;

namespace Paxtor.Pool.Tests.Code;

/// <summary>The workers of a host share one cache.</summary>
public sealed class SharedCacheTests : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly ManualTime time = new();
    private readonly TestApplication app = new([1, 1], [2, 2], [3, 3]);
    private readonly TaskCompletionSource paused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private CodeCache Cache => new(folder.Path, time);

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task FourWorkers_FetchEachFileOnce()
    {
        Task[] workers = [.. Enumerable.Range(0, 4).Select(_ => app.BringAsync(Cache, _ => resumed.Task))];
        resumed.SetResult();
        await Task.WhenAll(workers);
        Assert.Equal([0, 1, 2], app.Fetched);
    }

    [Fact]
    public async Task FetcherThatFails_IsFollowedByOneOther_WhichFetchesTheRest()
    {
        Task first = await PauseInSecondFileAsync();
        Task[] others = [.. Enumerable.Range(0, 3).Select(_ => app.BringAsync(Cache, async _ => await Task.Yield()))];
        resumed.SetException(new TimeoutException());
        await Assert.ThrowsAsync<TimeoutException>(() => first);
        await Task.WhenAll(others);
        Assert.Equal([0, 1, 1, 2], app.Fetched);
        Assert.Empty(Directory.GetFiles(folder.Path, "*.part", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task FetcherThatHangs_IsPassedOver_AndCanStillFinish()
    {
        Task first = await PauseInSecondFileAsync();
        Task second = app.BringAsync(Cache);
        await Wait.UntilAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(10));
            return second.IsCompleted;
        });
        await second;
        resumed.SetResult();
        await first;
    }

    [Fact]
    public void Turn_StaysWithAHolderThatProgresses_AndThenPassesToOneOther()
    {
        using FetchTurns.Turn slow = new FetchTurns(folder.Path, time).TryTake()!;
        FetchTurns[] others = [new(folder.Path, time), new(folder.Path, time)];
        for (int i = 0; i < 1_000; i++)
        {
            slow.Advance();
            Assert.All(others, static other => Assert.Null(other.TryTake()));
            time.Advance(FetchTurns.Stall * 0.9);
        }

        time.Advance(FetchTurns.Stall * 0.2);
        using FetchTurns.Turn? next = others[0].TryTake();
        Assert.NotNull(next);
        Assert.Null(others[1].TryTake());
    }

    [Fact]
    public async Task ArrivingBytes_AreShownToThoseThatWait()
    {
        FetchTurns waiting = new(folder["apps/app"], time);
        await app.BringAsync(Cache, _ =>
        {
            Assert.Null(waiting.TryTake());
            time.Advance(FetchTurns.Stall * 0.9);
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task PartOfAKilledWorker_IsDeletedAfterAnHour()
    {
        CodeCache cache = Cache;
        string[] parts = [folder["files/a.1.0.part"], folder["files/b.2.0.part"]];
        Array.ForEach(parts, static p => File.WriteAllText(p, "part"));
        File.SetLastWriteTimeUtc(parts[0], DateTime.UtcNow.AddHours(-2));
        await app.BringAsync(cache);
        Assert.Equal([false, true], parts.Select(File.Exists));
    }

    private async Task<Task> PauseInSecondFileAsync()
    {
        Task bringing = app.BringAsync(Cache, number =>
            number == 1 && paused.TrySetResult() ? resumed.Task : Task.CompletedTask
        );
        await paused.Task.WaitAsync(Wait.Limit);
        return bringing;
    }
}
