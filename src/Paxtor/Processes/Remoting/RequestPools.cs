namespace Paxtor.Processes;

/// <summary>The pools of one node's call objects, one for each result type. Thread-safe.</summary>
/// <remarks>
/// Each type has a number, so a call finds its pool without a dictionary. Only that number is static: a static
/// reference to a pool would keep its node alive after the node is disposed.
/// </remarks>
internal sealed class RequestPools(Remoting remoting)
{
    private static int types;

    private readonly Lock gate = new();

    /// <summary>By <see cref="Slot{T}.Index"/>. Never changed, only replaced under the lock.</summary>
    private volatile object?[] pools = [];

    public RequestPool<T> Of<T>()
    {
        object?[] all = pools;
        int index = Slot<T>.Index;
        return (uint)index < (uint)all.Length && all[index] is RequestPool<T> pool ? pool : Add<T>(index);
    }

    private RequestPool<T> Add<T>(int index)
    {
        lock (gate)
        {
            object?[] all = new object?[Math.Max(pools.Length, index + 1)];
            pools.CopyTo(all, 0);
            RequestPool<T> pool = (RequestPool<T>)(all[index] ??= new RequestPool<T>(remoting));
            pools = all;
            return pool;
        }
    }

    private static class Slot<T>
    {
        public static readonly int Index = Interlocked.Increment(ref types) - 1;
    }
}
