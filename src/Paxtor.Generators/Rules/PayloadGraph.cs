using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>
/// Walks the types that the states and messages of an assembly consist of, and finds what their declarations prove
/// wrong. Nothing changes after the constructor, so any thread may read.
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

    // Written as arrays, and refused when they are read.
    private static readonly HashSet<string> Unreadable = new(StringComparer.Ordinal)
    {
        "ArraySegment",
        "BlockingCollection",
        "IGrouping",
        "ILookup",
        "IOrderedEnumerable",
        "IOrderedQueryable",
        "IQueryable",
        "KeyCollection",
        "Lookup",
        "ReadOnlyObservableCollection",
        "ValueCollection",
    };

    private readonly IAssemblySymbol assembly;
    private readonly HashSet<ISymbol> converted = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> seen = new(SymbolEqualityComparer.Default);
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
    }

    /// <summary>What is wrong whatever the code does.</summary>
    public List<Diagnostic> Violations { get; } = [];

    /// <summary>The classes of this assembly in states that do not declare derived types.</summary>
    public HashSet<ISymbol> StateTypes { get; } = new(SymbolEqualityComparer.Default);

    private bool IsOurs(ISymbol symbol) => SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, assembly);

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
            foreach (ITypeSymbol type in StateRules.Versions(state))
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
            if (ReturnShape.Of(method)?.Result is { } result)
                Walk(result, method, new(owner, $"sending the result of {name} fails"));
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
        if (Unreadable.Contains(named.Name) && PayloadRules.IsLibrary(named) && PayloadRules.IsCollection(named))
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
            if (!PayloadRules.IsCollection(named))
                WalkObject(named, root);
            else if (TypeParts.ItemOf(named) is { } item)
                Walk(item, holder, root);
        }
    }

    private void WalkObject(INamedTypeSymbol type, Root root)
    {
        ITypeSymbol[] derived = PayloadRules.DerivedTypes(type);
        foreach (ITypeSymbol one in derived.Concat(type.UnionCaseTypes))
            Walk(one, null, root);
        if (type.IsAbstract || type.IsUnion)
            return;
        if (IsOurs(type) && root.IsState && derived.Length == 0)
            StateTypes.Add(type.OriginalDefinition);
        HashSet<ISymbol> stored = new(PayloadRules.Stored(type), SymbolEqualityComparer.Default);
        foreach (ISymbol member in PayloadRules.DataMembers(type))
        {
            bool isWritten = stored.Contains(member) || PayloadRules.Has(member, "JsonIncludeAttribute");
            if (!isWritten || PayloadRules.MayBeIgnored(member) || PayloadRules.HasConverter(member))
                continue;
            // A computed property is written and never read, so its type loses nothing.
            if (
                member is IFieldSymbol or IPropertySymbol { SetMethod.DeclaredAccessibility: Accessibility.Public }
                || PayloadRules.IsParameter(type, member)
            )
                Walk(PayloadRules.TypeOf(member), member, root);
            else if (member is IPropertySymbol { SetMethod: not null })
                Walk(PayloadRules.TypeOf(member), null, root);
        }
    }

    private void ReportUnreadable(INamedTypeSymbol type, ISymbol holder, Root root)
    {
        if (!reported.Add(holder.OriginalDefinition))
            return;
        string name = holder is IParameterSymbol ? $"'{holder.Name}'" : $"{holder.ContainingType.Name}.{holder.Name}";
        string problem = $"The serializer cannot read the {PayloadRules.Short(type)} in {name}";
        const string Remedy = "use an array, a list, a set or a dictionary";
        ISymbol where = IsOurs(holder) ? holder : root.Where;
        Violations.Add(new Violation(Rules.LostData, where, problem, root.Failure, Remedy).ToDiagnostic(root.Where));
    }

    /// <summary>A state or message.</summary>
    /// <param name="Where">Where to report what is not in the source.</param>
    /// <param name="Failure">What fails if it loses data.</param>
    /// <param name="IsState">Whether it is a state.</param>
    private sealed record Root(ISymbol Where, string Failure, bool IsState = false);
}
