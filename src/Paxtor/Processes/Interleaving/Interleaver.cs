using Paxtor.Foundation.Boundary;

namespace Paxtor.Processes;

/// <summary>
/// Lets handlers run beside the mailbox of a process that is reentrant, fully interleaved, or has
/// <see cref="AlwaysInterleaveAttribute"/> methods. The mailbox works as in any process, and all code runs on one
/// <see cref="SerialContext"/>. Guarded by the cell's lock.
/// </summary>
/// <remarks>
/// An exiting process still runs the calls that its methods need. It defers the others, or a busy one would never end.
/// A deferred call goes to the next process, unless a <see cref="CycleProbe"/> finds that an exit waits for it.
/// </remarks>
internal sealed class Interleaver(ProcessCell cell)
{
    /// <summary>The most handlers that a fully interleaved process takes from its mailbox at a time.</summary>
    public const int MaxRunning = 16_384;

    private const int MaxRunningBytes = 64 << 20;
    private const int LeastBytes = MaxRunningBytes / MaxRunning;

    /// <summary>How long an exit waits for its handlers before it is overdue.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly HashSet<InterleavedCall> calls = [];
    private HashSet<InterleavedCall>? deferred;

    /// <summary>The chain ids of the handlers of a fully interleaved process.</summary>
    private readonly HashSet<ulong>? chains = cell.Kind.FullyInterleaved ? [] : null;
    private long runningBytes;
    private bool isOverdue;

    /// <summary>Completed when the mailbox of a fully interleaved process may go on.</summary>
    private TaskCompletionSource? room;

    /// <summary>The calls that wait for the start of the process. Null afterwards.</summary>
    private List<InterleavedCall>? held = [];

    /// <summary>The id that calls back into the current handler carry. 0 while it is not reentrant.</summary>
    private ulong chain;
    private ulong lastChain;
    private int callsBack;

    /// <summary>Whether the handler that began the chain has returned.</summary>
    private bool hasReturned;

    /// <summary>Completed when no call back runs.</summary>
    private TaskCompletionSource? calledBack;

    /// <summary>Completed when no call runs.</summary>
    private TaskCompletionSource? drained;

    public SerialContext Context { get; } = new(cell);

    /// <summary>The call whose message runs at this moment. Null in a turn of the mailbox. On the context.</summary>
    public InterleavedCall? Running { get; set; }

    public bool IsEmpty => calls.Count == 0;

    public bool RunsHandler => calls.Any(static c => c.RunsHandler);

    /// <summary>Takes a message that may interleave. Thread-safe.</summary>
    /// <returns>Null if it belongs into the mailbox.</returns>
    public PostResult? TryPost(ProcessMessage message)
    {
        if (message is not ICallMessage { Method: var method, Trace: var trace })
            return null;
        InterleavedCall call;
        lock (cell)
        {
            bool isCallBack =
                chain != 0 && trace?.Context is { } context && context.IsIn(chain) && !context.IsIn(~chain);
            if (!isCallBack && !PassesMailbox(method, trace))
                return null;
            if (calls.Count - (chains?.Count ?? 0) >= cell.Kind.MaxMailbox)
            {
                cell.Runtime.Metrics.Refused();
                return PostResult.Full;
            }

            if (!cell.Runtime.Budget.TryAdd(cell, message, calls.Count + (deferred?.Count ?? 0), isSent: false))
                return PostResult.Full;
            // A call back that arrives after the handler has returned is the last of its line. Otherwise a method that
            // keeps calling itself without awaiting would block the mailbox forever.
            call = new InterleavedCall(cell, message, isCallBack) { Mark = isCallBack && hasReturned ? ~chain : 0 };
            calls.Add(call);
            callsBack += isCallBack ? 1 : 0;
            held?.Add(call);
            if (held is null)
                call.Queue();
        }

        return PostResult.Accepted;
    }

    /// <summary>Runs a message of the mailbox; see <see cref="ProcessMessage.Run"/>.</summary>
    public bool Run(ProcessMessage message)
    {
        if (chains is not null && message is ICallMessage or HandlerMessage)
            return RunBeside(message);
        ContractMethod? method = (message as ICallMessage)?.Method ?? (message as OneWayMessage)?.Method;
        if (method is { IsReentrant: true } || (cell.Kind.IsReentrant && message is ICallMessage or HandlerMessage))
        {
            lock (cell)
                (chain, hasReturned) = (NextChain(), false);
            CallContext.Current = CallContext.Empty.WithChain(lastChain);
        }

        return message.Run(cell) && Finish();
    }

    /// <summary>Continues a message of the mailbox, or the start; see <see cref="ProcessMessage.Resume"/>.</summary>
    public bool Resume(ProcessMessage message) => message.Resume(cell) && Finish();

    public void Remove(InterleavedCall call)
    {
        TaskCompletionSource? back = null;
        TaskCompletionSource? all = null;
        TaskCompletionSource? next = null;
        lock (cell)
        {
            calls.Remove(call);
            if (call.IsReentrant && --callsBack == 0)
                (back, calledBack) = (calledBack, null);
            chains?.Remove(call.Mark);
            call.Origin.DelaysExit = false;
            runningBytes -= call.Bytes;
            if (runningBytes < MaxRunningBytes)
                (next, room) = (room, null);
            if (IsEmpty && drained is not null)
            {
                all = drained;
                drained = null;
                cell.Ending.OnMethodsReturned();
            }
        }

        back?.SetResult();
        next?.SetResult();
        all?.SetResult();
    }

    /// <summary>Sets a call to an exiting process aside, unless it may begin. On the context.</summary>
    public bool Defers(InterleavedCall call)
    {
        lock (cell)
        {
            ICallMessage message = (ICallMessage)call.Message;
            // A read cannot prolong the exit while a handler of the mailbox runs, but it must not begin cancelled.
            bool isHarmless =
                cell.Ending.IsFinishing
                && message.Method.Interleaves
                && cell.Current is not (null or MailboxSentinel)
                && (!message.Method.TakesToken || cell.MayFinishHandler(cell.ExitReason!));
            if (call.IsReentrant || call.IsAdmitted || isHarmless || Descends(message.Trace))
            {
                call.Origin.DelaysExit = deferred is not null;
                return false;
            }

            if (deferred is null)
            {
                foreach (CallOrigin origin in calls.Select(static c => c.Origin).Append(cell.Origin))
                    origin.DelaysExit = true;
            }

            (deferred ??= []).Add(call);
            Remove(call);
            return true;
        }
    }

    /// <summary>Runs a call after all, if it is deferred. Thread-safe.</summary>
    public void Admit(InterleavedCall call)
    {
        lock (cell)
        {
            // Admitted calls could otherwise admit further ones for ever.
            if (isOverdue && calls.All(static c => c.Bytes == 0))
                return;
            if (!cell.IsFinishing || deferred?.Remove(call) != true)
                return;
            call.IsAdmitted = true;
            chains?.Add(call.Mark = NextChain());
            calls.Add(call);
            call.Queue();
        }
    }

    /// <summary>Returns the calls whose handlers have begun. Thread-safe.</summary>
    public InterleavedCall[] Begun()
    {
        lock (cell)
            return [.. calls.Where(static c => c.HasBegun)];
    }

    /// <summary>Finds the call of a message. Thread-safe.</summary>
    public InterleavedCall? Find(Predicate<ProcessMessage> match)
    {
        lock (cell)
            return calls.Concat(deferred ?? []).FirstOrDefault(c => match(c.Message));
    }

    /// <summary>Returns the handlers for which the mailbox or the exit waits. Thread-safe.</summary>
    /// <param name="orAny">Whether to include those of which only one must return.</param>
    public CallOrigin[] Blocking(bool orAny)
    {
        lock (cell)
        {
            bool all = drained is not null || (orAny && room is not null);
            return all || calledBack is not null
                ? [.. calls.Where(c => all || c.IsReentrant).Select(static c => c.Origin)]
                : [];
        }
    }

    public IEnumerable<HandlerToken?> Tokens => calls.Select(static c => c.Token);

    /// <summary>Waits until the calls of an exiting process have returned.</summary>
    public async Task DrainAsync()
    {
        Task rest = Task.CompletedTask;
        lock (cell)
        {
            if (IsEmpty)
                cell.Ending.OnMethodsReturned();
            else
                rest = (drained = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            if (chains is not null && !IsEmpty)
            {
                List<ProcessMessage> queued = [];
                cell.Inherit(UnservedMessages.Take(cell.TakeUnserved(), queued, static m => m is ICallMessage), 0);
                foreach (InterleavedCall call in queued.Select(m => new InterleavedCall(cell, m, isReentrant: false)))
                {
                    calls.Add(call);
                    call.Queue();
                }
            }
        }

        using (
            rest.IsCompleted
                ? null
                : Detached.CreateTimer(cell.Time, static s => ((Interleaver)s!).OnOverdue(), this, Patience)
        )
            await rest.ConfigureAwait(true);
        lock (cell)
        {
            foreach (InterleavedCall call in deferred ?? [])
                cell.Ending.AddUnserved(call.Message);
            (deferred, cell.Origin.DelaysExit) = (null, false);
        }
    }

    private bool PassesMailbox(ContractMethod method, MessageTrace? trace)
    {
        if (cell.Phase >= ProcessPhase.Exiting)
            return cell.IsFinishing
                && (
                    Descends(trace)
                    || ((method.Interleaves || chains is not null) && !(deferred?.Count >= cell.Kind.MaxMailbox))
                );
        // A call back keeps its order, unless the messages before it could reach the limit and wait for it.
        return method.Interleaves
            || (
                Descends(trace) && runningBytes + cell.Bytes + ((long)cell.Waiting * LeastBytes) >= MaxRunningBytes / 2
            );
    }

    private void OnOverdue()
    {
        lock (cell)
            isOverdue = true;
        if (chains is not null && cell.ExitReason!.Kind == ExitKind.Normal)
            cell.CancelHandler();
        ProcessLogMessages.ExitWaits(cell.Runtime.Log, CallErrors.Whom(cell), Patience);
    }

    private ulong NextChain() =>
        lastChain = (lastChain == 0 ? Fnv1a.Hash($"{cell.Pid} {cell.Runtime.Incarnation}") : lastChain) + 1;

    private bool Descends(MessageTrace? trace) => chains is not null && trace?.Context?.IsInAny(chains) == true;

    private bool RunBeside(ProcessMessage message)
    {
        InterleavedCall call = new(cell, message, isReentrant: false) { Bytes = Math.Max(message.Size, LeastBytes) };
        lock (cell)
        {
            chains!.Add(call.Mark = NextChain());
            calls.Add(call);
            runningBytes += call.Bytes;
            // The call takes over from the mailbox, which goes on without it.
            call.RunsHandler = true;
            cell.EndHandler();
        }

        call.Execute();
        Task rest;
        lock (cell)
        {
            if (runningBytes < MaxRunningBytes)
                return true;
            rest = (room = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        return new Pause(rest).Run(cell);
    }

    /// <summary>Called when a handler of the mailbox, or the start, has returned.</summary>
    /// <returns>False if the mailbox waits on, because a call back that was not awaited still runs.</returns>
    private bool Finish()
    {
        Task rest;
        lock (cell)
        {
            held?.ForEach(static c => c.Queue());
            held = null;
            if (callsBack == 0)
            {
                chain = 0;
                return true;
            }

            hasReturned = true;
            rest = (calledBack = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        return new Pause(rest).Run(cell);
    }

    private sealed class Pause(Task rest) : HandlerMessage
    {
        protected override ValueTask Handle(ProcessCell cell) => new(rest);
    }
}
