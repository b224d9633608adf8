namespace Paxtor.Processes;

/// <summary>
/// A monitor on a process of this node, which is notified once when that process ends. It belongs to a process of this
/// node, to one of another node, or to code that is not a process.
/// </summary>
internal abstract class IncomingMonitor
{
    /// <summary>Reports the exit. Do not call it while a cell is locked.</summary>
    /// <param name="from">The process that has ended.</param>
    /// <param name="reference">The number of the monitor.</param>
    /// <param name="reason">Why.</param>
    public abstract void Notify(Pid from, long reference, ExitReason reason);

    /// <summary>The monitor of a process of this node.</summary>
    public sealed class Local(ProcessCell watcher) : IncomingMonitor
    {
        public override void Notify(Pid from, long reference, ExitReason reason) =>
            watcher.Monitors.OnDown(reference, reason);
    }

    /// <summary>The monitor of a process of another node, or of code there.</summary>
    public sealed class Remote(ProcessRuntime runtime, Pid watcher) : IncomingMonitor
    {
        public override void Notify(Pid from, long reference, ExitReason reason)
        {
            runtime.Signals.ForgetMonitor(new IncomingMonitorKey(watcher, reference));
            runtime.Signals.SendRemote(
                watcher.Node,
                new ProcessSignal(SignalKind.Down, from, watcher, reference, reason)
            );
        }
    }
}

/// <summary>Identifies a monitor on a process of this node.</summary>
/// <param name="Watcher">The process that monitors. Code that is not a process has the pid of its node.</param>
/// <param name="Reference">The number of the monitor, at the node that monitors.</param>
internal readonly record struct IncomingMonitorKey(Pid Watcher, long Reference)
{
    /// <summary>Whether the monitor belongs to code that is not a process.</summary>
    public bool IsOfCode => Watcher.Number == 0;
}

/// <summary>
/// A monitor that a process of this node has on another process. It exists until its one message is handled, or it is
/// removed.
/// </summary>
/// <param name="target">The process to monitor, as the caller named it.</param>
internal sealed class OutgoingMonitor(ProcessRef target)
{
    public ProcessRef Target => target;

    /// <summary>
    /// The monitored process: the target itself, or what a registry found. Null for a name, and until the registry has
    /// found a process.
    /// </summary>
    public Pid? Found { get; set; } = target.Pid;

    /// <summary>The monitored process, when it is on this node.</summary>
    public ProcessCell? Cell { get; set; }

    /// <summary>The node of the monitored process, when it is another node.</summary>
    public string? Node { get; set; }

    /// <summary>Whether its message is in the mailbox.</summary>
    public bool HasFired { get; set; }

    /// <summary>Removes the monitor from the monitored process, unless it has fired.</summary>
    public void Withdraw(ProcessCell watcher, long reference)
    {
        if (HasFired)
            return;
        if (Node is null)
        {
            Cell?.Monitors.RemoveIncoming(new IncomingMonitorKey(watcher.Pid, reference));
            return;
        }

        ProcessSignal signal = new(SignalKind.Demonitor, watcher.Pid, Found ?? default, reference, Name: target.Name);
        watcher.Runtime.Signals.SendRemote(Node, signal);
    }
}

/// <summary>The wait of code that is not a process for the exit of a process.</summary>
/// <param name="runtime">The node's runtime.</param>
/// <param name="reference">The number of its monitor.</param>
internal sealed class ExitWaiter(ProcessRuntime runtime, long reference) : PendingResult<ExitReason>
{
    /// <summary>The process, when it is on this node.</summary>
    public ProcessCell? Cell { get; set; }

    /// <summary>
    /// The node of the process and the signal that removes the monitor there, when it is another node.
    /// </summary>
    public ProcessSignal? TakeBack { get; set; }

    public string? Node { get; set; }

    public IncomingMonitorKey Key => new(runtime.NodePid, reference);

    public IncomingMonitor Monitor => new Waiting(this);

    public ValueTask<ExitReason> Begin(CancellationToken cancellationToken)
    {
        Begin(runtime.Sweeper, long.MaxValue, cancellationToken);
        return new ValueTask<ExitReason>(this, Token);
    }

    protected override void OnAbandoned()
    {
        Cell?.Monitors.RemoveIncoming(Key);
        if (Node is { } node && runtime.Signals.TakeWaiter(reference) is not null)
            runtime.Signals.SendRemote(node, TakeBack!);
    }

    private sealed class Waiting(ExitWaiter waiter) : IncomingMonitor
    {
        public override void Notify(Pid from, long reference, ExitReason reason) => waiter.TrySetResult(reason);
    }
}
