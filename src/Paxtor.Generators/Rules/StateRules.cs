using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>
/// Checks whether a durable state can be changed in place, as far as its declaration shows it. Arrays are allowed,
/// because nothing can be added to them by mistake.
/// </summary>
internal static class StateRules
{
    private static readonly HashSet<string> CollectionsThatChange = new(StringComparer.Ordinal)
    {
        "System.Collections",
        "System.Collections.Concurrent",
        "System.Collections.Generic",
        "System.Collections.ObjectModel",
        "System.Text.Json.Nodes",
    };

    /// <summary>Whether a type is a <c>DurableState</c>.</summary>
    public static bool IsState(ITypeSymbol? type) => KnownTypes.Is(type, "Paxtor.DurableState<T>");

    /// <summary>Returns the type of a state, and then the older ones that <c>[StateFrom]</c> leads to.</summary>
    public static IEnumerable<ITypeSymbol> Versions(ITypeSymbol? type)
    {
        HashSet<ITypeSymbol> seen = new(SymbolEqualityComparer.Default);
        for (
            ;
            type is not null && seen.Add(type);
            type = PayloadRules.TypesIn(type, "StateFromAttribute").FirstOrDefault()
        )
            yield return type;
    }

    /// <summary>Returns the first part of a type that can be changed in place. Null if none was found.</summary>
    public static string? FindChangeable(ITypeSymbol type) => Walk(type, null, new(SymbolEqualityComparer.Default));

    private static string? Walk(ITypeSymbol type, string? member, HashSet<ITypeSymbol> seen)
    {
        if (!seen.Add(type) || PayloadRules.IsReference(type) || PayloadRules.IsEndless(type))
            return null;
        if (type is IArrayTypeSymbol array)
            return Walk(array.ElementType, member, seen);
        if (type is not INamedTypeSymbol named || named.TypeKind is TypeKind.Enum or TypeKind.Error)
            return null;
        if (IsCollectionThatChanges(named))
            return member is null ? $"it is a {PayloadRules.Short(type)}" : $"{member} is a {PayloadRules.Short(type)}";
        return named.TypeArguments.Select(a => Walk(a, member, seen)).FirstOrDefault(static p => p is not null)
            ?? (PayloadRules.IsLibrary(named) ? null : Members(named, seen));
    }

    private static string? Members(INamedTypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        foreach (ISymbol member in PayloadRules.Stored(type))
        {
            string name = $"{type.Name}.{member.Name}";
            // A struct is copied out of the state before it can be changed.
            if (
                !type.IsValueType
                && member
                    is IPropertySymbol { SetMethod: { IsInitOnly: false, DeclaredAccessibility: Accessibility.Public } }
                        or IFieldSymbol { IsReadOnly: false }
            )
                return $"{name} has a setter";
            if (Walk(PayloadRules.TypeOf(member), name, seen) is { } found)
                return found;
        }

        return null;
    }

    private static bool IsCollectionThatChanges(INamedTypeSymbol type) =>
        PayloadRules
            .WithBases(type)
            .Any(static t =>
                CollectionsThatChange.Contains(t.ContainingNamespace?.ToDisplayString() ?? "")
                && !t.Name.Contains("ReadOnly")
                && t.AllInterfaces.Add(t).Any(static i => i.Name == "ICollection" || i.Name == "JsonNode")
            );
}
