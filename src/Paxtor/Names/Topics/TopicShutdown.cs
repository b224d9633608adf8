using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Paxtor.Names;

/// <summary>
/// Tells the subscriptions of a node that its shutdown has begun, and reports those that delay it. Thread-safe.
/// </summary>
internal sealed class TopicShutdown(ILogger log)
{
    /// <summary>The activity that ASP.NET Core creates for each request, if it has a logger or a listener.</summary>
    private const string RequestActivity = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    private static readonly TimeSpan LongestPatience = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly CancellationTokenSource begun = new();
    private readonly HashSet<RequestReader> readers = [];
    private ITimer? warning;
    private bool isNodeStopping;

    /// <summary>Signals that the host has begun to shut down, or the node to stop.</summary>
    public CancellationToken Begun => begun.Token;

    /// <summary>Whether a wait has failed because of the token, or because the node has stopped since.</summary>
    public static bool IsInterruption(Exception error, CancellationToken cancellationToken) =>
        error is OperationCanceledException or ObjectDisposedException && cancellationToken.IsCancellationRequested;

    /// <param name="timeout">How long the host waits for its requests. Null for no limit.</param>
    public void OnHostStopping(TimeSpan? timeout)
    {
        TimeSpan patience = timeout < LongestPatience * 2 ? timeout.Value / 2 : LongestPatience;
        lock (gate)
        {
            if (!isNodeStopping)
                warning ??= TimeProvider.System.CreateTimer(_ => Warn(), null, patience, Timeout.InfiniteTimeSpan);
        }

        begun.Cancel();
    }

    public void OnNodeStopping()
    {
        lock (gate)
        {
            isNodeStopping = true;
            warning?.Dispose();
        }

        begun.Cancel();
    }

    /// <summary>Notes that the caller reads a topic without an end, until it disposes the result.</summary>
    /// <returns>
    /// Null outside a web request. A hosted service may read for as long as the shutdown waits for something else.
    /// </returns>
    public IDisposable? Watch(LockKey topic)
    {
        Activity? request = Activity.Current;
        while (request is { OperationName: not RequestActivity })
            request = request.Parent;
        if (request is null)
            return null;
        RequestReader reader = new(this, topic, request);
        lock (gate)
            readers.Add(reader);
        return reader;
    }

    private void Warn()
    {
        RequestReader[] delaying;
        lock (gate)
            delaying = [.. readers.Where(static r => r.IsInRequest)];
        if (delaying is [var first, ..])
            TopicTelemetry.DelaysShutdown(log, first.Topic, delaying.Length);
    }

    private sealed class RequestReader(TopicShutdown owner, LockKey topic, Activity request) : IDisposable
    {
        public LockKey Topic => topic;

        /// <summary>A background loop inherits the activity of the request that has started it.</summary>
        public bool IsInRequest => !request.IsStopped;

        public void Dispose()
        {
            lock (owner.gate)
                owner.readers.Remove(this);
        }
    }
}
