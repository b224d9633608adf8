using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Reports locks that are never released, because no code disposes of their handles.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LockAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [Rules.NeverReleased, Rules.NotAwaited];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Invocation, OperationKind.Invocation);
    }

    private static void Invocation(OperationAnalysisContext context)
    {
        IInvocationOperation call = (IInvocationOperation)context.Operation;
        // The locks of an explicit owner or a process are released when it ends.
        if (
            LockRequests.ReceiverOf(call) is { } locks
            && KnownTypes.Is(locks.Type, "Paxtor.ILocks")
            && !IsOfProcess(locks, context.ContainingSymbol.ContainingType)
            && IsForgotten(call)
        )
        {
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.NeverReleased, call.Syntax.GetLocation(), call.TargetMethod.Name)
            );
        }
        else if (TaskMisuse.Find(call) is { } misuse)
            context.ReportDiagnostic(misuse);
    }

    private static bool IsOfProcess(IOperation receiver, INamedTypeSymbol? type) =>
        (type is not null && ProcessClassRules.IsProcess(type))
        || (
            receiver is IPropertyReferenceOperation { Property: { Name: "Locks" } locks }
            && KnownTypes.Is(locks.ContainingType, "Paxtor.ProcessContext")
        );

    /// <summary>Whether no code can dispose of the handle. False if the handle is passed to other code.</summary>
    private static bool IsForgotten(IInvocationOperation call)
    {
        IOperation value = call;
        while (value.Parent is IAwaitOperation or IConversionOperation || LockRequests.IsPassedOn(value))
            value = value.Parent!;
        return value.Parent switch
        {
            // Most of these lambdas expect that the request fails: Assert.ThrowsAsync<…>(async () => await
            // locks.AcquireAsync(key)).
            IExpressionStatementOperation statement => !(
                statement.IsImplicit && statement.Parent?.Parent is IAnonymousFunctionOperation
            ),
            ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
            IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => UsingOf(local) is null
                && UsesOf(local.Symbol, local).All(IsOnlyRead),
            _ => IsOnlyRead(value),
        };
    }

    internal static IOperation? UsingOf(IVariableDeclaratorOperation local)
    {
        IOperation? at = local.Parent;
        while (at is IVariableDeclarationOperation or IVariableDeclarationGroupOperation)
            at = at.Parent;
        return at is IUsingDeclarationOperation or IUsingOperation ? at : null;
    }

    internal static IEnumerable<IOperation> UsesOf(ISymbol local, IOperation near)
    {
        IOperation root = near;
        while (root.Parent is { } parent)
            root = parent;
        return root.Descendants()
            .OfType<ILocalReferenceOperation>()
            .Where(r => SymbolEqualityComparer.Default.Equals(r.Local, local));
    }

    /// <summary>
    /// Whether the code only compares a handle, a result or a task, or reads a member that releases nothing.
    /// </summary>
    private static bool IsOnlyRead(IOperation value) =>
        IsCompared(value)
        || value.Parent
            is IPropertyReferenceOperation { Property.Name: not ("Handle" or "Result") }
                or IInvocationOperation { TargetMethod.Name: "ThrowIfLost" };

    internal static bool IsCompared(IOperation value) =>
        value.Parent
            is IIsPatternOperation { Pattern: IConstantPatternOperation }
                or IIsPatternOperation { Pattern: INegatedPatternOperation { Pattern: IConstantPatternOperation } }
                or IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals };
}
