using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>Checks whether an interface can be a contract.</summary>
internal static class ContractRules
{
    public static IEnumerable<Violation> Check(INamedTypeSymbol contract, CancellationToken cancellationToken)
    {
        if (Hidden(contract) is { } hidden)
            yield return new(Rules.Inaccessible, contract, contract.Name, hidden);
        foreach (
            ISymbol member in new[] { contract }.Concat(contract.AllInterfaces).SelectMany(static i => i.GetMembers())
        )
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (Violation violation in Member(member))
                yield return violation;
        }

        foreach (Violation violation in Names(contract))
            yield return violation;
    }

    private static string? Hidden(INamedTypeSymbol contract)
    {
        for (INamedTypeSymbol? type = contract; type is not null; type = type.ContainingType)
        {
            if (type.IsFileLocal)
                return "file-local";
            if (
                type.DeclaredAccessibility
                is Accessibility.Private
                    or Accessibility.Protected
                    or Accessibility.ProtectedAndInternal
            )
                return type.DeclaredAccessibility == Accessibility.Private ? "private" : "protected";
        }

        return null;
    }

    private static IEnumerable<Violation> Member(ISymbol member) =>
        member switch
        {
            IPropertySymbol => [new(Rules.Member, member, Display(member), "a property")],
            IEventSymbol => [new(Rules.Member, member, Display(member), "an event")],
            IMethodSymbol { IsStatic: true, IsAbstract: true } =>
            [
                new(Rules.Member, member, Display(member), "static"),
            ],
            IMethodSymbol method when KnownTypes.IsCallable(method) => Method(method, Display(member)),
            _ => [],
        };

    private static IEnumerable<Violation> Method(IMethodSymbol method, string name)
    {
        if (method.DeclaredAccessibility is not (Accessibility.Public or Accessibility.Internal))
            yield return new(Rules.Member, method, name, "protected");
        if (method.IsGenericMethod)
            yield return new(Rules.GenericMethod, method, name);
        if (ReturnShape.Of(method) is not { } shape)
        {
            yield return new(Rules.Result, method, name, method.ReturnType.ToDisplayString());
        }
        else if (shape.Result is { } result)
        {
            if (KnownTypes.Attribute(method, KnownTypes.OneWayAttribute) is not null)
                yield return new(Rules.OneWayResult, method, name);
            if (PayloadRules.Check(result) is { } reason)
                yield return new(Rules.Payload, method, name + " result", reason);
        }

        if (method.Parameters.Count(static p => KnownTypes.IsToken(p.Type)) > 1)
            yield return new(Rules.Tokens, method, name);
        foreach (IParameterSymbol parameter in method.Parameters)
        {
            if (
                parameter.RefKind != RefKind.None
                || parameter.Type.IsRefLikeType
                || parameter.Type is IPointerTypeSymbol or IFunctionPointerTypeSymbol
            )
                yield return new(Rules.ByReference, parameter, parameter.Name, name);
            else if (!KnownTypes.IsToken(parameter.Type) && PayloadRules.Check(parameter.Type) is { } reason)
                yield return new(Rules.Payload, parameter, $"{name} parameter '{parameter.Name}'", reason);
        }
    }

    private static IEnumerable<Violation> Names(INamedTypeSymbol contract)
    {
        List<IMethodSymbol> methods = KnownTypes.Methods(contract);
        string[] names = MethodNames.Of(methods);
        for (int i = 0; i < names.Length; i++)
        {
            int first = Array.IndexOf(names, names[i]);
            if (first < i)
                yield return new(
                    Rules.SameMethodName,
                    methods[i],
                    Display(methods[first]),
                    Display(methods[i]),
                    names[i]
                );
            if (
                names[i] != methods[i].Name
                && KnownTypes.GivenName(methods[i]) is null
                && SymbolEqualityComparer.Default.Equals(methods[i].ContainingType, contract)
            )
                yield return new(Rules.Overloads, methods[i], Display(methods[i]));
        }
    }

    private static string Display(ISymbol member) => member.ContainingType.Name + "." + member.Name;
}
