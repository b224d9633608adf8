using System.Diagnostics.Metrics;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Transport;

/// <summary>The instruments of the transport, under the meter "Paxtor".</summary>
internal static class TransportMetrics
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    /// <summary>The open connections.</summary>
    public static readonly Metric Connections = Meter.UpDownCounter<int>(
        "paxtor.transport.connections",
        "{connection}",
        "Open connections to peers."
    );

    /// <summary>The frames that the operating system has accepted.</summary>
    public static readonly Metric FramesSent = Meter.Counter("paxtor.transport.frames.sent", "{frame}", "Frames sent.");

    /// <summary>The frames that the handler got.</summary>
    public static readonly Metric FramesReceived = Meter.Counter(
        "paxtor.transport.frames.received",
        "{frame}",
        "Frames received."
    );

    /// <summary>The bytes that the operating system has accepted, before encryption.</summary>
    public static readonly Metric BytesSent = Meter.Counter(
        "paxtor.transport.bytes.sent",
        "By",
        "Bytes sent, before encryption."
    );

    /// <summary>The size of a single send.</summary>
    public static readonly Metric SendSize = Meter.Histogram(
        "paxtor.transport.send.size",
        "By",
        "Bytes per write to the socket, before encryption.",
        advice: new InstrumentAdvice<int>
        {
            HistogramBucketBoundaries = [64, 256, 1024, 4096, 16384, 65536, 262144, 1048576, 4194304],
        }
    );

    /// <summary>The received bytes, after decryption.</summary>
    public static readonly Metric BytesReceived = Meter.Counter(
        "paxtor.transport.bytes.received",
        "By",
        "Bytes received, after decryption."
    );

    /// <summary>The frames that were refused, because there was no connection or its queue was full.</summary>
    public static readonly Metric FramesDropped = Meter.Counter(
        "paxtor.transport.frames.dropped",
        "{frame}",
        "Frames dropped because there was no connection or its queue was full."
    );

    /// <summary>The connections that ended before both sides had authenticated.</summary>
    public static readonly Metric HandshakeFailures = Meter.Counter(
        "paxtor.transport.handshake.failures",
        "{connection}",
        "Connections rejected or lost before both sides had authenticated."
    );

    /// <summary>Starts the counters at 0.</summary>
    public static void Publish() => CounterBaselines.Register(AddZeros);

    private static void AddZeros()
    {
        FramesSent.Add(0);
        FramesReceived.Add(0);
        FramesDropped.Add(0);
        BytesSent.Add(0);
        BytesReceived.Add(0);
        HandshakeFailures.Add(0);
    }
}
