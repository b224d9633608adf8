using System.Threading.Tasks.Sources;
using Paxtor.Loop;

namespace Paxtor.Processes;

/// <summary>
/// The context in which the continuation of a reply runs: the awaiter's synchronization context or task scheduler, and
/// the execution context that flows with its code.
/// </summary>
internal static class ContinuationContext
{
    /// <summary>
    /// Captures the context that the awaiter asked for. Null in the usual case: it asked for none, and nothing flows.
    /// </summary>
    public static object? Capture(ValueTaskSourceOnCompletedFlags flags)
    {
        bool keepsPlace = (flags & ValueTaskSourceOnCompletedFlags.UseSchedulingContext) != default;
        bool flows = (flags & ValueTaskSourceOnCompletedFlags.FlowExecutionContext) != default;
        object? place = keepsPlace ? CallerQueue.CapturePlace() : null;
        return flows && ExecutionContext.Capture() is { } flow ? new Flowing(place, flow) : place;
    }

    /// <summary>Queues the continuation in its context.</summary>
    /// <param name="place">The result of <see cref="Capture"/>, or null for none.</param>
    /// <param name="item">Runs it.</param>
    /// <param name="scheduler">
    /// Runs the continuation when there is neither a synchronization context nor a task scheduler.
    /// </param>
    public static void Post(object? place, IThreadPoolWorkItem item, ProcessScheduler scheduler)
    {
        switch (place)
        {
            case null:
                scheduler.Queue(item);
                break;
            case Flowing flowing:
                flowing.Item = item;
                Post(flowing.Place, flowing, scheduler);
                break;
            default:
                if (place is IOwnPlace || scheduler.IsDeterministic)
                    PostNow(place, item);
                else
                    Relay(place, item);
                break;
        }
    }

    private static void Relay(object place, IThreadPoolWorkItem item) =>
        CallerQueue.Of(place).Post(() => PostNow(place, item));

    private static void PostNow(object place, IThreadPoolWorkItem item)
    {
        if (place is SynchronizationContext context)
#pragma warning disable VSTHRD001 // An await does the same. The awaiter has asked for its context.
            context.Post(static s => ((IThreadPoolWorkItem)s!).Execute(), item);
#pragma warning restore VSTHRD001
        else
            _ = Task.Factory.StartNew(
                item.Execute,
                CancellationToken.None,
                TaskCreationOptions.DenyChildAttach,
                (TaskScheduler)place
            );
    }

    private sealed class Flowing(object? place, ExecutionContext flow) : IThreadPoolWorkItem
    {
        public object? Place => place;

        public IThreadPoolWorkItem? Item { get; set; }

        public void Execute() => ExecutionContext.Run(flow, static s => ((IThreadPoolWorkItem)s!).Execute(), Item);
    }
}
