namespace Paxtor.Processes;

/// <summary>
/// The streams that a process produces. Under the cell's lock, except for members that are used only in the turn.
/// </summary>
internal sealed class StreamHost(ProcessCell cell)
{
    private readonly HashSet<StreamProducer> open = [];
    private readonly Queue<ContinuationMessage> late = new();
    private PendingResult<bool>? ending;
    private bool lateRuns;

    public TurnContext Context { get; } = new(cell);

    public bool IsEmpty => open.Count == 0;

    public void Add(StreamProducer stream) => open.Add(stream);

    public void Remove(StreamProducer stream)
    {
        open.Remove(stream);
        if (open.Count == 0)
            ending?.TrySetResult(true);
    }

    /// <summary>
    /// Cancels the streams, because the process ends. The continuations of their awaits run here, because the mailbox
    /// is closed.
    /// </summary>
    /// <param name="left">The continuations that were in the mailbox.</param>
    /// <param name="streams">The open streams, which the caller must end.</param>
    /// <returns>Completes when all streams have ended.</returns>
    public ValueTask BeginEnd(List<ContinuationMessage> left, out StreamProducer[] streams)
    {
        streams = [.. open];
        ending = new();
        ValueTask ended = ending.BeginUntimed(cell.Runtime);
        if (open.Count == 0)
            ending.TrySetResult(true);
        left.ForEach(AddLate);
        return ended;
    }

    /// <summary>
    /// Runs the continuation of an await in a stream, as a message or while the process ends. Thread-safe.
    /// </summary>
    public void PostContinuation(ContinuationMessage message)
    {
        if (cell.Post(message) == PostResult.Accepted)
            return;
        lock (cell)
        {
            if (cell.Phase != ProcessPhase.Dead)
            {
                AddLate(message);
                return;
            }
        }

        cell.Runtime.Scheduler.Queue(message);
    }

    /// <summary>Adds a continuation that came after the mailbox was closed.</summary>
    private void AddLate(ContinuationMessage message)
    {
        late.Enqueue(message);
        if (ending is null || lateRuns)
            return;
        lateRuns = true;
        cell.Runtime.Scheduler.Queue(static h => h.RunLate(), this);
    }

    private void RunLate()
    {
        AmbientState ambient = new();
        while (true)
        {
            ContinuationMessage? message;
            lock (cell)
            {
                if (!late.TryDequeue(out message))
                {
                    lateRuns = false;
                    return;
                }
            }

            message.Run(cell);
            ambient.Restore();
        }
    }
}
