namespace Paxtor.Foundation.ObjectPools;

/// <summary>
/// Keeps unused objects for reuse. The caller creates them, and resets them before it returns them. An instance is not
/// thread-safe: use it on a loop or under a lock. The static members are a thread-safe pool for the whole process.
/// </summary>
/// <param name="capacity">The most objects that it keeps. Others are left to the garbage collector.</param>
internal sealed class ObjectPool<T>(int capacity)
    where T : class
{
    private const int PerThread = 64;

    /// <summary>Passes objects between threads, since one often returns what another has rented.</summary>
    private static readonly ObjectPool<T> Exchange = new(4096);
    private static readonly Lock Gate = new();

    [ThreadStatic]
    private static ObjectPool<T>? ofThread;

    /// <summary>Of structs, since an array of references checks the type of each object that is stored.</summary>
    private ValueTuple<T?>[] items = [];
    private int count;

    /// <summary>Takes an object from the pool of the process, or returns null.</summary>
    public static T? RentShared()
    {
        ObjectPool<T> own = ofThread ??= new(PerThread);
        if (own.count == 0 && Volatile.Read(ref Exchange.count) > 0)
            MoveBatch(Exchange, own);
        return own.Rent();
    }

    /// <summary>Adds an object to the pool of the process. It must not keep a node alive.</summary>
    public static void ReturnShared(T item)
    {
        ObjectPool<T> own = ofThread ??= new(PerThread);
        if (own.count == PerThread)
            MoveBatch(own, Exchange);
        own.Return(item);
    }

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

    private static void MoveBatch(ObjectPool<T> from, ObjectPool<T> to)
    {
        lock (Gate)
        {
            for (int i = 0; i < PerThread / 2 && from.Rent() is { } item; i++)
                to.Return(item);
        }
    }
}
