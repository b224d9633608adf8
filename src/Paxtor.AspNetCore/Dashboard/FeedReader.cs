using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Reads the parts of the cluster's state repeatedly, until it is disposed. Thread-safe.</summary>
internal sealed partial class FeedReader : IDisposable
{
    private readonly TimeProvider time;
    private readonly ILogger log;
    private readonly CancellationTokenSource end = new();
    private TaskCompletionSource changed = NewChange();

    public FeedReader(FeedPart[] parts, TimeProvider time, ILogger log)
    {
        this.time = time;
        this.log = log;
        Parts = parts;
        CancellationToken ended = end.Token;
        foreach (FeedPart part in parts)
            _ = Detached.RunAsync(() => ReadAsync(part, ended));
    }

    public FeedPart[] Parts { get; }

    /// <summary>Completes at the next change of a part. Take it before you look at the parts.</summary>
    public Task Changed => Volatile.Read(ref changed).Task;

    public void Dispose()
    {
        end.Cancel();
        end.Dispose();
    }

    private static TaskCompletionSource NewChange() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task ReadAsync(FeedPart part, CancellationToken cancellationToken)
    {
        bool isReported = false;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                byte[] json = DashboardFeed.Write(await part.Read(cancellationToken).ConfigureAwait(false));
                if (!json.AsSpan().SequenceEqual(part.Json))
                {
                    part.Json = json;
                    Interlocked.Exchange(ref changed, NewChange()).SetResult();
                }
            }
            catch (Exception e) when (e is PaxtorException or OperationCanceledException or InvalidOperationException)
            {
                // Without a quorum the part stays as it was. The part "cluster" says so.
            }
#pragma warning disable CA1031 // A part that cannot be read must not stop for ever.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (!isReported)
                    LogFailure(log, e, part.Name);
                isReported = true;
            }

            await Task.Delay(part.Interval, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [LoggerMessage(EventId = 580, Level = LogLevel.Warning, Message = "The dashboard failed to read its '{Part}' data")]
    private static partial void LogFailure(ILogger log, Exception exception, string part);
}

/// <summary>A part of the state that is read and sent by itself.</summary>
internal sealed class FeedPart(string name, TimeSpan interval, Func<CancellationToken, Task<object>> read)
{
    private byte[]? json;

    public string Name => name;

    public TimeSpan Interval => interval;

    public Func<CancellationToken, Task<object>> Read => read;

    /// <summary>Its newest state; null before it was read. Another array after each change.</summary>
    public byte[]? Json
    {
        get => Volatile.Read(ref json);
        set => Volatile.Write(ref json, value);
    }
}
