using System.Runtime.CompilerServices;

namespace Paxtor.Foundation.ObjectPools;

/// <summary>A thread-safe pool for the whole process. Its objects must not keep a node alive.</summary>
/// <typeparam name="TKey">Names the pool. With a class, each use would have to look up the static fields.</typeparam>
internal static class SharedPool<TKey>
    where TKey : struct
{
    private const int PerThread = 64;

    /// <summary>Passes objects between threads, since one often returns what another has rented.</summary>
    private static readonly ObjectPool<object> Exchange = new(4096);

    [ThreadStatic]
    private static ObjectPool<object>? ofThread;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static object? Rent()
    {
        ObjectPool<object> own = ofThread ??= new(PerThread);
        if (own.Count == 0 && Exchange.Count > 0)
            MoveBatch(Exchange, own);
        return own.Rent();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Return(object item)
    {
        ObjectPool<object> own = ofThread ??= new(PerThread);
        if (own.Count == PerThread)
            MoveBatch(own, Exchange);
        own.Return(item);
    }

    private static void MoveBatch(ObjectPool<object> from, ObjectPool<object> to)
    {
        lock (Exchange)
        {
            for (int i = 0; i < PerThread / 2 && from.Rent() is { } item; i++)
                to.Return(item);
        }
    }
}
