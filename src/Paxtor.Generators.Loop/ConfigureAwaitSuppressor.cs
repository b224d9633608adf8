using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Paxtor.Generators.Loop;

/// <summary>Keeps the analyzers that ask for <c>ConfigureAwait</c> out of loop code, where it is an error.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ConfigureAwaitSuppressor : DiagnosticSuppressor
{
    /// <inheritdoc/>
    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions { get; } =
    [Suppress("CA2007"), Suppress("MA0004"), Suppress("VSTHRD111")];

    /// <inheritdoc/>
    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        foreach (Diagnostic diagnostic in context.ReportedDiagnostics)
        {
            SyntaxTree file = diagnostic.Location.SourceTree!;
            SyntaxNode node = file.GetRoot(context.CancellationToken)
                .FindNode(diagnostic.Location.SourceSpan, getInnermostNodeForTie: true);
            if (!LoopCode.Contains(node, context.GetSemanticModel(file)))
                continue;
            SuppressionDescriptor reason = SupportedSuppressions.Single(s => s.SuppressedDiagnosticId == diagnostic.Id);
            context.ReportSuppression(Suppression.Create(reason, diagnostic));
        }
    }

    private static SuppressionDescriptor Suppress(string id) =>
        new($"LOOP_{id}", id, "The event loop has no synchronization context.");
}
