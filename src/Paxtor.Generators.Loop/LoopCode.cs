using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators.Loop;

/// <summary>Tells which code runs on the event loop, from the attribute <c>[OnLoop]</c>.</summary>
internal static class LoopCode
{
    /// <summary>Whether a node is in loop code, or in a lambda that is passed to a marked parameter.</summary>
    public static bool Contains(SyntaxNode node, SemanticModel model)
    {
        for (IOperation? outer = model.GetOperation(node); outer is not null; outer = outer.Parent)
        {
            bool isLambdaArgument = outer is IAnonymousFunctionOperation && outer.Parent?.Parent is IArgumentOperation;
            if (isLambdaArgument && HasMark(((IArgumentOperation)outer.Parent!.Parent!).Parameter))
                return true;
        }

        return Contains(model.GetEnclosingSymbol(node.SpanStart));
    }

    /// <summary>Whether a type or member is marked, lies in what is marked, or takes the place of loop code.</summary>
    public static bool Contains(ISymbol? symbol)
    {
        if (symbol is null or INamespaceSymbol)
            return false;
        return HasMark(symbol) || Contains(symbol.ContainingSymbol) || Inherited(symbol).Any(Contains);
    }

    private static bool HasMark(ISymbol? symbol) =>
        symbol is not null && symbol.GetAttributes().Any(static a => a.AttributeClass?.Name == "OnLoopAttribute");

    private static IEnumerable<ISymbol?> Inherited(ISymbol symbol) =>
        symbol switch
        {
            INamedTypeSymbol type => [type.BaseType],
            IMethodSymbol method => [method.AssociatedSymbol, method.OverriddenMethod, .. Implemented(method)],
            IPropertySymbol property => [property.OverriddenProperty, .. Implemented(property)],
            _ => [],
        };

    private static IEnumerable<ISymbol> Implemented(ISymbol member) =>
        from contract in member.ContainingType.AllInterfaces
        from declared in contract.GetMembers()
        let implementation = member.ContainingType.FindImplementationForInterfaceMember(declared)
        where SymbolEqualityComparer.Default.Equals(implementation, member)
        select declared;
}
