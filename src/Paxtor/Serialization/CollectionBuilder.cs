using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>The code for collections that depends on the type of their items. Thread-safe.</summary>
internal abstract class CollectionBuilder
{
    /// <param name="arguments">The type of the items, or those of the keys and values.</param>
    public static CollectionBuilder For(params Type[] arguments) =>
        arguments.Length == 1
            ? Instances.Of<CollectionBuilder>(typeof(CollectionBuilder<>), arguments)
            : Instances.Of<CollectionBuilder>(typeof(CollectionBuilder<,>), arguments);

    /// <param name="open">The generic type to build, or <see cref="Array"/>.</param>
    /// <param name="source">The items.</param>
    /// <param name="comparer">The comparer of a set or dictionary; null for the default.</param>
    /// <param name="reverses">Whether to take the items in the opposite order.</param>
    public abstract object Build(Type open, object source, object? comparer, bool reverses = false);

    /// <summary>Makes the converter of a type that <see cref="CollectionConverter"/> converts.</summary>
    public abstract JsonConverter Converter(Type open, CollectionConverter settings, JsonSerializerOptions options);

    /// <summary>Reverses a stack in place. It is written top first, and reading pushes in that order.</summary>
    public virtual void Turn(object stack) => throw new InvalidOperationException("A dictionary is not a stack.");
}

/// <inheritdoc/>
/// <typeparam name="T">The items.</typeparam>
internal sealed class CollectionBuilder<T> : CollectionBuilder
{
    public override object Build(Type open, object source, object? comparer, bool reverses = false)
    {
        IEnumerable<T> items = reverses ? ((IEnumerable<T>)source).Reverse() : (IEnumerable<T>)source;
        IEqualityComparer<T>? equality = comparer as IEqualityComparer<T>;
        return open == typeof(Array) ? items.ToArray()
            : open == typeof(HashSet<>) ? items.ToHashSet(equality)
            : open == typeof(SortedSet<>) ? new SortedSet<T>(items, comparer as IComparer<T>)
            : open == typeof(ReadOnlySet<>) ? new ReadOnlySet<T>(items.ToHashSet(equality))
            : open == typeof(ImmutableHashSet<>) ? items.ToImmutableHashSet(equality)
            : open == typeof(ImmutableSortedSet<>) ? items.ToImmutableSortedSet(comparer as IComparer<T>)
            : open == typeof(ImmutableList<>) ? items.ToImmutableList()
            : open == typeof(ImmutableArray<>) ? items.ToImmutableArray()
            : open == typeof(ImmutableQueue<>) ? ImmutableQueue.CreateRange(items)
            : open == typeof(ImmutableStack<>) ? ImmutableStack.CreateRange(items.Reverse())
            : open == typeof(Stack<>) ? new Stack<T>(items.Reverse())
            : open == typeof(ConcurrentStack<>) ? new ConcurrentStack<T>(items.Reverse())
            : open == typeof(Queue<>) ? new Queue<T>(items)
            : open == typeof(LinkedList<>) ? new LinkedList<T>(items)
            : open == typeof(Collection<>) ? new Collection<T>(items.ToList())
            : open == typeof(ObservableCollection<>) ? new ObservableCollection<T>(items)
            : open == typeof(ReadOnlyCollection<>) ? new ReadOnlyCollection<T>(items.ToList())
            : open == typeof(ConcurrentBag<>) ? new ConcurrentBag<T>(items)
            : open == typeof(ConcurrentQueue<>) ? new ConcurrentQueue<T>(items)
            : items.ToList();
    }

    public override JsonConverter Converter(Type open, CollectionConverter settings, JsonSerializerOptions options)
    {
        return open == typeof(IReadOnlySet<>) ? Of<IReadOnlySet<T>>()
            : open == typeof(ReadOnlySet<>) ? Of<ReadOnlySet<T>>()
            : open == typeof(ReadOnlyCollection<>) ? Of<ReadOnlyCollection<T>>()
            : open == typeof(ImmutableStack<>) ? Of<ImmutableStack<T>>()
            : open == typeof(IImmutableStack<>) ? Of<IImmutableStack<T>>()
            : open == typeof(Stack<>) ? Of<Stack<T>>()
            : open == typeof(ConcurrentStack<>) ? Of<ConcurrentStack<T>>()
            : Of<ConcurrentBag<T>>();

        JsonConverter Of<TCollection>()
            where TCollection : IEnumerable<T> =>
            settings.Make<TCollection, IEnumerable<T>, List<T>>(
                JsonMetadataServices.CreateIEnumerableInfo<IEnumerable<T>, T>(options, new()),
                JsonMetadataServices.CreateListInfo<List<T>, T>(options, new() { ObjectCreator = static () => [] })
            );
    }

    public override void Turn(object stack)
    {
        T[] items = [.. (IEnumerable<T>)stack];
        (stack as Stack<T>)?.Clear();
        (stack as ConcurrentStack<T>)?.Clear();
        Array.ForEach(items, stack is Stack<T> plain ? plain.Push : ((ConcurrentStack<T>)stack).Push);
    }
}

/// <inheritdoc/>
/// <typeparam name="TKey">The keys.</typeparam>
/// <typeparam name="TValue">The values.</typeparam>
internal sealed class CollectionBuilder<TKey, TValue> : CollectionBuilder
    where TKey : notnull
{
    public override object Build(Type open, object source, object? comparer, bool reverses = false)
    {
        IEqualityComparer<TKey>? equality = comparer as IEqualityComparer<TKey>;
        IComparer<TKey>? order = comparer as IComparer<TKey>;
        IDictionary<TKey, TValue> pairs =
            open == typeof(ImmutableDictionary<,>) ? ImmutableDictionary.CreateBuilder<TKey, TValue>(equality)
            : open == typeof(ImmutableSortedDictionary<,>)
                ? ImmutableSortedDictionary.CreateBuilder<TKey, TValue>(order)
            : open == typeof(SortedDictionary<,>) ? new SortedDictionary<TKey, TValue>(order)
            : open == typeof(SortedList<,>) ? new SortedList<TKey, TValue>(order)
            : open == typeof(OrderedDictionary<,>) ? new OrderedDictionary<TKey, TValue>(equality)
            : open == typeof(ConcurrentDictionary<,>) ? new ConcurrentDictionary<TKey, TValue>(equality)
            : new Dictionary<TKey, TValue>(equality);
        foreach ((TKey key, TValue value) in (IEnumerable<KeyValuePair<TKey, TValue>>)source)
            pairs[key] = value;
        return pairs switch
        {
            ImmutableDictionary<TKey, TValue>.Builder builder => builder.ToImmutable(),
            ImmutableSortedDictionary<TKey, TValue>.Builder builder => builder.ToImmutable(),
            _ => open == typeof(ReadOnlyDictionary<,>) ? new ReadOnlyDictionary<TKey, TValue>(pairs) : pairs,
        };
    }

    public override JsonConverter Converter(Type open, CollectionConverter settings, JsonSerializerOptions options) =>
        settings.Make<ReadOnlyDictionary<TKey, TValue>, IReadOnlyDictionary<TKey, TValue>, Dictionary<TKey, TValue>>(
            JsonMetadataServices.CreateIReadOnlyDictionaryInfo<IReadOnlyDictionary<TKey, TValue>, TKey, TValue>(
                options,
                new()
            ),
            JsonMetadataServices.CreateDictionaryInfo<Dictionary<TKey, TValue>, TKey, TValue>(
                options,
                new() { ObjectCreator = static () => [] }
            )
        );
}
