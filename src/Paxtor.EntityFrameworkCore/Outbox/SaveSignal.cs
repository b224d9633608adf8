using System.Threading.Channels;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Wakes one loop after a save, from any thread.</summary>
internal sealed class SaveSignal(TimeProvider time)
{
    private readonly Channel<bool> saves = Channel.CreateBounded<bool>(1);

    public void Set() => saves.Writer.TryWrite(true);

    public void Reset() => saves.Reader.TryRead(out _);

    /// <summary>Completes when the signal is set, or the token is cancelled. It does not throw.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        Task saved = saves.Reader.WaitToReadAsync(cancellationToken).AsTask();
        await saved.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task WaitAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(limit, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await WaitAsync(end.Token).ConfigureAwait(false);
    }
}
