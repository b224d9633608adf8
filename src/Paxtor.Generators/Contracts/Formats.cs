using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Paxtor.Generators;

/// <summary>
/// Writes types for generated code. They have their full names, so that the imports and names of the user's code have
/// no effect.
/// </summary>
internal static class Formats
{
    public const string Dependency = "global::System.Diagnostics.CodeAnalysis.DynamicDependency";
    public const string Members = "global::System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes";

    private static readonly SymbolDisplayFormat Annotated =
        SymbolDisplayFormat.FullyQualifiedFormat.AddMiscellaneousOptions(
            SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier
                | SymbolDisplayMiscellaneousOptions.EscapeKeywordIdentifiers
        );

    public static string Type(ITypeSymbol type) => type.ToDisplayString(Annotated);

    public static string NotNull(ITypeSymbol type) =>
        Type(type.WithNullableAnnotation(NullableAnnotation.NotAnnotated));

    /// <summary>The brackets of an open generic type, such as <c>&lt;,&gt;</c>.</summary>
    public static string Unbound(int arity) => arity == 0 ? "" : $"<{new string(',', arity - 1)}>";

    /// <summary>A type inside <c>typeof</c>. There, a nullable reference type has no annotation at the top.</summary>
    public static string ForTypeof(ITypeSymbol type) =>
        type is IDynamicTypeSymbol ? "object"
        : type.IsReferenceType || type is ITypeParameterSymbol ? NotNull(type)
        : Type(type);

    /// <summary>An open generic type inside <c>typeof</c>.</summary>
    public static string Open(INamedTypeSymbol type)
    {
        string name = Identifier(type.Name) + Unbound(type.Arity);
        if (type.ContainingType is { } outer)
            return Open(outer) + "." + name;
        string space = type.ContainingNamespace.IsGlobalNamespace
            ? "global::"
            : type.ContainingNamespace.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat) + ".";
        return space + name;
    }

    /// <summary>The clause <c>where T : …</c> of a type parameter. Null if it has none.</summary>
    public static string? Constraint(ITypeParameterSymbol parameter)
    {
        bool isNullable = parameter.ReferenceTypeConstraintNullableAnnotation == NullableAnnotation.Annotated;
        string[] kind = parameter switch
        {
            { HasUnmanagedTypeConstraint: true } => ["unmanaged"],
            { HasValueTypeConstraint: true } => ["struct"],
            { HasReferenceTypeConstraint: true } => [isNullable ? "class?" : "class"],
            _ => parameter.HasNotNullConstraint ? ["notnull"] : [],
        };
        string[] all =
        [
            .. kind,
            .. parameter.ConstraintTypes.Select(Type),
            .. parameter.HasConstructorConstraint ? new[] { "new()" } : [],
        ];
        return all.Length == 0 ? null : $"where {Identifier(parameter.Name)} : {string.Join(", ", all)}";
    }

    public static string Identifier(string name) =>
        SyntaxFacts.GetKeywordKind(name) != SyntaxKind.None
        || SyntaxFacts.GetContextualKeywordKind(name) != SyntaxKind.None
            ? "@" + name
            : name;
}
