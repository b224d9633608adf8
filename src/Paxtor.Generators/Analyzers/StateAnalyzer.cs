using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Reports durable states that can change without a save, and saves that fail or are not awaited.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StateAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [Rules.ChangeableState, Rules.ForgottenSave, Rules.NamelessState, Rules.InterleavedSave, Rules.ReadOnlySave];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterSymbolAction(Class, SymbolKind.NamedType);
        context.RegisterOperationAction(Invocation, OperationKind.Invocation);
    }

    private static void Class(SymbolAnalysisContext context)
    {
        INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
        if (type is not { TypeKind: TypeKind.Class, IsAbstract: false })
            return;
        IParameterSymbol? state = type
            .InstanceConstructors.SelectMany(static c => c.Parameters)
            .FirstOrDefault(static p => StateRules.IsState(p.Type));
        bool hasReminders = type.AllInterfaces.Any(static i => KnownTypes.Is(i, "Paxtor.IReminderHandler"));
        if (
            (state is not null || hasReminders)
            && ProcessClassRules.IsProcess(type)
            && KnownTypes.GivenName(type) is null
        )
            context.ReportDiagnostic(
                new Violation(
                    Rules.NamelessState,
                    type,
                    type.Name,
                    state is null ? "reminders" : "durable state"
                ).ToDiagnostic(type)
            );
        if (
            state is not null
            && StateRules.FindChangeable(((INamedTypeSymbol)state.Type).TypeArguments[0]) is { } changeable
        )
            context.ReportDiagnostic(
                new Violation(Rules.ChangeableState, state, type.Name, changeable).ToDiagnostic(type)
            );
    }

    private static void Invocation(OperationAnalysisContext context)
    {
        IInvocationOperation call = (IInvocationOperation)context.Operation;
        if (!IsSave(call.TargetMethod))
            return;
        if (IsForgotten(call, context.ContainingSymbol))
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.ForgottenSave, call.Syntax.GetLocation(), call.TargetMethod.Name)
            );
        if (
            !StateRules.IsState(call.TargetMethod.ContainingType)
            || context.ContainingSymbol is not IMethodSymbol caller
        )
            return;
        if (SaveRules.Check(call, caller) is { } failure)
            context.ReportDiagnostic(failure);
    }

    private static bool IsSave(IMethodSymbol method) =>
        method.Name switch
        {
            "SaveAsync" or "SaveWithRemindersAsync" or "UpdateAsync" or "DeleteAsync" => StateRules.IsState(
                method.ContainingType
            ),
            "RemindAsync" or "ForgetAsync" => KnownTypes.Is(method.ContainingType, "Paxtor.ProcessContext"),
            _ => false,
        };

    /// <summary>
    /// Whether no code can await the task. The compiler reports a statement in an async method (CS4014).
    /// </summary>
    private static bool IsForgotten(IOperation value, ISymbol method)
    {
        while (value.Parent is IInvocationOperation { TargetMethod.Name: "AsTask" or "ConfigureAwait" or "Preserve" })
            value = value.Parent;
        return value.Parent switch
        {
            IExpressionStatementOperation statement => !IsInAsync(statement, method),
            ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
            _ => false,
        };
    }

    private static bool IsInAsync(IOperation operation, ISymbol method)
    {
        for (IOperation? at = operation; at is not null; at = at.Parent)
        {
            if (at is IAnonymousFunctionOperation lambda)
                return lambda.Symbol.IsAsync;
            if (at is ILocalFunctionOperation local)
                return local.Symbol.IsAsync;
        }

        return method is IMethodSymbol { IsAsync: true };
    }
}
