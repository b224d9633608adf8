using System.Runtime.CompilerServices;
using Paxtor.Locks;
using Paxtor.State;

namespace Paxtor.Processes;

/// <summary>
/// Runs the turns of one process, and decides its <see cref="ProcessPhase"/>. It is also the process's work item and
/// its <see cref="ProcessContext"/>. Messages wait in the <see cref="ProcessMailbox"/>; all other parts are in
/// <see cref="ProcessExtras"/>.
/// </summary>
/// <remarks>
/// The lock of this object guards the phase and the extras, so that no link, monitor or timer slips in after the exit
/// has dealt with them. It is not held while code of the application runs. Only <see cref="LinkTable"/> holds the locks
/// of two cells at once.
/// </remarks>
internal sealed class ProcessCell : ProcessContext, IThreadPoolWorkItem, IMailbox
{
    /// <summary>The most messages in one turn. Then the thread runs other processes.</summary>
    private const int MessagesPerTurn = 64;

    private readonly ProcessRuntime runtime;
    private readonly ProcessKind kind;

    private ProcessMailbox mailbox;

    /// <summary>The message whose handler is pending. For a process that has not begun, its start.</summary>
    private ProcessMessage? current;

    /// <summary>The message whose handler runs or is pending, and how many messages have come before it.</summary>
    private ProcessMessage? running;
    private int begun;

    private object? target;
    private ProcessExtras? extras;

    /// <summary>
    /// The tenure of the process's name in the cluster, if it was started by one. Set before the process begins. Not in
    /// the extras, because many processes have a name and need no other rare state.
    /// </summary>
    private IProcessTenure? clusterName;

    /// <summary>
    /// Queues the process when the task of a handler completes. Made when a handler first does not complete at once.
    /// </summary>
    private Action? resume;

    private long bytes;
    private bool trapsExits;

    private volatile ProcessPhase phase;

    /// <summary>
    /// Whether a handler of the mailbox runs or is awaited. It is set before the phase is checked, so no handler begins
    /// once the process is exiting and this is false.
    /// </summary>
    private volatile bool runsHandler;

    /// <summary>Makes a process that is in the table and not queued yet. Its first turn resumes the start.</summary>
    public ProcessCell(ProcessRuntime runtime, ProcessKind kind, ProcessMessage start)
    {
        this.runtime = runtime;
        this.kind = kind;
        current = start;
        mailbox = new ProcessMailbox(acceptsMessages: !kind.IsBody);
        if (kind.Interleaves)
            Extras.Interleaver = new Interleaver(this);
        runtime.Table.Add(this);
    }

    /// <summary>The number of the process. Set by the table.</summary>
    public long Number { get; set; }

    /// <summary>The pid of the process.</summary>
    public Pid Pid => runtime.PidOf(Number);

    public ProcessRuntime Runtime => runtime;

    public ProcessKind Kind => kind;

    /// <summary>The object that handles the messages.</summary>
    public object? Target => target;

    public ProcessPhase Phase => phase;

    /// <summary>The message whose handler is pending, the start, or a sentinel for the end. Thread-safe.</summary>
    public ProcessMessage? Current => Volatile.Read(ref current);

    /// <summary>For reports: the message whose handler has not ended, and its number, as messages are reused.</summary>
    public (ProcessMessage? Message, int Number) Running => (Volatile.Read(ref running), Volatile.Read(ref begun));

    public CallOrigin Origin =>
        field ?? Interlocked.CompareExchange(ref field, new() { ServiceKey = runtime.ServiceKey }, null) ?? field;

    public Interleaver? Interleaver => kind.Interleaves ? extras!.Interleaver : null;

    /// <summary>The approximate number of messages in the mailbox. Thread-safe.</summary>
    public int Waiting => mailbox.Count;

    public ref long Bytes => ref bytes;

    // The parts that are created on first use. Thread-safe, except where noted.

    public LinkTable LinkTable => extras?.Links ?? Locked(static c => c.Extras.Links ??= new(c));

    public MonitorTable Monitors => extras?.Monitors ?? Locked(static c => c.Extras.Monitors ??= new(c));

    public LinkTable? LinkTableIfAny => extras?.Links;

    public MonitorTable? MonitorsIfAny => extras?.Monitors;

    public StreamHost Streams => extras?.Streams ?? Locked(static c => c.Extras.Streams ??= new(c));

    public ProcessResources Resources => extras?.Resources ?? Locked(static c => c.Extras.Resources ??= new(c));

    /// <summary>Under the lock, or once the process is exiting: it exists by then.</summary>
    public ProcessEnding Ending => Extras.Ending ??= new ProcessEnding(this, Extras);

    /// <summary>Under the lock.</summary>
    private ProcessExtras Extras => extras ??= new ProcessExtras();

    private T Locked<T>(Func<ProcessCell, T> create)
    {
        lock (this)
            return create(this);
    }

    // Messages and turns.

    /// <summary>Puts a message into the mailbox; see <see cref="MailboxBudget.TryAdd"/>. Thread-safe.</summary>
    public PostResult Post(ProcessMessage message, bool isSent = false)
    {
        PostResult? interleaved = Interleaver?.TryPost(message);
        if (interleaved is not null)
            return interleaved.Value;
        ProcessMessage? seen = mailbox.Newest;
        // A message to an idle or closed mailbox does not wait, so it is not measured.
        int depth = seen?.Depth ?? -1;
        if (depth >= 0)
        {
            bool isReserved = runtime.Budget.TryAdd(this, message, depth, isSent);
            if (!isReserved)
                return PostResult.Full;
        }

        PostResult result = Push(message, seen);
        if (result == PostResult.Accepted)
            return result;
        runtime.Budget.Remove(this, message);
        // The exit may have begun meanwhile.
        return Interleaver?.TryPost(message) ?? result;
    }

    private PostResult Push(ProcessMessage message, ProcessMessage? seen)
    {
        PostResult result = mailbox.Push(message, seen, kind.MaxMailbox, out bool wasIdle);
        if (wasIdle)
            QueueTurn();
        else if (result == PostResult.Full)
            runtime.Metrics.Refused();
        return result;
    }

    /// <summary>
    /// Continues with <see cref="ProcessMessage.Resume"/> when the task of a handler has completed.
    /// <see cref="ProcessMessage.Run"/> must call this last.
    /// </summary>
    /// <returns>Always false, so that the caller can return it.</returns>
    public bool Park(ProcessMessage message, ValueTaskAwaiter task)
    {
        // After this call, the next turn may begin on another thread.
        task.UnsafeOnCompleted(ResumerOf(message));
        return false;
    }

    /// <inheritdoc cref="Park(ProcessMessage, ValueTaskAwaiter)"/>
    public bool Park<T>(ProcessMessage message, ValueTaskAwaiter<T> task)
    {
        task.UnsafeOnCompleted(ResumerOf(message));
        return false;
    }

    private Action ResumerOf(ProcessMessage message)
    {
        InterleavedCall? call = Interleaver?.Running;
        if (call is not null)
            return call.Queue;
        current = message;
        return resume ??= OnHandlerCompleted;
    }

    /// <summary>Called before the application's code begins, and before the phase is checked. In the turn.</summary>
    public void BeginHandler() => runsHandler = true;

    /// <summary>Called before slow work for a handler that has returned, as for its exception. In the turn.</summary>
    public void EndHandler()
    {
        InterleavedCall? call = Interleaver?.Running;
        if (call is not null)
            call.RunsHandler = false;
        else
            runsHandler = false;
    }

    /// <summary>Makes the process skip a call from another node. Thread-safe.</summary>
    public void Refuse(in ReplyAddress call, string cycle)
    {
        lock (this)
        {
            Extras.Refused ??= [];
            Extras.Refused[call] = cycle;
        }
    }

    /// <summary>Returns the cycle for which a call is skipped, or null.</summary>
    public string? TakeRefusal(in ReplyAddress call)
    {
        string? cycle = null;
        extras?.Refused?.TryRemove(call, out cycle);
        return cycle;
    }

    /// <summary>Starts the process. Call it once.</summary>
    public void Launch() => QueueTurn();

    /// <summary>Runs one turn. Called by the scheduler.</summary>
    public void Execute()
    {
        SerialContext? serial = Interleaver?.Context;
        if (serial is not null && SynchronizationContext.Current != serial)
        {
            serial.Queue(this);
            return;
        }

        try
        {
            RunTurn(new AmbientState());
        }
#pragma warning disable CA1031 // Not the application's, which were caught before: the node reports it and ends.
        catch (Exception e)
#pragma warning restore CA1031
        {
            runtime.Broken(e);
        }
    }

    public void MarkUsed(ProcessMessage by)
    {
        if (by is not ProcessTimer { KeepsAlive: false })
            clusterName?.MarkUsed();
    }

    private void QueueTurn() => runtime.Scheduler.Queue(this);

    private void OnHandlerCompleted()
    {
        runsHandler = false;
        Interleaver? interleaver = Interleaver;
        if (interleaver is not null)
            interleaver.Context.Queue(this);
        else
            QueueTurn();
    }

    private void RunTurn(in AmbientState ambient)
    {
        ProcessMessage? message = current;
        if (message is not null)
        {
            (current, running) = (null, message);
            MarkUsed(message);
            bool isDone = Interleaver?.Resume(message) ?? message.Resume(this);
            ambient.Restore();
            if (!isDone)
                return;
            (runsHandler, running) = (false, null);
        }

        int handled = 0;
        bool goesOn = RunMessages(ambient, ref handled);
        ambient.Restore();
        if (handled > 0)
            runtime.Metrics.Turn(handled);
        if (goesOn)
            QueueTurn();
    }

    /// <param name="ambient">What each message starts with.</param>
    /// <param name="handled">The number of messages that were handled.</param>
    /// <returns>
    /// True when the turn only ended because it was too long. Otherwise the process may already be in another turn.
    /// </returns>
    private bool RunMessages(in AmbientState ambient, ref int handled)
    {
        while (handled < MessagesPerTurn)
        {
            ProcessMessage? message = mailbox.Next();
            // The process is idle now, so the next turn may already run.
            if (message is null)
                return false;

            // The session may have expired while the machine was suspended. Then the process has lost its name and must
            // not run this message.
            if (clusterName is not null && !clusterName.IsHeld)
                RequestExit(IProcessTenure.LostReason);
            runsHandler = true;
            if (phase >= ProcessPhase.Exiting)
            {
                runsHandler = false;
                mailbox.Keep(message);
                ambient.Restore();
                RunLastTurn();
                return false;
            }

            mailbox.Remove(message);
            if (message.CountedBytes != 0)
                runtime.Budget.Remove(this, message);
            handled++;
            (running, begun) = (message, begun + 1);
            MarkUsed(message);
            Origin.Enter();
            bool isDone = Interleaver?.Run(message) ?? message.Run(this);
            ambient.RestorePlace();
            if (!isDone)
                return false;
            (runsHandler, running) = (false, null);
        }

        return true;
    }

    // The phases.

    public void SetTarget(object made) => target = made;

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

    /// <summary>
    /// Ends a process whose start has failed. The starter gets its exception when the process has ended.
    /// </summary>
    public void FailStart(ClassStart start, ExitReason reason, Exception? error)
    {
        lock (this)
            Ending.SetFailedStart(start);
        RequestExit(reason, error);
    }

    /// <summary>Whether the process ends because its start has failed. In the last turn.</summary>
    public bool HasFailedStart => extras?.Ending?.HasFailedStart == true;

    /// <summary>The exit reason. Null while the process runs. Thread-safe.</summary>
    public ExitReason? ExitReason => phase >= ProcessPhase.Exiting ? Ending.Reason : null;

    /// <summary>Whether it asked to exit before anything cancelled <see cref="MessageToken"/>. Thread-safe.</summary>
    public bool HasChosenExit => extras?.Ending?.WasChosen == true;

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

    /// <summary>Ends the process with the error of a handler without a reply.</summary>
    public void Fault(Exception error) =>
        RequestExit(Paxtor.ExitReason.Error(runtime.FaultOf(error, DescribesStacks)), error);

    private bool RequestExit(ExitReason reason, Exception? error, bool inTurn)
    {
        bool wasIdle;
        lock (this)
        {
            bool isAbrupt = reason.Kind == ExitKind.Killed || ReferenceEquals(reason, IProcessTenure.LostReason);
            if (isAbrupt && target is IProcessStop)
                runtime.BeginCancel(Ending.Cleanup);
            if (phase >= ProcessPhase.Exiting)
            {
                // The handler may have got time to finish. This reason gives it none.
                if (!MayFinishHandler(reason))
                    CancelHandler();
                return false;
            }

            Ending.Begin(reason, error, mayRunMethods: phase == ProcessPhase.Running);
            phase = ProcessPhase.Exiting;
            ProcessMessage? newest = mailbox.Close();
            wasIdle = newest is null;
            Ending.OnMailboxClosed(newest);
            if (!MayFinishHandler(reason))
                CancelHandler();
            if (!runtime.LetsFinish(reason))
                Extras.Tokens.CancelMessageToken();
            if (!inTurn)
                Extras.Tokens.CancelStopping(runtime);
        }

        if (wasIdle)
            QueueTurn();
        return true;
    }

    /// <summary>Whether it exits, but methods still run that may await a call back. Thread-safe.</summary>
    public bool IsFinishing =>
        extras?.Ending?.IsFinishing == true && !runtime.IsAborted && clusterName?.IsHeld != false;

    /// <summary>Whether the process waits for messages. Thread-safe.</summary>
    public bool IsIdle => phase == ProcessPhase.Running && mailbox.Newest is null;

    /// <summary>See <see cref="ProcessExtras.IsTied"/>. On the loop.</summary>
    public bool IsTied
    {
        get
        {
            lock (this)
                return extras?.IsTied == true;
        }
    }

    /// <summary>The timers, unless a resource keeps the process alive anyway. Under the lock, on the loop.</summary>
    public IEnumerable<ProcessTimer> TimersUnlessTied =>
        extras?.Resources is null || extras.HasResources ? [] : extras.Resources.Timers;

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
            if (phase != ProcessPhase.Running)
                return false;
            bool isTied = extras is not null && (despiteMonitors ? extras.HasOwnTies : extras.IsTied);
            if (isTied)
                return false;
            Ending.Begin(reason, cause: null, mayRunMethods: false);
            if (!mailbox.TryCloseIdle())
                return false;
            phase = ProcessPhase.Exiting;
            Extras.Tokens.CancelStopping(runtime);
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
                return phase == ProcessPhase.Exiting && Ending.MayRunEndCode;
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

    private void RunLastTurn()
    {
        if (Ending.TryCompleteAtOnce())
            return;
        current = running = MailboxSentinel.Closed;
        begun++;
        Task completion = Ending.CompleteAsync();
        if (kind.HasEnd)
            Awaiters.Lead(completion, this);
    }

    /// <summary>Enters the last phase. Under the lock, in the last turn.</summary>
    public void SetDead()
    {
        phase = ProcessPhase.Dead;
        target = null;
        current = running = null;
    }

    /// <summary>Takes the messages that were not run, the oldest first. In the last turn.</summary>
    public ProcessMessage? TakeUnserved()
    {
        lock (this)
        {
            ProcessMessage? all = mailbox.TakeAll(Ending.Unserved);
            Ending.ClearUnserved();
            return all;
        }
    }

    /// <summary>Puts messages before all posted ones. Before the process begins, or in its last turn.</summary>
    public void Inherit(ProcessMessage? oldest, int count) => mailbox.AppendToBatch(oldest, count);

    /// <summary>Reports the waiting messages of an exiting process as lost. Thread-safe.</summary>
    public void ReportUnserved() => UnservedMessages.Report(this, mailbox.Batch, Ending.Unserved);

    // Cancellation tokens.

    /// <summary>Cancelled when the process must end.</summary>
    public override CancellationToken Stopping
    {
        get
        {
            lock (this)
                return Extras.Tokens.OpenStopping(runtime, isExiting: phase >= ProcessPhase.Exiting);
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
                CancellationToken token = Extras.Tokens.OpenMessageToken(runtime);
                if (phase >= ProcessPhase.Exiting && !runtime.LetsFinish(Ending.Reason))
                    Extras.Tokens.CancelMessageToken();
                return token;
            }
        }
    }

    /// <summary>Begins the handling of a message that takes a token. In the turn.</summary>
    public HandlerToken BeginToken(out long use)
    {
        HandlerToken token;
        lock (this)
        {
            InterleavedCall? call = Interleaver?.Running;
            token = call is null ? Extras.Tokens.OpenCallToken(runtime) : new HandlerToken(runtime);
            call?.Token = token;
        }

        use = token.Begin();
        // Code that makes the process exit sets the phase first and then looks for the token.
        if (phase < ProcessPhase.Exiting || MayFinishHandler(Ending.Reason))
            return token;
        bool interleavesWithNormalExit = Interleaver?.Running is not null && Ending.Reason.Kind == ExitKind.Normal;
        if (!interleavesWithNormalExit)
            token.Cancel(use);
        return token;
    }

    /// <summary>Called when a handler that got a token has returned. In the turn.</summary>
    public void EndToken(HandlerToken token, long use)
    {
        bool isReusable = token.End(use);
        if (isReusable || !extras!.Tokens.IsCallToken(token))
            return;
        lock (this)
            extras.Tokens.DiscardCallToken();
    }

    /// <summary>Cancels the token of the handler of an exiting process. Thread-safe.</summary>
    public void CancelHandler()
    {
        lock (this)
        {
            if (phase < ProcessPhase.Exiting)
                return;
            foreach (HandlerToken token in Extras.Tokens.OfHandlers(Interleaver))
                token.Cancel(token.Use);
        }
    }

    /// <summary>Whether the exit is not aimed at the running handlers, so that they have time to reply.</summary>
    public bool MayFinishHandler(ExitReason reason) =>
        runtime.LetsFinish(reason)
        || (kind.FullyInterleaved && reason.Kind == ExitKind.Normal)
        || ReferenceEquals(reason, IProcessTenure.MovesReason);

    /// <summary>Runs the queued callbacks of the cancelled tokens on this thread instead. Thread-safe.</summary>
    public void RunCancelCallbacks()
    {
        HandlerToken[] handlers;
        lock (this)
            handlers = Extras.Tokens.OfHandlers(Interleaver);
        foreach (HandlerToken handler in handlers.Where(static h => h.Token.IsCancellationRequested))
            handler.Execute();
        if (extras!.Tokens.IsStoppingCancelled)
            extras.Tokens.CancelStoppingNow(runtime);
    }

    // Signals.

    /// <summary>A copy of the links.</summary>
    public Dictionary<Pid, LinkState> Links => extras?.Links?.Snapshot() ?? [];

    /// <summary>The processes to which this one is linked.</summary>
    public Pid[] Linked => [.. Links.Where(static l => l.Value.IsActive).Select(static l => l.Key)];

    public override void Link(Pid pid) => LinkTable.Link(pid);

    public override void Unlink(Pid pid) => LinkTable.Unlink(pid);

    public override MonitorRef Monitor(ProcessRef process) => Monitors.Monitor(process);

    public override void Demonitor(MonitorRef monitor) => MonitorsIfAny?.Demonitor(monitor);

    /// <summary>Handles a request to exit.</summary>
    public void OnExitRequest(Pid from, ExitReason reason)
    {
        if (reason.Kind != ExitKind.Killed)
        {
            lock (this)
            {
                if (phase >= ProcessPhase.Exiting)
                    return;
                if (TrapExits)
                {
                    Post(new ExitMessage(from, reason, null));
                    return;
                }
            }
        }

        if (from == Pid)
            Exit(reason);
        else if (reason.Kind != ExitKind.Normal)
            RequestExit(reason);
    }

    // The other members of ProcessContext, and what belongs to the process.

    public override Pid Self => Pid;

    public override Pid? Parent => extras?.Links?.Parent;

    public override TimeProvider Time => runtime.Scheduler.Time;

    public override ILocks Locks => Resources.Locks;

    public override IProcesses Processes => Resources.Processes;

    public override bool TrapExits
    {
        get => trapsExits;
        set
        {
            if (value && !kind.HandlesExits)
            {
                throw new InvalidOperationException(
                    kind.IsBody
                        ? $"{kind.Name} runs a single task and handles no messages, so it cannot trap exits."
                        : $"{kind.Name} cannot trap exits: it does not implement {nameof(IExitHandler)}."
                );
            }

            lock (this)
                trapsExits = value;
        }
    }

    public override void Exit(ExitReason? reason = null)
    {
        lock (this)
        {
            if (!Extras.Tokens.IsMessageTokenCancelled)
                Ending.MarkChosen();
        }

        RequestExit(reason ?? Paxtor.ExitReason.Normal);
    }

    public override ValueTask RemindAsync(string name, Schedule schedule)
    {
        MessageLimits.CheckReminderName(name);
        ArgumentNullException.ThrowIfNull(schedule);
        return ReminderState().RemindAsync(name, schedule);
    }

    public override ValueTask ForgetAsync(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return ReminderState().ForgetAsync(name);
    }

    public override IReadOnlyList<ReminderInfo> GetReminders() => ReminderState().GetReminders();

    private ActivationState ReminderState()
    {
        if (clusterName is null)
            throw new InvalidOperationException(
                $"{Pid} is not a virtual actor, so it cannot have reminders: call it through INames.Get."
            );
        // While the constructor runs, there is no object to check yet.
        ActivationState? state = target is null or IReminderHandler ? clusterName.State : null;
        return state
            ?? throw new InvalidOperationException(
                $"{kind.Name} cannot receive reminders: implement IReminderHandler."
            );
    }

    public override IDisposable StartTimer(Func<ValueTask> callback, TimeSpan delay, TimeSpan? period = null) =>
        StartTimer(callback, delay, period, keepAlive: true);

    public override IDisposable StartTimer(
        Func<ValueTask> callback,
        TimeSpan delay,
        TimeSpan? period,
        bool keepAlive
    ) => ProcessTimer.Start(this, callback, delay, period, keepAlive);

    /// <summary>Sets the process that starts this one with a link. Call it before the process begins.</summary>
    public void SetParent(Pid? parent)
    {
        if (parent is not null)
            LinkTable.Parent = parent;
    }

    /// <summary>The tenure of the process's name in the cluster. Null when it has none.</summary>
    public IProcessTenure? ClusterName => clusterName;

    /// <summary>Sets the tenure of the process's name in the cluster. Call it before the process begins.</summary>
    public void TakeClusterName(IProcessTenure name)
    {
        lock (this)
            clusterName = name;
    }

    /// <summary>
    /// Whether the process is in the <see cref="RemoteLinkIndex"/>: it has had a link or monitor with another node.
    /// </summary>
    public bool HasRemoteLinks { get; set; }

    /// <summary>
    /// The owner of the process's locks. Thread-safe, because the process may have left code running that still uses
    /// it.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The process has ended, or its end has released its locks.</exception>
    public LockOwnerState OpenOwner()
    {
        lock (this)
        {
            ObjectDisposedException.ThrowIf(extras?.Ending?.AreLocksClosed == true, typeof(ProcessContext));
            return Resources.OpenLockOwner();
        }
    }
}
