using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Repository;

/// <summary>
/// A file names a type, or calls an extension method, that another top folder of its project declares.
/// </summary>
internal sealed record FolderUse(string File, string Folder, string Type, string TypeFolder);

/// <summary>
/// Finds the uses between the top folders of a project. The compiler resolves the names, because a public type is not
/// in the namespace of its folder, so that no <c>using</c> line shows its use.
/// </summary>
internal sealed class FolderUses
{
    /// <summary>The folder of the files that lie directly in the project's.</summary>
    public const string Root = ".";

    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private readonly SyntaxTree[] files;
    private readonly CSharpCompilation compilation;

    /// <param name="assembly">The project's name, under which it sees the internals of others.</param>
    /// <param name="sources">The text of each file, by its path within the project.</param>
    /// <param name="libraries">The assemblies that the project may refer to.</param>
    public FolderUses(
        string assembly,
        IReadOnlyDictionary<string, string> sources,
        IEnumerable<PortableExecutableReference> libraries
    )
    {
        CSharpParseOptions language = new(LanguageVersion.Preview);
        files = [.. sources.Select(source => CSharpSyntaxTree.ParseText(source.Value, language, source.Key))];
        compilation = CSharpCompilation.Create(
            assembly,
            [.. files, CSharpSyntaxTree.ParseText(ImplicitUsings, language)],
            libraries.Where(library => Path.GetFileNameWithoutExtension(library.FilePath) != assembly),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true)
        );
    }

    public IEnumerable<string> Folders => files.Select(FolderOf).Distinct();

    /// <summary>The uses that point from a folder to one that comes after it in <paramref name="order"/>.</summary>
    public IEnumerable<FolderUse> Upward(IList<string> order)
    {
        ILookup<string, int> layersOfName = (
            from file in files
            from name in DeclaredNames(file)
            select (Name: name, Layer: order.IndexOf(FolderOf(file)))
        ).ToLookup(static declared => declared.Name, static declared => declared.Layer);

        // Resolving is slow, so only names that a higher folder declares are resolved.
        return (
            from file in files
            let layer = order.IndexOf(FolderOf(file))
            let model = compilation.GetSemanticModel(file)
            from name in NamesIn(file)
            where layersOfName[name.ValueText].Any(other => other > layer)
            from type in TypesMeantBy(name.Parent!, model)
            from declaration in type.DeclaringSyntaxReferences
            let folder = FolderOf(declaration.SyntaxTree)
            where order.IndexOf(folder) > layer
            select new FolderUse(file.FilePath, FolderOf(file), type.Name, folder)
        ).Distinct();
    }

    private static string FolderOf(SyntaxTree file) => file.FilePath.Contains('/') ? file.FilePath.Split('/')[0] : Root;

    private static IEnumerable<SyntaxToken> NamesIn(SyntaxTree file) =>
        file.GetRoot().DescendantTokens().Where(static token => token.IsKind(SyntaxKind.IdentifierToken));

    private static IEnumerable<string> DeclaredNames(SyntaxTree file)
    {
        foreach (SyntaxToken name in NamesIn(file))
        {
            if (name.Parent is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax || IsExtension(name.Parent!))
                yield return name.ValueText;
            if (name.Parent is ClassDeclarationSyntax && name.ValueText.EndsWith("Attribute", StringComparison.Ordinal))
                yield return name.ValueText[..^"Attribute".Length];
        }
    }

    private static bool IsExtension(SyntaxNode member) =>
        member is MethodDeclarationSyntax method
        && method.ParameterList.Parameters.Any(static parameter => parameter.Modifiers.Any(SyntaxKind.ThisKeyword));

    private static IEnumerable<INamedTypeSymbol> TypesMeantBy(SyntaxNode name, SemanticModel model)
    {
        // A part of a partial type uses the other parts.
        if (name is BaseTypeDeclarationSyntax part)
            return [model.GetDeclaredSymbol(part)!];

        // Generated code is missing here, so a call that involves it has only candidates.
        SymbolInfo found = model.GetSymbolInfo(name);
        IEnumerable<ISymbol> symbols = found.Symbol is null ? found.CandidateSymbols : [found.Symbol];
        return symbols
            .Select(static symbol => symbol as INamedTypeSymbol ?? symbol.ContainingType)
            .OfType<INamedTypeSymbol>();
    }
}
