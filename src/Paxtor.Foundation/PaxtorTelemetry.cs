using System.Diagnostics;
using System.Diagnostics.Metrics;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Foundation;

/// <summary>The one meter and the one activity source of all libraries of Paxtor. Both are named "Paxtor".</summary>
internal static class PaxtorTelemetry
{
    private const string Name = "Paxtor";

    /// <summary>The source of all activities, for traces. Null if a listener has prevented its creation.</summary>
    public static readonly ActivitySource? Activities = ApplicationCode.Get(
        ApplicationCode.Span,
        static name => Unloading.Own(new ActivitySource(name)),
        Name
    );

    /// <summary>The meter of all instruments. Each class of instruments has it in a field of its own.</summary>
    public static readonly Meter Meter = Unloading.Own(new Meter(Name));

    /// <summary>
    /// Histogram boundaries for durations in seconds: from a sync of a fast disk to a wait that people notice.
    /// </summary>
    public static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries =
        [
            0.0001,
            0.00025,
            0.0005,
            0.001,
            0.0025,
            0.005,
            0.01,
            0.025,
            0.05,
            0.1,
            0.25,
            0.5,
            1,
            2.5,
            5,
            10,
        ],
    };
}
