using Paxtor.Foundation.ObjectPools;

namespace Paxtor.Processes;

/// <summary>
/// Finds the pools of one node's call objects for a result type. They are not in the pool of the process, because each
/// keeps its slot in the node's request table. Thread-safe.
/// </summary>
/// <remarks>
/// Each type has a number, so a call finds its pool without a dictionary. Only that number is static: a static
/// reference to a pool would keep its node alive after the node is disposed.
/// </remarks>
internal sealed class RequestPools(Remoting remoting)
{
    private const int StripeSize = 256;

    private static int types;

    private readonly Lock gate = new();

    /// <summary>By <see cref="Slot{T}.Index"/>. Never changed, only replaced under the lock.</summary>
    private volatile object?[] pools = [];

    public RemoteCall<T> Rent<T>()
    {
        // Also checks the stripes of other processors. A call often ends on another processor, so one stripe fills
        // while another empties.
        Stripe<T>[] stripes = Of<T>();
        for (int i = 0, here = Thread.GetCurrentProcessorId(); i < stripes.Length; i++)
        {
            Stripe<T> stripe = stripes[(here + i) % stripes.Length];
            lock (stripe.Gate)
            {
                if (stripe.Calls.Rent() is { } call)
                    return call;
            }
        }

        return new RemoteCall<T>(remoting, this);
    }

    /// <returns>False when the pool is full.</returns>
    public bool TryReturn<T>(RemoteCall<T> call)
    {
        // Runs of the simulator must repeat, whichever processors they get.
        if (!remoting.Runtime.PoolsCalls)
            return false;
        Stripe<T>[] stripes = Of<T>();
        Stripe<T> stripe = stripes[Thread.GetCurrentProcessorId() % stripes.Length];
        lock (stripe.Gate)
            return stripe.Calls.Return(call);
    }

    private Stripe<T>[] Of<T>()
    {
        object?[] all = pools;
        int index = Slot<T>.Index;
        return (uint)index < (uint)all.Length && all[index] is Stripe<T>[] pool ? pool : Add<T>(index);
    }

    private Stripe<T>[] Add<T>(int index)
    {
        lock (gate)
        {
            object?[] all = new object?[Math.Max(pools.Length, index + 1)];
            pools.CopyTo(all, 0);
            all[index] ??= Enumerable
                .Range(0, Environment.ProcessorCount)
                .Select(static _ => new Stripe<T>(new(), new(StripeSize)))
                .ToArray();
            pools = all;
            return (Stripe<T>[])all[index]!;
        }
    }

    /// <summary>The pool of one processor, so that threads rarely compete.</summary>
    private sealed record Stripe<T>(Lock Gate, ObjectPool<RemoteCall<T>> Calls);

    private static class Slot<T>
    {
        public static readonly int Index = Interlocked.Increment(ref types) - 1;
    }
}
