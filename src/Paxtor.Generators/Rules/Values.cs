using System;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>What an expression shows of its value.</summary>
internal static class Values
{
    /// <summary>Returns an expression without its built-in conversions.</summary>
    public static IOperation Plain(IOperation value)
    {
        while (value is IConversionOperation { OperatorMethod: null } conversion)
            value = conversion.Operand;
        return value;
    }

    /// <summary>
    /// Returns the definition of the field or property that an expression is. A backing field stands for its property.
    /// </summary>
    public static ISymbol? Member(IOperation? value) =>
        value switch
        {
            IFieldReferenceOperation { Field: var field } => (field.AssociatedSymbol ?? field).OriginalDefinition,
            IPropertyReferenceOperation reference => reference.Property.OriginalDefinition,
            _ => null,
        };

    /// <summary>Whether a value is a default, or a new and empty object.</summary>
    public static bool IsBlank(IOperation value) =>
        Plain(value) switch
        {
            { ConstantValue: { HasValue: true, Value: var constant } } => constant is null or false or "" or '\0'
                || (constant is not (string or bool or char) && Convert.ToDouble(constant, null) == 0),
            IDefaultValueOperation => true,
            var plain when MayHaveComparer(plain) => false,
            ICollectionExpressionOperation collection => collection.Elements.IsEmpty,
            IArrayCreationOperation array => array.Initializer?.ElementValues.IsEmpty != false,
            IObjectCreationOperation { Initializer: null } creation => creation.Arguments.All(static a =>
                a.Value.ConstantValue.HasValue
            ),
            IMemberReferenceOperation { Instance: null, Member.Name: "Empty" or "Zero" or "MinValue" } => true,
            IInvocationOperation { TargetMethod.Name: "Empty" or "Create" or "Clear", Arguments.IsEmpty: true } => true,
            _ => false,
        };

    /// <summary>Whether a value is that of a member, or a copy of it.</summary>
    public static bool IsCopy(IOperation value, ISymbol member) =>
        Plain(value) switch
        {
            IObjectCreationOperation { Initializer: null, Arguments: { IsEmpty: false } all } => IsCopy(
                all[0].Value,
                member
            ),
            ICollectionExpressionOperation { Elements: { Length: 1 } all } => IsCopy(all[0], member),
            ISpreadOperation spread => IsCopy(spread.Operand, member),
            IInvocationOperation call when call.ChildOperations.Count == 1 => IsCopy(
                call.Instance ?? call.Arguments[0].Value,
                member
            ),
            IConditionalAccessOperation access => IsCopy(access.Operation, member),
            var plain => SymbolEqualityComparer.Default.Equals(Member(plain), member),
        };

    public static bool IsKeyed(ITypeSymbol type) =>
        type is INamedTypeSymbol named
        && PayloadRules.IsLibrary(named)
        && (
            type.Name.EndsWith("Set", StringComparison.Ordinal)
            || type.Name.EndsWith("Dictionary", StringComparison.Ordinal)
        );

    // An empty set or dictionary that the application's own code makes.
    private static bool MayHaveComparer(IOperation value)
    {
        ISymbol? source = value switch
        {
            IObjectCreationOperation creation => creation.Constructor,
            IInvocationOperation call => call.TargetMethod,
            _ => Member(value),
        };
        return source is not null
            && !PayloadRules.IsLibrary(source.ContainingType)
            && PayloadRules.WithBases(value.Type as INamedTypeSymbol).Any(IsKeyed);
    }
}
