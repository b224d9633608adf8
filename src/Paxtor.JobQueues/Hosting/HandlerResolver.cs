using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.JobQueues;

/// <summary>Builds a queue's handler, with the decorators of <see cref="IJobHandler{TJob}"/>. Thread-safe.</summary>
/// <remarks>
/// Only the container knows what that interface leads to, so the first attempt builds it to find out. It is used if it
/// wraps the <see cref="HandlerForwarder"/> of this handler. Anything else may just as well be another handler, which
/// must not replace the one that the application has named, so it gets a warning.
/// </remarks>
/// <param name="queue">The queue.</param>
/// <param name="handler">Its handler.</param>
/// <param name="allHandlers">The handlers of all queues.</param>
internal sealed class HandlerResolver<TJob>(JobQueue queue, HandlerRegistration handler, Type[] allHandlers)
{
    private volatile Type? service = handler.UsesInterface ? handler.Type : null;
    private int hasWarned;

    public IJobHandler<TJob> Resolve(IServiceProvider scope)
    {
        service ??= IsDecorated(scope) ? typeof(IJobHandler<TJob>) : handler.Type;
        return (IJobHandler<TJob>)scope.GetRequiredService(service);
    }

    private bool IsDecorated(IServiceProvider scope)
    {
        // First, so that an error in the handler's own constructor fails the attempt, and the next one checks again.
        scope.GetRequiredService(handler.Type);
        HandlerForwarder.Trace trace = scope.GetRequiredService<HandlerForwarder.Trace>();
        IJobHandler<TJob>? found;
        try
        {
            found = scope.GetService<IJobHandler<TJob>>();
        }
        catch (Exception e) when (trace.Handler != handler.Type)
        {
            Warn(e);
            return false;
        }

        if (found is null or HandlerForwarder || allHandlers.Contains(found.GetType()))
            return false;
        if (trace.Handler == handler.Type)
            return true;
        Warn(null);
        return false;
    }

    private void Warn(Exception? error)
    {
        if (Interlocked.Exchange(ref hasWarned, 1) == 0)
            QueueLog.DecoratorSkipped(queue.Queues.Log, error, queue.Name, handler.Type.Name, typeof(TJob).Name);
    }
}
