using System.Threading.Channels;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Sorts the events of all processes by time. Pipes of different processes are read at different moments, so each event
/// waits a little for earlier events of others.
/// </summary>
internal sealed class EventStream : IDisposable
{
    private const long SettleMicros = 40_000;
    private readonly Channel<(DemoChild From, DemoEvent Event)> arriving = Channel.CreateUnbounded<(
        DemoChild From,
        DemoEvent Event
    )>();
    private readonly PriorityQueue<(DemoChild From, DemoEvent Event), long> waiting = new();
    private readonly CancellationTokenSource failed = new();
    private string? failure;

    /// <summary>Why the demo cannot go on; null while it can.</summary>
    public string? Failure => failure;

    /// <summary>Cancelled once there is a <see cref="Failure"/>.</summary>
    public CancellationToken Failed => failed.Token;

    public void Add(DemoChild from, DemoEvent e) => arriving.Writer.TryWrite((from, e));

    public void Fail(string reason)
    {
        Interlocked.CompareExchange(ref failure, reason, null);
        failed.Cancel();
    }

    public void Dispose() => failed.Dispose();

    /// <summary>Returns the next event.</summary>
    public async Task<(DemoChild From, DemoEvent Event)> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            while (arriving.Reader.TryRead(out (DemoChild From, DemoEvent Event) item))
                waiting.Enqueue(item, item.Event.At);
            if (!waiting.TryPeek(out _, out long at))
            {
                await arriving.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false);
                continue;
            }

            long settles = at + SettleMicros - MachineClock.Micros;
            if (settles <= 0)
                return waiting.Dequeue();
            await Task.Delay(TimeSpan.FromMicroseconds(settles), TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the next event from before a moment. Null after the last one.</summary>
    public async Task<(DemoChild From, DemoEvent Event)?> NextBeforeAsync(long at, CancellationToken cancellationToken)
    {
        long settles = at + SettleMicros - MachineClock.Micros;
        if (settles > 0)
            await Task.Delay(TimeSpan.FromMicroseconds(settles), TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
        while (arriving.Reader.TryRead(out (DemoChild From, DemoEvent Event) item))
            waiting.Enqueue(item, item.Event.At);
        return waiting.TryPeek(out _, out long next) && next <= at ? waiting.Dequeue() : null;
    }

    /// <summary>Returns the remaining events. Called at the end, when all child processes are gone.</summary>
    public IEnumerable<(DemoChild From, DemoEvent Event)> Rest()
    {
        while (arriving.Reader.TryRead(out (DemoChild From, DemoEvent Event) item))
            waiting.Enqueue(item, item.Event.At);
        while (waiting.TryDequeue(out (DemoChild From, DemoEvent Event) item, out _))
            yield return item;
    }
}

/// <summary>The monotonic clock that all processes of this machine share, in microseconds.</summary>
internal static class MachineClock
{
    public static long Micros =>
        (long)(TimeProvider.System.GetTimestamp() * (1_000_000.0 / TimeProvider.System.TimestampFrequency));
}
