namespace Paxtor.Processes;

/// <summary>A slow call, for which the code that made it may be waiting.</summary>
/// <param name="number">Identifies it on this node.</param>
/// <param name="slow">The call.</param>
/// <param name="origin">The code. Null outside of processes.</param>
/// <param name="target">What it waits for.</param>
internal sealed class AwaitedCall(long number, SlowCall slow, CallOrigin? origin, WaitTarget target)
{
    public long Number => number;

    public PendingReply Reply => slow.Reply;

    public long Word => slow.Word;

    public CallOrigin? Origin => origin;

    public WaitTarget Target => target;

    /// <summary>The last cycle that it may have waited for. Null for none.</summary>
    public string? Cycle { get; set; }

    public bool IsLogged { get; set; }

    public bool IsPending => Reply.WaitTarget is not null && Reply.StillHas(Word);

    /// <summary>Whether its origin certainly cannot return without the reply, at this moment.</summary>
    public bool IsAwaited => origin is not null && target.CanFail && Awaiters.OriginOf(Reply) == origin && IsPending;
}

/// <summary>The slow calls of this node, which are the edges of the cluster's wait-for graph. Thread-safe.</summary>
internal sealed class AwaitedCalls
{
    private readonly Lock gate = new();
    private readonly Dictionary<PendingReply, AwaitedCall> byReply = [];
    private readonly Dictionary<CallOrigin, HashSet<AwaitedCall>> byOrigin = [];
    private readonly Dictionary<long, AwaitedCall> byNumber = [];
    private long last;

    /// <summary>Adds a call, or finds it. Returns null if there is nothing to check.</summary>
    public AwaitedCall? Add(SlowCall slow)
    {
        PendingReply reply = slow.Reply;
        CallOrigin? origin = Awaiters.OriginOf(reply) ?? reply.Origin;
        // The reply may serve another call by now. Then its word has changed.
        if ((origin is null && !slow.IsLate) || reply.WaitTarget is not { } target || !reply.StillHas(slow.Word))
            return null;
        lock (gate)
        {
            if (byReply.TryGetValue(reply, out AwaitedCall? known))
            {
                if (known.Word == slow.Word && known.Origin == origin)
                    return known;
                Remove(known);
            }

            AwaitedCall call = new(++last, slow, origin, target);
            byReply[reply] = byNumber[call.Number] = call;
            if (origin is not null && !byOrigin.TryAdd(origin, [call]))
                byOrigin[origin].Add(call);
            return call;
        }
    }

    public AwaitedCall? Find(long number)
    {
        lock (gate)
            return byNumber.GetValueOrDefault(number);
    }

    public AwaitedCall? Find(PendingReply reply)
    {
        lock (gate)
            return byReply.GetValueOrDefault(reply);
    }

    /// <summary>Returns the calls of some origins, up to a limit.</summary>
    public AwaitedCall[] Of(CallOrigin[] origins, int limit)
    {
        lock (gate)
            return [.. origins.SelectMany(o => byOrigin.GetValueOrDefault(o) ?? []).Take(limit)];
    }

    public void RemoveEnded()
    {
        lock (gate)
        {
            foreach (AwaitedCall call in byNumber.Values)
            {
                if (call.Reply.Word != call.Word)
                    Remove(call);
            }
        }
    }

    private void Remove(AwaitedCall call)
    {
        byReply.Remove(call.Reply);
        byNumber.Remove(call.Number);
        if (call.Origin is { } origin && byOrigin[origin].Remove(call) && byOrigin[origin].Count == 0)
            byOrigin.Remove(origin);
    }
}
