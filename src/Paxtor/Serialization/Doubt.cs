using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// Notices, while a value is written, the parts that System.Text.Json is known to lose. Such a value is always
/// verified by <see cref="RoundTrip"/>, so a false alarm costs only time. Plain records cost nothing.
/// </summary>
internal static class Doubt
{
    /// <summary>Whether the value that this thread writes has such a part.</summary>
    [field: ThreadStatic]
    public static bool IsRaised { get; set; }

    /// <summary>Watches the objects of a type.</summary>
    public static void Watch(JsonTypeInfo info, DataField[] fields)
    {
        if (
            KeptTypes.Has(info.Type)
            && fields.All(f => info.Properties.Any(p => f.IsShownBy(p.AttributeProvider) && IsPlain(info, p, f)))
        )
            WatchDerived(info);
        else
            info.OnSerializing += Raise;
    }

    /// <summary>Watches the collections of a type.</summary>
    public static void Watch(JsonTypeInfo info)
    {
        Type type = info.Type;
        CollectionType collection = CollectionType.Of(type);
        // What is no generic collection is a Memory<T>.
        bool isKnown =
            collection.CanBuild || collection.Item is null || type.Namespace == "Microsoft.FSharp.Collections";
        if (
            !isKnown
            || CollectionConverter.Handles(type)
            || collection.IsKeyed && info.Options.DictionaryKeyPolicy is not null
        )
        {
            info.OnSerializing += Raise;
            return;
        }

        if (collection.IsKeyed)
            info.OnSerializing += value => CheckComparer(value, type);
        else if (type.IsInterface)
            info.OnSerializing += static value =>
                IsRaised |= CollectionType.OrderOf(value) is { IsDefault: false, IsSorted: false };
        if (!type.IsInterface)
            WatchDerived(info);
    }

    public static void CheckComparer(object collection, Type declared)
    {
        if (
            CollectionType.OrderOf(collection) is { } order
            && (!order.IsDefault || order.IsSorted && declared.IsInterface)
        )
            IsRaised = true;
    }

    private static void Raise(object value) => IsRaised = true;

    private static void WatchDerived(JsonTypeInfo info)
    {
        Type type = info.Type;
        if (!type.IsSealed)
            info.OnSerializing += value => IsRaised |= value.GetType() != type;
    }

    private static bool IsPlain(JsonTypeInfo info, JsonPropertyInfo property, DataField field)
    {
        if (!JsonRestorer.IsCarried(info, property) || JsonRestorer.IsPopulated(info, property))
            return false;
        // What is left out as a default comes back as the initial value.
        bool isLeftOut =
            property.ShouldSerialize is not null || info.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never;
        return !isLeftOut
            || ProgramCode.IsDynamic
                && property.AssociatedParameter?.DefaultValue is null
                && field.In(info.ConstructorAttributeProvider as ConstructorInfo)
                    is not
                    (IsSet: true, IsComputed: false);
    }
}
