using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>One caller's lookup of a name. It is the pending result that gives the pid of the process.</summary>
internal sealed class NameLookup(NamedProcessSpec spec) : PendingResult<Pid>
{
    private long begunAt;

    internal override bool IsUsedOnce => true;

    internal override bool AwaitsProcess => true;

    internal override WaitTarget WaitTarget => new() { Key = spec.Key, NotPid = Method is null ? null : NotPid };

    public NamedProcessSpec Spec => spec;

    /// <summary>The method that the process must have; null for none.</summary>
    public ContractMethod? Method { get; init; }

    /// <summary>See <see cref="ClassStart.Chain"/>. A message that nothing awaits has no origin or chain.</summary>
    public CallContext? Chain { get; } = CallOrigin.Current is null ? null : CallContext.CaptureChain();

    /// <summary>The start arguments, as nodes send them.</summary>
    public byte[] Arguments { get; set; } = [];

    /// <summary>
    /// A process that has ended or cannot be reached. It is the result only if its node says that it runs after all.
    /// </summary>
    public Pid NotPid { get; init; }

    /// <summary>Why <see cref="NotPid"/> cannot be reached; null when it has ended. Thrown at the timeout.</summary>
    public NodeUnreachableException? Unreachable { get; init; }

    /// <summary>
    /// The time after which a problem, such as no quorum, ends the lookup. It is shorter than the time-out if the
    /// time-out allows for a slow start.
    /// </summary>
    public TimeSpan ProblemTimeout { get; init; } = System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Whether it is for a call that has found no process in the cache, and can be sent as an <see cref="EarlyCall"/>.
    /// </summary>
    public bool CallsEarly { get; init; }

    /// <summary>Whether its caller still waits, and has the time for an early call.</summary>
    public bool TakesReserved =>
        CallsEarly
        && IsWaiting
        && TimeoutStamps - (Scheduler.CallTime.GetTimestamp() - begunAt) >= Sweeper!.ToStamps(EarlyCalls.LeastTimeout);

    /// <summary>The resolution, if the result is only a reserved process. A later lookup may resume it.</summary>
    public NameResolution? Unfinished { get; private set; }

    /// <summary>The <see cref="Unfinished"/> resolution of the last lookup, whose early call was not handled.</summary>
    public NameResolution? Resumes { get; init; }

    /// <summary>The last problem. Other lookups of the name share the object, so it is not thrown.</summary>
    private Exception? Problem { get; set; }

    private string Waited => $"{Scheduler.CallTime.GetElapsedTime(begunAt).TotalSeconds:0.#} s";

    public ValueTask<Pid> Begin(CallTimeoutSweeper sweeper, TimeSpan timeout, CancellationToken cancellationToken)
    {
        begunAt = sweeper.Scheduler.CallTime.GetTimestamp();
        Problem = Unreachable;
        Begin(sweeper, sweeper.ToStamps(timeout), cancellationToken);
        return new ValueTask<Pid>(this, Token);
    }

    /// <summary>Sets the process of the name.</summary>
    /// <param name="pid">The process.</param>
    /// <param name="from">The node that has named it.</param>
    /// <returns>
    /// Whether the lookup goes on, because this process is known to have ended, or its node cannot be reached.
    /// </returns>
    public bool Answer(Pid pid, string from)
    {
        if (pid == NotPid && (Unreachable is null || pid.Node != from))
            return IsWaiting;
        if (TrySetResult(pid) && Resumes is null)
            RecordFound();
        return false;
    }

    /// <summary>Sets a process that is only reserved, if the caller <see cref="TakesReserved"/>.</summary>
    public bool TryAnswerEarly(Pid reserved, NameResolution resolution)
    {
        if (!TakesReserved)
            return false;
        Unfinished = resolution;
        return TrySetResult(reserved);
    }

    /// <summary>Records the time since its beginning in the metrics.</summary>
    public void RecordFound() => NameMetrics.Found(Scheduler.CallTime.GetElapsedTime(begunAt));

    /// <summary>Records a problem. The lookup goes on until <see cref="ProblemTimeout"/> or its time-out.</summary>
    public void SetProblem(Exception problem)
    {
        Problem = problem;
        if (ProblemTimeout >= TimeSpan.Zero && Scheduler.CallTime.GetElapsedTime(begunAt) >= ProblemTimeout)
            TrySetException(TimedOut());
    }

    /// <summary>
    /// The call was certainly not delivered. So this is not a TimeoutException, which leaves that open.
    /// </summary>
    protected override Exception TimedOut() =>
        Problem switch
        {
            QuorumUnavailableException e => new QuorumUnavailableException(e.Message, e),
            NodeUnreachableException or ContractException => ((PaxtorException)Problem).Copy(),
            { } e => new ProcessNotFoundException($"The actor {spec} had no activation for {Waited}: {e.Message}"),
            _ => new ProcessNotFoundException(
                $"The actor {spec} had no activation for {Waited}. The previous one may be exiting, or the next one "
                    + "starting. The call or message was not handled."
            ),
        };
}
