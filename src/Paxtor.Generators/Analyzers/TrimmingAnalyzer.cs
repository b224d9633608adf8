using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>Refuses contracts without generated code, in projects that are trimmed or compiled ahead of time.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class TrimmingAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [Rules.NoProxy];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(static start =>
        {
            // The SDK sets it for PublishTrimmed, PublishAot and IsTrimmable.
            AnalyzerConfigOptions options = start.Options.AnalyzerConfigOptionsProvider.GlobalOptions;
            if (
                options.TryGetValue("build_property.EnableTrimAnalyzer", out string? value)
                && bool.TryParse(value, out bool isOn)
                && isOn
            )
                start.RegisterOperationAction(Check, OperationKind.Invocation);
        });
    }

    private static void Check(OperationAnalysisContext context)
    {
        IMethodSymbol method = ((IInvocationOperation)context.Operation).TargetMethod;
        if (method.ContainingAssembly?.Name != "Paxtor")
            return;
        foreach (
            INamedTypeSymbol contract in method
                .TypeArguments.OfType<INamedTypeSymbol>()
                .SelectMany(static t => t.AllInterfaces.Add(t))
                .Where(KnownTypes.IsContract)
        )
        {
            if (
                !SymbolEqualityComparer.Default.Equals(contract.ContainingAssembly, context.Compilation.Assembly)
                && !contract
                    .ContainingAssembly.GetAttributes()
                    .Any(static a => a.AttributeClass?.Name == "GeneratedContractAttribute")
            )
                context.ReportDiagnostic(
                    Diagnostic.Create(Rules.NoProxy, context.Operation.Syntax.GetLocation(), TypeNames.Of(contract))
                );
        }
    }
}
