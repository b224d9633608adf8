namespace Paxtor.Processes;

/// <summary>The monitors of and on a process when it died. Use it outside the cell's lock.</summary>
internal readonly struct ClosedMonitors(
    ProcessCell cell,
    Dictionary<long, OutgoingMonitor>? outgoing,
    Dictionary<IncomingMonitorKey, IncomingMonitor>? incoming
)
{
    public void WithdrawOutgoing()
    {
        if (outgoing is null)
            return;
        foreach ((long reference, OutgoingMonitor monitor) in outgoing)
            monitor.Withdraw(cell, reference);
    }

    /// <summary>
    /// Notifies the monitors on this process: first those of processes, then those of code on other nodes.
    /// </summary>
    public void NotifyWatchers(ExitReason reason)
    {
        if (incoming is null)
            return;
        Pid self = cell.Pid;
        foreach ((IncomingMonitorKey key, IncomingMonitor monitor) in incoming)
        {
            if (!key.IsOfCode)
                monitor.Notify(self, key.Reference, reason);
        }

        foreach ((IncomingMonitorKey key, IncomingMonitor monitor) in incoming)
        {
            if (key.IsOfCode && key.Watcher != cell.Runtime.NodePid)
                monitor.Notify(self, key.Reference, reason);
        }
    }

    /// <summary>
    /// Notifies code of this node that waits for the exit, after all others. That code continues at once on another
    /// thread. It must find that the process is removed, and that links and monitors were notified. Otherwise it could
    /// call a linked or monitoring process, and its call could arrive before the notification.
    /// </summary>
    public void NotifyWaiters(ExitReason reason)
    {
        if (incoming is null)
            return;
        Pid self = cell.Pid;
        foreach ((IncomingMonitorKey key, IncomingMonitor monitor) in incoming)
        {
            if (key.Watcher == cell.Runtime.NodePid)
                monitor.Notify(self, key.Reference, reason);
        }
    }
}
