using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Paxtor.Foundation;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>Builds the collections of .NET from their items, and finds their comparers. Thread-safe.</summary>
internal sealed class CollectionType
{
    private static readonly Type[] Keyed =
    [
        typeof(ISet<>),
        typeof(IReadOnlySet<>),
        typeof(IImmutableSet<>),
        typeof(IDictionary<,>),
        typeof(IReadOnlyDictionary<,>),
    ];

    /// <summary>What can be built.</summary>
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

    private static readonly Dictionary<Type, Type> BuiltAs = new()
    {
        [typeof(IEnumerable<>)] = typeof(List<>),
        [typeof(ICollection<>)] = typeof(List<>),
        [typeof(IList<>)] = typeof(List<>),
        [typeof(IReadOnlyCollection<>)] = typeof(List<>),
        [typeof(IReadOnlyList<>)] = typeof(List<>),
        [typeof(IDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(IReadOnlyDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(ISet<>)] = typeof(HashSet<>),
        [typeof(IReadOnlySet<>)] = typeof(HashSet<>),
        [typeof(IImmutableList<>)] = typeof(ImmutableList<>),
        [typeof(IImmutableDictionary<,>)] = typeof(ImmutableDictionary<,>),
        [typeof(IImmutableSet<>)] = typeof(ImmutableHashSet<>),
        [typeof(IImmutableQueue<>)] = typeof(ImmutableQueue<>),
        [typeof(IImmutableStack<>)] = typeof(ImmutableStack<>),
        [typeof(IProducerConsumerCollection<>)] = typeof(ConcurrentBag<>),
    };

    private static readonly WeakCache<Type, CollectionType> All = new();

    /// <summary>The generic type to build, or <see cref="Array"/>.</summary>
    private readonly Type? concrete;
    private readonly PropertyInfo? comparer;
    private readonly PropertyInfo? wrapped;
    private readonly Type[] arguments;
    private CollectionBuilder? builder;

    [DynamicDependency("Comparer", typeof(Dictionary<,>))]
    [DynamicDependency("Comparer", typeof(HashSet<>))]
    [DynamicDependency("Comparer", typeof(SortedSet<>))]
    [DynamicDependency("Comparer", typeof(SortedDictionary<,>))]
    [DynamicDependency("Comparer", typeof(SortedList<,>))]
    [DynamicDependency("Comparer", typeof(OrderedDictionary<,>))]
    [DynamicDependency("Comparer", typeof(ConcurrentDictionary<,>))]
    [DynamicDependency("Comparer", typeof(FrozenDictionary<,>))]
    [DynamicDependency("Comparer", typeof(FrozenSet<>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableDictionary<,>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableHashSet<>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableSortedSet<>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableSortedDictionary<,>))]
    [DynamicDependency("Dictionary", typeof(ReadOnlyDictionary<,>))]
    [DynamicDependency("Set", typeof(ReadOnlySet<>))]
    private CollectionType(Type type)
    {
        Type[] interfaces =
        [
            .. KeptTypes.Members(type).GetInterfaces().Append(type).Where(static i => i.IsInterface && i.IsGenericType),
        ];
        Item = Array.Find(interfaces, static i => i.Name == "IEnumerable`1")?.GenericTypeArguments[0];
        IsKeyed = interfaces.Any(static i => Array.IndexOf(Keyed, i.GetGenericTypeDefinition()) >= 0);
        arguments = type.IsSZArray ? [type.GetElementType()!] : type.GenericTypeArguments;
        IsLazy =
            !typeof(ICollection).IsAssignableFrom(type)
            && interfaces.All(static i => i.Name is "IEnumerable`1" or "IEnumerator`1" or "IOrderedEnumerable`1");
        concrete = Item is null ? null : Concrete(type);
        if (!IsKeyed)
            return;
        PropertyInfo[] properties = KeptTypes
            .Members(type)
            .GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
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

    private CollectionBuilder Builder => builder ??= CollectionBuilder.For(arguments);

    public static CollectionType Of(Type type) => All.GetOrAdd(type, static t => new CollectionType(t));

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
    public object Build(object items, object? comparer = null) => Builder.Build(concrete!, items, comparer);

    /// <summary>Builds a collection with the items in the opposite order.</summary>
    public object Reverse(object collection) => Builder.Build(concrete!, collection, comparer: null, reverses: true);

    private static Type? Concrete(Type type)
    {
        if (!type.IsGenericType)
            return type.IsSZArray ? typeof(Array) : null;
        Type open = type.GetGenericTypeDefinition();
        return Array.IndexOf(Known, open) >= 0 ? open : BuiltAs.GetValueOrDefault(open);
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
