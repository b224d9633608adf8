using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Microsoft.CodeAnalysis.CSharp.SyntaxFactory;

namespace Paxtor.Generators;

/// <summary>The fix of PAX032: awaits the task, and disposes of its handle asynchronously.</summary>
internal static class HandleFix
{
    /// <summary>Returns null if the result would not compile, as in a method that is not async.</summary>
    public static async Task<Document?> TryAsync(Document old, SyntaxNode task, Diagnostic at, CancellationToken token)
    {
        SyntaxNode root = task.Ancestors().Last();
        while (task.Parent is MemberAccessExpressionSyntax { Name.Identifier.Text: "WaitAsync", Parent: { } wait })
            task = wait;
        root = root.ReplaceNodes(
            at.AdditionalLocations.Select(l => root.FindNode(l.SourceSpan, getInnermostNodeForTie: true))
                .Select(static n => n.Parent is VariableDeclarationSyntax variable ? variable.Type : n)
                .Append(task),
            (was, now) =>
                (was == task ? ParseExpression($"await {now}") : Adapt(now.WithoutTrivia())).WithTriviaFrom(now)
        );
        Document changed = old.WithText(root.GetText());
        int errors = await CountErrorsAsync(changed, token).ConfigureAwait(false);
        return errors > await CountErrorsAsync(old, token).ConfigureAwait(false) ? null : changed;
    }

    private static SyntaxNode Adapt(SyntaxNode use) =>
        use switch
        {
            StatementSyntax => ParseStatement($"await {use}"),
            InvocationExpressionSyntax dispose => ParseExpression($"await {dispose.Expression}Async()"),
            ConditionalAccessExpressionSyntax d => ParseExpression(
                $"await ({d.Expression}?.DisposeAsync() ?? default)"
            ),
            GenericNameSyntax task => task.TypeArgumentList.Arguments[0],
            NullableTypeSyntax type => ParseTypeName(Adapt(type.ElementType).ToString().TrimEnd('?') + "?"),
            TypeSyntax => IdentifierName(use.ToString() == "IDisposable" ? "IAsyncDisposable" : "var"),
            _ => use,
        };

    private static async Task<int> CountErrorsAsync(Document document, CancellationToken token) =>
        (await document.GetSemanticModelAsync(token).ConfigureAwait(false))!
            .GetDiagnostics(null, token)
            .Count(static d => d.DefaultSeverity == DiagnosticSeverity.Error);
}
