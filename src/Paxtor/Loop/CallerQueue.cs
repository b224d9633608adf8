using System.Collections.Concurrent;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;

namespace Paxtor.Loop;

/// <summary>
/// Passes answers, in order, to one synchronization context or task scheduler of the application. Posting to those is
/// the application's code: it may throw, block, or run the continuation inline. Thread-safe.
/// </summary>
internal sealed class CallerQueue : TaskScheduler, IThreadPoolWorkItem
{
    private static readonly WeakCache<object, CallerQueue> Queues = new();

    /// <summary>Competes with the thread pool, whose threads may all be blocked on these answers.</summary>
    private static readonly Outlet<CallerQueue> Standby = new(
        "Paxtor answers",
        65_536,
        static q => q.Execute(),
        TimeProvider.System
    );

    private readonly ConcurrentQueue<Action> waiting = new();
    private Thread? runner;

    /// <summary>Returns the context or scheduler on which an await of the calling code continues, or null.</summary>
    public static object? CapturePlace()
    {
        object? place =
            SynchronizationContext.Current is { } own && own.GetType() != typeof(SynchronizationContext) ? own
            : Current != Default ? Current
            : null;
        // An inline continuation may block on the answer. So later answers get a new queue, and may overtake.
        if (place is not (null or IOwnPlace) && Of(place).runner == Thread.CurrentThread)
            Queues.Table.Remove(place);
        return place;
    }

    public static CallerQueue Of(object place) => Queues.GetOrAdd(place, static _ => new CallerQueue());

    /// <summary>Returns a task that the calling code may await in place of one that a loop completes.</summary>
    public static Task<T> RelayAsync<T>(EventLoop loop, Task<T> answer)
    {
        if (OfCaller(loop) is not { } queue)
            return answer;
        TaskCompletionSource<T> relayed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = answer.ContinueWith(relayed.SetFromTask, queue);
        return relayed.Task;
    }

    /// <inheritdoc cref="RelayAsync{T}"/>
    public static Task RelayAsync(EventLoop loop, Task answer)
    {
        if (answer.IsCompleted || OfCaller(loop) is not { } queue)
            return answer;
        TaskCompletionSource relayed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = answer.ContinueWith(relayed.SetFromTask, queue);
        return relayed.Task;
    }

    public void Post(Action post)
    {
        waiting.Enqueue(post);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        _ = Standby.TryAdd(this);
    }

    public void Execute()
    {
        while (!waiting.IsEmpty && Interlocked.CompareExchange(ref runner, Thread.CurrentThread, null) is null)
        {
            while (waiting.TryDequeue(out Action? post))
                ApplicationCode.Run(ApplicationCode.Continuation, static p => p(), post);
            Interlocked.Exchange(ref runner, null);
        }
    }

    protected override void QueueTask(Task task) => Post(() => TryExecuteTask(task));

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private static CallerQueue? OfCaller(EventLoop loop) =>
        loop is SerialLoop && CapturePlace() is { } place and not IOwnPlace ? Of(place) : null;
}
