using System.Collections.Immutable;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Docs;

/// <summary>
/// Compiles the C# blocks of a page as a web project would, with Paxtor's generator and analyzers. A block with
/// <c>using Paxtor;</c> is a whole program and must compile alone. Any other is a fragment, which also sees the types
/// and namespaces of its page, and Context/Context.cs. Blocks that start with a file name are the files of one program.
/// A block with <c>DistributedApplication.CreateBuilder</c> is an Aspire AppHost.
/// </summary>
internal static class CSharpExamples
{
    public const string ContextFile = "tests/Default/Guards/Docs/Context/Context.cs";

    /// <summary>The implicit namespaces of Microsoft.NET.Sdk.Web.</summary>
    private const string WebNamespaces = """
        System System.Collections.Generic System.IO System.Linq System.Net.Http System.Net.Http.Json System.Threading
        System.Threading.Tasks Microsoft.AspNetCore.Builder Microsoft.AspNetCore.Hosting Microsoft.AspNetCore.Http
        Microsoft.AspNetCore.Routing Microsoft.Extensions.Configuration Microsoft.Extensions.DependencyInjection
        Microsoft.Extensions.Hosting Microsoft.Extensions.Logging
        """;

    /// <summary>The implicit namespaces of an Aspire AppHost.</summary>
    private const string AppHost = """
        global using Aspire.Hosting;
        global using Aspire.Hosting.ApplicationModel;
        """;

    private static readonly SyntaxTree ImplicitUsings = CSharpSyntaxTree.ParseText(
        string.Concat(WebNamespaces.Split().Select(static n => $"global using {n};"))
    );
    private static readonly Assembly Generators = Assembly.Load("Paxtor.Generators");
    private static readonly Assembly JsonGenerator = Assembly.LoadFrom(
        typeof(CSharpExamples)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(static a => a.Key == "JsonGenerator")
            .Value!
    );

    /// <summary>The libraries that an application can reference.</summary>
    public static string[] Assemblies { get; } =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(static f => Path.GetFileName(f) is not ("Paxtor.Guards.Tests.dll" or "Paxtor.Generators.dll"))
            .Where(static f => Path.GetFileName(f) is not ("Paxtor.Cli.dll" or "TestKit.dll" or "FixtureWriter.dll"))
            .Where(static f => !f.Contains("Microsoft.CodeAnalysis", StringComparison.Ordinal)),
    ];

    public static PortableExecutableReference[] References { get; } =
    [.. Assemblies.Select(static f => MetadataReference.CreateFromFile(f))];

    public static ImmutableArray<DiagnosticAnalyzer> Analyzers { get; } = [.. Create<DiagnosticAnalyzer>(Generators)];

    private static CSharpCompilation Empty { get; } =
        CSharpCompilation.Create(
            "Example",
            [ImplicitUsings],
            References,
            new CSharpCompilationOptions(
                OutputKind.ConsoleApplication,
                nullableContextOptions: NullableContextOptions.Enable
            )
        );

    /// <summary>Returns the errors and warnings, each with its line in the page.</summary>
    public static Task<List<Diagnostic>> ProblemsAsync(Page page) => ProblemsAsync(page, Tree.Read(ContextFile));

    /// <summary>The same for a page of another commit, with that commit's <see cref="ContextFile"/>.</summary>
    public static async Task<List<Diagnostic>> ProblemsAsync(Page page, string context)
    {
        CodeBlock[] blocks = [.. page.Blocks.Where(static b => b.Language == "csharp")];
        CompilationUnitSyntax[] files = [.. blocks.Where(IsFile).Select(Parse)];
        List<Diagnostic> problems = [];
        if (files.Length > 0)
            problems.AddRange(
                await CompileAsync([.. files, SyntaxFactory.ParseCompilationUnit("global using Xunit;")])
            );

        CompilationUnitSyntax[] others = [.. blocks.Where(static b => !IsFile(b)).Select(Parse)];
        foreach (CompilationUnitSyntax block in others)
        {
            if (IsAppHost(block))
            {
                problems.AddRange(await CompileAsync([block, SyntaxFactory.ParseCompilationUnit(AppHost)]));
                continue;
            }

            bool isWhole = block.Usings.Any(static u => u.Name?.ToString() == "Paxtor");
            problems.AddRange(await CompileAsync(isWhole ? [block] : [block, Surroundings(block, others, context)]));
        }

        return problems;
    }

    /// <summary>Returns the errors and warnings of a program that consists of these files.</summary>
    public static Task<IEnumerable<Diagnostic>> ProblemsAsync(IEnumerable<CodeBlock> files)
    {
        CompilationUnitSyntax[] units = [.. files.Select(Parse)];
        return CompileAsync(units.Any(IsAppHost) ? [.. units, SyntaxFactory.ParseCompilationUnit(AppHost)] : units);
    }

    /// <summary>
    /// Returns the names that an example's type must not have. Without a namespace, it hides these in all files of its
    /// project, generated ones too.
    /// </summary>
    public static HashSet<string> TakenNames() =>
        [
            "Startup",
            "Worker",
            "App",
            .. WebNamespaces
                .Split()
                .Concat(["Paxtor", "Microsoft.AspNetCore.Mvc", "Microsoft.AspNetCore.Components"])
                .Concat(["Microsoft.EntityFrameworkCore", "Microsoft.EntityFrameworkCore.Migrations"])
                .Select(static name =>
                    name.Split('.')
                        .Aggregate(Empty.GlobalNamespace, static (n, part) =>
                            n.GetMembers(part).OfType<INamespaceSymbol>().Single()
                        )
                )
                .SelectMany(static n => n.GetTypeMembers())
                .Where(static t => t.DeclaredAccessibility == Accessibility.Public)
                .Select(static t => t.Name),
        ];

    public static IEnumerable<string> TypesOf(Page page) =>
        page
            .Blocks.Where(static b => b.Language == "csharp")
            .SelectMany(static b => Parse(b).Members.OfType<BaseTypeDeclarationSyntax>())
            .Select(static t => t.Identifier.Text);

    private static bool IsAppHost(CompilationUnitSyntax unit) =>
        unit.ToString().Contains("DistributedApplication.CreateBuilder", StringComparison.Ordinal);

    private static bool IsFile(CodeBlock block) =>
        block.Code.StartsWith("// ", StringComparison.Ordinal)
        && block.Code.Split('\n')[0].EndsWith(".cs", StringComparison.Ordinal);

    /// <summary>The directives of a file-based app are for the SDK.</summary>
    private static CompilationUnitSyntax Parse(CodeBlock block) =>
        SyntaxFactory.ParseCompilationUnit(
            $"#line {block.Line} \"{block.Path}\"\n{block.Code}".Replace("\n#:", "\n//", StringComparison.Ordinal)
        );

    private static CompilationUnitSyntax Surroundings(
        CompilationUnitSyntax block,
        CompilationUnitSyntax[] page,
        string contextText
    )
    {
        CompilationUnitSyntax context = SyntaxFactory.ParseCompilationUnit(contextText);
        IEnumerable<string> usings = page.SelectMany(static b => b.Usings)
            .Concat(context.Usings)
            .Select(static u => $"global using {u.StaticKeyword} {u.NamespaceOrType};")
            .Distinct();
        IEnumerable<BaseTypeDeclarationSyntax> types = page.Prepend(block)
            .Append(context)
            .SelectMany(static b => b.Members.OfType<BaseTypeDeclarationSyntax>())
            .DistinctBy(static t => t.Identifier.Text)
            .Where(t => t.Parent != block);
        return SyntaxFactory.ParseCompilationUnit(string.Join('\n', usings) + string.Join('\n', types));
    }

    private static async Task<IEnumerable<Diagnostic>> CompileAsync(CompilationUnitSyntax[] units)
    {
        bool isProgram = units.Any(static u => u.Members.Any(SyntaxKind.GlobalStatement));
        CSharpCompilation source = Empty
            .AddSyntaxTrees(units.Select(static u => u.SyntaxTree))
            .WithOptions(
                Empty.Options.WithOutputKind(
                    isProgram ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary
                )
            );
        CSharpGeneratorDriver
            .Create([.. Create<IIncrementalGenerator>(Generators), .. Create<IIncrementalGenerator>(JsonGenerator)])
            .RunGeneratorsAndUpdateCompilation(source, out Compilation generated, out var found);
        return found
            .Concat(await generated.WithAnalyzers(Analyzers).GetAllDiagnosticsAsync())
            // A package that was built for an earlier .NET runs on this one; the SDK hides these two as well.
            .Where(static d => d.Severity >= DiagnosticSeverity.Warning && d.Id is not ("CS1701" or "CS1702"));
    }

    private static IEnumerable<T> Create<T>(Assembly assembly) =>
        from type in assembly.GetTypes()
        where !type.IsAbstract && type.IsAssignableTo(typeof(T))
        select (T)Activator.CreateInstance(type)!;
}
