using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Checks whether a class can be a process.</summary>
internal static class ProcessClassRules
{
    /// <summary>
    /// Whether a class is meant to be a process. It implements a contract, it is a body, or it is marked as a process.
    /// </summary>
    public static bool IsProcess(INamedTypeSymbol type) =>
        type is { TypeKind: TypeKind.Class, IsStatic: false }
        && (
            KnownTypes.Attribute(type, KnownTypes.ProcessAttribute) is not null
            || type.AllInterfaces.Any(static i => KnownTypes.IsContract(i) || KnownTypes.Is(i, KnownTypes.Body))
        );

    public static bool IsFullyInterleaved(ISymbol type) =>
        KnownTypes
            .Attribute(type, KnownTypes.ProcessAttribute)
            ?.NamedArguments.Any(static a => a is { Key: "FullyInterleaved", Value.Value: true }) == true;

    public static IEnumerable<Violation> Check(INamedTypeSymbol type)
    {
        INamedTypeSymbol? contract = KnownTypes.ContractsOf(type).FirstOrDefault();
        if (contract is not null && type.AllInterfaces.Any(static i => KnownTypes.Is(i, KnownTypes.Body)))
            yield return new(Rules.BodyAndContract, type, type.Name, contract.Name);
        if (type.IsAbstract)
            yield break;
        IMethodSymbol[] constructors =
        [
            .. type.InstanceConstructors.Where(static c => c.DeclaredAccessibility == Accessibility.Public),
        ];
        if (
            constructors.Length > 1
            && constructors.Count(static c => PayloadRules.Has(c, "ActivatorUtilitiesConstructorAttribute")) != 1
        )
            yield return new(Rules.Constructors, type, type.Name, Literals.Of(constructors.Length));
        foreach (IParameterSymbol parameter in constructors.SelectMany(static c => c.Parameters))
        {
            if (KnownTypes.Derives(parameter.Type, "Microsoft.EntityFrameworkCore.DbContext"))
                yield return new(Rules.InjectedDbContext, parameter, parameter.Type.Name, type.Name);
            if (KnownTypes.Attribute(parameter, KnownTypes.StartArgumentAttribute) is null)
                continue;
            if (PayloadRules.Check(parameter.Type, KnownTypes.IsKey) is { } reason)
                yield return new(Rules.StartArgument, parameter, parameter.Name, type.Name, reason);
        }
    }
}
