using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;
using Paxtor.State;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Tells the trimmer, the native compiler and Paxtor which types the states, messages and keys of a program consist of.
/// For generated code only.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GeneratedTypes
{
    private const string JsonReflection = "System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault";

    /// <summary>Whether the program lacks reflection or dynamic code. Otherwise nothing needs to be added.</summary>
    // JsonSerializer would say it too, but its assembly takes time to load.
    public static bool AreNeeded =>
        !ProgramCode.IsDynamic || AppContext.TryGetSwitch(JsonReflection, out bool isOn) && !isOn;

    /// <summary>Keeps the fields, properties and constructors of a type.</summary>
    /// <param name="type">The type.</param>
    public static void Keep([DynamicallyAccessedMembers(KeptTypes.Data)] Type type) => KeptTypes.Add(type);

    /// <summary>Keeps the interfaces of a .NET collection type.</summary>
    /// <param name="type">The collection.</param>
    public static void KeepInterfaces(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.Interfaces)] Type type
    ) => GC.KeepAlive(type);

    /// <summary>Records how the source code uses a private field.</summary>
    /// <param name="type">The type that declares it.</param>
    /// <param name="name">Its name.</param>
    /// <param name="isConstant">Whether it always has a literal value.</param>
    /// <param name="isComputed">Whether the constructor sets it from a parameter or another field.</param>
    /// <param name="views">The properties that return it.</param>
    /// <param name="readers">The other properties that read it.</param>
    public static void AddField(
        Type type,
        string name,
        bool isConstant,
        bool isComputed,
        string[] views,
        string[] readers
    ) => FieldUses.Add(type, name, new FieldUses(isConstant, isComputed, views, readers));

    /// <summary>Records how the source code treats a deserialized stack.</summary>
    /// <param name="type">The type that is read.</param>
    /// <param name="name">The name of its member.</param>
    /// <param name="isTurned">Whether the code reverses the stack.</param>
    public static void AddStack(Type type, string name, bool isTurned) => FieldUses.AddStack(type, name, isTurned);

    /// <summary>Adds a value type that is part of a state or message.</summary>
    /// <typeparam name="T">The type.</typeparam>
    public static void AddValue<T>()
        where T : notnull => Instances.Add<InitialValues<T>>();

    /// <summary>Adds the type of a start argument.</summary>
    /// <typeparam name="T">The type.</typeparam>
    public static void AddArgument<T>() => Instances.Add<ArgumentCodec<T>>();

    /// <summary>Adds the type of a state, or an older one.</summary>
    /// <typeparam name="T">The type.</typeparam>
    public static void AddState<T>() => Instances.Add<StateReader<T>>();

    /// <summary>Adds a nullable value type.</summary>
    /// <typeparam name="T">The type of its value.</typeparam>
    public static void AddNullable<T>()
        where T : struct
    {
        Instances.Add<NullableValueCodec<T>>();
        AddJson(static o =>
            JsonMetadataServices.CreateValueInfo<T?>(o, JsonMetadataServices.GetNullableConverter<T>(o))
        );
    }

    /// <summary>Adds an enum without a converter.</summary>
    /// <typeparam name="T">The type.</typeparam>
    public static void AddEnum<T>()
        where T : struct, Enum =>
        AddJson(static o => JsonMetadataServices.CreateValueInfo<T>(o, JsonMetadataServices.GetEnumConverter<T>(o)));

    /// <summary>Adds the items of a collection that Paxtor may have to build.</summary>
    /// <typeparam name="T">The items.</typeparam>
    public static void AddItems<T>() => Instances.Add<CollectionBuilder<T>>();

    /// <summary>Adds the items of a dictionary.</summary>
    /// <typeparam name="TKey">The keys.</typeparam>
    /// <typeparam name="TValue">The values.</typeparam>
    public static void AddPairs<TKey, TValue>()
        where TKey : notnull
    {
        Instances.Add<CollectionBuilder<TKey, TValue>>();
        Instances.Add<DictionaryKeys.Of<TKey, TValue>>();
    }

    /// <summary>Adds the JSON metadata of a collection, in case no context has it.</summary>
    /// <typeparam name="T">The collection.</typeparam>
    /// <param name="make">Creates the metadata.</param>
    public static void AddJson<T>(Func<JsonSerializerOptions, JsonTypeInfo<T>> make) =>
        JsonMetadata.AddPlain(typeof(T), options =>
        {
            if (options.Converters.FirstOrDefault(static c => c.CanConvert(typeof(T))) is { } converter)
                return converter is DictionaryKeys keys
                    ? JsonMetadataServices.CreateValueInfo<T>(options, keys.CreateConverter(typeof(T), options))
                    : null;
            JsonTypeInfo<T> info = make(options);
            // As the options say.
            info.NumberHandling = null;
            return info;
        });

    /// <summary>Adds a <c>JsonSerializerContext</c> of the application.</summary>
    /// <param name="context">Returns the context.</param>
    public static void AddContext(Func<IJsonTypeInfoResolver> context) => JsonMetadata.AddContext(context);

    /// <summary>Adds a generic contract with its type arguments.</summary>
    /// <typeparam name="TDefinition">Its generated definition.</typeparam>
    public static void AddContract<TDefinition>()
        where TDefinition : ContractDefinition, new() => Instances.Add<TDefinition>();
}
