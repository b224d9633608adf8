using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Writes the calls of <c>GeneratedTypes</c> for a type and all that its values consist of.</summary>
/// <param name="compilation">The project.</param>
/// <param name="addContract">Gets the contract of each actor reference, which no <c>Get</c> may name.</param>
internal sealed class TypeParts(Compilation compilation, Action<INamedTypeSymbol> addContract)
{
    private const string Immutable = "global::System.Collections.Immutable.";
    private const string Created = "(o, new() {{ ObjectCreator = static () => new() }})";

    /// <summary>The collections that need no context. {0} is the collection, and {1} its type arguments.</summary>
    private static readonly Dictionary<string, string> Metadata = new(StringComparer.Ordinal)
    {
        ["List"] = "CreateListInfo<{0}, {1}>" + Created,
        ["HashSet"] = "CreateISetInfo<{0}, {1}>" + Created,
        ["Dictionary"] = "CreateDictionaryInfo<{0}, {1}>" + Created,
        ["IEnumerable"] = "CreateIEnumerableInfo<{0}, {1}>(o, new())",
        ["IReadOnlyCollection"] = "CreateIEnumerableInfo<{0}, {1}>(o, new())",
        ["IReadOnlyList"] = "CreateIEnumerableInfo<{0}, {1}>(o, new())",
        ["IReadOnlyDictionary"] = "CreateIReadOnlyDictionaryInfo<{0}, {1}>(o, new())",
        ["ImmutableArray"] = Ranged("Enumerable", "ImmutableArray"),
        ["ImmutableList"] = Ranged("Enumerable", "ImmutableList"),
        ["ImmutableQueue"] = Ranged("Enumerable", "ImmutableQueue"),
        ["ImmutableHashSet"] = Ranged("Enumerable", "ImmutableHashSet"),
        ["ImmutableSortedSet"] = Ranged("Enumerable", "ImmutableSortedSet"),
        ["ImmutableDictionary"] = Ranged("Dictionary", "ImmutableDictionary"),
        ["ImmutableSortedDictionary"] = Ranged("Dictionary", "ImmutableSortedDictionary"),
    };

    private readonly HashSet<ITypeSymbol> seen = new(SymbolEqualityComparer.Default);
    private readonly SourceCode source = new(compilation);

    public List<string> Lines { get; } = [];

    /// <summary>The type arguments of a type, after those of the types around it.</summary>
    public static IEnumerable<ITypeSymbol> Arguments(INamedTypeSymbol? type) =>
        type is null ? [] : Arguments(type.ContainingType).Concat(type.TypeArguments);

    /// <summary>Returns null for a type that generated code cannot use as a type argument.</summary>
    public string? NameOf(ITypeSymbol? type) =>
        type is not null && !PayloadRules.IsEndless(type) && CanName(type)
            ? type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat)
            : null;

    public void Add(ITypeSymbol? type)
    {
        if (NameOf(type) is not { } name || !seen.Add(type!) || UnsendableSymbols.Reason(type!) is not null)
            return;
        AddValue(type!);
        if (type is IArrayTypeSymbol array)
        {
            Add(array.ElementType);
            Lines.Add($"KeepInterfaces(typeof({name}));");
            Lines.Add($"AddJson<{name}>(static o => CreateArrayInfo<{NameOf(array.ElementType)}>(o, new()));");
        }
        else if (type!.TypeKind == TypeKind.Enum)
        {
            if (!PayloadRules.HasConverter(type))
                Lines.Add($"AddEnum<{name}>();");
        }
        else if (PayloadRules.IsReference(type))
        {
            addContract((INamedTypeSymbol)type);
        }
        else if (IsSystem(type))
        {
            AddLibrary((INamedTypeSymbol)type, name);
        }
        else if (type.ContainingAssembly.Name != "Paxtor" || IsPlainRecord((INamedTypeSymbol)type))
        {
            AddObject((INamedTypeSymbol)type, name);
        }
    }

    /// <summary>Unless its fields are kept, it is verified by <c>Equals</c>, which fails for a copied list.</summary>
    private static bool IsPlainRecord(INamedTypeSymbol type) =>
        type is { IsRecord: true, IsValueType: false }
        && type.InstanceConstructors.Any(static c => c.DeclaredAccessibility == Accessibility.Public);

    private static string Ranged(string kind, string type) =>
        $"CreateImmutable{kind}Info<{{0}}, {{1}}>(o, new(), {Immutable}{type}.CreateRange)";

    private static bool IsSystem(ITypeSymbol type) =>
        (type.ContainingNamespace.ToDisplayString() + ".").StartsWith("System.", StringComparison.Ordinal);

    public static ITypeSymbol? ItemOf(ITypeSymbol type) =>
        type
            .AllInterfaces.Concat(new[] { type }.OfType<INamedTypeSymbol>())
            .FirstOrDefault(static i =>
                i.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T
            )
            ?.TypeArguments[0];

    private bool CanName(ITypeSymbol type) =>
        type switch
        {
            IArrayTypeSymbol array => CanName(array.ElementType),
            INamedTypeSymbol
            {
                TypeKind: not TypeKind.Error,
                SpecialType: not SpecialType.System_Void,
                IsRefLikeType: false,
                IsStatic: false,
                IsAnonymousType: false,
                IsUnboundGenericType: false
            } named => IsVisible(named.OriginalDefinition) && !LacksStatics(named) && Arguments(named).All(CanName),
            _ => false,
        };

    private static bool LacksStatics(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Interface
        && type.AllInterfaces.Add(type)
            .SelectMany(static i => i.GetMembers())
            .Any(static m => m is { IsStatic: true, IsAbstract: true });

    /// <summary>False if it is private, behind an extern alias, in two assemblies, or obsolete as an error.</summary>
    public bool IsVisible(INamedTypeSymbol type) =>
        type is { IsFileLocal: false, CanBeReferencedByName: true }
        && compilation.IsSymbolAccessibleWithin(type, compilation.Assembly)
        && !type.GetAttributes()
            .Any(static a =>
                a.AttributeClass?.Name == "ObsoleteAttribute" && a.ConstructorArguments.Any(static c => c.Value is true)
            )
        && (
            type.ContainingType is { } outer
                ? IsVisible(outer)
                : compilation
                    .GetCompilationNamespace(type.ContainingNamespace)
                    ?.GetTypeMembers(type.Name, type.Arity)
                    .Where(t => compilation.IsSymbolAccessibleWithin(t, compilation.Assembly))
                    .SequenceEqual<ISymbol>([type], SymbolEqualityComparer.Default) == true
        );

    private void AddLibrary(INamedTypeSymbol type, string name)
    {
        foreach (ITypeSymbol argument in type.TypeArguments)
            Add(argument);
        string arguments = string.Join(", ", type.TypeArguments.Select(NameOf));
        if (type.Name is "Tuple" or "ValueTuple" or "KeyValuePair")
            Lines.Add($"Keep(typeof({name}));");
        if (type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T)
            Lines.Add($"AddNullable<{arguments}>();");
        if (type.Arity == 0 || ItemOf(type) is not { } item)
            return;
        Add(item);
        Lines.Add($"KeepInterfaces(typeof({name}));");
        if (Metadata.TryGetValue(type.Name, out string? make))
            Lines.Add($"AddJson<{name}>(static o => {string.Format(null, make, name, arguments)});");
        // These have a comparer or an order to restore, or are read as another collection.
        if (
            type.Arity == 2
            || type.Name is "ReadOnlyCollection" or "ConcurrentBag"
            || type.Name.EndsWith("Set", StringComparison.Ordinal)
            || type.Name.EndsWith("Stack", StringComparison.Ordinal)
        )
            AddBuilder(type);
    }

    private void AddBuilder(ITypeSymbol type)
    {
        if (
            NameOf(type) is null
            || type.SpecialType == SpecialType.System_String
            || NameOf(ItemOf(type)) is not { } item
        )
            return;
        Lines.Add(
            type is INamedTypeSymbol { Arity: 2 } pairs
                ? $"AddPairs<{string.Join(", ", pairs.TypeArguments.Select(NameOf))}>();"
                : $"AddItems<{item}>();"
        );
    }

    private void AddObject(INamedTypeSymbol type, string name)
    {
        Lines.Add($"Keep(typeof({name}));");
        Add(type.BaseType);
        Add(ItemOf(type));
        foreach (ITypeSymbol derived in PayloadRules.DerivedTypes(type).Concat(type.UnionCaseTypes))
            Add(derived);
        foreach (IParameterSymbol parameter in type.InstanceConstructors.SelectMany(static c => c.Parameters))
            AddValue(parameter.Type);
        foreach (ISymbol member in PayloadRules.DataMembers(type))
        {
            ITypeSymbol held = PayloadRules.TypeOf(member);
            bool isHidden =
                ((member as IPropertySymbol)?.GetMethod ?? member).DeclaredAccessibility != Accessibility.Public;
            AddValue(held);
            if (isHidden ? HoldsData(member) : !PayloadRules.IsIgnored(member))
                Add(held);
            if (isHidden && member is IFieldSymbol field)
                AddField(type, field);
            if (held.Name.EndsWith("Stack", StringComparison.Ordinal) && source.TurnsStack(type, member) is { } turns)
                Lines.Add($"AddStack(typeof({name}), {Literals.Of(member.Name)}, {Literals.Of(turns)});");
        }

        // The fields of properties, and the parameters of a primary constructor that a member uses.
        foreach (IFieldSymbol field in type.GetMembers().OfType<IFieldSymbol>())
        {
            if (field is not { IsImplicitlyDeclared: true, IsStatic: false })
                continue;
            if (field.AssociatedSymbol is null && HoldsData(field))
                Add(field.Type);
            if (field.AssociatedSymbol is not IPropertySymbol owner || source.Reads(owner, field))
                AddField(type, field);
        }
    }

    /// <summary>Whether a member has storage for a value that must survive, as opposed to code or a lock.</summary>
    private static bool HoldsData(ISymbol member) =>
        (member is IFieldSymbol || PayloadRules.BackingFields(member).Any())
        && !PayloadRules.MayBeIgnored(member)
        && !IsLocal(PayloadRules.TypeOf(member));

    private static bool IsLocal(ITypeSymbol type) =>
        UnsendableSymbols.Reason(type) is not null
        || type.Name is "ILogger" or "WeakReference"
        || TypeNames.Of(type).StartsWith("System.Threading.", StringComparison.Ordinal)
        || (type is IArrayTypeSymbol array && IsLocal(array.ElementType))
        || (type is INamedTypeSymbol named && named.TypeArguments.Any(IsLocal));

    private void AddValue(ITypeSymbol type)
    {
        if (type.IsValueType && NameOf(type) is { } name)
            Lines.Add($"AddValue<{name}>();");
    }

    private void AddField(INamedTypeSymbol type, IFieldSymbol field)
    {
        IPropertySymbol[] readers = [.. type.GetMembers().OfType<IPropertySymbol>().Where(p => source.Reads(p, field))];
        if (readers.Length == 0 && !source.Declares(field) || !IsVisible(field.ContainingType.OriginalDefinition))
            return;
        IPropertySymbol[] views = [.. readers.Where(p => source.Returns(p, field))];
        if (views.Any(v => !SymbolEqualityComparer.Default.Equals(v.Type, field.Type)))
            AddBuilder(field.Type);
        Lines.Add(
            $"AddField(typeof({Formats.Open(field.ContainingType)}), {Literals.Of(field.Name)}, "
                + $"{Literals.Of(source.IsConstant(field))}, {Literals.Of(source.IsComputed(field))}, "
                + $"{List(views)}, {List(readers.Where(r => Array.IndexOf(views, r) < 0))});"
        );

        static string List(IEnumerable<IPropertySymbol> properties) =>
            $"new string[] {{ {string.Join(", ", properties.Select(static p => Literals.Of(p.Name)))} }}";
    }
}
