using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>The activity of a voter for a request, for traces. Only for requests that are part of a trace.</summary>
internal sealed partial class RequestTrace
{
    private readonly ActivityContext context;
    private readonly ILogger log;
    private Activity? span;

    private RequestTrace(ActivityContext parent, Activity? span, ILogger log)
    {
        this.log = log;
        this.span = span;
        context = span?.Context ?? parent;
    }

    /// <summary>Begins an activity for a request; null if the request is not part of a trace.</summary>
    public static RequestTrace? Begin(in RequestFrame frame, string voter, ILogger log)
    {
        if (frame.Trace.IsEmpty || !TraceBytes.TryRead(frame.Trace, out ActivityContext parent))
            return null;
        // The loop handles many requests at once, so none of them may be the current activity.
        Activity? current = Activity.Current;
        Activity? begun = null;
        try
        {
            begun = PaxtorTelemetry.Activities.StartActivity("paxtor.quorum.request", ActivityKind.Server, parent);
        }
#pragma warning disable CA1031 // The application's listeners run here, on the voter's loop, where an error is fatal.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogListenerFailed(log, e);
        }

        Activity.Current = current;
        begun?.SetTag("paxtor.quorum.operation", OperationOf(frame.Operation));
        begun?.SetTag("paxtor.node.name", voter);
        return new RequestTrace(parent, begun, log);
    }

    /// <summary>
    /// Writes the context for the next voter. Without a listener here, that is the context of the client.
    /// </summary>
    public ReadOnlySpan<byte> Write(Span<byte> target) => TraceBytes.Write(context, target);

    /// <summary>Records that the request was forwarded to the leader.</summary>
    public void Forwarded(string leader) => span?.SetTag("paxtor.quorum.forwarded_to", leader);

    /// <summary>Ends the activity, because the request was answered.</summary>
    public void End(ResponseStatus status, string? message)
    {
        if (span is not { } ending)
            return;
        span = null;
        if (status != ResponseStatus.Ok)
        {
            ending.SetTag("error.type", ErrorOf(status));
            ending.SetStatus(ActivityStatusCode.Error, message);
        }

        Activity? current = Activity.Current;
        try
        {
            ending.Stop();
        }
#pragma warning disable CA1031 // The application's listeners run here, on the voter's loop, where an error is fatal.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogListenerFailed(log, e);
        }

        Activity.Current = current;
    }

    [LoggerMessage(EventId = 32, Level = LogLevel.Warning, Message = "A trace listener failed on a request's span.")]
    private static partial void LogListenerFailed(ILogger logger, Exception error);

    private static string OperationOf(RequestOperation operation) =>
        operation switch
        {
            RequestOperation.Write => "write",
            RequestOperation.Read => "read",
            RequestOperation.KeepAlive => "keep_alive",
            _ => "status",
        };

    private static string ErrorOf(ResponseStatus status) =>
        status switch
        {
            ResponseStatus.NoQuorum => "no_quorum",
            ResponseStatus.Unknown => "unknown_outcome",
            ResponseStatus.Overloaded => "overloaded",
            _ => "invalid",
        };
}
