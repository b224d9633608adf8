using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>
/// Reports states and messages that the default serializer does not restore. It reports at the end of the compilation,
/// because any method may fill a member or replace the serializer.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class RoundTripAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [Rules.LostData, Rules.StateType];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        // The generated part of a class may restore a member.
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.Analyze);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(Start);
    }

    private static void Start(CompilationStartAnalysisContext context)
    {
        if (context.Compilation.GetTypeByMetadataName("Paxtor.IPayloadSerializer") is not { } serializer)
            return;
        INamedTypeSymbol[] types = [.. TypesOf(context.Compilation.Assembly.GlobalNamespace)];
        if (types.Any(t => t.AllInterfaces.Contains(serializer, SymbolEqualityComparer.Default)))
            return;
        PayloadGraph graph = new(context.Compilation.Assembly, types, context.CancellationToken);
        if (graph.Violations.Count + graph.Hidden.Count + graph.StateTypes.Count == 0)
            return;
        MemberUses uses = new(graph);
        StateValues values = new(graph);
        bool isReplaced = false;
        if (graph.Hidden.Count + graph.StateMembers.Count > 0)
            context.RegisterOperationBlockAction(c => uses.Add(c.OwningSymbol, c.OperationBlocks));
        context.RegisterOperationAction(
            c =>
            {
                if (ReplacesSerializer(c.Operation))
                    isReplaced = true;
                values.Add(c.Operation);
            },
            OperationKind.SimpleAssignment,
            OperationKind.Argument
        );
        context.RegisterCompilationEndAction(end =>
        {
            if (isReplaced)
                return;
            foreach (Diagnostic found in graph.Violations.Concat(uses.FindLost()).Concat(values.FindLost(uses)))
                end.ReportDiagnostic(found);
        });
    }

    private static IEnumerable<INamedTypeSymbol> TypesOf(INamespaceOrTypeSymbol container) =>
        container is INamespaceSymbol space
            ? space.GetMembers().SelectMany(TypesOf)
            : container.GetTypeMembers().SelectMany(TypesOf).Prepend((INamedTypeSymbol)container);

    // A JsonPayloadSerializer with options counts, since they may have converters or another resolver.
    private static bool ReplacesSerializer(IOperation operation) =>
        operation
            is ISimpleAssignmentOperation
            {
                Target: IPropertyReferenceOperation { Property: { Name: "Serializer" } property }
            } assignment
        && KnownTypes.Is(property.Type, "Paxtor.IPayloadSerializer")
        && Values.Plain(assignment.Value)
            is not IObjectCreationOperation { Type.Name: "JsonPayloadSerializer", Arguments.IsEmpty: true };
}
