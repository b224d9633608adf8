using System.Diagnostics;
using Paxtor.Foundation.Boundary;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// The span of a voter for a request that is part of a trace. Samplers and processors must not run on the loop, so the
/// span is created after its end. It has no id until then, and the next voter's span is its sibling.
/// </summary>
internal sealed class RequestTrace(ActivityContext parent, RequestOperation operation, string voter)
{
    private readonly DateTimeOffset begun = TimeProvider.System.GetUtcNow();
    private string? forwardedTo;
    private bool hasEnded;

    /// <summary>Returns null if the request is not part of a trace.</summary>
    public static RequestTrace? Begin(in RequestFrame frame, string voter) =>
        TraceBytes.TryRead(frame.Trace, out ActivityContext parent) ? new(parent, frame.Operation, voter) : null;

    /// <summary>Writes the context for the next voter.</summary>
    public ReadOnlySpan<byte> Write(Span<byte> target) => TraceBytes.Write(parent, target);

    /// <summary>Records that the request was forwarded to the leader.</summary>
    public void Forwarded(string leader) => forwardedTo = leader;

    /// <summary>Ends the span, because the request was answered.</summary>
    public void End(ResponseStatus status, string? message)
    {
        if (hasEnded || !Spans.HasListeners)
            return;
        hasEnded = true;
        DateTime ended = TimeProvider.System.GetUtcNow().UtcDateTime;
        Spans.Post(() =>
        {
            if (Spans.Create("paxtor.quorum.request", ActivityKind.Server, parent) is { } span)
                Export(span.SetStartTime(begun.UtcDateTime).Start().SetEndTime(ended), status, message);
        });
    }

    private void Export(Activity span, ResponseStatus status, string? message)
    {
        span.SetTag("paxtor.quorum.operation", OperationOf(operation));
        span.SetTag("paxtor.node.name", voter);
        span.SetTag("paxtor.quorum.forwarded_to", forwardedTo);
        if (status != ResponseStatus.Ok)
            span.SetTag("error.type", ErrorOf(status)).SetStatus(ActivityStatusCode.Error, message);
        span.Stop();
    }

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
