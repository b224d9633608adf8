namespace Paxtor.Processes;

/// <summary>A slow call that a handler awaits.</summary>
/// <param name="Number">Identifies it on this node.</param>
/// <param name="Reply">Its reply.</param>
/// <param name="Word">The word of the reply for this call.</param>
/// <param name="Handler">See <see cref="Awaiters.HandlerOf"/>.</param>
/// <param name="Target">What it waits for.</param>
internal sealed record AwaitedCall(long Number, PendingReply Reply, long Word, object Handler, WaitTarget Target)
{
    /// <summary>Whether the handler awaits it at this moment.</summary>
    public bool IsAwaited =>
        ReferenceEquals(Awaiters.HandlerOf(Reply), Handler) && Reply.WaitTarget is not null && Reply.StillHas(Word);
}

/// <summary>
/// The slow calls that handlers on this node await, which are the edges of the cluster's wait-for graph. Thread-safe.
/// </summary>
internal sealed class AwaitedCalls
{
    private readonly Lock gate = new();
    private readonly Dictionary<PendingReply, AwaitedCall> byReply = [];
    private readonly Dictionary<object, List<AwaitedCall>> byHandler = [];
    private readonly Dictionary<long, AwaitedCall> byNumber = [];
    private long last;

    public int Count
    {
        get
        {
            lock (gate)
                return byReply.Count;
        }
    }

    /// <summary>Adds a call, or finds it. Returns null if no handler awaits it.</summary>
    public AwaitedCall? Add(PendingReply reply, long word)
    {
        // The reply may serve another call by now. Then its word has changed.
        if (Awaiters.HandlerOf(reply) is not { } handler || reply.WaitTarget is not { } target || !reply.StillHas(word))
            return null;
        lock (gate)
        {
            if (byReply.TryGetValue(reply, out AwaitedCall? known))
            {
                if (known.Word == word && known.Handler == handler)
                    return known;
                Remove(known);
                byHandler[known.Handler].Remove(known);
            }

            AwaitedCall call = new(++last, reply, word, handler, target);
            byReply[reply] = byNumber[call.Number] = call;
            if (!byHandler.TryGetValue(handler, out List<AwaitedCall>? calls))
                byHandler[handler] = calls = [];
            calls.Add(call);
            return call;
        }
    }

    public AwaitedCall? Find(long number)
    {
        lock (gate)
            return byNumber.GetValueOrDefault(number);
    }

    /// <summary>Returns the calls of a handler, or none if there are more than a limit.</summary>
    public AwaitedCall[] Of(object handler, int limit)
    {
        lock (gate)
            return byHandler.TryGetValue(handler, out List<AwaitedCall>? calls) && calls.Count <= limit
                ? [.. calls]
                : [];
    }

    public void RemoveEnded()
    {
        lock (gate)
        {
            foreach ((object handler, List<AwaitedCall> calls) in byHandler)
            {
                calls.RemoveAll(c => c.Reply.Word != c.Word && Remove(c));
                if (calls.Count == 0)
                    byHandler.Remove(handler);
            }
        }
    }

    private bool Remove(AwaitedCall call) => byReply.Remove(call.Reply) && byNumber.Remove(call.Number);
}
