using Paxtor.Locks;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// The exit of a process, from its reason to the last notification. The order is what others rely on: the application's
/// code returns, then locks and names are released, and only then links and monitors hear of the exit.
/// </summary>
/// <remarks>
/// Guarded by the cell's lock. The awaits continue where they began: on the scheduler, which is the context of the
/// simulator.
/// </remarks>
internal sealed class ProcessEnding(ProcessCell cell, ProcessExtras parts)
{
    /// <summary>The exception that ended the process, for the log.</summary>
    private Exception? error;

    /// <summary>The start that has failed and has no reply yet. Used only in the turn.</summary>
    private ClassStart? failedStart;

    private volatile bool wasChosen;
    private volatile bool isFinishing;

    /// <summary>Whether the cleanup of a virtual actor has begun in time.</summary>
    private volatile bool runsEndCode;

    /// <summary>Whether the cleanup is over, or was skipped.</summary>
    private volatile bool hasRunEndCode;

    /// <summary>The exit reason. It is valid, and final, once the process is exiting.</summary>
    public ExitReason Reason { get; private set; } = ExitReason.Normal;

    /// <summary>The messages that were posted but never reached a turn, the newest first.</summary>
    public ProcessMessage? Unserved { get; private set; }

    /// <summary>Whether the process can acquire no more locks, because nothing would release them.</summary>
    public bool AreLocksClosed { get; private set; }

    /// <inheritdoc cref="ProcessCell.HasChosenExit"/>
    public bool WasChosen => wasChosen;

    /// <inheritdoc cref="ProcessCell.IsFinishing"/>
    public bool IsFinishing => isFinishing;

    public bool HasFailedStart => failedStart is not null;

    /// <summary>The token of <see cref="IProcessStop"/>. Under the lock.</summary>
    public TwoStepCancellation Cleanup => field ??= new();

    /// <summary>Whether the application's cleanup runs, or is still to come. Under the lock.</summary>
    public bool MayRunEndCode
    {
        get
        {
            if (!HasEndCode || hasRunEndCode)
                return false;
            return cell.ClusterName?.EndsWithoutCode != true || runsEndCode;
        }
    }

    /// <summary>Whether the object or its services have code that runs when the process ends.</summary>
    private bool HasEndCode => cell.Kind.HasEnd || parts.Resources?.Scope is not null;

    private ProcessRuntime Runtime => cell.Runtime;

    // Until the last turn. The caller holds the lock.

    public void MarkChosen() => wasChosen = true;

    public void SetFailedStart(ClassStart start) => failedStart = start;

    /// <summary>Call it first: code that sees the closed mailbox or the new phase must also see the reason.</summary>
    public void Begin(ExitReason reason, Exception? cause, bool mayRunMethods)
    {
        Reason = reason;
        error = cause;
        isFinishing = mayRunMethods;
    }

    /// <summary>Takes over the result of <see cref="ProcessMailbox.Close"/>.</summary>
    public void OnMailboxClosed(ProcessMessage? newest)
    {
        bool isBusy = newest is not null || parts.Interleaver?.IsEmpty == false;
        if (!isBusy)
            OnMethodsReturned();
        Unserved = newest is MailboxSentinel ? null : newest;
    }

    public void OnMethodsReturned() => isFinishing = false;

    public void AddUnserved(ProcessMessage message)
    {
        message.Next = Unserved;
        Unserved = message;
    }

    public void ClearUnserved() => Unserved = null;

    // The last turn.

    /// <summary>Completes the exit of a process that has nothing to wait for.</summary>
    /// <returns>False if the exit needs <see cref="CompleteAsync"/>.</returns>
    public bool TryCompleteAtOnce()
    {
        lock (cell)
        {
            if (!cell.Kind.Interleaves)
                OnMethodsReturned();
            bool mustWait =
                cell.Kind.HasEnd
                || cell.ClusterName is not null
                || parts.Resources?.NeedsCleanup == true
                || parts.Streams is not null
                || parts.Interleaver is not null;
            if (mustWait)
                return false;
            AreLocksClosed = true;
        }

        parts.Tokens.CancelStoppingNow(Runtime);
        parts.Tokens.CancelMessageTokenNow();
        Announce();
        return true;
    }

    public async Task CompleteAsync()
    {
        try
        {
            if (HasEndCode)
                cell.Origin.Enter();
            parts.Tokens.CancelStoppingNow(Runtime);
            if (parts.Interleaver is not null)
                await parts.Interleaver.DrainAsync().ConfigureAwait(true);
            parts.Tokens.CancelMessageTokenNow();
            if (parts.Streams is not null)
                await EndStreamsAsync(parts.Streams).ConfigureAwait(true);
            parts.Resources?.DisposeTimers();
            await RunEndCodeAsync().ConfigureAwait(true);
            await ReleaseLocksAndNamesAsync().ConfigureAwait(true);
            Announce();
        }
#pragma warning disable CA1031 // Not the application's, which were caught before: the node reports it and ends.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Runtime.Broken(e);
        }
    }

    /// <summary>Ends the streams. As with handlers, their code must return before locks are released.</summary>
    private ValueTask EndStreamsAsync(StreamHost host)
    {
        StreamProducer[] open;
        ValueTask ended;
        lock (cell)
        {
            List<ContinuationMessage> continuations = [];
            ProcessMessage? others = UnservedMessages.Take(cell.TakeUnserved(), continuations);
            // No turn will handle these, so they no longer count as waiting.
            cell.Inherit(others, 0);
            ended = host.BeginEnd(continuations, out open);
        }

        // As a continuation, because the process's code must not run on two threads at once.
        foreach (StreamProducer stream in open)
            host.PostContinuation(
                new ContinuationMessage(host.Context, static s => ((StreamProducer)s!).End(), stream)
            );
        return ended;
    }

    private async Task RunEndCodeAsync()
    {
        if (!HasEndCode)
            return;
        if (TryBeginEndCode())
            await EndCode.RunAsync(cell, Reason, parts.Resources?.Scope).ConfigureAwait(true);
        else
            cell.ClusterName!.LogEndWithoutCode();
        hasRunEndCode = true;
    }

    /// <returns>False when there is no time left for the code.</returns>
    private bool TryBeginEndCode()
    {
        IProcessTenure? name = cell.ClusterName;
        if (name is null)
            return true;
        if (name.EndsWithoutCode)
            return false;
        // The clock is read again after the flag is set. So when the time is over and the flag is not set, no code
        // runs.
        runsEndCode = true;
        Interlocked.MemoryBarrier();
        runsEndCode = !name.EndsWithoutCode;
        return runsEndCode;
    }

    private async Task ReleaseLocksAndNamesAsync()
    {
        LockOwnerState? owner;
        lock (cell)
        {
            owner = parts.Resources?.LockOwner;
            AreLocksClosed = true;
        }

        // Local names first: a lookup must not find a process that has released its locks.
        parts.Resources?.ReleaseNames();
        if (owner is not null && !Runtime.IsAborted)
            await Runtime.CloseOwnerAsync(owner).ConfigureAwait(true);
        // After the locks: the next process of this name must find them free.
        if (cell.ClusterName is not null && !Runtime.IsAborted)
            await cell.ClusterName.ReleaseAsync().ConfigureAwait(true);
    }

    /// <summary>Marks the process as dead, and tells its callers, links, monitors and starter.</summary>
    private void Announce()
    {
        parts.Resources?.ReleaseNames();
        UnservedMessages.Reject(cell, cell.TakeUnserved());
        Pid? starter = failedStart?.Starter;
        if (starter is not null)
            cell.LinkTable.DropStarter(starter.Value);

        ClosedLinks? links;
        ClosedMonitors? monitors;
        lock (cell)
        {
            cell.SetDead();
            links = parts.Links?.Close();
            monitors = parts.Monitors?.Close();
            parts.Resources?.Clear();
            // Under the lock, or the NoProcess that answers a repeated link could overtake the reason.
            links?.NotifyOtherNodes(Reason);
        }

        monitors?.WithdrawOutgoing();
        links?.NotifyThisNode(Reason);
        monitors?.NotifyWatchers(Reason);
        if (cell.HasRemoteLinks)
            Runtime.Signals.RemoteLinks.Remove(cell);
        Runtime.Ended(cell, Reason, error);
        monitors?.NotifyWaiters(Reason);
        failedStart?.Fail(Reason, error);
        failedStart = null;
    }
}
