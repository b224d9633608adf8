using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Locks;
using Paxtor.State;

namespace Paxtor.Processes;

/// <summary>
/// Runs one process: its mailbox, its turns and its object. It is also the process's work item and its
/// <see cref="ProcessContext"/>. Rare state is in <see cref="ProcessExtras"/>.
/// </summary>
/// <remarks>
/// <para>The field <c>head</c> is both the mailbox and the run state. It is null when the process is idle. Otherwise it
/// is the newest message, and each message refers to the one before it, down to <see cref="MailboxSentinel.Running"/>.
/// The thread that replaces null queues the process, and no other thread does, so there is only one turn at a time. The
/// turn takes the whole list and reverses it, so that messages are handled in their order.</para>
/// <para>The lock of this object guards phase and extras. It is not held while code of the application runs. It is not
/// held while the lock of another cell is taken either, except for two linked processes of this node, whose locks are
/// taken in the order of their numbers.</para>
/// </remarks>
internal sealed partial class ProcessCell : ProcessContext, IThreadPoolWorkItem, IMailbox
{
    /// <summary>The most messages in one turn. Then the thread runs other processes.</summary>
    private const int MessagesPerTurn = 64;

    private readonly ProcessRuntime runtime;
    private readonly ProcessKind kind;

    /// <summary>The mailbox and the run state. See the remarks.</summary>
    private ProcessMessage? head;

    /// <summary>The messages that the turn has taken and not run yet, the oldest first. Only for its owner.</summary>
    private ProcessMessage? batch;

    /// <summary>The message whose handler is pending. For a process that has not begun, its start.</summary>
    private ProcessMessage? current;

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

    /// <summary>The number of messages in <c>batch</c>. All threads that post messages read it.</summary>
    private int batchLeft;
    private long bytes;

    private volatile ProcessPhase phase;

    /// <summary>
    /// Whether a handler of the mailbox runs or is awaited. It is set before the phase is checked, so no handler begins
    /// once the process is exiting and this is false.
    /// </summary>
    private volatile bool runsHandler;

    /// <summary>Makes a process that is in the table and not queued yet.</summary>
    /// <param name="runtime">The node's runtime.</param>
    /// <param name="kind">The class of the process.</param>
    /// <param name="start">Starts the process, by <see cref="ProcessMessage.Resume"/>.</param>
    public ProcessCell(ProcessRuntime runtime, ProcessKind kind, ProcessMessage start)
    {
        this.runtime = runtime;
        this.kind = kind;
        current = start;
        head = kind.IsBody ? MailboxSentinel.Unsupported : MailboxSentinel.Running;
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

    public CallOrigin Origin => field ?? Interlocked.CompareExchange(ref field, new(), null) ?? field;

    public Interleaver? Interleaver => kind.Interleaves ? extras!.Interleaver : null;

    /// <summary>The approximate number of messages in the mailbox. Thread-safe.</summary>
    public int Waiting => Math.Max(0, Volatile.Read(ref head)?.Depth ?? 0) + batchLeft;

    public ref long Bytes => ref bytes;

    /// <summary>Puts a message into the mailbox; see <see cref="MailboxBudget.TryAdd"/>. Thread-safe.</summary>
    public PostResult Post(ProcessMessage message, bool isSent = false)
    {
        if (Interleaver?.TryPost(message) is { } taken)
            return taken;
        ProcessMessage? seen = Volatile.Read(ref head);
        // A message to an idle process does not wait, so it is not measured.
        if (seen is { Depth: >= 0 and int before } && !runtime.Budget.TryAdd(this, message, before, isSent))
            return PostResult.Full;
        PostResult result = Push(message, seen);
        if (result == PostResult.Accepted)
            return result;
        runtime.Budget.Remove(this, message);
        // The exit may have begun meanwhile.
        return Interleaver?.TryPost(message) ?? result;
    }

    private PostResult Push(ProcessMessage message, ProcessMessage? seen)
    {
        while (true)
        {
            seen ??= Interlocked.CompareExchange(ref head, MailboxSentinel.Running, null);
            if (seen is null)
            {
                // This thread owns the turn until it is queued. That saves the turn an interlocked operation.
                (message.Next, batch, batchLeft) = (null, message, 1);
                QueueTurn();
                return PostResult.Accepted;
            }

            int depth = seen.Depth;
            if (depth < 0)
                return seen == MailboxSentinel.Unsupported ? PostResult.Unsupported : PostResult.NotFound;
            if (depth + batchLeft >= kind.MaxMailbox && message.IsLimited)
            {
                runtime.Metrics.Refused();
                return PostResult.Full;
            }

            message.Next = seen;
            message.Depth = depth + 1;
            ProcessMessage? found = Interlocked.CompareExchange(ref head, message, seen);
            if (ReferenceEquals(found, seen))
                return PostResult.Accepted;
            seen = found;
        }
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
        if (Interleaver?.Running is { } call)
            return call.Queue;
        current = message;
        return resume ??= OnHandlerCompleted;
    }

    /// <summary>Called before the application's code begins, and before the phase is checked. In the turn.</summary>
    public void BeginHandler() => runsHandler = true;

    /// <summary>Called before slow work for a handler that has returned, as for its exception. In the turn.</summary>
    public void EndHandler()
    {
        if (Interleaver?.Running is { } call)
            call.RunsHandler = false;
        else
            runsHandler = false;
    }

    /// <summary>Makes the process skip a call from another node. Thread-safe.</summary>
    public void Refuse(in ReplyAddress call, string cycle)
    {
        lock (this)
            (Extras.Refused ??= [])[call] = cycle;
    }

    /// <summary>Returns the cycle for which a call is skipped, or null.</summary>
    public string? TakeRefusal(in ReplyAddress call) =>
        extras?.Refused is { } refused && refused.TryRemove(call, out string? cycle) ? cycle : null;

    /// <summary>Starts the process. Call it once.</summary>
    public void Launch() => QueueTurn();

    /// <summary>Runs one turn. Called by the scheduler.</summary>
    public void Execute()
    {
        if (Interleaver?.Context is { } serial && SynchronizationContext.Current != serial)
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
        if (Interleaver is { } interleaver)
            interleaver.Context.Queue(this);
        else
            QueueTurn();
    }

    private void RunTurn(in AmbientState ambient)
    {
        if (current is { } message)
        {
            current = null;
            MarkUsed(message);
            bool isDone = Interleaver?.Resume(message) ?? message.Resume(this);
            ambient.Restore();
            if (!isDone)
                return;
            runsHandler = false;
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
            ProcessMessage? message = batch ?? Take();
            // The process is idle now, so the next turn may already run.
            if (message is null)
                return false;

            // The session may have expired while the machine was suspended. Then the process has lost its name and must
            // not run this message.
            if (clusterName is { IsHeld: false })
                RequestExit(IProcessTenure.LostReason);
            runsHandler = true;
            if (phase >= ProcessPhase.Exiting)
            {
                runsHandler = false;
                batch = ReferenceEquals(message, MailboxSentinel.Closed) ? null : message;
                ambient.Restore();
                End();
                return false;
            }

            batch = message.Next;
            message.Next = null;
            batchLeft--;
            if (message.CountedBytes != 0)
                runtime.Budget.Remove(this, message);
            handled++;
            MarkUsed(message);
            Origin.Enter();
            bool isDone = Interleaver?.Run(message) ?? message.Run(this);
            ambient.RestorePlace();
            if (!isDone)
                return false;
            runsHandler = false;
        }

        return true;
    }

    /// <summary>
    /// Takes all messages from the mailbox. Returns null when there were none: the process is idle and the turn is
    /// over. Returns <see cref="MailboxSentinel.Closed"/> when the process is exiting. Then no other turn can begin.
    /// </summary>
    private ProcessMessage? Take()
    {
        ProcessMessage? seen = Volatile.Read(ref head);
        while (true)
        {
            if (ReferenceEquals(seen, MailboxSentinel.Closed))
                return seen;
            bool empty = ReferenceEquals(seen, MailboxSentinel.Running);
            ProcessMessage? found = Interlocked.CompareExchange(ref head, empty ? null : MailboxSentinel.Running, seen);
            if (ReferenceEquals(found, seen))
                return empty ? null : Reverse(seen);
            seen = found;
        }
    }

    private ProcessMessage? Reverse(ProcessMessage? newest)
    {
        ProcessMessage? oldest = null;
        int count = 0;
        while (newest is not null && !ReferenceEquals(newest, MailboxSentinel.Running))
        {
            ProcessMessage? next = newest.Next;
            newest.Next = oldest;
            oldest = newest;
            newest = next;
            count++;
        }

        batchLeft = count;
        return oldest;
    }

    // The members of ProcessContext, and what belongs to the process.

    public override Pid Self => Pid;

    public override Pid? Parent => extras?.Parent;

    public override TimeProvider Time => runtime.Scheduler.Time;

    public override ILocks Locks
    {
        get
        {
            lock (this)
                return Extras.Locks ??= new ProcessLocks(this);
        }
    }

    public override IProcesses Processes
    {
        get
        {
            lock (this)
                return Extras.Processes ??= new NodeProcesses(runtime, this);
        }
    }

    public override bool TrapExits
    {
        get => extras is { TrapsExits: true };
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
            {
                if (value || extras is not null)
                    Extras.TrapsExits = value;
            }
        }
    }

    public override void Exit(ExitReason? reason = null)
    {
        lock (this)
            Extras.HasChosenExit |= Extras.Messages?.Token.IsCancellationRequested != true;
        RequestExit(reason ?? Paxtor.ExitReason.Normal);
    }

    public override ValueTask RemindAsync(string name, Schedule schedule)
    {
        MessageLimits.CheckReminderName(name);
        ArgumentNullException.ThrowIfNull(schedule);
        return Reminded().RemindAsync(name, schedule);
    }

    public override ValueTask ForgetAsync(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Reminded().ForgetAsync(name);
    }

    public override IReadOnlyList<ReminderInfo> GetReminders() => Reminded().GetReminders();

    private ActivationState Reminded() =>
        target is null or IReminderHandler && clusterName?.State is { } state
            ? state
            : throw new InvalidOperationException(
                clusterName is null
                    ? $"{Pid} is not a virtual actor, so it cannot have reminders: call it through INames.Get."
                    : $"{kind.Name} cannot receive reminders: implement IReminderHandler."
            );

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
            Extras.Parent = parent;
    }

    /// <summary>Takes a local name. It is released when the process ends.</summary>
    /// <param name="name">The name.</param>
    /// <param name="holder">The process that has the name, if it is in use.</param>
    /// <returns>False when the name is in use, or the process ends.</returns>
    public bool TryTakeName(string name, out ProcessCell? holder)
    {
        lock (this)
        {
            holder = null;
            if (phase >= ProcessPhase.Exiting || !runtime.TryName(name, this, out holder))
                return false;
            List<string> names = Extras.Names ??= [];
            if (names.Contains(name))
                return false;
            names.Add(name);
            return true;
        }
    }

    /// <summary>
    /// Releases a local name. The node's table and this process change at one moment, so that the process can take the
    /// name again.
    /// </summary>
    /// <returns>False when the process does not have the name.</returns>
    public bool DropName(string name)
    {
        lock (this)
        {
            if (!runtime.TryUnname(name, this))
                return false;
            extras?.Names?.Remove(name);
            return true;
        }
    }

    /// <summary>Releases all local names and returns them.</summary>
    public List<string> TakeNames()
    {
        lock (this)
        {
            List<string> names = extras?.Names ?? [];
            if (extras is not null)
                extras.Names = null;
            return names;
        }
    }

    /// <summary>The tenure of the process's name in the cluster. Null when it has none.</summary>
    public IProcessTenure? ClusterName => clusterName;

    /// <summary>Sets the tenure of the process's name in the cluster. Call it before the process begins.</summary>
    public void TakeClusterName(IProcessTenure name)
    {
        lock (this)
            clusterName = name;
    }

    /// <summary>The streams that the process produces.</summary>
    public StreamHost Streams
    {
        get
        {
            lock (this)
                return Extras.Streams ??= new StreamHost(this);
        }
    }

    /// <summary>
    /// Runs the continuation of an await in a stream, as a message or while the process ends. Thread-safe.
    /// </summary>
    public void PostContinuation(ContinuationMessage message)
    {
        if (Post(message) == PostResult.Accepted)
            return;
        lock (this)
        {
            if (phase != ProcessPhase.Dead)
            {
                extras!.Streams!.AddLate(message);
                return;
            }
        }

        runtime.Scheduler.Queue(message);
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
            ObjectDisposedException.ThrowIf(extras is { AreLocksClosed: true }, typeof(ProcessContext));
            return Extras.Owner ??= new LockOwnerState(Pid) { IsProcess = true };
        }
    }

    /// <summary>
    /// The services of the process's scope. Used while the process is made. The scope is disposed when it ends.
    /// </summary>
    public IServiceProvider OpenScope()
    {
        if (Extras.Services is null)
        {
            AsyncServiceScope scope = runtime.Services!.CreateAsyncScope();
            extras!.Scope = scope;
            extras.Services = scope.ServiceProvider;
            if (scope.ServiceProvider.GetService<ScopeProcess>() is { } own)
                own.Process = this;
        }

        return extras!.Services!;
    }
}
