using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>
/// Tells from the source what <c>DataField</c> and <c>JsonRestorer</c> tell from the IL. The answers must agree: a
/// node that does not restore a field silently drops what another has saved.
/// </summary>
internal sealed class SourceCode(Compilation compilation)
{
    public bool Declares(ISymbol symbol) =>
        SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, compilation.Assembly);

    public bool Reads(IPropertySymbol property, IFieldSymbol field) =>
        Steps(Body(property.GetMethod)).Any(s => Is(s, field));

    /// <summary>Whether a getter that <see cref="Reads"/> a field returns it, a wrapper or a copy.</summary>
    public bool Returns(IPropertySymbol property, IFieldSymbol field) =>
        Body(property.GetMethod) is { } body && Returns(body, field);

    /// <summary>Whether each constructor gives a field a literal that one instruction loads.</summary>
    public bool IsConstant(IFieldSymbol field) =>
        field is { IsReadOnly: true, Type.SpecialType: not SpecialType.System_Decimal }
        && field.Type.SpecialType is not (SpecialType.System_Int64 or SpecialType.System_UInt64)
        && field
            .ContainingType.InstanceConstructors.Where(static c => !c.IsImplicitlyDeclared || c.Parameters.IsEmpty)
            .All(c => Stored(field, c)?.ConstantValue is { HasValue: true, Value: not null });

    /// <summary>Whether the constructor that reading calls sets a field from a parameter or another field.</summary>
    public bool IsComputed(IFieldSymbol field)
    {
        if (!field.IsReadOnly || PayloadRules.Constructor(field.ContainingType) is not { } constructor)
            return false;
        IOperation[] steps = [.. Steps(Stored(field, constructor))];
        return !steps.OfType<ISimpleAssignmentOperation>().Any()
            && steps.Any(static s =>
                s is IParameterReferenceOperation or IFieldReferenceOperation { Instance: not null }
            );
    }

    /// <summary>Whether reading reverses a stack, as <c>Items = new(items)</c> does. Null without the source.</summary>
    public bool? TurnsStack(INamedTypeSymbol type, ISymbol member)
    {
        if (!Declares(type) || !Declares(member))
            return null;
        IEnumerable<IOperation?> code = PayloadRules.IsParameter(type, member)
            ? type.GetMembers().Select(Initializer).Append(Body(PayloadRules.Constructor(type)))
            : [Body((member as IPropertySymbol)?.SetMethod)];
        IEnumerable<IOperation?> callbacks = type
            .AllInterfaces.Where(static i => i.Name == "IJsonOnDeserialized")
            .SelectMany(static i => i.GetMembers())
            .Select(m => Body(type.FindImplementationForInterfaceMember(m) as IMethodSymbol));
        IMethodSymbol[] calls =
        [
            .. code.Concat(callbacks)
                .SelectMany(Steps)
                .Select(static s =>
                    (s as IInvocationOperation)?.TargetMethod ?? (s as IObjectCreationOperation)?.Constructor
                )
                .OfType<IMethodSymbol>(),
        ];
        return !calls.Any(static m => m.Name == "Reverse")
            && calls.Any(static m =>
                m.ContainingType.Name.Contains("Stack")
                && m.Parameters.Length == 1
                && m.Parameters[0].Type.MetadataName == "IEnumerable`1"
            );
    }

    private static bool Returns(IOperation step, IFieldSymbol field) =>
        step is IInvocationOperation { TargetMethod.IsConditional: true }
        || step switch
        {
            IMethodBodyOperation or IBlockOperation or IReturnOperation or IExpressionStatementOperation => true,
            IVariableDeclarationGroupOperation or IVariableDeclarationOperation or IVariableDeclaratorOperation => true,
            IVariableInitializerOperation or ILocalReferenceOperation or IInstanceReferenceOperation => true,
            IArgumentOperation => true,
            IConversionOperation cast => cast.OperatorMethod is null
                && (cast.Conversion.IsIdentity || cast.Type?.IsReferenceType == true),
            IInvocationOperation { TargetMethod: var method } => method is { IsStatic: true, ReturnsVoid: true }
                || PayloadRules.IsLibrary(method.ContainingType) && IsView(method.Name),
            IObjectCreationOperation wrapper => wrapper.Type?.ContainingNamespace?.Name == "ObjectModel",
            // For these, [.. items] is compiled to ToArray or ToList.
            ICollectionExpressionOperation copy => copy.Type is IArrayTypeSymbol or { MetadataName: "List`1" }
                && copy.Elements.Length == 1
                && copy.Elements[0] is ISpreadOperation,
            ISpreadOperation spread => spread.Operand.Type?.IsReferenceType == true,
            _ => Is(step, field),
        } && step.ChildOperations.All(s => Returns(s, field));

    private static bool IsView(string method) =>
        method is "AsReadOnly" or "AsEnumerable" or "ToArray" or "ToList"
        || method.StartsWith("ToImmutable", StringComparison.Ordinal);

    // A parameter of a primary constructor that a member uses becomes the field "<name>P".
    private static bool Is(IOperation step, IFieldSymbol field) =>
        step is IParameterReferenceOperation { Parameter: var parameter }
            ? field.Name == $"<{parameter.Name}>P"
            : SymbolEqualityComparer.Default.Equals(
                (step as IFieldReferenceOperation)?.Field.OriginalDefinition,
                field.OriginalDefinition
            );

    /// <summary>Returns an operation and its parts, without lambdas, which are methods of their own.</summary>
    private static IEnumerable<IOperation> Steps(IOperation? code)
    {
        Stack<IOperation?> rest = new([code]);
        while (rest.Count > 0)
        {
            if (rest.Pop() is not ({ } step and not (IAnonymousFunctionOperation or INameOfOperation)))
                continue;
            yield return step;
            foreach (IOperation part in step.ChildOperations.Reverse())
                rest.Push(part);
        }
    }

    /// <summary>Returns the last value that a constructor, with the initializers, stores in a field.</summary>
    private IOperation? Stored(IFieldSymbol field, IMethodSymbol constructor) =>
        Steps(Body(constructor)).OfType<ISimpleAssignmentOperation>().LastOrDefault(a => Is(a.Target, field))?.Value
        ?? (
            SyntaxOf(constructor) is ConstructorDeclarationSyntax { Initializer.ThisOrBaseKeyword.Text: "this" }
                ? null
                : Initializer(field.AssociatedSymbol ?? field)
        );

    private IOperation? Initializer(ISymbol member) =>
        (
            Operation(
                SyntaxOf(member) switch
                {
                    VariableDeclaratorSyntax field when !member.IsStatic => field.Initializer,
                    PropertyDeclarationSyntax property when !member.IsStatic => property.Initializer,
                    _ => null,
                }
            ) as ISymbolInitializerOperation
        )?.Value;

    // The syntax of a primary constructor is its whole type, and that of a record's accessor a parameter.
    private IOperation? Body(IMethodSymbol? method) =>
        SyntaxOf(method?.OriginalDefinition.PartialImplementationPart ?? method)
            is { } code
                and not (TypeDeclarationSyntax or ParameterSyntax)
            ? Operation(code)
            : null;

    private static SyntaxNode? SyntaxOf(ISymbol? symbol) =>
        symbol?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();

    // An IDE also shows the source of other projects.
    private IOperation? Operation(SyntaxNode? code) =>
        code is not null && compilation.ContainsSyntaxTree(code.SyntaxTree)
            ? compilation.GetSemanticModel(code.SyntaxTree).GetOperation(code)
            : null;
}
