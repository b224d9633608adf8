using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Paxtor.Serialization;

/// <summary>Builds the collections of .NET from their items, and finds their comparers. Thread-safe.</summary>
internal sealed class CollectionType
{
    /// <summary>What can be built. An interface is built as the first that implements it.</summary>
    private static readonly Type[] Known =
    [
        typeof(List<>),
        typeof(Dictionary<,>),
        typeof(HashSet<>),
        typeof(ImmutableList<>),
        typeof(ImmutableDictionary<,>),
        typeof(ImmutableHashSet<>),
        typeof(ImmutableArray<>),
        typeof(ImmutableQueue<>),
        typeof(ImmutableStack<>),
        typeof(ImmutableSortedSet<>),
        typeof(ImmutableSortedDictionary<,>),
        typeof(SortedSet<>),
        typeof(SortedDictionary<,>),
        typeof(SortedList<,>),
        typeof(OrderedDictionary<,>),
        typeof(Queue<>),
        typeof(Stack<>),
        typeof(LinkedList<>),
        typeof(Collection<>),
        typeof(ObservableCollection<>),
        typeof(ReadOnlyCollection<>),
        typeof(ReadOnlySet<>),
        typeof(ReadOnlyDictionary<,>),
        typeof(ConcurrentBag<>),
        typeof(ConcurrentQueue<>),
        typeof(ConcurrentStack<>),
        typeof(ConcurrentDictionary<,>),
    ];

    private static readonly ConditionalWeakTable<Type, CollectionType> All = [];

    private readonly Type? concrete;
    private readonly PropertyInfo? comparer;
    private readonly PropertyInfo? wrapped;
    private Func<Type, object, object?, object>? build;

    private CollectionType(Type type)
    {
        Type[] interfaces = [.. type.GetInterfaces().Append(type).Where(static i => i.IsInterface && i.IsGenericType)];
        Item = Array.Find(interfaces, static i => i.Name == "IEnumerable`1")?.GenericTypeArguments[0];
        IsKeyed = interfaces.Any(static i =>
            i.Name is "ISet`1" or "IReadOnlySet`1" or "IImmutableSet`1" or "IDictionary`2" or "IReadOnlyDictionary`2"
        );
        IsLazy =
            !typeof(ICollection).IsAssignableFrom(type)
            && interfaces.All(static i => i.Name is "IEnumerable`1" or "IEnumerator`1" or "IOrderedEnumerable`1");
        concrete = Item is null ? null : Concrete(type);
        if (!IsKeyed)
            return;
        PropertyInfo[] properties = type.GetProperties(
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
        );
        comparer = Array.Find(properties, static p => p.Name is "KeyComparer" or "Comparer" && p.GetMethod!.IsPublic);
        wrapped = Array.Find(properties, static p =>
            p.Name is "Dictionary" or "Set" && p.DeclaringType!.Namespace == "System.Collections.ObjectModel"
        );
    }

    /// <summary>The type of the items; null if the type is no generic collection.</summary>
    public Type? Item { get; }

    /// <summary>Whether it is a set or a dictionary.</summary>
    public bool IsKeyed { get; }

    /// <summary>Whether it may compute its items anew for each enumeration, as a query does.</summary>
    public bool IsLazy { get; }

    public bool CanBuild => concrete is not null;

    public static CollectionType Of(Type type) => All.GetValue(type, static t => new CollectionType(t));

    /// <summary>Returns how a set or dictionary compares its keys; null for anything else.</summary>
    public static KeyOrder? OrderOf(object? collection)
    {
        if (collection is null)
            return null;
        CollectionType type = Of(collection.GetType());
        return type.wrapped is not null ? OrderOf(type.wrapped.GetValue(collection))
            : type.comparer?.GetValue(collection) is { } comparer
                ? new KeyOrder(comparer, type.comparer.PropertyType.Name == "IComparer`1")
            : null;
    }

    /// <summary>Builds a collection that enumerates the items in their order, if it has one.</summary>
    /// <param name="items">An enumerable of <see cref="Item"/>.</param>
    /// <param name="comparer">The comparer of a set or dictionary; null for the default.</param>
    public object Build(object items, object? comparer = null)
    {
        Type[] arguments = concrete!.IsArray ? [Item!] : concrete.GenericTypeArguments;
        build ??= typeof(CollectionType)
            .GetMethod(
                arguments.Length == 1 ? nameof(OfItems) : nameof(OfPairs),
                BindingFlags.Static | BindingFlags.NonPublic
            )!
            .MakeGenericMethod(arguments)
            .CreateDelegate<Func<Type, object, object?, object>>();
        return build(concrete, items, comparer);
    }

    /// <summary>Builds a collection with the items in the opposite order.</summary>
    public object Reverse(object collection)
    {
        object?[] items = [.. ((IEnumerable)collection).Cast<object?>().Reverse()];
        Array typed = Array.CreateInstance(Item!, items.Length);
        items.CopyTo(typed, 0);
        return Build(typed);
    }

    private static Type? Concrete(Type type)
    {
        Type[] arguments = type.GenericTypeArguments;
        if (type.IsSZArray || type.IsGenericType && Array.IndexOf(Known, type.GetGenericTypeDefinition()) >= 0)
            return type;
        return type.IsInterface
            ? Known
                .Where(k => k.GetGenericArguments().Length == arguments.Length)
                .Select(k => k.MakeGenericType(arguments))
                .FirstOrDefault(type.IsAssignableFrom)
            : null;
    }

    private static object OfItems<T>(Type type, object source, object? comparer)
    {
        IEnumerable<T> items = (IEnumerable<T>)source;
        IEqualityComparer<T>? equality = comparer as IEqualityComparer<T>;
        return type.IsArray ? items.ToArray()
            : type == typeof(HashSet<T>) ? items.ToHashSet(equality)
            : type == typeof(SortedSet<T>) ? new SortedSet<T>(items, comparer as IComparer<T>)
            : type == typeof(ReadOnlySet<T>) ? new ReadOnlySet<T>(items.ToHashSet(equality))
            : type == typeof(ImmutableHashSet<T>) ? items.ToImmutableHashSet(equality)
            : type == typeof(ImmutableSortedSet<T>) ? items.ToImmutableSortedSet(comparer as IComparer<T>)
            : type == typeof(ImmutableList<T>) ? items.ToImmutableList()
            : type == typeof(ImmutableArray<T>) ? items.ToImmutableArray()
            : type == typeof(ImmutableQueue<T>) ? ImmutableQueue.CreateRange(items)
            : type == typeof(ImmutableStack<T>) ? ImmutableStack.CreateRange(items.Reverse())
            : type == typeof(Stack<T>) ? new Stack<T>(items.Reverse())
            : type == typeof(ConcurrentStack<T>) ? new ConcurrentStack<T>(items.Reverse())
            : Activator.CreateInstance(type, items.ToList())!;
    }

    private static object OfPairs<TKey, TValue>(Type type, object source, object? comparer)
        where TKey : notnull
    {
        IEqualityComparer<TKey>? equality = comparer as IEqualityComparer<TKey>;
        IComparer<TKey>? order = comparer as IComparer<TKey>;
        IDictionary<TKey, TValue> pairs =
            type == typeof(ImmutableDictionary<TKey, TValue>)
                ? ImmutableDictionary.CreateBuilder<TKey, TValue>(equality)
            : type == typeof(ImmutableSortedDictionary<TKey, TValue>)
                ? ImmutableSortedDictionary.CreateBuilder<TKey, TValue>(order)
            : type == typeof(SortedDictionary<TKey, TValue>) ? new SortedDictionary<TKey, TValue>(order)
            : type == typeof(SortedList<TKey, TValue>) ? new SortedList<TKey, TValue>(order)
            : type == typeof(OrderedDictionary<TKey, TValue>) ? new OrderedDictionary<TKey, TValue>(equality)
            : type == typeof(ConcurrentDictionary<TKey, TValue>) ? new ConcurrentDictionary<TKey, TValue>(equality)
            : new Dictionary<TKey, TValue>(equality);
        foreach ((TKey key, TValue value) in (IEnumerable<KeyValuePair<TKey, TValue>>)source)
            pairs[key] = value;
        return pairs switch
        {
            ImmutableDictionary<TKey, TValue>.Builder builder => builder.ToImmutable(),
            ImmutableSortedDictionary<TKey, TValue>.Builder builder => builder.ToImmutable(),
            _ => type.IsInstanceOfType(pairs) ? pairs : new ReadOnlyDictionary<TKey, TValue>(pairs),
        };
    }
}

/// <summary>How a set or dictionary compares its keys.</summary>
/// <param name="Comparer">The comparer.</param>
/// <param name="IsSorted">Whether it also orders them.</param>
internal readonly record struct KeyOrder(object Comparer, bool IsSorted)
{
    /// <summary>Whether the collection behaves as one that was made without a comparer.</summary>
    public bool IsDefault =>
        IsOrdinal
            ? !IsSorted
            : Comparer.GetType() is { Namespace: "System.Collections.Generic" } type
                && type.Assembly == typeof(object).Assembly
                && type.Name
                    is not ("ComparisonComparer`1" or "DelegateEqualityComparer`1" or "ReferenceEqualityComparer");

    public bool IsOrdinal => ReferenceEquals(Comparer, StringComparer.Ordinal);

    /// <summary>Whether both behave alike. Two objects of an application's comparer class count as alike.</summary>
    public bool IsLike(KeyOrder? other) =>
        other is { } known
        && IsSorted == known.IsSorted
        && (
            IsDefault && known.IsDefault
            || Comparer.Equals(known.Comparer)
            || Comparer is not StringComparer && Comparer.GetType() == known.Comparer.GetType()
        );
}
