namespace Paxtor.Processes;

/// <summary>
/// Lets calls run beside the mailbox of a process whose class or methods are marked <see cref="ReentrantAttribute"/>
/// or <see cref="AlwaysInterleaveAttribute"/>. The mailbox works as in any process, and all code runs on one
/// <see cref="SerialContext"/>. Guarded by the cell's lock.
/// </summary>
internal sealed class Interleaver(ProcessCell cell)
{
    private readonly HashSet<InterleavedCall> calls = [];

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
            if (!isCallBack && (!method.Interleaves || cell.Phase >= ProcessPhase.Exiting))
                return null;
            if (calls.Count >= cell.Kind.MaxMailbox)
            {
                cell.Runtime.Metrics.Refused();
                return PostResult.Full;
            }

            if (!cell.Runtime.Budget.TryAdd(cell, message, calls.Count, isSent: false))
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
        ContractMethod? method = (message as ICallMessage)?.Method ?? (message as OneWayMessage)?.Method;
        if (method is { IsReentrant: true } || (cell.Kind.IsReentrant && message is ICallMessage or HandlerMessage))
        {
            lastChain = (lastChain == 0 ? Fnv1a.Hash($"{cell.Pid} {cell.Runtime.Incarnation}") : lastChain) + 1;
            lock (cell)
                (chain, hasReturned) = (lastChain, false);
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
        lock (cell)
        {
            calls.Remove(call);
            if (call.IsReentrant && --callsBack == 0)
                (back, calledBack) = (calledBack, null);
            if (IsEmpty)
                (all, drained) = (drained, null);
        }

        back?.SetResult();
        all?.SetResult();
    }

    /// <summary>Finds the call of a message. Thread-safe.</summary>
    public InterleavedCall? Find(Predicate<ProcessMessage> match)
    {
        lock (cell)
            return calls.FirstOrDefault(c => match(c.Message));
    }

    /// <summary>Returns the calls back for which the mailbox waits after their handler. Thread-safe.</summary>
    public InterleavedCall[] Outliving()
    {
        lock (cell)
            return calledBack is null ? [] : [.. calls.Where(static c => c.IsReentrant)];
    }

    public void CancelHandlers()
    {
        foreach (HandlerToken token in calls.Select(static c => c.Token).OfType<HandlerToken>())
            token.Cancel(token.Use);
    }

    /// <summary>Waits until the calls of an exiting process have returned.</summary>
    public Task DrainAsync()
    {
        lock (cell)
            return IsEmpty
                ? Task.CompletedTask
                : (drained = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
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

        return new CallsBack(rest).Run(cell);
    }

    private sealed class CallsBack(Task rest) : HandlerMessage
    {
        protected override ValueTask Handle(ProcessCell cell) => new(rest);
    }
}
