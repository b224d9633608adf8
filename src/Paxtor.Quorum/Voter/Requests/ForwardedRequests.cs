using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>A request that was forwarded to the leader, and is not answered yet.</summary>
internal struct Forwarded
{
    /// <summary>The origin of the request.</summary>
    public RequestOrigin Origin;

    /// <summary>The operation.</summary>
    public RequestOperation Operation;

    /// <summary>The connection to which it was forwarded; null if the slot is free.</summary>
    public PeerConnection? To;

    /// <summary>The number of this use of the slot.</summary>
    public ulong Generation;

    /// <summary>The buffer of the slot, reused. It has the request, which may have to be forwarded again.</summary>
    public byte[] Buffer;

    /// <summary>The length of the request in the buffer.</summary>
    public int Length;

    /// <summary>The request.</summary>
    public readonly ReadOnlySpan<byte> Request => Buffer.AsSpan(0, Length);
}

/// <summary>
/// Keeps the requests that were forwarded to the leader, and finds the request of an answer. The id of a request is its
/// slot and the use of the slot, with <see cref="RequestFrame.VoterRequestBit"/>. So a late answer to an earlier use
/// finds nothing. Uses are counted from the timestamp of the voter's start, because answers to requests from before a
/// restart may still arrive. If ids were repeated, a transaction could get the result of another one.
/// </summary>
/// <param name="limit">The maximum number of requests.</param>
/// <param name="now">The current timestamp. Its unit is shorter than the time between two requests.</param>
internal sealed class ForwardedRequests(int limit, long now)
{
    private const int SlotBits = 20;
    private const ulong GenerationMask = (RequestFrame.VoterRequestBit - 1) >> SlotBits;
    private const int MaxKeptBuffer = 4096;

    private readonly Stack<int> free = new();
    private Forwarded[] slots = new Forwarded[16];
    private int used;

    /// <summary>The number of unanswered requests.</summary>
    public int Count => used - free.Count;

    /// <summary>The size of the unanswered requests in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds a request. Returns its id, or 0 if the limit is reached.</summary>
    public ulong Add(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request, PeerConnection to)
    {
        if (!free.TryPop(out int index))
        {
            if (used >= Math.Min(limit, 1 << SlotBits))
                return 0;
            index = used++;
            if (index == slots.Length)
                Array.Resize(ref slots, slots.Length * 2);
        }

        ref Forwarded slot = ref slots[index];
        if (slot.Buffer is null || slot.Buffer.Length < request.Length)
            slot.Buffer = new byte[Math.Max(256, request.Length)];
        request.CopyTo(slot.Buffer);
        slot.Length = request.Length;
        Bytes += request.Length;
        slot.Origin = origin;
        slot.Operation = operation;
        slot.To = to;
        slot.Generation = ((slot.Generation == 0 ? (ulong)now : slot.Generation) + 1) & GenerationMask;
        return RequestFrame.VoterRequestBit | (slot.Generation << SlotBits) | (uint)index;
    }

    /// <summary>Removes the request of an answer. Returns false if it is not waiting.</summary>
    public bool TryTake(PeerConnection from, ulong id, out Forwarded forwarded)
    {
        int index = (int)(id & ((1 << SlotBits) - 1));
        ulong generation = (id & ~RequestFrame.VoterRequestBit) >> SlotBits;
        if (index >= used || !ReferenceEquals(slots[index].To, from) || slots[index].Generation != generation)
        {
            forwarded = default;
            return false;
        }

        forwarded = slots[index];
        Free(index);
        return true;
    }

    /// <summary>
    /// Removes the next request that was forwarded to a peer, or that is overdue. Returns false if there is none.
    /// </summary>
    /// <param name="from">The slot at which the search begins. Set to the next one.</param>
    /// <param name="to">The peer, or null for any.</param>
    /// <param name="before">The latest deadline; <see cref="long.MaxValue"/> for all requests.</param>
    /// <param name="forwarded">The request.</param>
    public bool TryTakeNext(ref int from, PeerConnection? to, long before, out Forwarded forwarded)
    {
        for (; from < used; from++)
        {
            if (slots[from].To is null || (to is not null && !ReferenceEquals(slots[from].To, to)))
                continue;
            if (slots[from].Origin.Deadline > before && before != long.MaxValue)
                continue;
            forwarded = slots[from];
            Free(from++);
            return true;
        }

        forwarded = default;
        return false;
    }

    private void Free(int index)
    {
        ref Forwarded slot = ref slots[index];
        slot.To = null;
        slot.Origin = default;
        Bytes -= slot.Length;
        if (slot.Buffer.Length > MaxKeptBuffer)
            slot.Buffer = [];
        free.Push(index);
    }
}
