namespace Paxtor.Processes;

/// <summary>
/// The one-way messages that wait because the other node has said that a mailbox, or the whole node, is nearly full.
/// Each process has one queue, so that its messages keep their order. Under the lock of the <see cref="NodeLink"/>.
/// </summary>
internal sealed class HeldBackFrames
{
    private readonly Dictionary<FlowControlFrame, Queue<WaitingFrame>> queues = [];

    /// <summary>The processes that have a queue only because the whole node is full.</summary>
    private readonly HashSet<FlowControlFrame> forNode = [];
    private volatile bool isEmpty = true;

    /// <summary>Whether no message has to wait. Needs no lock.</summary>
    public bool IsEmpty => isEmpty;

    public bool MustWait(in FlowControlFrame process, int bytes) =>
        queues.ContainsKey(process)
        || bytes >= MailboxBudget.LargeBytes && queues.ContainsKey(FlowControlFrame.WholeNode);

    /// <summary>Returns the queue for a message that <see cref="MustWait"/>.</summary>
    public Queue<WaitingFrame> QueueOf(in FlowControlFrame process)
    {
        if (queues.TryAdd(process, []))
            forNode.Add(process);
        return queues[process];
    }

    public void OnBusy(in FlowControlFrame process)
    {
        queues.TryAdd(process, []);
        forNode.Remove(process);
        isEmpty = false;
    }

    /// <summary>Takes the messages that may be sent, since a mailbox or the node has room again.</summary>
    public WaitingFrame[] OnRoom(in FlowControlFrame process) =>
        Take(process == FlowControlFrame.WholeNode ? [process, .. forNode] : [process]);

    public WaitingFrame[] TakeAll() => Take([.. queues.Keys]);

    private WaitingFrame[] Take(FlowControlFrame[] processes)
    {
        WaitingFrame[] frames =
        [
            .. processes.SelectMany(p => queues.Remove(p, out Queue<WaitingFrame>? queue) ? queue : []),
        ];
        forNode.ExceptWith(processes);
        isEmpty = queues.Count == 0;
        return frames;
    }
}
