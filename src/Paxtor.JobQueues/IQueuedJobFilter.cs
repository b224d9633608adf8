namespace Paxtor.JobQueues;

/// <summary>Runs around each attempt at a queued job, in its service scope and before its handler is built.</summary>
/// <remarks>
/// <para>Register filters under this interface, without a key and with any lifetime; the first one registered is the
/// outermost. They apply to all queues. A host with workers does not start if no queue would run a registered filter.
/// <see cref="PaxtorRequestContext"/> already has the values of the enqueue.</para>
/// <para>All filters are built before the first one runs. So take a service that needs the tenant, such as a
/// <c>DbContext</c>, from <see cref="QueuedJobContext.Services"/> rather than in the constructor.</para>
/// <para>What the outermost filter does decides the attempt, as if it were the handler: it completes the job by
/// returning, even if it has not called the handler or has caught its exception. No filter sees an attempt whose
/// arguments cannot be read, or the end of one whose node crashes.</para>
/// </remarks>
public interface IQueuedJobFilter
{
    /// <summary>Handles an attempt. Await <see cref="QueuedJobContext.InvokeAsync"/> to run it.</summary>
    /// <param name="context">The attempt.</param>
    ValueTask InvokeAsync(QueuedJobContext context);
}
