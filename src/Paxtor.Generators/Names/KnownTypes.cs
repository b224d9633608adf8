using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Types and attributes of Paxtor and of the runtime, by name.</summary>
internal static class KnownTypes
{
    public const string ContractAttribute = "Paxtor.ProcessContractAttribute";
    public const string MethodAttribute = "Paxtor.ContractMethodAttribute";
    public const string OneWayAttribute = "Paxtor.OneWayAttribute";
    public const string ProcessAttribute = "Paxtor.ProcessAttribute";
    public const string StartArgumentAttribute = "Paxtor.StartArgumentAttribute";
    public const string KeyAttribute = "Paxtor.PaxtorKeyAttribute";
    public const string Body = "Paxtor.IProcessBody";

    public static bool Is(ITypeSymbol? type, string fullName) =>
        type is INamedTypeSymbol && TypeNames.Of(type.OriginalDefinition) == fullName;

    /// <summary>Whether a type is the named one, or derives from it.</summary>
    public static bool Derives(ITypeSymbol? type, string fullName) =>
        type is not null && (Is(type, fullName) || Derives(type.BaseType, fullName));

    public static AttributeData? Attribute(ISymbol symbol, string fullName) =>
        symbol.GetAttributes().FirstOrDefault(a => Is(a.AttributeClass, fullName));

    public static bool IsToken(ITypeSymbol type) =>
        type.Name == "CancellationToken" && Is(type, "System.Threading.CancellationToken");

    /// <summary>Whether a type has <c>[PaxtorKey]</c>. As a key, it needs no serializer.</summary>
    public static bool IsKey(ITypeSymbol type) => Attribute(type, KeyAttribute) is not null;

    public static bool IsContract(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Interface && Attribute(type, ContractAttribute) is not null;

    /// <summary>The contracts that a class implements.</summary>
    public static IEnumerable<INamedTypeSymbol> ContractsOf(INamedTypeSymbol type) =>
        type.AllInterfaces.Where(IsContract);

    /// <summary>
    /// Returns the name between nodes that a method, contract or process class declares. Null if it declares none.
    /// </summary>
    public static string? GivenName(ISymbol symbol) =>
        Text(
            Attribute(
                symbol,
                symbol switch
                {
                    IMethodSymbol => MethodAttribute,
                    INamedTypeSymbol { TypeKind: TypeKind.Interface } => ContractAttribute,
                    _ => ProcessAttribute,
                }
            )
        );

    /// <summary>
    /// Returns the methods of a contract: its own, then those of each interface that it inherits, each once.
    /// </summary>
    public static List<IMethodSymbol> Methods(INamedTypeSymbol contract) =>
        [
            .. new[] { contract }
                .Concat(contract.AllInterfaces)
                .SelectMany(static i => i.GetMembers())
                .OfType<IMethodSymbol>()
                .Where(IsCallable),
        ];

    /// <summary>Whether a proxy has to implement this method of an interface.</summary>
    public static bool IsCallable(IMethodSymbol method) =>
        method.MethodKind == MethodKind.Ordinary
        && (method.IsAbstract || (method.IsVirtual && method.DeclaredAccessibility != Accessibility.Private));

    private static string? Text(AttributeData? attribute) =>
        attribute is { ConstructorArguments.Length: 1 }
        && attribute.ConstructorArguments[0].Value is string { Length: > 0 } text
            ? text
            : null;
}
