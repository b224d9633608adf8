using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// Compares a value with its copy, field by field and item by item. <see cref="object.Equals(object)"/> cannot tell:
/// records compare their collections by reference, and entities only their ids. Thread-safe.
/// </summary>
/// <param name="hasConverter">Whether the application writes a type itself. Then its <c>Equals</c> is enough.</param>
/// <param name="isJson">Whether the default serializer has made the copies.</param>
internal sealed class ValueComparer(Func<Type, bool> hasConverter, bool isJson = true)
{
    public const string BrokenText =
        "contains an unpaired surrogate, which UTF-8 cannot encode. Do not truncate a string in the middle of a "
        + "character";

    private const string Changed = "is deserialized as a different value";

    private readonly ConcurrentDictionary<Type, Shape> shapes = new();

    private enum Kind
    {
        /// <summary>Its fields mean nothing to us, and it has no <c>Equals</c>.</summary>
        Opaque,
        Leaf,
        Object,
        Collection,
    }

    /// <summary>Returns the first part of a value that its copy lacks; null if they are equal.</summary>
    /// <param name="value">The value.</param>
    /// <param name="copy">The copy.</param>
    /// <param name="declared">The declared type.</param>
    /// <param name="runsQueries">Whether to enumerate a lazy sequence once more.</param>
    /// <param name="warn">If they are equal, gets each way in which the copy will behave differently.</param>
    /// <param name="isExact">Whether a list differs from a set that has a comparer of its own.</param>
    public Difference? Compare(
        object? value,
        object? copy,
        Type declared,
        bool runsQueries,
        Action<string>? warn,
        bool isExact
    )
    {
        Walk walk = new(this, runsQueries, isExact);
        Difference? found = walk.Compare(value, copy, declared);
        if (found is null && warn is not null && walk.Parts.Count > 0)
            CopiedPart.Report(walk.Parts, declared, warn);
        return found;
    }

    /// <summary>Returns the default value of a struct.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "No constructor runs, and a value exists.")]
    public static object DefaultOf(Type type) => RuntimeHelpers.GetUninitializedObject(type);

    public static Difference LostComparer(KeyOrder order) =>
        order.IsDefault
            ? new("is sorted, but is deserialized in a different order. Declare it as a sorted collection")
            : new(
                $"has the comparer {Difference.NameOf(order.Comparer.GetType())}, which is not stored. "
                    + "Apply it in the constructor, or in the initializer of a property "
                    + "(with set, not init, for a JsonSerializerContext); or use the default comparer"
            );

    private Shape ShapeOf(Type type) =>
        shapes.TryGetValue(type, out Shape? known) ? known : shapes[type] = new Shape(type, hasConverter(type), isJson);

    private sealed class Shape
    {
        public Shape(Type type, bool hasConverter, bool isJson)
        {
            bool isLibrary = IsLibrary = type.IsEnum || DataField.IsLibrary(type);
            bool hasEquals = ProgramCode.IsUntrimmed
                ? type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType != typeof(object)
                : !isLibrary || type.IsValueType || type == typeof(Uri) || type == typeof(Version);
            ToArray = isLibrary && type.Name is "Memory`1" or "ReadOnlyMemory`1" ? ToArrayOf(type) : null;
            bool isProxy = type.IsAssignableTo(typeof(IActorReference));
            Kind =
                type == typeof(string)
                || type == typeof(StringBuilder)
                || type.IsEnum
                || isProxy
                || typeof(JsonNode).IsAssignableFrom(type)
                    ? Kind.Leaf
                : typeof(IEnumerable).IsAssignableFrom(type) ? Kind.Collection
                : isLibrary && !type.IsGenericType ? (hasEquals ? Kind.Leaf : Kind.Opaque)
                : hasConverter && !type.IsValueType && type.Assembly == typeof(Shape).Assembly ? Kind.Opaque
                // Equals is all that is left of a type whose fields are trimmed.
                : KeptTypes.Has(type) || ToArray is not null ? Kind.Object
                : Kind.Leaf;
            IsTrimmed = !isLibrary && !isProxy && !KeptTypes.Has(type);
            Fields = Kind is Kind.Object or Kind.Collection ? DataField.Of(type, isJson) : [];
            TrustsEquals = hasConverter && hasEquals && !isLibrary;
            Default = type.IsValueType ? DefaultOf(type) : null;
            for (Type? t = type; t is not null && Kind == Kind.Collection; t = t.BaseType)
                HasItems |= DataField.IsLibrary(t) && typeof(IEnumerable).IsAssignableFrom(t);
            IsMutable = CopiedPart.IsMutable(type, Fields);
        }

        public bool IsMutable { get; }

        public Kind Kind { get; }

        public bool IsLibrary { get; }

        public DataField[] Fields { get; }

        /// <summary>Whether it may have more fields, as a derived class that no state or contract names.</summary>
        public bool IsTrimmed { get; }

        /// <summary>Whether it is or extends a collection of .NET, whose items are in none of the fields.</summary>
        public bool HasItems { get; }

        public bool TrustsEquals { get; }

        public object? Default { get; }

        public MethodInfo? ToArray { get; }

        private static MethodInfo ToArrayOf(Type memory) =>
            (MethodInfo)
                memory.GetMemberWithSameMetadataDefinitionAs(
                    memory.Name == "Memory`1"
                        ? typeof(Memory<>).GetMethod("ToArray")!
                        : typeof(ReadOnlyMemory<>).GetMethod("ToArray")!
                );
    }

    private sealed class Walk(ValueComparer comparer, bool runsQueries, bool isExact)
    {
        /// <summary>Most values are less deep, and need no table to find cycles.</summary>
        private const int CycleDepth = 6;

        private Dictionary<object, object>? entered;
        private int depth;
        private DataField? member;

        /// <summary>The mutable objects, sets and dictionaries that equal their copies, the outer ones first.</summary>
        public List<CopiedPart> Parts { get; } = [];

        public Difference? Compare(object? value, object? copy, Type declared)
        {
            value = Normal(value);
            copy = Normal(copy);
            if (ReferenceEquals(value, copy))
                return null;
            if (value is null || copy is null)
                return new Difference(
                    value is null ? "is null, but is deserialized with a value" : "is deserialized as null"
                );
            Shape shape = comparer.ShapeOf(value.GetType());
            if (shape.Kind == Kind.Leaf && (!shape.IsTrimmed || value.GetType() == copy.GetType()))
                return AreEqual(value, copy) ? null : new Difference(WhyNot(value), value);
            if (shape.Kind == Kind.Opaque || shape.TrustsEquals && value.Equals(copy))
                return null;
            if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
                return new Difference("is nested too deeply to be verified");
            if (depth >= CycleDepth && !value.GetType().IsValueType)
            {
                entered ??= new(ReferenceEqualityComparer.Instance);
                if (entered.TryGetValue(value, out object? known) && ReferenceEquals(known, copy))
                    return null;
                entered[value] = copy;
            }

            (int before, DataField? holder) = (Parts.Count, member);
            if (shape.IsMutable || shape.HasItems && CollectionType.Of(value.GetType()).IsKeyed)
                Parts.Add(new CopiedPart(value, copy, declared, member, depth, shape.IsMutable));
            depth++;
            Difference? found = CompareParts(value, copy, shape, declared);
            (depth, member) = (depth - 1, holder);
            if (found is null)
                return null;
            entered?.Remove(value);
            Forget(before);
            return found;
        }

        private void Forget(int from) => Parts.RemoveRange(from, Parts.Count - from);

        /// <summary>Turns memory into an array, and a default <c>ImmutableArray</c> into null.</summary>
        private object? Normal(object? value) =>
            value is not ValueType || value is IConvertible
                ? value
                : comparer.ShapeOf(value.GetType()) switch
                {
                    { ToArray: { } toArray } => toArray.Invoke(value, null),
                    { Kind: Kind.Collection, HasItems: true } shape when value.Equals(shape.Default) => null,
                    _ => value,
                };

        private Difference? CompareParts(object value, object copy, Shape shape, Type declared)
        {
            Type type = value.GetType();
            if (type == copy.GetType())
                return CompareFields(value, copy, shape)
                    ?? (shape.HasItems ? CompareItems(value, copy, declared) : null);
            if (
                shape.Kind == Kind.Collection
                && copy is IEnumerable
                && (declared.IsInterface || shape is { Fields: [], IsTrimmed: false })
            )
                return CompareItems(value, copy, declared);
            if (
                declared.GetCustomAttribute<JsonPolymorphicAttribute>() is
                { UnknownDerivedTypeHandling: not JsonUnknownDerivedTypeHandling.FailSerialization }
            )
                return null;
            return new Difference(
                $"is a {Difference.NameOf(type)}, but is deserialized as a {Difference.NameOf(copy.GetType())}. "
                    + "Declare it with its actual type, or register the type with [JsonDerivedType] on "
                    + $"{Difference.NameOf(declared)}"
            );
        }

        private Difference? CompareFields(object value, object copy, Shape shape)
        {
            foreach (DataField field in shape.Fields)
            {
                object? own = field.Field.GetValue(value);
                object? other = field.Field.GetValue(copy);
                member = shape.IsLibrary ? member : field;
                // The field of a union is an object, but its value is read as the type of its case.
                Type declared =
                    field.Field.FieldType == typeof(object)
                        ? other?.GetType() ?? typeof(object)
                        : field.Field.FieldType;
                if (Compare(own, other, declared) is not { } found)
                    continue;
                if (field.IsVisible || field.Field.IsDefined(typeof(JsonIncludeAttribute)))
                    return found.In("." + field.Name);
                if (IsHarmless(field, value, copy, own, other))
                    continue;
                string readers = string.Join(" and ", field.Readers.Select(static p => p.Name));
                return new Difference(
                    $"{(readers.Length > 0 ? $"(read by {readers}) " : "")}has data that is not deserialized. Mark it "
                        + "with [JsonInclude] (not on a readonly field), or with [JsonIgnore] if it may be lost",
                    found.Seen
                ).In("." + field.Name);
            }

            return null;
        }

        /// <summary>
        /// Whether a hidden field differs only in how it says "nothing", as in <c>get => tags ?? []</c>, or is derived
        /// from the others.
        /// </summary>
        private bool IsHarmless(DataField field, object value, object copy, object? own, object? other)
        {
            bool isUnset = own is null || own.Equals(comparer.ShapeOf(own.GetType()).Default);
            if (isUnset && copy is IJsonOnDeserialized || Normal(other) is null && own is ICollection { Count: 0 })
                return true;
            // A getter may fill a cache, so the field is read again.
            return field.Readers.Length > 0
                && field.Readers.All(ReadsAlike)
                && (isUnset || Compare(own, field.Field.GetValue(copy), field.Field.FieldType) is null);

            bool ReadsAlike(PropertyInfo reader)
            {
                bool hasValue = false;
                try
                {
                    object? read = reader.GetValue(value);
                    hasValue = true;
                    return Compare(read, reader.GetValue(copy), reader.PropertyType) is null;
                }
                catch (TargetInvocationException)
                {
                    // If the getter fails only on the copy, the caller reports the field.
                    return !hasValue;
                }
            }
        }

        private Difference? CompareItems(object value, object copy, Type declared)
        {
            CollectionType type = CollectionType.Of(value.GetType());
            if (
                type.IsLazy && !runsQueries
                || value is byte[] bytes && copy is byte[] read && bytes.SequenceEqual(read)
            )
                return null;
            List<object?> items = [.. ((IEnumerable)value).Cast<object?>()];
            List<object?> copies = [.. ((IEnumerable)copy).Cast<object?>()];
            KeyOrder? order = CollectionType.OrderOf(value);
            KeyOrder? copyOrder = CollectionType.OrderOf(copy);
            bool isLost = items.Count > 0 && order is { IsDefault: false } own && !own.IsLike(copyOrder);
            // Ordinal differs from the default only in the order, which is checked below.
            if (isLost && !order!.Value.IsOrdinal && CollectionType.Of(declared).IsKeyed)
                return LostComparer(order.Value);
            if (isLost && isExact && order is { IsSorted: false })
                return new Difference(
                    $"has the comparer {Difference.NameOf(order.Value.Comparer.GetType())}, but is deserialized as a "
                        + "list, whose Contains does not use it. Send a list, and apply the comparer where it is read"
                );
            if (items.Count != copies.Count)
                return new Difference($"has {items.Count} items, but is deserialized with {copies.Count}", items.Count);

            bool isOrdered = order is { } known
                ? known.IsSorted && (isLost || copyOrder is not { IsSorted: true })
                : !type.IsKeyed && value.GetType().Name != "ConcurrentBag`1";
            Type item = CollectionType.Of(declared).Item ?? type.Item ?? typeof(object);
            int before = Parts.Count;
            if (CompareInOrder(items, copies, item) is not { } found)
                return null;
            Forget(before);
            if (order is { IsSorted: true } sorted && isOrdered)
                return CompareUnordered(items, copies, item) ?? LostComparer(sorted);
            return isOrdered ? found : CompareUnordered(items, copies, item);
        }

        private Difference? CompareInOrder(List<object?> items, List<object?> copies, Type declared)
        {
            for (int i = 0; i < items.Count; i++)
            {
                if (Compare(items[i], copies[i], declared) is { } found)
                    return found.In($"[{i}]");
            }

            return null;
        }

        private Difference? CompareUnordered(List<object?> items, List<object?> copies, Type declared)
        {
            Dictionary<int, List<object?>> groups = copies
                .GroupBy(c => Hash(c, depth: 2))
                .ToDictionary(static g => g.Key, static g => g.Reverse().ToList());
            Difference? Find(object? item)
            {
                if (groups.GetValueOrDefault(Hash(item, depth: 2)) is not [.., var next] group)
                    return Compare(item, copies[items.IndexOf(item)], declared) ?? new Difference(Changed);
                int match = group.FindLastIndex(c => Compare(item, c, declared) is null);
                if (match < 0)
                    return Compare(item, next, declared);
                group.RemoveAt(match);
                return null;
            }

            return items.Select(Find).FirstOrDefault(static d => d is not null)?.In("[…]");
        }

        /// <summary>A hash that equal values share, from their visible texts, numbers and times.</summary>
        private int Hash(object? value, int depth)
        {
            if (value is DateTime time)
                return (time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time).GetHashCode();
            if (
                value is string or Uri or Version or IActorReference
                || value is ValueType and not JsonElement
                    && comparer.ShapeOf(value.GetType()) is { Kind: Kind.Leaf } or { TrustsEquals: true }
            )
                return value.GetHashCode();
            int hash = 0;
            if (
                value is null
                || depth == 0
                || comparer.ShapeOf(value.GetType()) is not { Kind: Kind.Object, TrustsEquals: false } shape
            )
                return hash;
            bool isPair = value.GetType().Name == "KeyValuePair`2";
            foreach (
                DataField field in shape.Fields.Take(isPair ? 1 : shape.Fields.Length).Where(static f => f.IsVisible)
            )
                hash = HashCode.Combine(hash, Hash(field.Field.GetValue(value), depth - 1));
            return hash;
        }

        private static bool AreEqual(object value, object copy) =>
            (value, copy) switch
            {
                (DateTime a, DateTime b) => a.Kind == DateTimeKind.Unspecified || b.Kind == DateTimeKind.Unspecified
                    ? a == b && a.Kind == b.Kind
                    : a.ToUniversalTime() == b.ToUniversalTime(),
                (DateTimeOffset a, DateTimeOffset b) => a.EqualsExact(b),
                (StringBuilder a, StringBuilder b) => a.Equals(b.ToString().AsSpan()),
                (JsonNode a, JsonNode b) => JsonNode.DeepEquals(a, b),
                (JsonElement a, JsonElement b) => a.ValueKind == b.ValueKind
                    && (a.ValueKind == JsonValueKind.Undefined || JsonElement.DeepEquals(a, b)),
                _ => value.Equals(copy),
            };

        private static string WhyNot(object value) =>
            value is string text && text.EnumerateRunes().Contains(Rune.ReplacementChar) && !text.Contains('\uFFFD')
                ? BrokenText
                : $"{Changed}. Give it a setter or constructor parameter that keeps the value as it is, "
                    + "or mark it with [JsonIgnore] if it may be lost";
    }
}

/// <summary>A part of a value that its copy lacks.</summary>
/// <param name="Problem">What happens to the part, and what to do. It shows no data, which may be secret.</param>
/// <param name="Seen">What the value had there, to tell whether another thread changes it.</param>
/// <param name="Path">The way from the value to the part, such as <c>.Lines[2].Note</c>.</param>
internal sealed record Difference(string Problem, object? Seen = null, string Path = "")
{
    public static string NameOf(Type type) => type.Name.Split('`')[0];

    public Difference In(string step) => this with { Path = step + Path };
}
