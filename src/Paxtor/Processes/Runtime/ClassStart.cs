using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Starts a process of a declared class. It makes the object, runs its start method and replies to the starter. For a
/// body it then runs the work.
/// </summary>
/// <param name="spec">The class and its start arguments.</param>
internal sealed class ClassStart(ProcessSpec spec) : PendingReply<Pid>
{
    private ProcessCell cell = null!;
    private ValueTask pending;
    private Stage stage;

    private enum Stage
    {
        Open,
        Make,
        Start,
        Body,
    }

    /// <summary>
    /// The process that starts this one with a link; null for none. When the start fails, the starter gets the reply,
    /// and no exit by its link.
    /// </summary>
    public Pid? Starter { get; init; }

    /// <summary>The loop on which the start is awaited. Null if it is awaited elsewhere.</summary>
    public EventLoop? Loop { get; init; }

    /// <summary>The chains of the call that waits for the start. Null for none.</summary>
    public CallContext? Chain { get; set; }

    /// <summary>The place of a call that arrives before the process has started. Null if none is invited.</summary>
    public EarlyCall? EarlyCall { get; set; }

    protected override EventLoop? AwaiterLoop => Loop;

    internal override bool IsUsedOnce => true;

    internal override bool AwaitsProcess => true;

    internal override WaitTarget WaitTarget => new() { Cell = cell };

    /// <summary>Starts the process.</summary>
    /// <param name="process">The process.</param>
    /// <param name="timeout">The longest time for the start.</param>
    /// <param name="cancellationToken">Abandons the start.</param>
    /// <returns>The pid, once the process has started.</returns>
    public ValueTask<Pid> Launch(ProcessCell process, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cell = process;
        CallTimeoutSweeper sweeper = process.Runtime.Sweeper;
        Begin(sweeper, sweeper.ToStamps(timeout), cancellationToken);
        ValueTask<Pid> answer = new(this, Token);
        process.Launch();
        sweeper.Wake();
        return answer;
    }

    /// <summary>Drops a process that was reserved. It never begins.</summary>
    /// <param name="process">The process.</param>
    public void Drop(ProcessCell process)
    {
        cell = process;
        process.RequestExit(ExitReason.Normal);
        EarlyCall?.Refuse();
        process.Launch();
    }

    public override bool Resume(ProcessCell cell)
    {
        try
        {
            switch (stage)
            {
                case Stage.Open:
                    stage = Stage.Make;
                    if (
                        cell.ClusterName?.State is { NeedsOpen: true } state
                        && cell.Phase < ProcessPhase.Exiting
                        && !Wait(state.OpenAsync(cell.Stopping))
                    )
                        return cell.Park(this, pending.GetAwaiter());
                    return Resume(cell);
                case Stage.Make:
                    cell.BeginHandler();
                    if (cell.Phase >= ProcessPhase.Exiting)
                    {
                        cell.FailStart(this, cell.ExitReason!, null);
                        return true;
                    }

                    stage = Stage.Start;
                    pending.GetAwaiter().GetResult();
                    pending = default;
                    if (cell.Kind.HasStart)
                        cell.Origin.Enter();
                    if (cell.Kind is { HasStart: true, IsBody: false } && Chain is not null)
                        CallContext.Current = Chain;
                    cell.SetTarget(cell.Kind.Factory!.Create(cell, spec.Arguments));
                    if (cell.Target is IProcessStart start && !Wait(start.OnStartAsync(cell.Stopping)))
                        return cell.Park(this, pending.GetAwaiter());
                    return Started(cell);
                case Stage.Start:
                    pending.GetAwaiter().GetResult();
                    return Started(cell);
                default:
                    pending.GetAwaiter().GetResult();
                    cell.RequestExit(ExitReason.Normal);
                    return true;
            }
        }
#pragma warning disable CA1031 // It is the reply to the start, or ends the process.
        catch (Exception e)
#pragma warning restore CA1031
        {
            cell.EndHandler();
            if (stage == Stage.Body)
                cell.Fault(e);
            else
                cell.FailStart(this, ExitReason.Error(cell.Runtime.FaultOf(e, cell.DescribesStacks)), e);
            return true;
        }
    }

    /// <summary>Called when the process has ended before it had started.</summary>
    public void Fail(ExitReason reason, Exception? error)
    {
        EarlyCall?.Refuse();
        string why = error is null
            ? $"{reason}"
            : $"{error.GetType().FullName}: {FaultInfo.Text(error, static e => e.Message)}";
        TrySetException(new ProcessStartException($"The actor {cell.Kind.Name} did not start: {why}", reason, error));
    }

    protected override Exception TimedOut() =>
        new TimeoutException($"The actor {cell.Kind.Name} did not start within {Timeout} and was asked to exit.");

    protected override void OnAbandoned() => cell.RequestExit(ExitReason.ShutdownWith("the start was abandoned"));

    private bool Started(ProcessCell cell)
    {
        cell.BeginHandler();
        if (!cell.TrySetRunning())
        {
            cell.FailStart(this, cell.ExitReason!, null);
            return true;
        }

        stage = Stage.Body;
        EarlyCall?.Deliver();
        TrySetResult(cell.Pid);
        if (cell.Target is not IProcessBody body)
            return true;
        if (!Wait(new ValueTask(body.RunAsync(cell.Stopping))))
            return cell.Park(this, pending.GetAwaiter());
        cell.RequestExit(ExitReason.Normal);
        return true;
    }

    /// <summary>Waits for a task. Returns true when it has completed.</summary>
    private bool Wait(ValueTask task)
    {
        if (!task.IsCompleted)
        {
            pending = task;
            return false;
        }

        task.GetAwaiter().GetResult();
        return true;
    }
}
