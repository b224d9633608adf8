using Mono.Cecil;

namespace Release;

/// <summary>The types and members without which a compiled type or member cannot work.</summary>
internal static class Uses
{
    public static IEnumerable<MemberReference> Of(IMemberDefinition member) =>
        Direct(member)
            .Concat(member.CustomAttributes.SelectMany(static a => a.ConstructorArguments).Select(static a => a.Value))
            .Append(member.DeclaringType)
            .SelectMany(used => used is string name ? Named(name, member.DeclaringType) : Parts(used));

    private static IEnumerable<object?> Direct(IMemberDefinition member) =>
        member switch
        {
            // Constructors and virtual methods are called by code that does not name them.
            TypeDefinition type =>
            [
                type.BaseType,
                .. type.Interfaces.Select(static i => i.InterfaceType),
                .. type.Methods.Where(static m => m.IsConstructor || m.IsVirtual),
            ],
            MethodDefinition method =>
            [
                method.ReturnType,
                .. method.Parameters.Select(static p => p.ParameterType),
                .. method.Body?.Variables.Select(static v => v.VariableType) ?? [],
                .. method.Body?.ExceptionHandlers.Select(static h => h.CatchType) ?? [],
                .. method.Body?.Instructions.Select(static i => i.Operand) ?? [],
            ],
            FieldDefinition field => [field.FieldType],
            PropertyDefinition property => [property.GetMethod, property.SetMethod],
            EventDefinition @event => [@event.AddMethod],
            _ => [],
        };

    /// <summary>What <c>nameof</c> may have meant: the rows of a theory, or a method for reflection.</summary>
    private static IEnumerable<MemberReference> Named(string name, TypeDefinition? type) =>
        type is null
            ? []
            :
            [
                .. MembersOf(type).Where(m => m.Name == name).Cast<MemberReference>(),
                .. Named(name, type.DeclaringType),
            ];

    public static IEnumerable<IMemberDefinition> MembersOf(TypeDefinition type) =>
        [.. type.Methods, .. type.Fields, .. type.Properties, .. type.Events];

    private static IEnumerable<MemberReference> Parts(object? used) =>
        used switch
        {
            CustomAttributeArgument argument => [.. Parts(argument.Type), .. Parts(argument.Value)],
            CustomAttributeArgument[] arguments => arguments.SelectMany(static a => Parts(a)),
            GenericInstanceType type => [type.ElementType, .. type.GenericArguments.SelectMany(Parts)],
            GenericInstanceMethod method =>
            [
                .. Parts(method.ElementMethod),
                .. method.GenericArguments.SelectMany(Parts),
            ],
            GenericParameter or FunctionPointerType => [],
            TypeSpecification type => Parts(type.ElementType),
            MemberReference { DeclaringType: ArrayType array } => Parts(array),
            MemberReference member => [member, .. Parts(member.DeclaringType)],
            _ => [],
        };
}
