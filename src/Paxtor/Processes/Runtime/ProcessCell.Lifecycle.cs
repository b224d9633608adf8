using Paxtor.Locks;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <content>The lifecycle of a process: exit, cancellation, and the release of its locks and names.</content>
internal sealed partial class ProcessCell
{
    /// <summary>The rare state, made when it is first needed. Under the lock.</summary>
    public ProcessExtras Extras => extras ??= new ProcessExtras();

    /// <summary>The exit reason. Null while the process runs. Thread-safe.</summary>
    public ExitReason? ExitReason => phase >= ProcessPhase.Exiting ? extras!.Reason : null;

    /// <summary>
    /// Ends the process, whether it traps exits or not. It accepts no more messages. After the running handler has
    /// returned, its locks and its name are released. Thread-safe.
    /// </summary>
    /// <returns>Whether this call ended the process. The first reason stays.</returns>
    public bool RequestExit(ExitReason reason, Exception? error = null) => RequestExit(reason, error, inTurn: false);

    /// <summary>
    /// Ends the process from within its turn, when its whole work is done. No handler is left that its token would have
    /// to interrupt, so the token is cancelled only at the end.
    /// </summary>
    public void Finish(ExitReason reason, Exception? error = null) => RequestExit(reason, error, inTurn: true);

    private bool RequestExit(ExitReason reason, Exception? error, bool inTurn)
    {
        ProcessMessage? rest;
        lock (this)
        {
            bool isAbrupt = reason.Kind == ExitKind.Killed || ReferenceEquals(reason, IProcessTenure.LostReason);
            if (isAbrupt && target is IProcessStop)
                BeginCancel(Extras.Cleanup);
            if (phase >= ProcessPhase.Exiting)
            {
                // The handler may have got time to finish. This reason gives it none.
                if (!MayFinishHandler(reason))
                    CancelHandler();
                return false;
            }

            Extras.Reason = reason;
            extras!.Error = error;
            extras.IsFinishing = phase == ProcessPhase.Running;
            // The order matters: code that sees the closed mailbox or the new phase must also see the reason.
            phase = ProcessPhase.Exiting;
            rest = Interlocked.Exchange(ref head, MailboxSentinel.Closed);
            extras.IsFinishing &= rest is not null || Interleaver is { IsEmpty: false };
            extras.Unserved = rest is MailboxSentinel ? null : rest;
            if (!MayFinishHandler(reason))
                CancelHandler();
            if (!runtime.LetsFinish(reason))
                extras.Messages?.Cancel(extras.Messages.Use);
            if (!inTurn && extras.Stopping is { } stopping)
                BeginCancel(stopping);
        }

        if (rest is null)
            QueueTurn();
        return true;
    }

    /// <summary>Whether it exits, but methods still run that may await a call back. Thread-safe.</summary>
    public bool IsFinishing =>
        extras is { IsFinishing: true } && !runtime.IsAborted && clusterName is not { IsHeld: false };

    /// <summary>Whether the process waits for messages. Thread-safe.</summary>
    public bool IsIdle => phase == ProcessPhase.Running && Volatile.Read(ref head) is null;

    /// <summary>See <see cref="ProcessExtras.IsTied"/>. On the loop.</summary>
    public bool IsTied
    {
        get
        {
            lock (this)
                return extras is { IsTied: true };
        }
    }

    /// <summary>
    /// Ends the process if it is idle and nothing ties it to this node. It loses no message: one that arrives at the
    /// same moment keeps it running, and later ones find that it has ended. On the loop.
    /// </summary>
    /// <param name="reason">The exit reason.</param>
    /// <param name="despiteMonitors">Whether monitors on the process are no tie.</param>
    /// <returns>Whether it ends.</returns>
    public bool TryExitIdle(ExitReason reason, bool despiteMonitors = false)
    {
        if (!IsIdle)
            return false;
        lock (this)
        {
            if (phase != ProcessPhase.Running || (despiteMonitors ? extras?.HasOwnTies : extras?.IsTied) == true)
                return false;
            Extras.Reason = reason;
            if (Interlocked.CompareExchange(ref head, MailboxSentinel.Closed, null) is not null)
                return false;
            phase = ProcessPhase.Exiting;
            if (extras!.Stopping is { } stopping)
                BeginCancel(stopping);
        }

        QueueTurn();
        return true;
    }

    /// <summary>
    /// Whether a handler or stream of the application runs in the process, or its cleanup runs or is still to come. A
    /// turn that waits for a thread does not count, nor does Paxtor's own work. Once the process is exiting, false is
    /// final. Thread-safe.
    /// </summary>
    public bool MayRunCode
    {
        get
        {
            lock (this)
            {
                if (runsHandler || extras?.Streams?.IsEmpty == false || Interleaver?.RunsHandler == true)
                    return true;
                if (phase != ProcessPhase.Exiting || !HasEndCode || extras!.HasRunEndCode)
                    return false;
                return clusterName?.EndsWithoutCode != true || extras.RunsEndCode;
            }
        }
    }

    /// <summary>Whether a shutdown should wait for it. Thread-safe.</summary>
    public bool DoesApplicationWork => kind.Declaration?.IsBuiltIn != true && MayRunCode;

    /// <summary>
    /// Whether its exceptions are described with stack traces. Each takes milliseconds, and after a loss the node's
    /// other actors need that time to stop.
    /// </summary>
    public bool DescribesStacks => clusterName?.IsHeld != false;

    /// <summary>Ends the process with the error of a handler without a reply.</summary>
    public void Fault(Exception error) =>
        RequestExit(Paxtor.ExitReason.Error(runtime.FaultOf(error, DescribesStacks)), error);

    /// <summary>Cancelled when the process must end.</summary>
    public override CancellationToken Stopping
    {
        get
        {
            lock (this)
            {
                if (Extras.Stopping is null)
                {
                    extras!.Stopping = new TwoStepCancellation();
                    if (phase >= ProcessPhase.Exiting)
                        BeginCancel(extras.Stopping);
                }

                return extras!.Stopping!.Token;
            }
        }
    }

    /// <summary>
    /// The token of handlers for which no caller waits. Since no timeout limits them, it is cancelled at any exit,
    /// except while the node's shutdown lets them finish.
    /// </summary>
    public CancellationToken MessageToken
    {
        get
        {
            lock (this)
            {
                HandlerToken token = Extras.OpenMessageToken(runtime);
                if (phase >= ProcessPhase.Exiting && !runtime.LetsFinish(extras!.Reason!))
                    token.Cancel(token.Use);
                return token.Token;
            }
        }
    }

    /// <summary>Begins the handling of a message that takes a token. In the turn.</summary>
    public HandlerToken BeginToken(out long use)
    {
        HandlerToken token;
        lock (this)
            token = Interleaver?.Running is { } call ? call.Token = new(runtime) : Extras.Handler ??= new(runtime);
        use = token.Begin();
        // Code that makes the process exit sets the phase first and then looks for the token.
        if (
            phase >= ProcessPhase.Exiting
            && !MayFinishHandler(extras!.Reason!)
            && (Interleaver?.Running is null || extras.Reason!.Kind != ExitKind.Normal)
        )
            token.Cancel(use);
        return token;
    }

    /// <summary>Cancels the token of the handler of an exiting process. Thread-safe.</summary>
    public void CancelHandler()
    {
        lock (this)
        {
            if (phase < ProcessPhase.Exiting)
                return;
            foreach (HandlerToken token in extras!.Tokens)
                token.Cancel(token.Use);
        }
    }

    /// <summary>Whether the exit is not aimed at the running handlers, so that they have time to reply.</summary>
    public bool MayFinishHandler(ExitReason reason) =>
        runtime.LetsFinish(reason)
        || (kind.FullyInterleaved && reason.Kind == ExitKind.Normal)
        || ReferenceEquals(reason, IProcessTenure.MovesReason);

    /// <summary>Called when a handler that got a token has returned. In the turn.</summary>
    public void EndToken(HandlerToken token, long use)
    {
        if (token.End(use) || token != extras!.Handler)
            return;
        lock (this)
            extras!.Handler = null;
    }

    /// <summary>
    /// Ends a process whose start has failed. The starter gets its exception when the process has ended.
    /// </summary>
    public void FailStart(ClassStart start, ExitReason reason, Exception? error)
    {
        lock (this)
            Extras.FailedStart = start;
        RequestExit(reason, error);
    }

    /// <summary>Called when the start has succeeded.</summary>
    /// <returns>False when the process must already exit.</returns>
    public bool TrySetRunning()
    {
        lock (this)
        {
            if (phase != ProcessPhase.Starting)
                return false;
            phase = ProcessPhase.Running;
            return true;
        }
    }

    public void SetTarget(object made) => target = made;

    /// <summary>Runs the last turn.</summary>
    private void End()
    {
        bool hasNothing;
        lock (this)
        {
            hasNothing =
                !kind.HasEnd
                && extras is { Scope: null, Owner: null, Timers: null, Streams: null, Interleaver: null }
                && clusterName is null;
            extras!.AreLocksClosed = hasNothing;
            extras.IsFinishing &= kind.Interleaves;
        }

        if (!hasNothing)
        {
            current = MailboxSentinel.Closed;
            Task ending = EndAsync();
            if (kind.HasEnd)
                Awaiters.Lead(ending, this);
            return;
        }

        if (extras.Stopping is { } stopping)
            runtime.Cancel(stopping);
        extras.Messages?.CancelNow();
        FinishEnd();
    }

    // The awaits continue where they began: on the scheduler, which is the context of the simulator.
    private async Task EndAsync()
    {
        try
        {
            if (HasEndCode)
                Origin.Enter();
            if (extras!.Stopping is { } stopping)
                runtime.Cancel(stopping);
            if (extras.Interleaver is { } interleaver)
                await interleaver.DrainAsync().ConfigureAwait(true);
            extras.Messages?.CancelNow();
            if (extras.Streams is { } streams)
                await EndStreamsAsync(streams).ConfigureAwait(true);
            await RunOwnEndAsync().ConfigureAwait(true);
            await CloseLocksAsync().ConfigureAwait(true);
            FinishEnd();
        }
#pragma warning disable CA1031 // Not the application's, which were caught before: the node reports it and ends.
        catch (Exception e)
#pragma warning restore CA1031
        {
            runtime.Broken(e);
        }
    }

    /// <summary>Ends the streams. As with handlers, their code must return before locks are released.</summary>
    private ValueTask EndStreamsAsync(StreamHost host)
    {
        List<ContinuationMessage> left = [];
        batch = UnservedMessages.Take(batch, left);
        StreamProducer[] open;
        ValueTask ended;
        lock (this)
        {
            // The newest first, as before.
            extras!.Unserved = Reverse(UnservedMessages.Take(Reverse(extras.Unserved), left));
            ended = host.BeginEnd(left, out open);
        }

        // As a continuation, because the process's code must not run on two threads at once.
        foreach (StreamProducer stream in open)
            PostContinuation(new ContinuationMessage(host.Context, static s => ((StreamProducer)s!).End(), stream));
        return ended;
    }

    private async Task RunOwnEndAsync()
    {
        if (extras!.Timers is { } timers)
        {
            foreach (ProcessTimer timer in timers.ToArray())
                timer.Dispose();
        }

        if (!HasEndCode)
            return;
        if (TryBeginEndCode())
            await EndCode.RunAsync(this, extras.Reason!, extras.Scope).ConfigureAwait(true);
        else
            clusterName!.LogEndWithoutCode();
        extras.HasRunEndCode = true;
    }

    /// <summary>Whether the object or its services have code that runs when the process ends.</summary>
    private bool HasEndCode => kind.HasEnd || extras is { Scope: not null };

    /// <returns>False when there is no time left for the code.</returns>
    private bool TryBeginEndCode()
    {
        if (clusterName is not { } name)
            return true;
        if (name.EndsWithoutCode)
            return false;
        // The clock is read again after the flag is set. So when the time is over and the flag is not set, no code
        // runs.
        extras!.RunsEndCode = true;
        Interlocked.MemoryBarrier();
        extras.RunsEndCode = !name.EndsWithoutCode;
        return extras.RunsEndCode;
    }

    private async Task CloseLocksAsync()
    {
        LockOwnerState? owner;
        lock (this)
        {
            owner = extras!.Owner;
            // From now on, code that the process has left running gets no lock, because nothing would release it.
            extras.AreLocksClosed = true;
        }

        // Local names first: a lookup must not find a process that has released its locks.
        runtime.ReleaseNames(this);
        if (owner is not null && !runtime.IsAborted)
            await runtime.CloseOwnerAsync(owner).ConfigureAwait(true);
        // After the locks: the next process of this name must find them free.
        if (clusterName is { } name && !runtime.IsAborted)
            await name.ReleaseAsync().ConfigureAwait(true);
    }

    private void FinishEnd()
    {
        runtime.ReleaseNames(this);
        ProcessExtras had = extras!;
        ExitReason reason = had.Reason!;
        UnservedMessages.Reject(this, TakeUnserved());
        if (had.FailedStart?.Starter is { } starter)
            Unlink(starter, had);
        Dictionary<Pid, LinkState>? links;
        Dictionary<IncomingMonitorKey, IncomingMonitor>? incomingMonitors;
        Dictionary<long, OutgoingMonitor>? monitors;
        lock (this)
        {
            phase = ProcessPhase.Dead;
            links = had.Links;
            incomingMonitors = had.IncomingMonitors;
            monitors = had.OutgoingMonitors;
            had.Links = null;
            had.IncomingMonitors = null;
            had.OutgoingMonitors = null;
            had.PendingExits = null;
            target = null;
            current = null;
            had.Scope = null;
            had.Services = null;
            had.Timers = null;
            // Under the lock, or the NoProcess that answers a repeated link could overtake the reason.
            NotifyRemoteLinks(links, reason);
        }

        DropMonitors(monitors);
        NotifyLinks(links, reason);
        NotifyMonitors(incomingMonitors, reason);
        if (HasRemoteLinks)
            runtime.Signals.RemoteLinks.Remove(this);
        runtime.Ended(this, reason, had.Error);
        NotifyWaiters(incomingMonitors, reason);
        had.FailedStart?.Fail(reason, had.Error);
        had.FailedStart = null;
    }

    /// <summary>
    /// Removes the link to the process that started this one. That process gets an exception as the reply to its start,
    /// and no exit through the link.
    /// </summary>
    private void Unlink(Pid starter, ProcessExtras had)
    {
        if (runtime.Find(starter) is { } local)
            DropLink(local);
        lock (this)
            had.Links?.Remove(starter);
    }

    /// <summary>Takes the messages that were not run, the oldest first. In the last turn.</summary>
    public ProcessMessage? TakeUnserved()
    {
        lock (this)
        {
            ProcessMessage? all = UnservedMessages.Join(batch, Reverse(extras!.Unserved));
            (batch, batchLeft, extras.Unserved) = (null, 0, null);
            return all;
        }
    }

    /// <summary>Puts messages before all posted ones. Before the process begins, or in its last turn.</summary>
    public void Inherit(ProcessMessage? oldest, int count) =>
        (batch, batchLeft) = (UnservedMessages.Join(batch, oldest), batchLeft + count);

    /// <summary>Reports the waiting messages of an exiting process as lost. Thread-safe.</summary>
    public void ReportUnserved() => UnservedMessages.Report(this, batch, extras!.Unserved);

    /// <summary>Whether the process ends because its start has failed. In the last turn.</summary>
    public bool HasFailedStart => extras?.FailedStart is not null;

    /// <summary>Cancels a token at once, however busy the scheduler is. Only its callbacks wait for that.</summary>
    private void BeginCancel(TwoStepCancellation source)
    {
        source.Mark();
        runtime.Scheduler.Queue(runtime.Cancel, source);
    }
}
