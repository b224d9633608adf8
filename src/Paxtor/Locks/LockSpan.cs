using System.Diagnostics;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Locks;

/// <summary>
/// The spans of requests and releases. They begin on the caller's thread, which does not wait for their end.
/// </summary>
internal static class LockSpan
{
    /// <summary>Begins the span of a request that is not posted yet.</summary>
    public static void Begin<T>(TaskLockRequest<T> request)
    {
        if (Begin("paxtor.lock.acquire", request.Key, request.Pid, default) is not { } span)
            return;
        request.Trace = span;
        _ = EndAsync(span, request.Task);
    }

    /// <summary>
    /// Begins the span of a release that is not posted yet, within the caller's trace. If there is none, it is within
    /// the trace of the request for the lock.
    /// </summary>
    public static Activity? Begin(LockHold hold)
    {
        ActivityContext parent = Activity.Current is null && hold.Trace is { } acquired ? acquired.Context : default;
        return Begin("paxtor.lock.release", hold.Key, hold.Pid, parent)?.SetTag("paxtor.lock.token", hold.Token);
    }

    /// <summary>Ends the span of a release.</summary>
    public static async Task EndAsync(Activity span, Task released)
    {
        await released.ConfigureAwait(false);
        Spans.End(span);
    }

    private static async Task EndAsync<T>(Activity span, Task<T> request)
    {
        try
        {
            T result = await request.ConfigureAwait(false);
            LockHandle? handle = result is LockResult answer ? answer.Handle : result as LockHandle;
            span.SetTag("paxtor.lock.acquired", handle is not null);
            if (handle is not null)
                span.SetTag("paxtor.lock.token", handle.Token);
        }
#pragma warning disable CA1031 // The caller gets the exception.
        catch (Exception e)
#pragma warning restore CA1031
        {
            span.SetStatus(ActivityStatusCode.Error, e.Message);
        }

        Spans.End(span);
    }

    private static Activity? Begin(string name, LockKey key, Pid pid, ActivityContext parent)
    {
        Activity? current = Activity.Current;
        Activity? span = Spans.Start(Spans.Create(name, ActivityKind.Client, parent));
        Activity.Current = current;
        span?.SetTag("paxtor.lock.key", key.ToString());
        span?.SetTag("paxtor.lock.owner", pid.ToString());
        return span;
    }
}
