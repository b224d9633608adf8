using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>
/// The types that the states and messages of an assembly consist of, and what their declarations show. All symbols
/// are original definitions. Nothing changes after the constructor, so any thread may read.
/// </summary>
internal sealed class PayloadGraph
{
    // These show that the application, which may be another project, has a serializer of its own.
    private static readonly HashSet<string> OtherSerializers = new(StringComparer.Ordinal)
    {
        "DataContractAttribute",
        "JsonObjectAttribute",
        "MemoryPackableAttribute",
        "MessagePackObjectAttribute",
        "ProtoContractAttribute",
    };

    private readonly IAssemblySymbol assembly;
    private readonly HashSet<ISymbol> converted = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> seen = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> exposed = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> reported = new(SymbolEqualityComparer.Default);

    public PayloadGraph(IAssemblySymbol assembly, INamedTypeSymbol[] types, CancellationToken cancellationToken)
    {
        this.assembly = assembly;
        foreach (INamedTypeSymbol type in types.SelectMany(PayloadRules.WithBases))
        {
            if (type is { Name: "JsonConverter", Arity: 1 })
                converted.Add(type.TypeArguments[0].OriginalDefinition);
        }

        // States come first, since each type is walked once and more is checked for those of states.
        foreach (Action<INamedTypeSymbol> add in new Action<INamedTypeSymbol>[] { AddStates, AddMessages })
        {
            foreach (INamedTypeSymbol type in types)
            {
                cancellationToken.ThrowIfCancellationRequested();
                add(type);
            }
        }

        foreach (ISymbol member in exposed)
            Hidden.Remove(member);
    }

    /// <summary>What is wrong whatever the code does.</summary>
    public List<Diagnostic> Violations { get; } = [];

    /// <summary>The types of this assembly that the serializer constructs.</summary>
    public HashSet<INamedTypeSymbol> Types { get; } = new(SymbolEqualityComparer.Default);

    /// <summary>The members that the serializer leaves out, each with what to report if it gets data.</summary>
    public Dictionary<ISymbol, Diagnostic> Hidden { get; } = new(SymbolEqualityComparer.Default);

    /// <summary>The classes of this assembly in states that do not declare derived types.</summary>
    public HashSet<ISymbol> StateTypes { get; } = new(SymbolEqualityComparer.Default);

    /// <summary>The public fields and automatic properties in states.</summary>
    public HashSet<ISymbol> StateMembers { get; } = new(SymbolEqualityComparer.Default);

    public bool IsOurs(ISymbol symbol) => SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, assembly);

    private static IEnumerable<IParameterSymbol> Parameters(INamedTypeSymbol type) =>
        type is { TypeKind: TypeKind.Class, IsAbstract: false }
            ? type.InstanceConstructors.SelectMany(static c => c.Parameters)
            : [];

    private void AddStates(INamedTypeSymbol owner)
    {
        foreach (IParameterSymbol parameter in Parameters(owner))
        {
            if (parameter.Type.Name != "DurableState" || !StateRules.IsState(parameter.Type))
                continue;
            ITypeSymbol state = ((INamedTypeSymbol)parameter.Type).TypeArguments[0];
            HashSet<ITypeSymbol> versions = new(SymbolEqualityComparer.Default);
            for (
                ITypeSymbol? type = state;
                type is not null && versions.Add(type);
                type = PayloadRules.TypesIn(type, "StateFromAttribute").FirstOrDefault()
            )
            {
                if (PayloadRules.Check(type, t => IsConverted(t) || MayHideConstructor(t)) is { } reason)
                    Violations.Add(new Violation(Rules.StateType, parameter, owner.Name, reason).ToDiagnostic(owner));
            }

            // The old types are never saved, so they lose nothing.
            Walk(state, parameter, new(parameter, $"saving the state of {owner.Name} fails", IsState: true));
        }
    }

    private void AddMessages(INamedTypeSymbol owner)
    {
        foreach (IParameterSymbol parameter in Parameters(owner))
        {
            if (
                KnownTypes.Attribute(parameter, KnownTypes.StartArgumentAttribute) is not null
                && !KnownTypes.IsKey(parameter.Type)
            )
                Walk(parameter.Type, parameter, new(parameter, $"sending the start argument of {owner.Name} fails"));
        }

        if (!KnownTypes.IsContract(owner))
            return;
        foreach (IMethodSymbol method in KnownTypes.Methods(owner))
        {
            string name = $"{method.ContainingType.Name}.{method.Name}";
            foreach (IParameterSymbol parameter in method.Parameters)
                Walk(parameter.Type, parameter, new(owner, $"sending the arguments of {name} fails"));
            if (ReturnShapes.Of(method) is { } shape && ReturnShapes.HasResult(shape))
            {
                ITypeSymbol result = ((INamedTypeSymbol)method.ReturnType).TypeArguments[0];
                Walk(result, method, new(owner, $"sending the result of {name} fails"));
            }
        }
    }

    private bool IsConverted(ITypeSymbol type) =>
        converted.Contains(type.OriginalDefinition)
        || PayloadRules.HasConverter(type)
        || type.GetAttributes().Any(static a => OtherSerializers.Contains(a.AttributeClass?.Name ?? ""));

    // The compiler does not load private members of other assemblies, such as a [JsonConstructor].
    private bool MayHideConstructor(ITypeSymbol type) =>
        type is INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false } named
        && !IsOurs(named)
        && !PayloadRules.IsLibrary(named)
        && !PayloadRules.IsCollection(named)
        && PayloadRules.ConstructorProblem(named) is not null;

    /// <param name="type">The type of a value.</param>
    /// <param name="holder">The member or parameter that holds it. Null if it may never be read.</param>
    /// <param name="root">The state or message that contains it.</param>
    private void Walk(ITypeSymbol type, ISymbol? holder, Root root)
    {
        if (PayloadRules.IsEndless(type) || IsConverted(type))
            return;
        if (type is IArrayTypeSymbol array)
            Walk(array.ElementType, holder, root);
        if (type is not INamedTypeSymbol { TypeKind: not (TypeKind.Enum or TypeKind.Error) } named)
            return;
        if (JsonMembers.IsUnreadable(named))
        {
            // Null reads back.
            if (holder is not null && type.NullableAnnotation == NullableAnnotation.NotAnnotated)
                ReportUnreadable(named, holder, root);
        }
        else if (PayloadRules.IsLibrary(named))
        {
            bool isOptional = named.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T;
            foreach (ITypeSymbol argument in named.TypeArguments)
                Walk(argument, isOptional ? null : holder, root);
        }
        else if (seen.Add(named) && UnsendableSymbols.Reason(named) is null && !PayloadRules.IsBuiltIn(named))
        {
            if (PayloadRules.IsCollection(named))
                WalkCollection(named, holder, root);
            else
                WalkObject(named, root);
        }
    }

    private void WalkCollection(INamedTypeSymbol type, ISymbol? holder, Root root)
    {
        foreach (INamedTypeSymbol one in type.AllInterfaces)
        {
            if (one.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T)
                Walk(one.TypeArguments[0], holder, root);
        }

        // In a collection that is written from scratch, the fields hold the elements.
        if (!PayloadRules.WithBases(type).Any(static t => PayloadRules.IsLibrary(t) && PayloadRules.IsCollection(t)))
            return;
        if (IsOurs(type))
            Types.Add(type.OriginalDefinition);
        exposed.UnionWith(PayloadRules.DataMembers(type).Where(JsonMembers.IsIgnored).SelectMany(JsonMembers.Returned));
        foreach (ISymbol member in PayloadRules.DataMembers(type).Where(m => IsOurs(m) && JsonMembers.HoldsData(m)))
        {
            AddHidden(
                member,
                "is not stored, because only the elements of a collection are",
                "use a class with this member and the collection as properties, or mark it with [JsonIgnore]",
                root
            );
        }
    }

    private void WalkObject(INamedTypeSymbol type, Root root)
    {
        ITypeSymbol[] derived = [.. PayloadRules.TypesIn(type, "JsonDerivedTypeAttribute")];
        foreach (ITypeSymbol one in derived)
            Walk(one, null, root);
        if (type.IsAbstract)
            return;
        if (IsOurs(type))
            Types.Add(type.OriginalDefinition);
        if (IsOurs(type) && root.IsState && derived.Length == 0)
            StateTypes.Add(type.OriginalDefinition);
        HashSet<ISymbol> stored = new(PayloadRules.Stored(type), SymbolEqualityComparer.Default);
        foreach (ISymbol member in PayloadRules.DataMembers(type))
        {
            if (JsonMembers.IsIgnored(member))
            {
                exposed.UnionWith(JsonMembers.Returned(member));
            }
            else if (stored.Contains(member) || PayloadRules.Has(member, "JsonIncludeAttribute"))
            {
                exposed.UnionWith(JsonMembers.Returned(member));
                WalkMember(type, member, root);
            }
            else if (IsOurs(member) && JsonMembers.IsHidden(member) && JsonMembers.HoldsData(member))
            {
                AddHidden(member, "holds data that the serializer does not restore", JsonMembers.Remedy(member), root);
            }
        }
    }

    private void WalkMember(INamedTypeSymbol type, ISymbol member, Root root)
    {
        if (PayloadRules.HasConverter(member))
            return;
        // A generic type also holds values that are no part of a state.
        if (root.IsState && IsOurs(member) && !member.ContainingType.IsGenericType && JsonMembers.HoldsData(member))
            StateMembers.Add(member.OriginalDefinition);
        // A computed property is written and never read, so its type loses nothing.
        if (
            member is IFieldSymbol or IPropertySymbol { SetMethod.DeclaredAccessibility: Accessibility.Public }
            || PayloadRules.IsParameter(type, member)
        )
            Walk(PayloadRules.TypeOf(member), member, root);
        else if (member is IPropertySymbol { SetMethod: not null } || JsonMembers.Returned(member).Any())
            Walk(PayloadRules.TypeOf(member), null, root);
    }

    private void AddHidden(ISymbol member, string problem, string remedy, Root root)
    {
        if (!Hidden.ContainsKey(member.OriginalDefinition))
            Hidden[member.OriginalDefinition] = root.Lost(member, $"{JsonMembers.Name(member)} {problem}", remedy);
    }

    private void ReportUnreadable(INamedTypeSymbol type, ISymbol holder, Root root)
    {
        if (!reported.Add(holder.OriginalDefinition))
            return;
        string name = holder is IParameterSymbol ? $"'{holder.Name}'" : JsonMembers.Name(holder);
        Violations.Add(
            root.Lost(
                holder,
                $"The serializer cannot read the {PayloadRules.Short(type)} in {name}",
                "use an array, a list, a set or a dictionary"
            )
        );
    }

    /// <summary>A state or message.</summary>
    /// <param name="Where">Where to report what is not in the source.</param>
    /// <param name="Failure">What fails if it loses data.</param>
    /// <param name="IsState">Whether it is a state.</param>
    private sealed record Root(ISymbol Where, string Failure, bool IsState = false)
    {
        public Diagnostic Lost(ISymbol symbol, string problem, string remedy) =>
            new Violation(
                Rules.LostData,
                SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, Where.ContainingAssembly)
                    ? symbol
                    : Where,
                problem,
                Failure,
                remedy
            ).ToDiagnostic(Where);
    }
}
