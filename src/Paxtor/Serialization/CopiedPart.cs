namespace Paxtor.Serialization;

/// <summary>A part of a value that equals its copy, which may still behave differently after the next change.</summary>
internal sealed record CopiedPart(object Value, object Copy, Type Declared, DataField? Member, int Depth, bool Mutable)
{
    public static bool IsMutable(Type type, DataField[] fields) =>
        !type.IsValueType
        && (
            type.IsArray
            || type.Namespace is "System.Collections.Generic" or "System.Collections.Concurrent"
            || type.Name is "Collection`1" or "ObservableCollection`1"
            // F# makes no field of a record readonly.
            || fields.Any(static f =>
                !f.Field.IsInitOnly && (!f.Field.Name.EndsWith('@') || f.Views is [{ CanWrite: true }, ..])
            )
        );

    /// <summary>Reports lost comparers, and mutable objects that have become two.</summary>
    public static void Report(List<CopiedPart> parts, Type root, Action<string> warn)
    {
        Dictionary<object, CopiedPart> first = new(ReferenceEqualityComparer.Instance);
        int reported = int.MaxValue;
        foreach (CopiedPart part in parts.Where(p => p.Depth <= reported))
        {
            reported = int.MaxValue;
            if (CollectionType.OrderOf(part.Value) is { } order && !order.IsLike(CollectionType.OrderOf(part.Copy)))
            {
                if (order is not { IsDefault: true, IsSorted: false } && CollectionType.Of(part.Declared).IsKeyed)
                    warn($"{Name(part)} {ValueComparer.LostComparer(order).Problem}");
                else if (part.Declared.Name == "ICollection`1" || !order.IsDefault && !order.IsSorted)
                    warn($"{Name(part)} is a set, but is deserialized as a list. Declare it as a set");
            }

            if (!part.Mutable || part.Value is Array { Length: 0 } || first.TryAdd(part.Value, part))
                continue;
            if (first[part.Value] is var other && other.Copy == part.Copy || IsReadOnly(part) && IsReadOnly(other))
                continue;
            reported = part.Depth;
            warn(
                $"One mutable {Difference.NameOf(part.Value.GetType())} is in {Name(other)} and again in {Name(part)}, "
                    + "and is deserialized as two. Keep it in one place and refer to it by key, or make it immutable"
            );
        }

        string Name(CopiedPart part) =>
            part.Member is { } m ? $"{Difference.NameOf(m.Field.DeclaringType!)}.{m.Name}" : Difference.NameOf(root);

        static bool IsReadOnly(CopiedPart part) =>
            part.Declared.Name == "IEnumerable`1" || part.Declared.Name.Contains("ReadOnly", StringComparison.Ordinal);
    }
}
