using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Paxtor.Generators;

/// <summary>What the default serializer does with a member or collection, as far as the declaration shows it.</summary>
internal static class JsonMembers
{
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

    public static string Name(ISymbol member) => $"{member.ContainingType.Name}.{member.Name}";

    public static bool IsUnreadable(INamedTypeSymbol type) =>
        Unreadable.Contains(type.Name) && PayloadRules.IsLibrary(type) && PayloadRules.IsCollection(type);

    /// <summary>Whether a member, or the field behind it, declares that it need not survive.</summary>
    public static bool IsIgnored(ISymbol member) =>
        BackingFields(member)
            .Prepend(member)
            .SelectMany(static m => m.GetAttributes())
            .Any(static a =>
                a.AttributeClass?.Name is { } name && (name.Contains("Ignore") || name == "NonSerializedAttribute")
            );

    /// <summary>Whether the serializer needs <c>[JsonInclude]</c> to write a member.</summary>
    public static bool IsHidden(ISymbol member) =>
        ((member as IPropertySymbol)?.GetMethod ?? member).DeclaredAccessibility != Accessibility.Public;

    /// <summary>Whether a member has storage for a value, as opposed to code, a lock or the like.</summary>
    public static bool HoldsData(ISymbol member)
    {
        ITypeSymbol type = PayloadRules.TypeOf(member);
        return (member is IFieldSymbol || BackingFields(member).Any()) && !IsIgnored(member) && !IsLocal(type);
    }

    public static string Remedy(ISymbol member) =>
        member switch
        {
            IFieldSymbol { IsReadOnly: true } => "remove readonly and mark it with [JsonInclude]",
            IPropertySymbol { SetMethod: null } => "add an init accessor and mark it with [JsonInclude]",
            { DeclaredAccessibility: Accessibility.Public } => "make its getter public or mark it with [JsonInclude]",
            _ => "mark it with [JsonInclude]",
        } + ", or mark it with [JsonIgnore] if it need not be preserved";

    /// <summary>
    /// Returns the member that a getter returns as it is, or as a read-only view or copy. The serializer restores it
    /// through the property.
    /// </summary>
    public static IEnumerable<ISymbol> Returned(ISymbol member)
    {
        IMethodSymbol? getter = (member as IPropertySymbol)?.GetMethod;
        getter = getter?.PartialImplementationPart ?? getter;
        string? name = NameIn(getter?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax());
        return name is null
            ? []
            : PayloadRules
                .DataMembers(member.ContainingType)
                .Where(m => m.Name == name)
                .Select(static m => m.OriginalDefinition);
    }

    private static string? NameIn(SyntaxNode? node) =>
        node switch
        {
            AccessorDeclarationSyntax { Body.Statements: { Count: 1 } statements } => NameIn(statements[0]),
            AccessorDeclarationSyntax accessor => NameIn(accessor.ExpressionBody),
            ArrowExpressionClauseSyntax arrow => NameIn(arrow.Expression),
            ReturnStatementSyntax statement => NameIn(statement.Expression),
            ParenthesizedExpressionSyntax inner => NameIn(inner.Expression),
            CastExpressionSyntax cast => NameIn(cast.Expression),
            BinaryExpressionSyntax { OperatorToken.Text: "as" } cast => NameIn(cast.Left),
            PostfixUnaryExpressionSyntax { OperatorToken.Text: "!" } forgiven => NameIn(forgiven.Operand),
            InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax call } invocation
                when IsView(call.Name.Identifier.ValueText) => NameIn(
                // The argument of Array.AsReadOnly(items).
                invocation.ArgumentList.Arguments
                    is { Count: 1 } arguments
                && call.Name.ToString() == "AsReadOnly"
                    ? arguments[0].Expression
                    : call.Expression
            ),
            // A wrapper such as new ReadOnlyCollection<T>(items).
            BaseObjectCreationExpressionSyntax { ArgumentList.Arguments: { Count: 1 } arguments } creation
                when creation is not ObjectCreationExpressionSyntax named
                    || named.Type.ToString().Contains("ReadOnly") => NameIn(arguments[0].Expression),
            MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax } access => NameIn(access.Name),
            IdentifierNameSyntax name => name.Identifier.ValueText,
            _ => null,
        };

    public static bool IsView(string method) =>
        method is "AsReadOnly" or "AsEnumerable" or "ToArray" or "ToList"
        || method.StartsWith("ToImmutable", StringComparison.Ordinal);

    private static bool IsLocal(ITypeSymbol type) =>
        UnsendableSymbols.Reason(type) is not null
        || type.Name is "ILogger" or "WeakReference"
        || TypeNames.Of(type).StartsWith("System.Threading.", StringComparison.Ordinal)
        || (type is IArrayTypeSymbol array && IsLocal(array.ElementType))
        || (type is INamedTypeSymbol named && named.TypeArguments.Any(IsLocal));

    private static IEnumerable<ISymbol> BackingFields(ISymbol member) =>
        member is IPropertySymbol
            ? member
                .ContainingType.GetMembers()
                .Where(m => m is IFieldSymbol f && SymbolEqualityComparer.Default.Equals(f.AssociatedSymbol, member))
            : [];
}
