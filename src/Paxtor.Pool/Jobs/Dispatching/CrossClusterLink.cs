using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// The link between a job and its caller, a process of another cluster whose node runs in this program. In the pool's
/// network a <see cref="CrossClusterLinkProcess"/> stands for the caller. It is linked with the job from the job's
/// first moment, and ends as the caller does. The caller is linked with the job from the moment of its request. It is
/// notified when the job ends, or when the link process is gone.
/// </summary>
/// <remarks>The gate is taken before the monitors of processes, never within one.</remarks>
internal sealed class CrossClusterLink : CrossClusterLinkEnd
{
    private readonly Lock gate = new();
    private readonly ProcessCell caller;
    private readonly ProcessCell linkProcess;
    private readonly ClassStart linkProcessStart;

    /// <summary>The job, once the reply to its start has come.</summary>
    private Pid? job;

    /// <summary>The exit of the job, when it comes before the reply to the start.</summary>
    private (Pid From, ExitReason Reason)? early;

    private ExitReason? callerEnd;
    private bool hasLinkProcessEnded;

    /// <summary>Whether the link is over. Then nothing is passed on any more.</summary>
    private bool isOver;

    private CrossClusterLink(ProcessCell caller, ProcessRuntime pool)
    {
        this.caller = caller;
        (linkProcess, linkProcessStart) = pool.Reserve(ProcessSpec.For<CrossClusterLinkProcess>());
        linkProcess.Monitors.TryAddIncoming(
            new IncomingMonitorKey(pool.NodePid, pool.NextReference()),
            new LinkProcessMonitor(this)
        );
        // Until the job has a pid, the caller is linked with the pid of the link process.
        if (!caller.LinkTable.TryLinkCrossCluster(linkProcess.Pid, this))
            callerEnd = ExitReason.NoProcess;
    }

    /// <summary>
    /// The process that stands for the caller in the pool's network. It starts the job, linked with itself.
    /// </summary>
    public ProcessContext LinkProcess => linkProcess;

    /// <summary>Makes the link of a process with a job that is about to be started.</summary>
    /// <param name="caller">The process.</param>
    /// <param name="pool">This program's node in the pool's network.</param>
    public static async Task<CrossClusterLink> BeginAsync(ProcessCell caller, ProcessRuntime pool)
    {
        CrossClusterLink link = new(caller, pool);
        try
        {
            await link
                .linkProcessStart.Launch(link.linkProcess, Timeout.InfiniteTimeSpan, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch
        {
            link.Fail();
            throw;
        }

        // Null if the process has ended meanwhile. Then there is nothing to serve.
        (link.linkProcess.Target as CrossClusterLinkProcess)?.Serve(link);
        return link;
    }

    /// <summary>Reports that the job has started.</summary>
    public void Started(Pid pid)
    {
        lock (gate)
        {
            job = pid;
            if (callerEnd is { } end)
            {
                linkProcess.RequestExit(end);
                return;
            }

            caller.LinkTable.SetCrossClusterPid(linkProcess.Pid, pid);
            if (early is { } exit)
                OnJobExit(exit.From, exit.Reason);
            if (hasLinkProcessEnded)
                NotifyCaller(ExitReason.NoConnection);
            if (isOver)
                return;
        }

        // A job may take the link back. Then only this monitor reports its end; without it the link process would be
        // left behind.
        linkProcess.Monitor(pid);
    }

    /// <summary>Reports that the job did not start. The caller gets only the exception.</summary>
    public void Fail()
    {
        caller.LinkTable.ForgetCrossClusterLink(linkProcess.Pid);
        linkProcess.RequestExit(ExitReason.Normal);
    }

    /// <summary>
    /// Reports that the caller has ended. While the job is starting, the link process waits for it, so that the job
    /// gets the caller's reason.
    /// </summary>
    public override void OnExit(ExitReason reason)
    {
        lock (gate)
        {
            callerEnd = reason;
            isOver = true;
            if (job is not null)
                linkProcess.RequestExit(reason);
        }
    }

    public override void OnUnlink()
    {
        lock (gate)
            End();
    }

    /// <summary>
    /// Reports that the job has ended, that its node cannot be reached, or that the job requests the exit of its
    /// starter.
    /// </summary>
    public void OnJobExit(Pid from, ExitReason reason)
    {
        lock (gate)
        {
            if (job is null)
                early = (from, reason);
            else if (job != from)
                return;
            else if (linkProcess.LinkTable.HasLinkOrItsExit(from))
                caller.OnExitRequest(from, reason);
            else
                NotifyCaller(reason);
        }
    }

    /// <summary>
    /// Reports that the job has ended. If the link does not report this too, the job had removed the link.
    /// </summary>
    public void OnJobDown()
    {
        lock (gate)
        {
            if (isOver || job is not { } pid || linkProcess.LinkTable.HasLinkOrItsExit(pid))
                return;
            caller.LinkTable.ForgetCrossClusterLink(pid);
            End();
        }
    }

    private void OnLinkProcessEnd()
    {
        lock (gate)
        {
            hasLinkProcessEnded = true;
            if (job is not null)
                NotifyCaller(ExitReason.NoConnection);
        }
    }

    private void NotifyCaller(ExitReason reason)
    {
        if (isOver)
            return;
        caller.LinkTable.OnLinkExit(job!.Value, reason);
        End();
    }

    // Uses a normal exit, which does not affect the job.
    private void End()
    {
        isOver = true;
        linkProcess.RequestExit(ExitReason.Normal);
    }

    private sealed class LinkProcessMonitor(CrossClusterLink link) : IncomingMonitor
    {
        public override void Notify(Pid from, long reference, ExitReason reason) => link.OnLinkProcessEnd();
    }
}

/// <summary>
/// Stands in the pool's network for a process of another cluster that is linked with a job; see
/// <see cref="CrossClusterLink"/>. Ends when either has ended.
/// </summary>
[Process("paxtor.pool.link")]
internal sealed class CrossClusterLinkProcess : IExitHandler, IDownHandler
{
    private readonly ProcessContext context;
    private volatile CrossClusterLink? link;

    public CrossClusterLinkProcess(ProcessContext context)
    {
        this.context = context;
        context.TrapExits = true;
    }

    /// <summary>Sets the link that this process serves. Call it before the job is started.</summary>
    public void Serve(CrossClusterLink served) => link = served;

    public ValueTask OnExitAsync(Pid from, ExitReason reason, CancellationToken cancellationToken)
    {
        // The exit comes from the node itself, which stops.
        if (from.Number == 0)
            context.Exit(reason);
        else
            link?.OnJobExit(from, reason);
        return default;
    }

    public ValueTask OnDownAsync(
        MonitorRef monitor,
        ProcessRef process,
        ExitReason reason,
        CancellationToken cancellationToken
    )
    {
        link?.OnJobDown();
        return default;
    }
}
