using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Paxtor.Processes;

/// <summary>
/// Ends the streams that web requests read when the host shuts down, since the server waits for its requests. Other
/// readers go on: a hosted service may keep a cache fresh for the last requests. Thread-safe.
/// </summary>
internal sealed class WebRequests : IDisposable
{
    /// <summary>How long a stream that has an end may take to reach it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The activity that ASP.NET Core creates for each request, if it has a logger or a listener.</summary>
    private const string RequestActivity = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

#pragma warning disable CA2213 // Readers may register at any time, and the timer fires at most once.
    private readonly CancellationTokenSource stopping = new();
    private readonly CancellationTokenSource overdue = new();
#pragma warning restore CA2213
    private IDisposable? subscription;

    public static OperationCanceledException Overdue(string stream) =>
        new(
            $"{stream} was ended, because the host is shutting down and has waited {Patience.TotalSeconds} s for the "
                + "web request that reads it."
        );

    /// <summary>Makes a server that has no logger create its activities all the same.</summary>
    public void Observe(IServiceProvider services, ILoggerFactory loggers)
    {
        if (services.GetService<DiagnosticListener>() is not { } server)
            return;
        if (!loggers.CreateLogger("Microsoft.AspNetCore.Hosting.Diagnostics").IsEnabled(LogLevel.Critical))
            subscription = server.Subscribe(new SilentObserver(), static name => name == RequestActivity);
    }

    public void OnHostStopping()
    {
        overdue.CancelAfter(Patience);
        stopping.Cancel();
    }

    /// <summary>If a web request is calling, registers code for when the shutdown begins to wait for it.</summary>
    /// <exception cref="OperationCanceledException">It waited too long, as for a loop that resubscribes.</exception>
    public CancellationTokenRegistration WhenStopping(Action end)
    {
        if (overdue.IsCancellationRequested && FindRequest() is { IsStopped: false })
            throw Overdue("A subscription");
        return Register(end, stopping.Token);
    }

    /// <summary>The same for when the shutdown has waited for <see cref="Patience"/>.</summary>
    public CancellationTokenRegistration WhenOverdue(Action end) => Register(end, overdue.Token);

    public void Dispose() => subscription?.Dispose();

    private static Activity? FindRequest()
    {
        // An actor may continue the trace of a request, but its streams are its own.
        Activity? request = CallOrigin.Current is null ? Activity.Current : null;
        while (request is { OperationName: not RequestActivity })
            request = request.Parent;
        return request;
    }

    private static CancellationTokenRegistration Register(Action end, CancellationToken signal)
    {
        return FindRequest() is { } calling ? signal.UnsafeRegister(EndIfRunning, (calling, end)) : default;

        static void EndIfRunning(object? state)
        {
            (Activity request, Action end) = ((Activity, Action))state!;
            // A background loop inherits the activity of the request that has started it.
            if (!request.IsStopped)
                end();
        }
    }

    private sealed class SilentObserver : IObserver<KeyValuePair<string, object?>>
    {
        public void OnNext(KeyValuePair<string, object?> value) { }

        public void OnError(Exception error) { }

        public void OnCompleted() { }
    }
}
