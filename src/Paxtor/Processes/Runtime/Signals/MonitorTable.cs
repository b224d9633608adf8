namespace Paxtor.Processes;

/// <summary>
/// The monitors that a process has on others (outgoing), and those on it (incoming). Guarded by the cell's lock, which
/// the members take unless they say otherwise.
/// </summary>
internal sealed class MonitorTable(ProcessCell cell)
{
    private Dictionary<long, OutgoingMonitor>? outgoing;
    private Dictionary<IncomingMonitorKey, IncomingMonitor>? incoming;

    private ProcessRuntime Runtime => cell.Runtime;

    /// <summary>The number of monitors that the process has, and of those on it.</summary>
    public (int Own, int Others) Counts
    {
        get
        {
            lock (cell)
                return (outgoing?.Count ?? 0, incoming?.Count ?? 0);
        }
    }

    public MonitorRef Monitor(ProcessRef process)
    {
        ArgumentNullException.ThrowIfNull(process);
        if (!cell.Kind.HandlesDowns)
        {
            throw new InvalidOperationException(
                cell.Kind.IsBody
                    ? $"{cell.Kind.Name} runs a single task and handles no messages, "
                        + $"so it cannot monitor other actors: await {nameof(IProcesses.WaitForExitAsync)}."
                    : $"{cell.Kind.Name} cannot monitor others: it does not implement {nameof(IDownHandler)}."
            );
        }

        long reference = Runtime.NextReference();
        OutgoingMonitor monitor = new(process);
        if (process.Registry is not null)
        {
            lock (cell)
            {
                if (cell.Phase != ProcessPhase.Dead)
                    AddOutgoing(reference, monitor);
            }

            _ = FindAndMonitorAsync(reference, monitor);
            return new MonitorRef(reference);
        }

        string? node = Runtime.RemoteNodeOf(process);
        ProcessCell? watched = node is null ? Runtime.FindLocal(process) : null;
        monitor.Cell = watched;
        monitor.Node = node;
        lock (cell)
        {
            if (cell.Phase == ProcessPhase.Dead)
                return new MonitorRef(reference);
            AddOutgoing(reference, monitor);
            if (node is not null)
            {
                Pid to = process.Pid ?? default;
                ProcessSignal signal = new(SignalKind.Monitor, cell.Pid, to, reference, Name: process.Name);
                Runtime.Signals.SendRemote(node, signal, cell);
            }
        }

        if (node is null)
            TryMonitorLocal(watched, reference);
        return new MonitorRef(reference);
    }

    /// <summary>
    /// Finds the process of a key, and monitors it unless the monitor was removed meanwhile. An exception of the
    /// registry is reported as the exit reason.
    /// </summary>
    private async Task FindAndMonitorAsync(long reference, OutgoingMonitor monitor)
    {
        Pid? found;
        try
        {
            // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
            found = await Runtime.Processes.WhereIsAsync(monitor.Target).ConfigureAwait(OwnContext.IsCurrent);
        }
#pragma warning disable CA1031 // A registry may throw anything. It is reported as the exit reason.
        catch (Exception e)
#pragma warning restore CA1031
        {
            OnDown(reference, ExitReason.Error(Runtime.FaultOf(e)));
            return;
        }

        ProcessCell? watched = null;
        lock (cell)
        {
            if (outgoing?.ContainsKey(reference) != true)
                return;
            if (found is not null)
            {
                Pid pid = found.Value;
                monitor.Found = pid;
                monitor.Node = Runtime.RemoteNodeOf(pid);
                if (monitor.Node is not null)
                {
                    Runtime.Signals.SendRemote(
                        monitor.Node,
                        new ProcessSignal(SignalKind.Monitor, cell.Pid, pid, reference),
                        cell
                    );
                    return;
                }

                watched = Runtime.Find(pid);
                monitor.Cell = watched;
            }
        }

        if (!TryMonitorLocal(watched, reference))
            return;

        // The monitor may have been removed here before it was added to the monitored process. Then only this code
        // removes it there.
        lock (cell)
        {
            if (outgoing?.ContainsKey(reference) == true)
                return;
        }

        watched!.Monitors.RemoveIncoming(new IncomingMonitorKey(cell.Pid, reference));
    }

    /// <summary>Monitors a process of this node, or fires the monitor if there is none.</summary>
    private bool TryMonitorLocal(ProcessCell? watched, long reference)
    {
        IncomingMonitorKey key = new(cell.Pid, reference);
        bool isAdded = watched is not null && watched.Monitors.TryAddIncoming(key, new IncomingMonitor.Local(cell));
        if (!isAdded)
            OnDown(reference, ExitReason.NoProcess);
        return isAdded;
    }

    private void AddOutgoing(long reference, OutgoingMonitor monitor)
    {
        outgoing ??= [];
        outgoing.Add(reference, monitor);
    }

    public void Demonitor(MonitorRef monitor) => TakeOutgoing(monitor.Number)?.Withdraw(cell, monitor.Number);

    /// <summary>Handles the end of a monitored process. It may also not exist or be unreachable.</summary>
    public void OnDown(long reference, ExitReason reason)
    {
        lock (cell)
        {
            OutgoingMonitor? monitor = outgoing?.GetValueOrDefault(reference);
            if (monitor is null || monitor.HasFired)
                return;
            monitor.HasFired = true;
            cell.Post(new DownMessage(reference, reason));
        }
    }

    /// <summary>Removes a monitor, because its message is handled or the process removes it.</summary>
    /// <returns>Null when it was removed before.</returns>
    public OutgoingMonitor? TakeOutgoing(long reference)
    {
        lock (cell)
        {
            OutgoingMonitor? monitor = null;
            outgoing?.Remove(reference, out monitor);
            return monitor;
        }
    }

    /// <summary>Adds a monitor, which is notified when this process ends.</summary>
    /// <returns>False when this process has ended.</returns>
    public bool TryAddIncoming(IncomingMonitorKey key, IncomingMonitor monitor)
    {
        lock (cell)
        {
            if (cell.Phase == ProcessPhase.Dead)
                return false;
            incoming ??= [];
            incoming[key] = monitor;
            if (!Runtime.IsOfThisNode(key.Watcher))
                Runtime.Signals.RemoteLinks.Add(key.Watcher.Node, cell);
            return true;
        }
    }

    public void RemoveIncoming(IncomingMonitorKey key)
    {
        lock (cell)
            incoming?.Remove(key);
    }

    // The caller of these holds the lock.

    public bool HasOutgoing => outgoing?.Count > 0;

    public bool HasIncoming => incoming?.Count > 0;

    public bool Involves(string node) =>
        outgoing?.Values.Any(monitor => monitor.Node == node && !monitor.HasFired) == true
        || incoming?.Keys.Any(key => key.Watcher.Node == node) == true;

    /// <summary>Returns the references of the monitors on processes of a node.</summary>
    public List<long> OutgoingTo(string node, long incarnation)
    {
        List<long> references = [];
        foreach ((long reference, OutgoingMonitor monitor) in outgoing ?? [])
        {
            // A monitor on a name has no pid, and so matches any incarnation.
            bool isOfIncarnation = monitor.Found is null || monitor.Found.Value.Incarnation == incarnation;
            if (monitor.Node == node && isOfIncarnation)
                references.Add(reference);
        }

        return references;
    }

    /// <summary>Removes the monitors that a node has on this process, and returns them.</summary>
    public IncomingMonitorKey[] RemoveIncomingFrom(string node, long incarnation)
    {
        if (incoming is null)
            return [];
        IncomingMonitorKey[] keys =
        [
            .. incoming.Keys.Where(key => key.Watcher.Node == node && key.Watcher.Incarnation == incarnation),
        ];
        foreach (IncomingMonitorKey key in keys)
            incoming.Remove(key);
        return keys;
    }

    /// <summary>Empties the table of a dead process.</summary>
    public ClosedMonitors Close()
    {
        ClosedMonitors closed = new(cell, outgoing, incoming);
        outgoing = null;
        incoming = null;
        return closed;
    }
}
