using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Paxtor.Generators.Loop;

/// <summary>Fails the build where loop code awaits anything but loop code, or other code awaits loop code.</summary>
/// <remarks>It generates nothing. It is a generator because only the strict build runs analyzers.</remarks>
[Generator]
public sealed class LoopCheck : IIncrementalGenerator
{
    private static readonly DiagnosticDescriptor LeavesLoop = Rule(
        "LOOP001",
        "The code after this would run off the event loop. [OnLoop] code can await or return only the ValueTask of "
            + "other [OnLoop] code, without ConfigureAwait. Run other work elsewhere, and await a LoopCompletion"
    );

    private static readonly DiagnosticDescriptor NotOnLoop = Rule(
        "LOOP002",
        "Only [OnLoop] code can await or return this. Mark the type or method if it runs on the event loop, or else "
            + "call RunOnLoopAsync"
    );

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context) =>
        context.RegisterSourceOutput(
            context.SyntaxProvider.CreateSyntaxProvider(
                static (node, _) => IsAwait(node) || IsReturnedTask(node),
                static (found, _) => Check(found.Node, found.SemanticModel)
            ),
            static (output, problem) =>
            {
                if (problem is not null)
                    output.ReportDiagnostic(problem);
            }
        );

    /// <summary>An <c>await</c>, <c>await using</c> or <c>await foreach</c>.</summary>
    private static bool IsAwait(SyntaxNode node) =>
        node.ChildTokens().Any(static token => token.IsKind(SyntaxKind.AwaitKeyword));

    /// <summary>The value that a member returns without <c>async</c>, and that loop code may then await.</summary>
    private static bool IsReturnedTask(SyntaxNode node)
    {
        if (node.Parent is not (ReturnStatementSyntax or ArrowExpressionClauseSyntax))
            return false;
        SyntaxNode? function = node.Parent.FirstAncestorOrSelf<SyntaxNode>(static outer =>
            outer is MemberDeclarationSyntax or LocalFunctionStatementSyntax or AnonymousFunctionExpressionSyntax
        );
        TypeSyntax? type = function switch
        {
            MethodDeclarationSyntax method when !method.Modifiers.Any(SyntaxKind.AsyncKeyword) => method.ReturnType,
            LocalFunctionStatementSyntax local when !local.Modifiers.Any(SyntaxKind.AsyncKeyword) => local.ReturnType,
            PropertyDeclarationSyntax property => property.Type,
            _ => null,
        };
        return type is SimpleNameSyntax { Identifier.Text: nameof(ValueTask) };
    }

    private static Diagnostic? Check(SyntaxNode node, SemanticModel model)
    {
        IOperation? operation = model.GetOperation(node);
        IOperation? task = operation is IAwaitOperation awaiting ? awaiting.Operation : operation;
        if (task is null)
            return null;
        if (!LoopCode.Contains(node, model))
            return CallsLoopCode(task) ? Diagnostic.Create(NotOnLoop, node.GetLocation()) : null;

        // What await using and await foreach wait for is never loop code.
        bool leaves = node is StatementSyntax || !CompletesOnLoop(task);
        return leaves ? Diagnostic.Create(LeavesLoop, node.GetLocation()) : null;
    }

    private static bool CallsLoopCode(IOperation task) =>
        task switch
        {
            IInvocationOperation { TargetMethod.Name: "ConfigureAwait" or "AsTask", Instance: { } inner } =>
                CallsLoopCode(inner),
            IInvocationOperation call => IsValueTask(call.Type) && LoopCode.Contains(call.TargetMethod),
            IPropertyReferenceOperation read => IsValueTask(read.Type) && LoopCode.Contains(read.Property),
            _ => false,
        };

    /// <summary>
    /// A <c>ValueTask</c> that comes out of a delegate, parameter, field or collection cannot be traced, and passes.
    /// </summary>
    private static bool CompletesOnLoop(IOperation task)
    {
        // A generator does not see generated types, so a call that involves one has only candidates.
        if (task is IInvalidOperation)
        {
            ImmutableArray<ISymbol> candidates = task.SemanticModel!.GetSymbolInfo(task.Syntax).CandidateSymbols;
            return candidates.IsEmpty || candidates.Any(LoopCode.Contains);
        }

        // A throw has no type, and the compiler itself reports an unknown one.
        if (task.Type is null or IErrorTypeSymbol)
            return true;
        if (!IsValueTask(task.Type))
            return false;
        return task switch
        {
            IConversionOperation conversion => CompletesOnLoop(conversion.Operand),
            IConditionalOperation choice => CompletesOnLoop(choice.WhenTrue) && CompletesOnLoop(choice.WhenFalse!),
            ICoalesceOperation { Value: IConditionalAccessOperation optional } choice => CompletesOnLoop(
                optional.WhenNotNull
            ) && CompletesOnLoop(choice.WhenNull),
            ISwitchExpressionOperation choice => choice.Arms.All(static arm => CompletesOnLoop(arm.Value)),
            ILocalReferenceOperation variable => FirstValueOf(variable) is not { } value || CompletesOnLoop(value),
            IObjectCreationOperation creation => WrapsResultOrLoopCode(creation),
            IInvocationOperation call => LoopCode.Contains(call.Instance?.Type)
                || IsLoopCodeOrOpaque(call.TargetMethod),
            IPropertyReferenceOperation read => IsLoopCodeOrOpaque(read.Property),
            _ => true,
        };
    }

    private static bool IsLoopCodeOrOpaque(ISymbol member)
    {
        // ValueTask.FromResult and its kind return completed tasks.
        if (LoopCode.Contains(member) || IsValueTask(member.ContainingType))
            return true;
        ITypeSymbol declared = member.OriginalDefinition is IMethodSymbol method
            ? method.ReturnType
            : ((IPropertySymbol)member.OriginalDefinition).Type;
        return declared is ITypeParameterSymbol || member.ContainingType.TypeKind == TypeKind.Delegate;
    }

    private static bool WrapsResultOrLoopCode(IObjectCreationOperation creation)
    {
        IArgumentOperation? first = creation.Arguments.FirstOrDefault();
        if (first is null || first.Parameter!.OriginalDefinition.Type is ITypeParameterSymbol)
            return true;
        IOperation source = first.Value is IConversionOperation conversion ? conversion.Operand : first.Value;
        return LoopCode.Contains(source.Type);
    }

    private static IOperation? FirstValueOf(ILocalReferenceOperation variable)
    {
        SyntaxNode declaration = variable.Local.DeclaringSyntaxReferences[0].GetSyntax();
        ExpressionSyntax? value = (declaration as VariableDeclaratorSyntax)?.Initializer?.Value;
        return value is null ? null : variable.SemanticModel!.GetOperation(value);
    }

    private static bool IsValueTask(ITypeSymbol? type) => type?.Name == nameof(ValueTask);

    private static DiagnosticDescriptor Rule(string id, string message) =>
        new(id, "The event loop's rule", message, "Reliability", DiagnosticSeverity.Warning, isEnabledByDefault: true);
}
