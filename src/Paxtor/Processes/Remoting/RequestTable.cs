using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// The requests of this node to others, each in a slot. A reply finds its request by the index of the slot, without a
/// search. A pooled object keeps its slot. Slots are taken and released on any thread. Replies are looked up on the
/// loop.
/// </summary>
internal sealed class RequestTable(int max)
{
    private const int ChunkBits = 8;
    private const int ChunkSize = 1 << ChunkBits;

    private readonly Lock gate = new();
    private readonly Stack<uint> free = new();
    private Slot[]?[] chunks = new Slot[]?[4];
    private uint used;

    /// <summary>The slots in use.</summary>
    public int Count
    {
        get
        {
            lock (gate)
                return (int)used - free.Count;
        }
    }

    /// <summary>Takes a slot for a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="id">
    /// The slot, and the last version that was used in it. The next version is the first of this request.
    /// </param>
    /// <returns>False when all slots are in use.</returns>
    public bool TryAdd(IOutgoingRequest request, out RequestId id)
    {
        lock (gate)
        {
            if (!free.TryPop(out uint index))
            {
                if (used >= (uint)max)
                {
                    id = default;
                    return false;
                }

                index = used++;
            }

            ref Slot slot = ref SlotOf(index);
            slot.Request = request;
            id = new RequestId(index, slot.Version);
            return true;
        }
    }

    public LimitReachedException Full() =>
        new($"This node has reached its limit of {max} pending requests to other nodes.");

    /// <summary>Releases a slot. Its request must not be in use.</summary>
    public void Remove(RequestId id)
    {
        lock (gate)
        {
            ref Slot slot = ref SlotOf(id.Index);
            slot.Request = null;
            slot.Version = id.Version;
            free.Push(id.Index);
        }
    }

    /// <summary>Returns the request in a slot. Null when there is none.</summary>
    public IOutgoingRequest? At(uint index)
    {
        Slot[]?[] known = Volatile.Read(ref chunks);
        uint chunk = index >> ChunkBits;
        return chunk < (uint)known.Length && Volatile.Read(ref known[chunk]) is { } slots
            ? Volatile.Read(ref slots[index & (ChunkSize - 1)].Request)
            : null;
    }

    /// <summary>Returns the requests that were sent on a connection and have not ended.</summary>
    public List<IOutgoingRequest> OnEpoch(long epoch)
    {
        List<IOutgoingRequest> found = [];
        uint end;
        lock (gate)
            end = used;
        for (uint i = 0; i < end; i++)
        {
            if (At(i) is { } request && request.Epoch == epoch)
                found.Add(request);
        }

        return found;
    }

    private ref Slot SlotOf(uint index)
    {
        uint chunk = index >> ChunkBits;
        if (chunk >= (uint)chunks.Length)
        {
            Slot[]?[] larger = new Slot[]?[chunks.Length * 2];
            chunks.CopyTo(larger, 0);
            Volatile.Write(ref chunks, larger);
        }

        if (chunks[chunk] is null)
            Volatile.Write(ref chunks[chunk], new Slot[ChunkSize]);
        return ref chunks[chunk]![index & (ChunkSize - 1)];
    }

    private struct Slot
    {
        public IOutgoingRequest? Request;
        public uint Version;
    }
}

/// <summary>
/// Identifies a request of a node by its slot in the <see cref="RequestTable"/> and the version of its use.
/// </summary>
/// <param name="Index">The index of the slot.</param>
/// <param name="Version">The number of the slot's use.</param>
internal readonly record struct RequestId(uint Index, uint Version)
{
    /// <summary>Finds the id in a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static RequestId Find(ReadOnlySpan<byte> message)
    {
        // All requests and replies begin with the fields of this one.
        CancelFrame read = CancelFrame.Read(message);
        return new(read.Index, read.Version);
    }
}
