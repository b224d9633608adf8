using Microsoft.Extensions.Logging;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Reads the inputs of a map, one on each request. A sequence may wait for hours, like the lines of <c>tail -f</c>, so
/// it gets a thread of its own. A collection is read on the thread that asks, which saves a thread switch for each job.
/// </summary>
/// <typeparam name="TIn">The type of the inputs.</typeparam>
/// <param name="source">The inputs.</param>
/// <param name="take">Gets an input, and the bytes that were allocated to produce it.</param>
/// <param name="end">Is told that there are no more inputs, with the error if there was one.</param>
/// <param name="resume">Called after either of them, if the request has not waited for it.</param>
/// <param name="log">Logs an error that no caller waits for.</param>
internal sealed partial class MapInputs<TIn>(
    IEnumerable<TIn> source,
    Action<TIn, long> take,
    Action<Exception?> end,
    Action resume,
    ILogger log
) : IAsyncDisposable
{
    /// <summary>
    /// How long the end of a map waits for an input that is being read. A source that is only busy, such as a file or a
    /// database query, must be disposed of before the caller goes on.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);
    private readonly bool isCollection = IsCollection(source);
    private readonly Lock gate = new();
    private readonly SemaphoreSlim requests = new(0);
    private readonly TaskCompletionSource disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IEnumerator<TIn>? enumerator;
    private bool hasThread;
    private bool isReading;
    private bool isClosed;
    private bool isAbandoned;

    /// <summary>Whether the inputs exist already, so that reading them neither waits nor has effects.</summary>
    public static bool IsCollection(IEnumerable<TIn> inputs) => inputs is ICollection<TIn> or IReadOnlyCollection<TIn>;

    /// <summary>Reads the next input. Call it only after the previous request was answered.</summary>
    public void Request()
    {
        if (isCollection)
        {
            if (TryBegin() && !Read())
                Close();
            return;
        }

        lock (gate)
        {
            if (isClosed)
                return;
            if (!hasThread)
                new Thread(Work) { IsBackground = true, Name = "paxtor map inputs" }.Start();
            hasThread = true;
        }

        requests.Release();
    }

    /// <summary>
    /// Disposes of the enumerator. If that is waiting for an input, this happens after the call has returned: an
    /// enumerator is not thread-safe, and cannot be interrupted.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        bool isUnused;
        lock (gate)
        {
            isClosed = true;
            isUnused = !hasThread && !isReading;
        }

        if (isUnused)
            Close();
        else
            requests.Release();
        await disposed
            .Task.WaitAsync(Patience, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate)
        {
            isAbandoned = isReading;
            if (isAbandoned)
                return;
        }

        await disposed.Task.ConfigureAwait(false);
    }

    private void Work()
    {
        requests.Wait();
        while (TryBegin() && Read())
        {
            resume();
            requests.Wait();
        }

        Close();
    }

    private bool TryBegin()
    {
        lock (gate)
            return isReading = !isClosed;
    }

    /// <returns>False if the map has ended meanwhile.</returns>
    private bool Read()
    {
        try
        {
            enumerator ??= source.GetEnumerator();
            long before = GC.GetAllocatedBytesForCurrentThread();
            if (enumerator.MoveNext())
                take(enumerator.Current, GC.GetAllocatedBytesForCurrentThread() - before);
            else
                end(null);
        }
#pragma warning disable CA1031 // It is thrown to the reader of the results.
        catch (Exception e)
#pragma warning restore CA1031
        {
            end(e);
        }

        lock (gate)
        {
            isReading = false;
            return !isClosed;
        }
    }

    private void Close()
    {
        try
        {
            enumerator?.Dispose();
            disposed.SetResult();
        }
#pragma warning disable CA1031 // It is thrown to the reader of the results, if that still waits.
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (isAbandoned)
                LogNotDisposed(log, e);
            else
                disposed.SetException(e);
        }
    }

    [LoggerMessage(
        EventId = 551,
        Level = LogLevel.Warning,
        Message = "The inputs of a map threw an exception when they were disposed of, after the map had ended."
    )]
    private static partial void LogNotDisposed(ILogger log, Exception error);
}
