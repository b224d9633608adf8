namespace Paxtor.Processes;

/// <summary>
/// Carries the exits, links and monitors between the processes of this node and those of others. Also lets code that is
/// not a process wait for an exit. Thread-safe.
/// </summary>
internal sealed class RemoteSignals(ProcessRuntime runtime)
{
    private readonly Lock gate = new();

    /// <summary>Under the lock. Only waits for processes of other nodes; the cell keeps local ones.</summary>
    private readonly Dictionary<long, ExitWaiter> waiters = [];

    /// <summary>Under the lock. The processes of this node on which other nodes have monitors.</summary>
    private readonly Dictionary<IncomingMonitorKey, ProcessCell> remotelyMonitored = [];

    /// <summary>The processes of this node that have had links or monitors with other nodes.</summary>
    public RemoteLinkIndex RemoteLinks { get; } = new();

    /// <summary>
    /// Sends a signal to another node. If it cannot be sent, the reaction comes later, never inside this call.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="signal">The signal.</param>
    /// <param name="linked">
    /// The process that must be notified when the node is lost. The caller holds its lock, and it has not ended.
    /// </param>
    public void SendRemote(string node, ProcessSignal signal, ProcessCell? linked = null)
    {
        if (linked is not null)
            RemoteLinks.Add(node, linked);
        runtime.Remoting.SendSignal(node, signal);
    }

    /// <summary>
    /// Handles a signal from another node, and replies by <see cref="IRemoting.SendSignal"/>. Called for one signal at
    /// a time for each pair of processes.
    /// </summary>
    public void OnSignal(ProcessSignal signal)
    {
        ProcessCell? cell = signal.Name is { } name ? runtime.Find(name) : runtime.Find(signal.To);
        switch (signal.Kind)
        {
            case SignalKind.Exit:
                cell?.OnExitRequest(signal.From, signal.Reason!);
                break;
            case SignalKind.LinkExit:
                cell?.LinkTable.OnLinkExit(signal.From, signal.Reason!);
                break;
            case SignalKind.Link:
                if (cell is null || !cell.LinkTable.OnLink(signal.From))
                    SendRemote(
                        signal.From.Node,
                        new ProcessSignal(SignalKind.LinkExit, signal.To, signal.From, 0, ExitReason.NoProcess)
                    );
                break;
            case SignalKind.Unlink:
                cell?.LinkTable.OnUnlink(signal.From);
                SendRemote(
                    signal.From.Node,
                    new ProcessSignal(SignalKind.UnlinkAck, signal.To, signal.From, signal.Reference)
                );
                break;
            case SignalKind.UnlinkAck:
                cell?.LinkTable.OnUnlinkAck(signal.From, signal.Reference);
                break;
            case SignalKind.Monitor:
                OnMonitor(signal, cell);
                break;
            case SignalKind.Demonitor:
                OnDemonitor(new IncomingMonitorKey(signal.From, signal.Reference));
                break;
            case SignalKind.Down:
                OnDown(signal.To, signal.Reference, signal.Reason!);
                break;
            default:
                throw new InvalidOperationException($"There is no signal {signal.Kind}.");
        }
    }

    /// <summary>Handles a signal of this node that did not reach the other.</summary>
    /// <param name="node">The other node.</param>
    /// <param name="signal">The signal.</param>
    /// <param name="reason">
    /// <see cref="ExitReason.NoConnection"/>, or <see cref="ExitReason.NoProcess"/> when the node has restarted.
    /// </param>
    public void OnUndelivered(string node, ProcessSignal signal, ExitReason reason)
    {
        switch (signal.Kind)
        {
            case SignalKind.Link:
                runtime.Find(signal.From)?.LinkTable.OnLinkExit(signal.To, reason);
                break;
            case SignalKind.Unlink:
                runtime.Find(signal.From)?.LinkTable.OnUnlinkAck(signal.To, signal.Reference);
                break;
            case SignalKind.Monitor:
                OnDown(signal.From, signal.Reference, reason);
                break;
            default:
                // Exits, downs and removals are for a process that cannot be reached. Its own node reports the loss to
                // it.
                return;
        }

        // No connection was lost, so no other code removes the process from the node's list.
        ProcessCell? sender = runtime.Find(signal.From);
        if (sender is not null)
            ForgetNodeUnlessTied(sender, node);
    }

    /// <summary>
    /// Handles the loss of a connection to a node, or the end of an incarnation of a node. Links and monitors between
    /// the nodes report the loss on both sides.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="incarnation">The incarnation of the node.</param>
    public void OnNodeLost(string node, long incarnation)
    {
        ExitWaiter[] waiting;
        lock (gate)
            waiting = [.. waiters.Values.Where(w => w.Node == node && IsLost(w.TakeBack!.To))];

        foreach (ProcessCell cell in RemoteLinks.Of(node))
            BreakTies(cell, node, incarnation);

        // As when a process ends: code that has waited for it must find that links and monitors were notified.
        foreach (ExitWaiter waiter in waiting)
        {
            TakeWaiter(waiter.Key.Reference);
            waiter.TrySetResult(ExitReason.NoConnection);
        }

        bool IsLost(Pid pid) => pid.Node.Length == 0 || pid.Incarnation == incarnation;
    }

    /// <summary>Ends the links and monitors between a process and a node that is lost.</summary>
    private void BreakTies(ProcessCell cell, string node, long incarnation)
    {
        Pid[] linked;
        List<long> monitored;
        IncomingMonitorKey[] watchers;
        lock (cell)
        {
            if (cell.Phase == ProcessPhase.Dead)
                return;
            linked = cell.LinkTableIfAny?.OnNodeLost(node, incarnation) ?? [];
            monitored = cell.MonitorsIfAny?.OutgoingTo(node, incarnation) ?? [];
            watchers = cell.MonitorsIfAny?.RemoveIncomingFrom(node, incarnation) ?? [];
        }

        foreach (IncomingMonitorKey key in watchers)
            ForgetMonitor(key);
        foreach (Pid other in linked)
            cell.LinkTable.OnLinkExit(other, ExitReason.NoConnection);
        foreach (long reference in monitored)
            cell.Monitors.OnDown(reference, ExitReason.NoConnection);
        ForgetNodeUnlessTied(cell, node);
    }

    /// <summary>
    /// Removes the process from the list of a node with which it has no links or monitors any more. Nodes come and go
    /// while a process lives.
    /// </summary>
    private void ForgetNodeUnlessTied(ProcessCell cell, string node)
    {
        lock (cell)
        {
            bool isTied = cell.LinkTableIfAny?.Involves(node) == true || cell.MonitorsIfAny?.Involves(node) == true;
            if (!isTied)
                RemoteLinks.Remove(node, cell);
        }
    }

    /// <summary>Waits until a process has ended. See <see cref="IProcesses.WaitForExitAsync"/>.</summary>
    public ValueTask<ExitReason> WaitForExitAsync(ProcessRef process, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<ExitReason>(cancellationToken);
        long reference = runtime.NextReference();
        ExitWaiter waiter = new(runtime, reference);
        string? node = runtime.RemoteNodeOf(process);
        ValueTask<ExitReason> ended;
        if (node is null)
        {
            waiter.Cell = runtime.FindLocal(process);
            ended = waiter.Begin(cancellationToken);
            if (waiter.Cell is null || !waiter.Cell.Monitors.TryAddIncoming(waiter.Key, waiter.Monitor))
                waiter.TrySetResult(ExitReason.NoProcess);
            else if (waiter.IsAbandoned)
                waiter.Cell.Monitors.RemoveIncoming(waiter.Key);
            return ended;
        }

        waiter.Node = node;
        waiter.TakeBack = new ProcessSignal(
            SignalKind.Demonitor,
            runtime.NodePid,
            process.Pid ?? default,
            reference,
            null,
            process.Name
        );
        lock (gate)
            waiters.Add(reference, waiter);
        ended = waiter.Begin(cancellationToken);
        SendRemote(node, waiter.TakeBack with { Kind = SignalKind.Monitor });
        return ended;
    }

    /// <summary>The number of entries in each table, for checks.</summary>
    public (string What, int Count)[] TableSizes
    {
        get
        {
            lock (gate)
            {
                return
                [
                    ("waits for exits", waiters.Count),
                    ("monitors of other nodes", remotelyMonitored.Count),
                    ("ties to other nodes", RemoteLinks.Count),
                ];
            }
        }
    }

    public ExitWaiter? TakeWaiter(long reference)
    {
        lock (gate)
        {
            waiters.Remove(reference, out ExitWaiter? waiter);
            return waiter;
        }
    }

    private void OnMonitor(ProcessSignal signal, ProcessCell? cell)
    {
        IncomingMonitorKey key = new(signal.From, signal.Reference);
        if (cell is not null)
        {
            lock (gate)
                remotelyMonitored[key] = cell;
            if (cell.Monitors.TryAddIncoming(key, new IncomingMonitor.Remote(runtime, signal.From)))
                return;
            ForgetMonitor(key);
        }

        SendRemote(
            signal.From.Node,
            new ProcessSignal(SignalKind.Down, signal.To, signal.From, signal.Reference, ExitReason.NoProcess)
        );
    }

    private void OnDemonitor(IncomingMonitorKey key)
    {
        ProcessCell? cell;
        lock (gate)
            remotelyMonitored.Remove(key, out cell);
        cell?.Monitors.RemoveIncoming(key);
    }

    /// <summary>Removes a monitor of another node that has been notified.</summary>
    public void ForgetMonitor(IncomingMonitorKey key)
    {
        lock (gate)
            remotelyMonitored.Remove(key);
    }

    private void OnDown(Pid watcher, long reference, ExitReason reason)
    {
        if (watcher.Number == 0)
            TakeWaiter(reference)?.TrySetResult(reason);
        else
            runtime.Find(watcher)?.Monitors.OnDown(reference, reason);
    }
}
