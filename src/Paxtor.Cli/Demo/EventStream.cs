using System.Threading.Channels;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Sorts the events of all processes by time. Pipes of different processes are read at different moments, so each event
/// waits a little for earlier events of others.
/// </summary>
internal sealed class EventStream : IDisposable
{
    private const long SettleMicros = 40_000;
    private static readonly UnboundedPrioritizedChannelOptions<(string From, DemoEvent Event)> ByTime = new()
    {
        Comparer = Comparer<(string, DemoEvent Event)>.Create(static (a, b) => a.Event.At.CompareTo(b.Event.At)),
    };

    private readonly Channel<(string From, DemoEvent Event)> waiting = Channel.CreateUnboundedPrioritized(ByTime);
    private readonly CancellationTokenSource failed = new();
    private string? failure;

    /// <summary>Why the demo cannot go on; null while it can.</summary>
    public string? Failure => failure;

    /// <summary>Cancelled once there is a <see cref="Failure"/>.</summary>
    public CancellationToken Failed => failed.Token;

    public void Add(string from, DemoEvent e) => waiting.Writer.TryWrite((from, e));

    public void Fail(string reason)
    {
        Interlocked.CompareExchange(ref failure, reason, null);
        failed.Cancel();
    }

    public void Dispose() => failed.Dispose();

    /// <summary>Returns the next event.</summary>
    public async Task<(string From, DemoEvent Event)> NextAsync(CancellationToken cancellationToken)
    {
        await waiting.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false);
        if (waiting.Reader.TryPeek(out var first))
            await SettleAsync(first.Event.At, cancellationToken).ConfigureAwait(false);
        return await waiting.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until all events up to a moment have arrived.</summary>
    public static Task SettleAsync(long at, CancellationToken cancellationToken)
    {
        TimeSpan left = TimeSpan.FromMicroseconds(Math.Max(0, at + SettleMicros - MachineClock.Micros));
        return Task.Delay(left, TimeProvider.System, cancellationToken);
    }

    /// <summary>Passes on the events up to a moment that have arrived.</summary>
    public void TakeUntil(long at, Action<string, DemoEvent> take)
    {
        while (waiting.Reader.TryPeek(out var next) && next.Event.At <= at && waiting.Reader.TryRead(out next))
            take(next.From, next.Event);
    }
}

/// <summary>The monotonic clock that all processes of this machine share, in microseconds.</summary>
internal static class MachineClock
{
    public static long Micros =>
        (long)(TimeProvider.System.GetTimestamp() * (1_000_000.0 / TimeProvider.System.TimestampFrequency));
}
