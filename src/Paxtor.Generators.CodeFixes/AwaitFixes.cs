using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Formatting;

namespace Paxtor.Generators;

/// <summary>
/// Awaits calls that block, discarded saves and tasks of handles, in methods that are already async. Removes
/// <c>ConfigureAwait(false)</c> from streams.
/// </summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(AwaitFixes))]
[Shared]
public sealed class AwaitFixes : CodeFixProvider
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["PAX020", "PAX021", "PAX032", "PAX041"];

    /// <inheritdoc/>
    public override FixAllProvider GetFixAllProvider() => WellKnownFixAllProviders.BatchFixer;

    /// <inheritdoc/>
    public override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        SyntaxNode? root = await context.Document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false);
        foreach (Diagnostic diagnostic in context.Diagnostics)
        {
            if (
                root?.FindNode(diagnostic.Location.SourceSpan, getInnermostNodeForTie: true)
                is not ExpressionSyntax node
            )
                continue;
            SemanticModel? model = await context
                .Document.GetSemanticModelAsync(context.CancellationToken)
                .ConfigureAwait(false);
            if (diagnostic.Id == "PAX041")
            {
                if (node.FirstAncestorOrSelf<AssignmentExpressionSyntax>() is not { } discard)
                    continue;
                node = discard;
            }

            Document? changed = null;
            if (diagnostic.Id == "PAX032")
            {
                changed = await HandleFix
                    .TryAsync(context.Document, node, diagnostic, context.CancellationToken)
                    .ConfigureAwait(false);
            }
            else if ((diagnostic.Id == "PAX021" ? Receiver(node) : Awaited(node, model)) is { } replacement)
            {
                replacement = replacement.WithTriviaFrom(node).WithAdditionalAnnotations(Formatter.Annotation);
                changed = context.Document.WithSyntaxRoot(root.ReplaceNode(node, replacement));
            }

            string title = diagnostic.Id == "PAX021" ? "Remove ConfigureAwait" : "Add await";
            if (changed is not null)
                context.RegisterCodeFix(CodeAction.Create(title, _ => Task.FromResult(changed), title), diagnostic);
        }
    }

    private static ExpressionSyntax? Awaited(ExpressionSyntax node, SemanticModel? model)
    {
        if (!IsInAsync(node))
            return null;
        ExpressionSyntax? task = node switch
        {
            AssignmentExpressionSyntax discard => discard.Right,
            MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Result" } result => result.Expression,
            InvocationExpressionSyntax
            {
                Expression: MemberAccessExpressionSyntax
                {
                    Name.Identifier.ValueText: "GetResult",
                    Expression: InvocationExpressionSyntax awaiter
                }
            } => Receiver(awaiter),
            InvocationExpressionSyntax
            {
                Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Wait" } wait,
                ArgumentList.Arguments.Count: 0
            } => Waited(wait, model?.GetTypeInfo(wait.Expression).Type?.Name),
            _ => null,
        };
        if (task is null)
            return null;
        AwaitExpressionSyntax awaited = SyntaxFactory.AwaitExpression(
            SyntaxFactory.Token(SyntaxKind.AwaitKeyword).WithTrailingTrivia(SyntaxFactory.Space),
            task.WithoutTrivia()
        );
        return
            node.Parent
                is MemberAccessExpressionSyntax
                    or ElementAccessExpressionSyntax
                    or InvocationExpressionSyntax
                    or ConditionalAccessExpressionSyntax
            ? SyntaxFactory.ParenthesizedExpression(awaited)
            : awaited;
    }

    // A task is awaited itself. A semaphore has another method for it.
    private static ExpressionSyntax? Waited(MemberAccessExpressionSyntax wait, string? type) =>
        type switch
        {
            "Task" => wait.Expression,
            "SemaphoreSlim" => SyntaxFactory.InvocationExpression(
                wait.WithName(SyntaxFactory.IdentifierName("WaitAsync"))
            ),
            _ => null,
        };

    private static ExpressionSyntax? Receiver(ExpressionSyntax node) =>
        node is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax access }
            ? access.Expression
            : null;

    private static bool IsInAsync(SyntaxNode node) =>
        node.Ancestors()
            .Select(static a =>
                a switch
                {
                    MethodDeclarationSyntax m => m.Modifiers.Any(SyntaxKind.AsyncKeyword),
                    LocalFunctionStatementSyntax f => f.Modifiers.Any(SyntaxKind.AsyncKeyword),
                    AnonymousFunctionExpressionSyntax l => l.Modifiers.Any(SyntaxKind.AsyncKeyword),
                    _ => (bool?)null,
                }
            )
            .FirstOrDefault(static a => a is not null) == true;
}
