using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Checks a type as the serializer sees it. It refuses types on which the serializer would fail, or which it would
/// write only in part. Each type is checked once, so cycles end.
/// </summary>
/// <param name="options">The options of the serializer.</param>
/// <param name="computed">Learns which computed properties can be written. They never make a type fail.</param>
/// <param name="computing">The types whose computed properties have led here.</param>
internal sealed class JsonTypeCheck(JsonSerializerOptions options, ComputedProperties computed, params Type[] computing)
{
    private readonly HashSet<Type> seen = [];

    /// <exception cref="ContractException">
    /// The type cannot be sent. The message begins with the path to the member that is the problem.
    /// </exception>
    public void Run(Type type) => Walk(type, WireTypeNames.Of(type));

    private void Walk(Type type, string path)
    {
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        if (!seen.Add(plain))
            return;
        // As with Negated => new Money(-Amount).
        if (computing.Contains(plain))
            throw new ContractException($"{path}: writing it may never end.");
        if (computing is not [] && ProxyJsonConverter.IsContract(plain))
            throw new ContractException($"{path}: its getter may return an object that is no proxy.");
        if (UnsendableTypes.Reason(plain) is { } reason)
            throw new ContractException($"{path}: {reason}");
        if (OptionOf(plain) is { } value)
        {
            WalkInner(value, plain, path);
            return;
        }

        JsonTypeInfo info = Info(plain, path);
        switch (info.Kind)
        {
            case JsonTypeInfoKind.None when CollectionConverter.Made(info.Converter):
                foreach (Type inner in plain.GenericTypeArguments)
                    WalkInner(inner, plain, path);
                break;
            case JsonTypeInfoKind.None when DictionaryKeys.Made(info.Converter):
                MustBeMade(info, path);
                foreach (Type inner in CollectionType.Of(plain).Item!.GenericTypeArguments)
                    WalkInner(inner, plain, path);
                break;
            case JsonTypeInfoKind.None when ProxyJsonConverter.Made(info.Converter):
                WalkContract(plain, path);
                break;
            case JsonTypeInfoKind.None when UnionConverter.CasesOf(plain, options) is { } cases:
                foreach (Type inner in cases)
                    Walk(inner, $"{path}, case {WireTypeNames.Of(inner)}");
                break;
            case JsonTypeInfoKind.None:
                if (info.Converter.GetType().Name.StartsWith("UnsupportedTypeConverter", StringComparison.Ordinal))
                    throw new ContractException(
                        $"{path}: System.Text.Json cannot serialize it. Register a converter for it with the "
                            + "serializer, or send a different type."
                    );
                break;
            case JsonTypeInfoKind.Enumerable:
                MustBeMade(info, path);
                WalkInner(info.ElementType, plain, path);
                break;
            case JsonTypeInfoKind.Dictionary:
                MustBeMade(info, path);
                WalkInner(info.KeyType, plain, path);
                WalkInner(info.ElementType, plain, path);
                break;
            case JsonTypeInfoKind.Union:
                throw new ContractException(
                    $"{path}: its JSON does not say which case it holds. Declare it as a C# union, or register a "
                        + "converter for it."
                );
            case JsonTypeInfoKind.Object when plain.Namespace == nameof(Paxtor):
                WalkOwn(info, plain, path);
                break;
            default:
                WalkObject(info, plain, path);
                break;
        }
    }

    // The usual advice is to change the type, which users cannot do with one of Paxtor.
    private void WalkOwn(JsonTypeInfo info, Type type, string path)
    {
        foreach (Type argument in type.GenericTypeArguments)
            WalkInner(argument, type, path);
        try
        {
            WalkObject(info, type, path);
        }
        catch (ContractException)
        {
            throw new ContractException($"{path}: this type of Paxtor cannot be serialized as JSON. {Instead(type)}");
        }
    }

    private static string Instead(Type own)
    {
        if (own == typeof(LockHandle) || own == typeof(LockResult))
            return "A lock stays with its owner; send LockFence.Of(handle).";
        if (own == typeof(ReminderChange))
            return "Send the reminder's name and its Schedule.";
        return PayloadTypes.IsNative(own)
            ? "Pass it as a parameter or result of its own, outside other values and states."
            : "Copy the values that you need into a record of your own.";
    }

    // Reading a reference checks its contract. That must fail at startup, and not when a saved state is opened.
    private void WalkContract(Type contract, string path)
    {
        // An INode<T> that returns INode<List<T>> never repeats a type.
        if (contract.IsGenericType && !seen.Add(contract.GetGenericTypeDefinition()))
            return;
        foreach (ContractMethod method in ContractCatalog.Get(contract).Methods)
        {
            foreach (Type type in method.PayloadTypes.Where(static t => !PayloadTypes.IsNative(t)))
                Walk(type, $"{path}.{method.Name}: {WireTypeNames.Of(type)}");
        }

        if (contract.IsGenericType)
            seen.Remove(contract.GetGenericTypeDefinition());
    }

    private void WalkInner(Type? inner, Type outer, string path)
    {
        if (inner is null)
            throw new ContractException($"{path}: its elements have no declared type. Use a generic collection.");
        Walk(
            inner,
            inner == outer || path.EndsWith(WireTypeNames.Of(inner), StringComparison.Ordinal)
                ? path
                : $"{path} of {WireTypeNames.Of(inner)}"
        );
    }

    // The options of F# are written as their values or null.
    private static Type? OptionOf(Type type) =>
        type.IsGenericType
        && type.GetGenericTypeDefinition().FullName
            is "Microsoft.FSharp.Core.FSharpOption`1"
                or "Microsoft.FSharp.Core.FSharpValueOption`1"
            ? type.GetGenericArguments()[0]
            : null;

    private JsonTypeInfo Info(Type type, string path)
    {
        try
        {
            return JsonMetadata.Of(options, type, WireTypeNames.Of);
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException or ArgumentException)
        {
            string remedy = IsClosed(type) ? " List the derived types that you send with [JsonDerivedType]." : "";
            throw new ContractException($"{path}: {e.Message}{remedy}", e);
        }
    }

    private void WalkObject(JsonTypeInfo info, Type type, string path)
    {
        if (info.PolymorphismOptions is { } polymorphism)
        {
            foreach (JsonDerivedType derived in polymorphism.DerivedTypes)
                Walk(
                    derived.DerivedType,
                    derived.DerivedType == type ? path : $"{path}, derived {WireTypeNames.Of(derived.DerivedType)}"
                );
        }

        if (type.IsAbstract || type.IsInterface)
        {
            if (info.PolymorphismOptions is not { DerivedTypes.Count: > 0 })
                throw new ContractException($"{path}: {WhyUnknown(type)}");
            return;
        }

        HashSet<JsonPropertyInfo> made = CheckConstructor(info, type, path);
        int carried = 0;
        foreach (JsonPropertyInfo property in info.Properties)
        {
            if (property.Get is null && property.Set is null && !made.Contains(property))
                continue;
            string inner = $"{path}.{Member(property)}: {WireTypeNames.Of(property.PropertyType)}";
            bool isBack =
                property.Set is not null
                || made.Contains(property)
                || property.ObjectCreationHandling == JsonObjectCreationHandling.Populate
                || property.IsExtensionData;
            if (!isBack && IsStored(property))
                throw new ContractException(
                    $"{inner}: it would be written but not read back. Add an init or set accessor, make it a "
                        + "constructor parameter, or mark it with [JsonIgnore]."
                );
            if (isBack)
                carried++;
            if (property.CustomConverter is not null)
                continue;
            if (
                ComputedProperties.Is(info, property)
                && !property.AttributeProvider!.IsDefined(typeof(JsonIncludeAttribute), inherit: true)
            )
                computed.Writable.GetOrAdd((type, property.Name), _ => IsWritable(type, property));
            else
                Walk(property.PropertyType, inner);
        }

        if (carried == 0 && HoldsSomething(type))
            throw new ContractException(
                $"{path}: none of its data would be serialized, because it has no public settable property. Add one, "
                    + "or register a converter for it with the serializer."
            );
    }

    private static bool IsClosed(Type type) => type.IsDefined(typeof(IsClosedTypeAttribute), inherit: false);

    private static string WhyUnknown(Type type)
    {
        if (IsClosed(type))
            return "its derived types are missing from the JSON metadata. Mark it with "
                + "[JsonPolymorphic(InferClosedTypePolymorphism = true)].";
        return type.IsInterface
            ? "it is an interface, so its concrete type is unknown. Declare the derived types with [JsonDerivedType], "
                + "or send a concrete class. For an actor reference, mark the interface with [ProcessContract]."
            : "it is abstract, so its concrete type is unknown. Make it closed, declare the derived types with "
                + "[JsonDerivedType], or send a concrete class.";
    }

    private bool IsWritable(Type owner, JsonPropertyInfo property)
    {
        try
        {
            new JsonTypeCheck(options, computed, [.. computing, owner]).Run(property.PropertyType);
            return true;
        }
        catch (ContractException)
        {
            return false;
        }
    }

    private static HashSet<JsonPropertyInfo> CheckConstructor(JsonTypeInfo info, Type type, string path)
    {
        HashSet<JsonPropertyInfo> made = [.. info.Properties.Where(static p => p.AssociatedParameter is not null)];
        if (info.CreateObject is not null)
            return made;
        if (info.ConstructorAttributeProvider is not ConstructorInfo constructor)
        {
            // Source-generated metadata may not say which constructor it uses. It was checked when it was generated.
            if (made.Count == 0 && !type.IsValueType)
                throw new ContractException(
                    $"{path}: it has no usable public constructor. Add a parameterless one, keep a single one whose "
                        + "parameters match its properties, or mark one with [JsonConstructor]."
                );
            return made;
        }

        ParameterInfo? loose = constructor
            .GetParameters()
            .FirstOrDefault(p => !made.Any(m => m.AssociatedParameter!.Position == p.Position));
        if (loose is not null)
            throw new ContractException(
                $"{path}: its constructor parameter '{loose.Name}' has no property of the same name and type, "
                    + "so it could not be read back."
            );
        return made;
    }

    private static void MustBeMade(JsonTypeInfo info, string path)
    {
        Type type = info.Type;
        if (
            !type.IsArray
            && info.CreateObject is null
            && (
                type.IsAbstract && !type.IsInterface
                || !IsBuiltIn(type) && KeptTypes.Members(type).GetConstructor(Type.EmptyTypes) is null
            )
        )
            throw new ContractException(
                $"{path}: a collection of this type cannot be created. Use List<T>, an array, Dictionary<TKey, "
                    + "TValue>, or one of the immutable collections."
            );
    }

    private static bool IsBuiltIn(Type type) =>
        type.IsInterface
        || type.IsValueType
        || (type.Namespace ?? "").StartsWith("System.Collections", StringComparison.Ordinal)
        || type.Assembly.GetName().Name is "FSharp.Core";

    // Whether a property stores a value and does not compute it: an automatic property or a field.
    private static bool IsStored(JsonPropertyInfo property) =>
        property.AttributeProvider switch
        {
            PropertyInfo p => DataField.BackingField(p) is not null,
            FieldInfo => true,
            _ => false,
        };

    private static string Member(JsonPropertyInfo property) =>
        (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private static bool HoldsSomething(Type? type) =>
        type is not null
        && (KeptTypes.Members(type).GetFields(DataField.Declared).Length > 0 || HoldsSomething(type.BaseType));
}

/// <summary>
/// Types that cannot be sent. They have no meaning on another node, or a serializer cannot know their content.
/// </summary>
internal static class UnsendableTypes
{
    private static readonly Type[] Open =
    [
        typeof(Task<>),
        typeof(ValueTask<>),
        typeof(IAsyncEnumerable<>),
        typeof(IAsyncEnumerator<>),
        typeof(Span<>),
        typeof(ReadOnlySpan<>),
        typeof(Lazy<>),
        typeof(WeakReference<>),
    ];

    /// <summary>Returns why a type cannot be sent, and what to do. Null when the serializer decides.</summary>
    public static string? Reason(Type type)
    {
        Type? open = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        if (type == typeof(object))
            return "it can hold any type. Declare a specific type.";
        if (Is<Delegate>() || Is<Expression>())
            return "code cannot be sent. Send the data that it would need.";
        if (Is<Stream>() || Is<TextReader>() || Is<TextWriter>())
            return "a stream is local to this machine. Send its bytes, or return IAsyncEnumerable<T> from a contract.";
        if (Is<MemberInfo>() || Is<Assembly>() || Is<Module>() || Is<ParameterInfo>())
            return "reflection objects cannot be sent. Send a name that both sides know.";
        if (
            Is<Task>()
            || type == typeof(ValueTask)
            || type == typeof(CancellationToken)
            || type == typeof(CancellationTokenSource)
            || Array.IndexOf(Open, open) >= 0
        )
            return "it is local to this node. Send the value itself; pass a CancellationToken as its own parameter.";
        if (Is<Exception>())
            return "an exception cannot be sent as a value. Send a FaultInfo, or ExitReason.Error.";
        if (type == typeof(IntPtr) || type == typeof(UIntPtr))
            return "it may be a memory address, and its size depends on the machine. Send a number as a long.";
        if (type.IsPointer || type.IsFunctionPointer || type.IsByRef || type.IsByRefLike)
            return "it is a memory address. Send the value.";
        if (
            Is<WaitHandle>()
            || Is<System.Runtime.InteropServices.SafeHandle>()
            || Is<IServiceProvider>()
            || Is<ILocks>()
            || Is<IProcesses>()
            || Is<ProcessContext>()
        )
            return "it belongs to this node. Send an identifier instead.";
        if (type.IsArray && type.GetArrayRank() > 1)
            return "multidimensional arrays are not supported. Use a jagged array.";
        return type.ContainsGenericParameters ? "it is an open generic type." : null;

        bool Is<T>() => typeof(T).IsAssignableFrom(type);
    }
}
