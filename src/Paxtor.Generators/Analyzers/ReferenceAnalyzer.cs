using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Reports the mistakes with actor references that go unnoticed while all actors are on one node.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ReferenceAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [Rules.PassesThis, Rules.ComparesProxies];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Conversion, OperationKind.Conversion);
        context.RegisterOperationAction(Comparison, OperationKind.Binary);
    }

    private static void Conversion(OperationAnalysisContext context)
    {
        if (
            context.Operation is IConversionOperation { Operand: IInstanceReferenceOperation, Type: { } type } self
            && PayloadRules.IsReference(type)
            && IsSent(self, context.ContainingSymbol)
        )
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.PassesThis, self.Syntax.GetLocation(), PayloadRules.Short(type))
            );
    }

    private static void Comparison(OperationAnalysisContext context)
    {
        IBinaryOperation both = (IBinaryOperation)context.Operation;
        if (both.OperatorMethod is null && IsReference(both.LeftOperand) && IsReference(both.RightOperand))
            context.ReportDiagnostic(Diagnostic.Create(Rules.ComparesProxies, both.Syntax.GetLocation()));

        static bool IsReference(IOperation operand) =>
            operand is IConversionOperation { IsImplicit: true } conversion
                ? IsReference(conversion.Operand)
                : !operand.ConstantValue.HasValue && PayloadRules.IsReference(operand.Type);
    }

    /// <summary>Whether a value is, or is put into, an argument or the result of a contract's method.</summary>
    private static bool IsSent(IOperation value, ISymbol method) =>
        value.Parent switch
        {
            IArgumentOperation { Parent: IInvocationOperation call } => call.TargetMethod.Name == "FromResult"
                ? IsSent(call, method)
                : PayloadRules.IsReference(call.Instance?.Type),
            IReturnOperation => KnownTypes
                .ContractsOf(method.ContainingType)
                .SelectMany(KnownTypes.Methods)
                .Select(method.ContainingType.FindImplementationForInterfaceMember)
                .Contains(
                    value.SemanticModel!.GetEnclosingSymbol(value.Syntax.SpanStart),
                    SymbolEqualityComparer.Default
                ),
            IArgumentOperation
            or IConversionOperation
            or IObjectCreationOperation
            or ITupleOperation
            or IArrayInitializerOperation
            or IArrayCreationOperation
            or ICollectionExpressionOperation => IsSent(value.Parent, method),
            _ => false,
        };
}
