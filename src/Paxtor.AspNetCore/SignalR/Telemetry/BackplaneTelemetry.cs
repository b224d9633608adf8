using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Paxtor.Quorum.Wire;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>The metrics, spans and log messages of the backplane, with event ids from 800.</summary>
internal static partial class BackplaneTelemetry
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    public static readonly Metric Sent = Meter.Counter(
        "paxtor.signalr.sent",
        "{message}",
        "SignalR messages that this node has passed to the backplane."
    );

    private static readonly Metric Dropped = Meter.Counter(
        "paxtor.signalr.dropped",
        "{message}",
        "SignalR messages that may not have reached an instance or a client, counted once for each."
    );

    public static ILogger LogOf(PaxtorNode node) => node.Loggers.CreateLogger("Paxtor.SignalR");

    public static void CountDropped(DropReason reason, long count) =>
        Dropped.Add(count, new("paxtor.signalr.reason", reason.Tag));

    public static void AddZeros()
    {
        Sent.Add(0);
        foreach (DropReason reason in DropReason.All)
            CountDropped(reason, 0);
    }

    /// <summary>Returns the trace of the calling code for a frame. Empty while nobody listens.</summary>
    public static ReadOnlySpan<byte> CaptureTrace() =>
        Spans.HasListeners && Activity.Current is { IdFormat: ActivityIdFormat.W3C } current
            ? TraceBytes.Write(current.Context, new byte[TraceBytes.Length])
            : default;

    /// <summary>Starts the span in which another instance's message is passed to clients, if it has a trace.</summary>
    public static Activity? StartDelivery(ReadOnlySpan<byte> trace) =>
        Spans.HasListeners && TraceBytes.TryRead(trace, out ActivityContext sender)
            ? Spans.Start(Spans.Create("paxtor.signalr.deliver", ActivityKind.Consumer, sender))
            : null;

    [LoggerMessage(800, LogLevel.Warning, "Dropped {Count} SignalR messages for {Recipient}. {Reason}")]
    public static partial void LogDropped(ILogger log, Exception? error, long count, string recipient, string reason);

    [LoggerMessage(801, LogLevel.Warning, "SignalR messages do not reach {Instance}. {Reason}")]
    public static partial void LogUnreachable(ILogger log, string instance, string reason);

    [LoggerMessage(802, LogLevel.Information, "SignalR messages are exchanged with {Instance}.")]
    public static partial void LogReachable(ILogger log, string instance);

    [LoggerMessage(
        803,
        LogLevel.Warning,
        "{Instance} has lost its session and its connection. If it still runs, its clients miss all SignalR messages "
            + "from here until it rejoins."
    )]
    public static partial void LogGone(ILogger log, string instance);
}
