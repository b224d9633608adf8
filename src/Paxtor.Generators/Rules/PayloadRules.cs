using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>
/// Checks whether the default serializer can send a type, as far as the declaration shows it. The rules are those of
/// the runtime (<c>JsonTypeCheck</c>), except for what depends on options.
/// </summary>
internal static class PayloadRules
{
    /// <summary>Returns the path to the part that cannot be sent, and the reason. Null if nothing was found.</summary>
    /// <param name="type">The type.</param>
    /// <param name="skip">Selects the types that are not checked.</param>
    public static string? Check(ITypeSymbol type, Func<ITypeSymbol, bool>? skip = null)
    {
        HashSet<ITypeSymbol> seen = new(SymbolEqualityComparer.Default);
        return Walk(type, Short(type), t => seen.Add(t) && !IsEndless(t) && skip?.Invoke(t) != true);
    }

    private static string? Walk(ITypeSymbol type, string path, Func<ITypeSymbol, bool> enter)
    {
        if (!enter(type) || type is ITypeParameterSymbol or IErrorTypeSymbol)
            return null;
        if (UnsendableSymbols.Reason(type) is { } reason)
            return $"{path}: {reason}";
        if (type is IArrayTypeSymbol array)
            return Walk(array.ElementType, $"{path} of {Short(array.ElementType)}", enter);
        if (
            type is not INamedTypeSymbol named
            || named.TypeKind == TypeKind.Enum
            || HasConverter(named)
            || IsBuiltIn(named)
            || IsReference(named)
        )
            return null;
        if (IsLibrary(named) || IsCollection(named))
        {
            return named
                .TypeArguments.Select(a => Walk(a, $"{path} of {Short(a)}", enter))
                .FirstOrDefault(static p => p is not null);
        }

        if (named.IsUnion)
        {
            return named
                .UnionCaseTypes.Select(c => Walk(c, $"{path}, case {Short(c)}", enter))
                .FirstOrDefault(static p => p is not null);
        }

        ITypeSymbol[] derived = DerivedTypes(named);
        foreach (ITypeSymbol one in derived)
        {
            if (Walk(one, $"{path}, derived {Short(one)}", enter) is { } bad)
                return bad;
        }

        if (named.IsAbstract || named.TypeKind == TypeKind.Interface)
        {
            return derived.Length > 0
                ? null
                : $"{path}: it is {(named.TypeKind == TypeKind.Interface ? "an interface" : "abstract")}, "
                    + "so its concrete type is unknown; declare the derived types with [JsonPolymorphic] and "
                    + "[JsonDerivedType], or send a concrete class"
                    + (
                        named.TypeKind == TypeKind.Interface
                            ? "; an actor reference needs [ProcessContract]"
                            : "; a closed class needs no attributes"
                    );
        }

        return Members(named, path, enter);
    }

    /// <summary>Returns the derived types that the serializer knows: the declared ones, or a closed type's.</summary>
    public static ITypeSymbol[] DerivedTypes(INamedTypeSymbol type)
    {
        ITypeSymbol[] declared = [.. TypesIn(type, "JsonDerivedTypeAttribute")];
        return declared.Length == 0 && type.IsClosed
            ? [.. type.GetClosedDerivedTypeInfo(CancellationToken.None).ClosedDerivedTypes]
            : declared;
    }

    /// <summary>Whether a type is a contract whose values are sent as actor references.</summary>
    public static bool IsReference(ITypeSymbol? type) =>
        type is INamedTypeSymbol named
        && KnownTypes.IsContract(named)
        && !HasConverter(named)
        && !Has(named, "JsonDerivedTypeAttribute");

    // Types of Paxtor that write themselves: see IBuiltInPayload in the runtime.
    public static bool IsBuiltIn(INamedTypeSymbol type) =>
        type.AllInterfaces.Any(static i =>
            i.Name == "IBuiltInPayload" && i.ContainingNamespace.ToDisplayString() == "Paxtor.Processes"
        );

    private static string? Members(INamedTypeSymbol type, string path, Func<ITypeSymbol, bool> enter)
    {
        if (ConstructorProblem(type) is { } problem)
            return $"{path}: {problem}";
        foreach (ISymbol member in Stored(type))
        {
            ITypeSymbol inner = TypeOf(member);
            string where = $"{path}.{member.Name}: {Short(inner)}";
            bool isNeverSet = member is IPropertySymbol { SetMethod: null } && !IsParameter(type, member);
            // The serializer leaves out a computed property that it cannot write.
            if (isNeverSet && !BackingFields(member).Any())
                continue;
            if (
                isNeverSet
                && !Has(member, "JsonObjectCreationHandlingAttribute")
                && !Has(member, "JsonExtensionDataAttribute")
            )
                return $"{where}: it would be written but not read back; add an init or set accessor, make it a "
                    + "constructor parameter, or mark it with [JsonIgnore]";
            if (!HasConverter(member) && Walk(inner, where, enter) is { } bad)
                return bad;
        }

        return null;
    }

    /// <summary>Returns why the serializer cannot construct a type. Null if it can.</summary>
    public static string? ConstructorProblem(INamedTypeSymbol type)
    {
        if (Constructor(type) is not { } constructor)
        {
            return "it has no usable public constructor; add a parameterless one, "
                + "keep a single one whose parameters match its properties, or mark one with [JsonConstructor]";
        }

        // A parameter also binds to an ignored member, and then gets its default value.
        ISymbol[] members =
        [
            .. DataMembers(type)
                .Where(static m => m.DeclaredAccessibility == Accessibility.Public || Has(m, "JsonIncludeAttribute")),
        ];
        return constructor.Parameters.FirstOrDefault(p => !members.Any(m => Binds(p, m))) is { } loose
            ? $"its constructor parameter '{loose.Name}' has no property of the same name and type, "
                + "so it could not be read back"
            : null;
    }

    /// <summary>Whether the serializer passes a member to the constructor.</summary>
    public static bool IsParameter(INamedTypeSymbol type, ISymbol member) =>
        Constructor(type)?.Parameters.Any(p => Binds(p, member)) == true;

    private static bool Binds(IParameterSymbol parameter, ISymbol member) =>
        string.Equals(parameter.Name, member.Name, StringComparison.OrdinalIgnoreCase);

    // A struct always has a constructor without parameters.
    public static IMethodSymbol? Constructor(INamedTypeSymbol type)
    {
        IMethodSymbol[] all = [.. type.InstanceConstructors];
        if (all.FirstOrDefault(static c => Has(c, "JsonConstructorAttribute")) is { } marked)
            return marked;
        IMethodSymbol[] open = [.. all.Where(static c => c.DeclaredAccessibility == Accessibility.Public)];
        return open.FirstOrDefault(static c => c.Parameters.Length == 0) ?? (open.Length == 1 ? open[0] : null);
    }

    /// <summary>Returns the properties and fields that the serializer writes.</summary>
    public static IEnumerable<ISymbol> Stored(INamedTypeSymbol type)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (ISymbol member in DataMembers(type))
        {
            bool isOpen =
                member.DeclaredAccessibility == Accessibility.Public
                && member is IFieldSymbol or IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public };
            if (isOpen && !IsIgnored(member) && names.Add(member.Name))
                yield return member;
            else if (isOpen && member.IsOverride)
                names.Add(member.Name);
        }
    }

    /// <summary>Returns the instance fields and properties of a type, then those of its base types.</summary>
    public static IEnumerable<ISymbol> DataMembers(INamedTypeSymbol type) =>
        WithBases(type)
            .SelectMany(static t => t.GetMembers())
            .Where(static m =>
                !m.IsStatic && m is IFieldSymbol { IsImplicitlyDeclared: false } or IPropertySymbol { IsIndexer: false }
            );

    public static IEnumerable<INamedTypeSymbol> WithBases(INamedTypeSymbol? type)
    {
        for (; type is not null; type = type.BaseType)
            yield return type;
    }

    public static ITypeSymbol TypeOf(ISymbol member) =>
        member is IPropertySymbol property ? property.Type : ((IFieldSymbol)member).Type;

    /// <summary>Returns the types that attributes such as <c>[JsonDerivedType(typeof(Dog))]</c> name.</summary>
    public static IEnumerable<ITypeSymbol> TypesIn(ITypeSymbol type, string attribute) =>
        type.GetAttributes()
            .Where(a => a.AttributeClass?.Name == attribute)
            .Select(static a => a.ConstructorArguments.FirstOrDefault())
            .Where(static a => a.Kind == TypedConstantKind.Type)
            .Select(static a => a.Value)
            .OfType<ITypeSymbol>();

    /// <summary>
    /// Whether type arguments are nested so deeply that a walk must stop. <c>Node&lt;T&gt;</c> with a member of type
    /// <c>Node&lt;List&lt;T&gt;&gt;</c> never repeats a type.
    /// </summary>
    public static bool IsEndless(ITypeSymbol type, int depth = 0) =>
        depth > 8
        || (type is IArrayTypeSymbol array && IsEndless(array.ElementType, depth + 1))
        || (type is INamedTypeSymbol named && named.TypeArguments.Any(a => IsEndless(a, depth + 1)))
        || (type is INamedTypeSymbol { ContainingType: { } outer } && IsEndless(outer, depth));

    public static bool IsIgnored(ISymbol member) =>
        member
            .GetAttributes()
            .Any(static a =>
                a.AttributeClass?.Name == "JsonIgnoreAttribute"
                && a.NamedArguments.All(static n => n.Key != "Condition" || n.Value.Value is 1)
            );

    /// <summary>Whether a member, or the field behind it, tells any serializer that it need not survive.</summary>
    public static bool MayBeIgnored(ISymbol member) =>
        BackingFields(member)
            .Prepend(member)
            .SelectMany(static m => m.GetAttributes())
            .Any(static a =>
                a.AttributeClass?.Name is { } name && (name.Contains("Ignore") || name == "NonSerializedAttribute")
            );

    public static IEnumerable<ISymbol> BackingFields(ISymbol member) =>
        member
            .ContainingType.GetMembers()
            .Where(m => m is IFieldSymbol f && SymbolEqualityComparer.Default.Equals(f.AssociatedSymbol, member));

    public static bool IsCollection(INamedTypeSymbol type) =>
        type.AllInterfaces.Any(static i => i.SpecialType == SpecialType.System_Collections_IEnumerable);

    // The content of the runtime's own types is not checked. Its interfaces that are not collections are as open as all
    // others.
    public static bool IsLibrary(INamedTypeSymbol type)
    {
        INamespaceSymbol? space = type.ContainingNamespace;
        while (space is { IsGlobalNamespace: false, ContainingNamespace.IsGlobalNamespace: false })
            space = space.ContainingNamespace;
        return space?.Name is "System" or "Microsoft" or "Paxtor"
            && !type.OriginalDefinition.Locations.Any(static l => l.IsInSource)
            && (type.TypeKind != TypeKind.Interface || IsCollection(type) || type.Name is "IEnumerable");
    }

    public static bool HasConverter(ISymbol symbol) =>
        symbol
            .GetAttributes()
            .Any(static a => WithBases(a.AttributeClass).Any(static t => t.Name == "JsonConverterAttribute"));

    public static bool Has(ISymbol symbol, string attribute) =>
        symbol.GetAttributes().Any(a => a.AttributeClass?.Name == attribute);

    public static string Short(ITypeSymbol type) =>
        type.ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat);
}

/// <summary>Types that have no meaning on another node. The same as <c>UnsendableTypes</c> in the runtime.</summary>
internal static class UnsendableSymbols
{
    private const string Local =
        "it is local to this node; send the value itself, and pass a CancellationToken only as a separate parameter";
    private const string Code = "code cannot be sent; send the data that it would need";
    private const string OnMachine =
        "a stream is local to this machine; send bytes, or write a method that returns IAsyncEnumerable<T>";
    private const string Program = "reflection objects cannot be sent; send a name that both sides know";
    private const string Ours = "it belongs to this node; send an identifier instead";

    private static readonly Dictionary<string, string> ByName = new(StringComparer.Ordinal)
    {
        ["System.Delegate"] = Code,
        ["System.Linq.Expressions.Expression"] = Code,
        ["System.IO.Stream"] = OnMachine,
        ["System.IO.TextReader"] = OnMachine,
        ["System.IO.TextWriter"] = OnMachine,
        ["System.Reflection.MemberInfo"] = Program,
        ["System.Reflection.Assembly"] = Program,
        ["System.Threading.Tasks.Task"] = Local,
        ["System.Threading.Tasks.ValueTask"] = Local,
        ["System.Threading.Tasks.ValueTask<TResult>"] = Local,
        ["System.Collections.Generic.IAsyncEnumerable<T>"] = Local,
        ["System.Lazy<T>"] = Local,
        ["System.Threading.CancellationToken"] = Local,
        ["System.Threading.CancellationTokenSource"] = Local,
        ["System.Exception"] = "an exception cannot be sent as a value; send a FaultInfo, or ExitReason.Error",
        ["System.Threading.WaitHandle"] = Ours,
        ["System.IServiceProvider"] = Ours,
        ["Paxtor.ILocks"] = Ours,
        ["Paxtor.IProcesses"] = Ours,
        ["Paxtor.ProcessContext"] = Ours,
    };

    public static string? Reason(ITypeSymbol type)
    {
        if (type is IDynamicTypeSymbol || type.SpecialType == SpecialType.System_Object)
            return "it can hold any type; declare a specific type";
        if (type.SpecialType is SpecialType.System_IntPtr or SpecialType.System_UIntPtr)
            return "it may be a memory address, and its size depends on the machine; send a number as a long";
        if (type is IPointerTypeSymbol or IFunctionPointerTypeSymbol || type.IsRefLikeType)
            return "it is a memory address; send the value";
        if (type is IArrayTypeSymbol { Rank: > 1 })
            return "multidimensional arrays are not supported; use a jagged array";
        if (type.TypeKind == TypeKind.Delegate)
            return Code;
        for (ITypeSymbol? t = type; t is not null; t = t.BaseType)
        {
            if (ByName.TryGetValue(TypeNames.Of(t.OriginalDefinition), out string reason))
                return reason;
        }

        return null;
    }
}
