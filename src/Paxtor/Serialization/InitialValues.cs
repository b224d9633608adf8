using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Trimming;

namespace Paxtor.Serialization;

/// <summary>
/// Makes generated metadata read <c>init</c> properties as reflection does. Generated code sets them all in an object
/// initializer, so one that an older state lacks would get null or 0 instead of its initial value.
/// </summary>
internal abstract class InitialValues
{
    /// <summary>Returns metadata that calls only the constructor, and then the setters of what is read.</summary>
    public static JsonTypeInfo Keep(JsonTypeInfo info) =>
        info.Kind == JsonTypeInfoKind.Object
        && info.Properties.Any(IsInitialized)
        && KeptTypes.Has(info.Type)
        // JsonTypeCheck refuses a parameter without a property.
        && ((info.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length ?? 0)
            == ParametersOf(info).Length
            ? For(info.Type).Copy(info)
            : info;

    protected static InitialValues For(Type type) => Instances.Of<InitialValues>(typeof(InitialValues<>), [type]);

    protected static bool IsInitialized(JsonPropertyInfo property) =>
        property.AssociatedParameter is { IsMemberInitializer: true };

    protected static JsonParameterInfoValues[] ParametersOf(JsonTypeInfo info) =>
        [
            .. from property in info.Properties
            let parameter = property.AssociatedParameter
            where parameter is { IsMemberInitializer: false }
            orderby parameter.Position
            select new JsonParameterInfoValues
            {
                Name = parameter.Name,
                ParameterType = parameter.ParameterType,
                Position = parameter.Position,
                HasDefaultValue = parameter.HasDefaultValue,
                DefaultValue = parameter.DefaultValue,
                IsNullable = parameter.IsNullable,
            },
        ];

    internal abstract JsonTypeInfo Copy(JsonTypeInfo info);

    internal abstract JsonPropertyInfo Copy(JsonPropertyInfo property);
}

/// <inheritdoc/>
/// <typeparam name="T">The type of the object, or of the property.</typeparam>
internal sealed class InitialValues<T> : InitialValues
    where T : notnull
{
    internal override JsonTypeInfo Copy(JsonTypeInfo info)
    {
        JsonParameterInfoValues[] parameters = ParametersOf(info);
        ConstructorInfo? constructor = info.ConstructorAttributeProvider as ConstructorInfo;
        ConstructorInvoker? invoker = constructor is null ? null : ConstructorInvoker.Create(constructor);
        bool hasParameters = parameters.Length > 0;
        JsonTypeInfo<T> copy = JsonMetadataServices.CreateObjectInfo(
            info.Options,
            new JsonObjectInfoValues<T>
            {
                ObjectCreator = hasParameters ? null : () => invoker is null ? default! : (T)invoker.Invoke(),
                ObjectWithParameterizedConstructorCreator = hasParameters
                    ? pooled => (T)invoker!.Invoke(((object?[])pooled).AsSpan(0, parameters.Length))
                    : null,
                ConstructorParameterMetadataInitializer = hasParameters ? () => parameters : null,
                ConstructorAttributeProviderFactory = constructor is null ? null : () => constructor,
                PropertyMetadataInitializer = _ => [.. info.Properties.Select(static p => For(p.PropertyType).Copy(p))],
            }
        );
        copy.NumberHandling = info.NumberHandling;
        copy.UnmappedMemberHandling = info.UnmappedMemberHandling;
        copy.PreferredPropertyObjectCreationHandling = info.PreferredPropertyObjectCreationHandling;
        (copy.OnSerializing, copy.OnSerialized) = (info.OnSerializing, info.OnSerialized);
        (copy.OnDeserializing, copy.OnDeserialized) = (info.OnDeserializing, info.OnDeserialized);
        copy.PolymorphismOptions = Copy(info.PolymorphismOptions);
        return copy;
    }

    internal override JsonPropertyInfo Copy(JsonPropertyInfo property)
    {
        MemberInfo? member = property.AttributeProvider as MemberInfo;
        JsonIgnoreCondition? ignored = member?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)?.Condition;
        Func<object, object?>? get = property.Get;
        Action<object, object?>? set = property.Set;
        if (IsInitialized(property) && member is PropertyInfo { SetMethod: { } setter })
            set = JsonMetadata.Setter(setter);

        JsonPropertyInfo copy = JsonMetadataServices.CreatePropertyInfo(
            property.Options,
            new JsonPropertyInfoValues<T>
            {
                IsProperty = member is not FieldInfo,
                IsPublic = true,
                HasJsonInclude = member is FieldInfo,
                DeclaringType = property.DeclaringType,
                PropertyName = member?.Name ?? property.Name,
                JsonPropertyName = property.Name,
                Getter = get is null ? null : owner => (T?)get(owner),
                Setter = set is null ? null : (owner, value) => set(owner, value),
                IgnoreCondition = ignored,
                IsExtensionData = property.IsExtensionData,
                NumberHandling = property.NumberHandling,
                AttributeProviderFactory = member is null ? null : () => member,
            }
        );
        copy.CustomConverter = property.CustomConverter;
        (copy.Order, copy.IsRequired) = (property.Order, property.IsRequired);
        (copy.IsGetNullable, copy.IsSetNullable) = (property.IsGetNullable, property.IsSetNullable);
        copy.ObjectCreationHandling = property.ObjectCreationHandling;
        if (ignored is null && property.ShouldSerialize is { } decides)
            copy.ShouldSerialize = decides;
        return copy;
    }

    private static JsonPolymorphismOptions? Copy(JsonPolymorphismOptions? options)
    {
        if (options is null)
            return null;
        JsonPolymorphismOptions copy = new()
        {
            IgnoreUnrecognizedTypeDiscriminators = options.IgnoreUnrecognizedTypeDiscriminators,
            TypeDiscriminatorPropertyName = options.TypeDiscriminatorPropertyName,
            UnknownDerivedTypeHandling = options.UnknownDerivedTypeHandling,
        };
        foreach (JsonDerivedType derived in options.DerivedTypes)
            copy.DerivedTypes.Add(derived);
        return copy;
    }
}
