using System.Diagnostics;

namespace Paxtor.Foundation.Boundary;

/// <summary>Starts and ends spans without depending on the application's listeners. Thread-safe.</summary>
internal static class Spans
{
    private static readonly Outlet<Action> Queue = new(
        "Paxtor traces",
        16_384,
        static work => ApplicationCode.Run(ApplicationCode.Span, static w => w(), work),
        TimeProvider.System
    );

    public static bool HasListeners => PaxtorTelemetry.Activities?.HasListeners() == true;

    /// <summary>Creates a span, unless the sampler declines or throws. Not on a thread of a node.</summary>
    public static Activity? Create(string name, ActivityKind kind = default, ActivityContext parent = default) =>
        ApplicationCode.Get(
            ApplicationCode.Span,
            static s => PaxtorTelemetry.Activities?.CreateActivity(s.name, s.kind, s.parent),
            (name, kind, parent)
        );

    /// <summary>Starts a span and makes it current. Not on a thread of a node.</summary>
    public static Activity? Start(Activity? span)
    {
        ApplicationCode.Run(ApplicationCode.Span, static s => s?.Start(), span);
        return span;
    }

    /// <summary>Ends a span now. Its exporters run on another thread.</summary>
    public static void End(Activity? span)
    {
        if (span?.Source.HasListeners() == true)
            Export(span);
        else
            span?.Stop();
    }

    private static void Export(Activity span)
    {
        span.SetEndTime(TimeProvider.System.GetUtcNow().UtcDateTime);
        ExecutionContext? flow = ExecutionContext.Capture();
        if (Activity.Current == span)
            Activity.Current = span.Parent;
        Post(() =>
        {
            if (flow is not null)
                ExecutionContext.Restore(flow);
            span.Stop();
        });
        Queue.CatchUp();
    }

    /// <summary>Queues code that calls the listeners.</summary>
    public static void Post(Action work)
    {
        if (!Queue.TryAdd(work))
            ApplicationCode.Drop(ApplicationCode.Span);
    }

    /// <inheritdoc cref="Outlet{T}.Flush"/>
    public static void Flush(TimeSpan limit) => Queue.Flush(limit);
}
