using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Paxtor.Foundation.Pool;

namespace Paxtor.Foundation;

/// <summary>Releases what would keep a collectible load context alive, if Paxtor is loaded in one.</summary>
internal static class Unloading
{
    public static T Own<T>(T value)
        where T : IDisposable => Release(value, static v => v.Dispose());

    /// <summary>Returns the value, and releases it when the context unloads, perhaps more than once.</summary>
    public static T Release<T>(T value, Action<T> release)
    {
        if (!typeof(Unloading).IsCollectible)
            return value;
        AssemblyLoadContext.GetLoadContext(typeof(Unloading).Assembly)!.Unloading += _ =>
        {
            // A plug-in may dispose of its node in response to this event.
            PoolGuard.LastLoopEnded += () => release(value);
            if (!PoolGuard.HasLoops)
                release(value);
        };
        return value;
    }
}

/// <summary>
/// A cache for static fields. Its weak keys let a plug-in's types unload. It is cleared when Paxtor itself unloads,
/// since a key of the host, such as <c>typeof(string)</c>, would keep its value alive. Thread-safe.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2091", Justification = "No value is created by reflection.")]
internal sealed class WeakCache<TKey, TValue>
    where TKey : class
    where TValue : class?
{
    public WeakCache() => Unloading.Release(Table, static table => table.Clear());

    public ConditionalWeakTable<TKey, TValue> Table { get; } = [];

    public TValue GetOrAdd(TKey key, Func<TKey, TValue> create) => Table.GetOrAdd(key, create);
}
