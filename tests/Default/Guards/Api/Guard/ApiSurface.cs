using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Paxtor.Compatibility.Api;

/// <summary>
/// Reads the public API from assemblies as facts, one a line. A compatible change only adds facts, apart from
/// <see cref="Demands"/>, which it may only remove.
/// </summary>
internal static class ApiSurface
{
    /// <summary>Follows a type that other assemblies can implement or derive from.</summary>
    private const string IsOpen = " is open";

    /// <summary>Stands between a type and a member that its users must implement or set.</summary>
    private const string Demands = " demands ";

    private const string Required = Demands + "a value for ";

    private static readonly SymbolDisplayFormat Name = new(
        typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces,
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes
    );

    private static readonly SymbolDisplayFormat Declaration = Name.AddGenericsOptions(
            SymbolDisplayGenericsOptions.IncludeTypeConstraints | SymbolDisplayGenericsOptions.IncludeVariance
        )
        .WithMemberOptions(
            SymbolDisplayMemberOptions.IncludeType
                | SymbolDisplayMemberOptions.IncludeRef
                | SymbolDisplayMemberOptions.IncludeParameters
                | SymbolDisplayMemberOptions.IncludeConstantValue
        )
        .WithParameterOptions(
            SymbolDisplayParameterOptions.IncludeType
                | SymbolDisplayParameterOptions.IncludeName
                | SymbolDisplayParameterOptions.IncludeModifiers
                | SymbolDisplayParameterOptions.IncludeExtensionThis
                | SymbolDisplayParameterOptions.IncludeDefaultValue
        )
        .AddMiscellaneousOptions(
            SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier
                | SymbolDisplayMiscellaneousOptions.AllowDefaultLiteral
        );

    /// <summary>The attributes that decide whether a use compiles without warnings, and how F# spells it.</summary>
    private static readonly string[] Attributes =
    [
        "AutoOpenAttribute",
        "CompilationArgumentCountsAttribute",
        "CompilationSourceNameAttribute",
        "ExperimentalAttribute",
        "ObsoleteAttribute",
        "OptionalArgumentAttribute",
        "ReflectedDefinitionAttribute",
        "RequireQualifiedAccessAttribute",
    ];

    /// <summary>Refers to all assemblies of this program. Sees internal members, which can be abstract.</summary>
    public static CSharpCompilation Compilation { get; } =
        CSharpCompilation.Create(
            "Paxtor.Example",
            references: ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
                .Split(Path.PathSeparator)
                .Select(static file => MetadataReference.CreateFromFile(file)),
            options: new(
                OutputKind.DynamicallyLinkedLibrary,
                nullableContextOptions: NullableContextOptions.Enable,
                metadataImportOptions: MetadataImportOptions.Internal
            )
        );

    public static SortedSet<string> Read(params IEnumerable<IAssemblySymbol> assemblies) =>
        new(
            from assembly in assemblies
            from type in TypesIn(assembly.GlobalNamespace)
            from fact in FactsOf(type)
            select type.ToDisplayString(Name) + fact,
            StringComparer.Ordinal
        );

    /// <summary>Lists the differences that break a program written against the released API.</summary>
    public static IEnumerable<string> Breaks(IReadOnlySet<string> released, IReadOnlySet<string> current)
    {
        foreach (string fact in released.Where(f => !f.Contains(Demands) && !current.Contains(f)))
            yield return $"No longer true: {fact}";
        foreach (string fact in current.Where(f => f.Contains(Demands) && !released.Contains(f)))
        {
            string type = fact[..fact.IndexOf(Demands, StringComparison.Ordinal)];
            bool binds = fact.Contains(Required)
                ? released.Any(f => f.StartsWith($"{type} is ", StringComparison.Ordinal))
                : released.Contains(type + IsOpen);
            if (binds)
                yield return $"New on a released type: {fact}";
        }
    }

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol parent) =>
        parent
            .GetMembers()
            .SelectMany(static member =>
                member switch
                {
                    INamespaceSymbol space => TypesIn(space),
                    INamedTypeSymbol type when IsVisible(type) => TypesIn(type).Prepend(type),
                    _ => [],
                }
            );

    private static IEnumerable<string> FactsOf(INamedTypeSymbol type)
    {
        string kind = (type.IsRefLikeType ? "ref " : "") + type.TypeKind.ToString().ToLowerInvariant();
        string declared = type.ToDisplayString(Declaration);
        string generics = type.Arity > 0 ? $" as {declared}" : "";
        yield return $" is {kind} in {type.ContainingAssembly.Name}{generics}{AttributesOf(type)}";
        if (type.EnumUnderlyingType is { } underlying)
            yield return $" is stored as {underlying.ToDisplayString(Name)}";
        else
            foreach (INamedTypeSymbol parent in BasesOf(type).Concat(type.AllInterfaces).Where(IsVisible))
                if (parent.SpecialType is not (SpecialType.System_Object or SpecialType.System_ValueType))
                    yield return $" is a {parent.ToDisplayString(Name)}";

        bool isOpen = type.TypeKind == TypeKind.Interface || (!type.IsSealed && type.Constructors.Any(IsVisible));
        if (isOpen)
            yield return IsOpen;

        // Inherited members count: one may move to a base class, and an override may come or go.
        INamedTypeSymbol[] owners = [type, .. BasesOf(type).Where(IsOwn)];
        foreach (ISymbol member in owners.SelectMany(static t => t.GetMembers()).Where(IsVisible))
        {
            bool isConstructor = member is IMethodSymbol { MethodKind: MethodKind.Constructor };
            if (member is INamedTypeSymbol or IMethodSymbol { AssociatedSymbol: not null })
                continue;
            if (isConstructor && (type.TypeKind == TypeKind.Enum || !IsDeclaredIn(member, type)))
                continue;
            foreach (string form in FormsOf(member))
            {
                yield return $" has {form}";
                if (isOpen && !member.IsSealed && (member.IsVirtual || member.IsAbstract))
                    yield return $" lets override {form}";
            }

            if (member is IPropertySymbol { IsRequired: true } or IFieldSymbol { IsRequired: true })
                yield return Required + member.Name;
        }

        if (isOpen)
            foreach (ISymbol member in AbstractMembersOf(type))
                yield return $"{Demands}{member.ToDisplayString(Declaration)}";
    }

    /// <summary>What a derived type must implement, internal and inherited members included.</summary>
    private static IEnumerable<ISymbol> AbstractMembersOf(INamedTypeSymbol type)
    {
        bool isInterface = type.TypeKind == TypeKind.Interface;
        IMethodSymbol[] methods =
        [
            .. (isInterface ? type.AllInterfaces : BasesOf(type))
                .Prepend(type)
                .SelectMany(static t => t.GetMembers().OfType<IMethodSymbol>()),
        ];
        return methods
            .Where(static m => m.IsAbstract)
            .Except<ISymbol>(
                methods.SelectMany(static m => m.OverriddenMethod is { } o ? [o] : m.ExplicitInterfaceImplementations),
                SymbolEqualityComparer.Default
            );
    }

    /// <summary>A property has one form for each accessor, so that a new accessor only adds.</summary>
    private static IEnumerable<string> FormsOf(ISymbol member)
    {
        string text = (member.IsStatic ? "static " : "") + member.ToDisplayString(Declaration) + AttributesOf(member);
        if (member is not IPropertySymbol property)
            return [AccessOf(member) + (member is IFieldSymbol { IsReadOnly: true } ? "readonly " : "") + text];
        return from accessor in new[] { property.GetMethod, property.SetMethod }
            where accessor is not null && IsVisible(accessor)
            let verb = accessor.IsInitOnly ? "init"
            : accessor.ReturnsVoid ? "set"
            : "get"
            select $"{AccessOf(accessor)}{text} {verb}";
    }

    private static string AccessOf(ISymbol member) =>
        member.DeclaredAccessibility != Accessibility.Public
        || member is IMethodSymbol { MethodKind: MethodKind.Constructor, ContainingType.IsAbstract: true }
            ? "protected "
            : "";

    private static string AttributesOf(ISymbol symbol) =>
        string.Concat(
            from attribute in symbol
                .GetAttributes()
                .Concat(symbol is IMethodSymbol method ? method.Parameters.SelectMany(p => p.GetAttributes()) : [])
            where Attributes.Contains(attribute.AttributeClass!.Name)
            select $" [{attribute.ToString()!.Replace("Microsoft.FSharp.Core.", "")}]"
        );

    private static IEnumerable<INamedTypeSymbol> BasesOf(INamedTypeSymbol type) =>
        type.BaseType is { } parent ? BasesOf(parent).Prepend(parent) : [];

    private static bool IsOwn(ISymbol symbol) =>
        symbol.ContainingAssembly.Name.StartsWith("Paxtor", StringComparison.Ordinal);

    private static bool IsDeclaredIn(ISymbol member, INamedTypeSymbol type) =>
        SymbolEqualityComparer.Default.Equals(member.ContainingType, type);

    private static bool IsVisible(ISymbol symbol) =>
        symbol.DeclaredAccessibility
            is Accessibility.Public
                or Accessibility.Protected
                or Accessibility.ProtectedOrInternal;
}
