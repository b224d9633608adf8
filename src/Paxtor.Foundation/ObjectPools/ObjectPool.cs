namespace Paxtor.Foundation.ObjectPools;

/// <summary>
/// Keeps unused objects for reuse. The caller creates them, and resets them before it returns them. It is not
/// thread-safe: use it on a loop or under a lock.
/// </summary>
/// <param name="capacity">The most objects that it keeps. Others are left to the garbage collector.</param>
internal sealed class ObjectPool<T>(int capacity)
    where T : class
{
    /// <summary>Of structs, since an array of references checks the type of each object that is stored.</summary>
    private ValueTuple<T?>[] items = [];
    private int count;

    /// <summary>The number of objects. Any thread may read it.</summary>
    public int Count => Volatile.Read(ref count);

    /// <summary>Takes the object that was returned last, or returns null.</summary>
    public T? Rent()
    {
        if (count == 0)
            return null;
        T? item = items[--count].Item1;
        items[count] = default;
        return item;
    }

    /// <summary>Adds an object. Returns false if the pool is full.</summary>
    public bool Return(T item)
    {
        if (count == capacity)
            return false;
        if (count == items.Length)
            Array.Resize(ref items, Math.Max(4, 2 * count));
        items[count++].Item1 = item;
        return true;
    }
}
