using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.JobQueues;

/// <summary>What <c>AddJobQueue</c> registers as <see cref="IJobHandler{TJob}"/>, for decorators to wrap.</summary>
/// <remarks>
/// A factory that returned the handler itself would make each scope dispose it, even a singleton. The handler is built
/// only for a job, since it may need that job's tenant, and the host builds the forwarder when it starts.
/// </remarks>
internal abstract class HandlerForwarder
{
    /// <summary>A scoped service that tells for which handler the scope has built a forwarder.</summary>
    [SuppressMessage("Performance", "CA1812", Justification = "The container creates it.")]
    internal sealed class Trace
    {
        public Type? Handler { get; set; }
    }
}

/// <inheritdoc/>
[SuppressMessage("Performance", "CA1812", Justification = "The container creates it.")]
internal sealed class HandlerForwarder<TJob, THandler> : HandlerForwarder, IJobHandler<TJob>
    where THandler : class, IJobHandler<TJob>
{
    private readonly IServiceProvider scope;
    private THandler? handler;

    public HandlerForwarder(IServiceProvider scope, Trace trace)
    {
        this.scope = scope;
        trace.Handler = typeof(THandler);
    }

    public Task RunAsync(TJob job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        handler ??= scope.GetRequiredService<THandler>();
        return handler.RunAsync(job, attempt, cancellationToken);
    }
}
