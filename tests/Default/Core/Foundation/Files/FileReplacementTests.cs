using Paxtor.Foundation.Files;

namespace Paxtor.Foundation.Tests.Files;

/// <summary>The wait for readers, with the errors that Windows gives for an open file.</summary>
public sealed class FileReplacementTests
{
    private readonly HastyTime time = new();

    [Fact]
    public async Task OpenFile_IsReplacedWhenItsReaderIsDone()
    {
        Queue<Exception> errors = new([
            new UnauthorizedAccessException(),
            new IOException("sharing violation", unchecked((int)0x80070020)),
        ]);
        int moves = 0;
        await RetryAsync(() => moves += errors.TryDequeue(out Exception? error) ? throw error : 1);
        Assert.Equal(1, moves);
    }

    [Fact]
    public async Task FileThatStaysOpen_IsAnErrorWithTheRemedy()
    {
        IOException error = await Assert.ThrowsAsync<IOException>(() =>
            RetryAsync(static () => throw new UnauthorizedAccessException())
        );
        Assert.Equal(FileReplacement.LongestWait, time.GetElapsedTime(0));
        Assert.Contains("report.json", error.Message, StringComparison.Ordinal);
        Assert.Contains("FileShare.Delete", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OtherErrorsAndCancellation_EndTheWait()
    {
        await Assert.ThrowsAsync<FileNotFoundException>(() =>
            RetryAsync(static () => throw new FileNotFoundException())
        );
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            RetryAsync(static () => throw new UnauthorizedAccessException(), new CancellationToken(canceled: true))
        );
        Assert.Equal(0, time.GetTimestamp());
    }

    private Task RetryAsync(Action move, CancellationToken stop = default) =>
        FileReplacement.RetryAsync(move, "report.json", time, stop);

    /// <summary>A clock that jumps to the end of each delay.</summary>
    private sealed class HastyTime : TimeProvider
    {
        private long now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            now += dueTime.Ticks;
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
