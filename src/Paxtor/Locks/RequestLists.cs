namespace Paxtor.Locks;

/// <summary>The lists in which acquisitions keep their requests until they own the lock. On the loop.</summary>
internal sealed class RequestLists
{
    private const int IdleMax = 512;
    private const int CapacityMax = 16;

    private readonly List<LockRequest> none = [];
    private readonly Stack<List<LockRequest>> idle = new();

    public List<LockRequest> Rent() => idle.TryPop(out List<LockRequest>? list) ? list : new List<LockRequest>(1);

    /// <summary>Takes a list back.</summary>
    /// <returns>An empty list in its place, to which nothing may be added.</returns>
    public List<LockRequest> Return(List<LockRequest> list)
    {
        list.Clear();
        if (idle.Count < IdleMax && list.Capacity <= CapacityMax)
            idle.Push(list);
        return none;
    }
}
