using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators;

/// <summary>
/// Reports states and messages that the default serializer is certain not to restore. It reports at the end of the
/// compilation, because any method may replace the serializer.
/// </summary>
/// <remarks>
/// Whether a private field or a comparer is lost depends on the value, which the node verifies. A guess from the code
/// would break the builds of correct programs.
/// </remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class RoundTripAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [Rules.LostData, Rules.StateType];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        // Generated code may replace the serializer too.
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
        if (graph.Violations.Count + graph.StateTypes.Count == 0)
            return;
        ConcurrentQueue<Diagnostic> findings = new(graph.Violations);
        bool isReplaced = false;
        context.RegisterOperationAction(
            c =>
            {
                if (ReplacesSerializer(c.Operation))
                    isReplaced = true;
                if (FindDerivedSave(c.Operation, graph) is { } found)
                    findings.Enqueue(found);
            },
            OperationKind.SimpleAssignment,
            OperationKind.Argument
        );
        context.RegisterCompilationEndAction(end =>
        {
            if (isReplaced)
                return;
            foreach (Diagnostic found in findings)
                end.ReportDiagnostic(found);
        });
    }

    private static IEnumerable<INamedTypeSymbol> TypesOf(INamespaceOrTypeSymbol container) =>
        container is INamespaceSymbol space
            ? space.GetMembers().SelectMany(TypesOf)
            : container.GetTypeMembers().SelectMany(TypesOf).Prepend((INamedTypeSymbol)container);

    /// <summary>Reports <c>state.SaveAsync(new Derived())</c> for a state that declares no derived types.</summary>
    private static Diagnostic? FindDerivedSave(IOperation operation, PayloadGraph graph) =>
        operation is IArgumentOperation { Parameter: { ContainingSymbol.Name: "SaveAsync" } state } argument
        && StateRules.IsState(state.ContainingType)
        && graph.StateTypes.Contains(state.Type.OriginalDefinition)
        && Plain(argument.Value) is IObjectCreationOperation { Type: { } actual } creation
        && PayloadRules.WithBases(actual.BaseType).Contains(state.Type, SymbolEqualityComparer.Default)
            ? Diagnostic.Create(
                Rules.LostData,
                creation.Syntax.GetLocation(),
                $"This {PayloadRules.Short(actual)} would be read back as {state.Type.Name}",
                "saving the state fails",
                $"mark {state.Type.Name} with [JsonDerivedType(typeof({PayloadRules.Short(actual)}), \"…\")]"
            )
            : null;

    /// <summary>Returns an expression without its built-in conversions.</summary>
    private static IOperation Plain(IOperation value) =>
        value is IConversionOperation { OperatorMethod: null } conversion ? Plain(conversion.Operand) : value;

    // A JsonPayloadSerializer with options counts, since they may have converters or another resolver.
    private static bool ReplacesSerializer(IOperation operation) =>
        operation
            is ISimpleAssignmentOperation
            {
                Target: IPropertyReferenceOperation { Property: { Name: "Serializer" } property }
            } assignment
        && KnownTypes.Is(property.Type, "Paxtor.IPayloadSerializer")
        && Plain(assignment.Value)
            is not IObjectCreationOperation { Type.Name: "JsonPayloadSerializer", Arguments.IsEmpty: true };
}
