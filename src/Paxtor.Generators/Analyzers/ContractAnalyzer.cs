using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>
/// Reports errors in contracts and process classes, and types that are used as contracts but are none.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ContractAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        Rules.ByReference,
        Rules.Result,
        Rules.Member,
        Rules.GenericMethod,
        Rules.Inaccessible,
        Rules.OneWayResult,
        Rules.Tokens,
        Rules.Payload,
        Rules.Overloads,
        Rules.SameMethodName,
        Rules.SameContractName,
        Rules.NoContract,
        Rules.Constructors,
        Rules.InjectedDbContext,
        Rules.StartArgument,
        Rules.BodyAndContract,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(static start =>
        {
            if (start.Compilation.GetTypeByMetadataName(KnownTypes.ContractAttribute) is null)
                return;
            ConcurrentBag<INamedTypeSymbol> contracts = [];
            start.RegisterSymbolAction(c => Analyze(c, contracts), SymbolKind.NamedType);
            start.RegisterOperationAction(CheckUse, OperationKind.Invocation);
            start.RegisterCompilationEndAction(c => Compare(c, contracts));
        });
    }

    private static void Analyze(SymbolAnalysisContext context, ConcurrentBag<INamedTypeSymbol> contracts)
    {
        INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
        IEnumerable<Violation> violations = [];
        if (KnownTypes.IsContract(type))
        {
            contracts.Add(type);
            violations = ContractRules.Check(type, context.CancellationToken);
        }
        else if (ProcessClassRules.IsProcess(type))
        {
            violations = ProcessClassRules.Check(type);
        }

        foreach (Violation violation in violations)
            context.ReportDiagnostic(violation.ToDiagnostic(type));
    }

    /// <summary>Checks the type argument of a call such as <c>names.Get&lt;ICart&gt;("ada")</c>.</summary>
    private static void CheckUse(OperationAnalysisContext context)
    {
        IMethodSymbol method = ((IInvocationOperation)context.Operation).TargetMethod;
        if (
            !method.IsGenericMethod
            || method.ContainingAssembly?.Name != "Paxtor"
            || method.ContainingType.DeclaredAccessibility != Accessibility.Public
        )
            return;
        for (int i = 0; i < method.TypeParameters.Length; i++)
        {
            if (
                method.TypeParameters[i].Name != "TContract"
                || method.TypeArguments[i] is not INamedTypeSymbol { TypeKind: not TypeKind.Error } type
                || KnownTypes.IsContract(type)
            )
                continue;
            string remedy =
                type.TypeKind == TypeKind.Interface ? "mark it with [ProcessContract]"
                : KnownTypes.ContractsOf(type).FirstOrDefault() is { } meant ? $"use {meant.Name}"
                : "use an interface marked with [ProcessContract], which the actor class implements";
            context.ReportDiagnostic(
                Diagnostic.Create(Rules.NoContract, context.Operation.Syntax.GetLocation(), TypeNames.Of(type), remedy)
            );
        }
    }

    private static void Compare(CompilationAnalysisContext context, ConcurrentBag<INamedTypeSymbol> contracts)
    {
        foreach (
            IGrouping<string, INamedTypeSymbol> group in contracts.GroupBy(
                static c => $"{KnownTypes.GivenName(c) ?? TypeNames.Of(c)}",
                StringComparer.Ordinal
            )
        )
        {
            // The name of a generic contract is followed by its type arguments, so it is another name.
            INamedTypeSymbol[] same =
            [
                .. group.Where(static c => c.Arity == 0).OrderBy(static c => TypeNames.Of(c), StringComparer.Ordinal),
            ];
            foreach (INamedTypeSymbol second in same.Skip(1))
                context.ReportDiagnostic(
                    new Violation(
                        Rules.SameContractName,
                        second,
                        TypeNames.Of(same[0]),
                        TypeNames.Of(second),
                        group.Key
                    ).ToDiagnostic(second)
                );
        }
    }
}
