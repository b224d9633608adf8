using Paxtor.Pool.Load;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// A job on its way to a member. Reports to the load balancer, once, whether the job has started there.
/// </summary>
/// <param name="node">The member.</param>
/// <param name="counted">
/// The placement as the balancer counts it; null when the balancer gives no jobs to this member.
/// </param>
/// <param name="balancer">The load balancer.</param>
internal sealed class JobPlacement(string node, Placement? counted, LoadBalancer balancer)
{
    private int notified;

    public string Node { get; } = node;

    /// <inheritdoc cref="JobRequest.IsBatched"/>
    public bool IsBatched { get; init; }

    /// <summary>The line in which the job may wait on the member. Null if it may not run again after a loss.</summary>
    public MapLine? Line { get; init; }

    /// <summary>The clock's timestamp of the choice. Null if the balancer gives no jobs to this member.</summary>
    public long? At => counted?.At;

    /// <summary>Reports that the job has started.</summary>
    public void Started(LoadReport? load)
    {
        if (counted is { } place && Interlocked.Exchange(ref notified, 1) == 0)
            balancer.Started(place, load);
    }

    /// <summary>
    /// Reports that the job did not start, or that this is not known. Does nothing after <see cref="Started"/>.
    /// </summary>
    public void Failed()
    {
        if (counted is { } place && Interlocked.Exchange(ref notified, 1) == 0)
            balancer.Failed(place);
    }

    /// <summary>Starts the job there as a process that is linked to another.</summary>
    public async ValueTask<Pid> StartLinkedAsync(
        ProcessContext starter,
        JobRequest request,
        CapturedJob job,
        CancellationToken cancellationToken
    )
    {
        ProcessSpec spec = ProcessSpec.For<LinkedJobProcess>(request);
        StartOptions linked = new()
        {
            Node = Node,
            Link = true,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        try
        {
            Pid started = await starter.Processes.StartAsync(spec, linked, cancellationToken).ConfigureAwait(false);
            Started(null);
            return started;
        }
        catch (ProcessStartException e) when (e.Reason.Fault is { } fault && fault.Is<JobCodeException>())
        {
            throw new JobCodeException(fault.Message);
        }
        catch (CallInterruptedException e)
        {
            throw new JobLostException(Node, null, job.Method.Name, e.Reason.ToString());
        }
    }
}
