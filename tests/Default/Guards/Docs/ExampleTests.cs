using Microsoft.CodeAnalysis;

namespace Docs;

/// <summary>Every C# and F# block of every page compiles without a warning.</summary>
public sealed class ExampleTests
{
    public static TheoryData<string> PagesWithCSharp =>
        [.. Page.All.Where(static p => p.Blocks.Any(static b => b.Language == "csharp")).Select(static p => p.Path)];

    [Theory]
    [Trait("Run", "Full")]
    [MemberData(nameof(PagesWithCSharp))]
    public async Task CSharp_Compiles(string path)
    {
        List<Diagnostic> problems = await CSharpExamples.ProblemsAsync(Page.Read(path));
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("await locks.TakeAsync(1);", "CS1061")]
    [InlineData("await locks.AcquireAsync(1);", "PAX030")]
    [InlineData("using Paxtor; await using LockHandle held = await locks.AcquireAsync(1);", "CS0103")]
    [InlineData("await using TestCluster cluster = new();", "CS0246")]
    [InlineData("class Late { } Console.WriteLine();", "CS8803")]
    public async Task WrongCSharp_IsReportedAtItsLine(string code, string id) =>
        Assert.Contains(
            await CSharpExamples.ProblemsAsync(new Page("page.md", $"# Title\n\n```csharp\n{code}\n```\n")),
            p => p.Id == id && p.ToString().StartsWith("page.md(4,", StringComparison.Ordinal)
        );

    [Fact]
    [Trait("Run", "Full")]
    public void NoExample_HidesATypeOfItsProject()
    {
        HashSet<string> taken = CSharpExamples.TakenNames();
        Assert.Contains("Migration", taken);
        Assert.DoesNotContain(Page.All.SelectMany(CSharpExamples.TypesOf), taken.Contains);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task FSharp_Compiles()
    {
        string[] problems = await FSharpExamples.ProblemsAsync(Page.All.SelectMany(static p => p.Blocks));
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    /// <summary>A block marked <c>cs</c>, or not at all, would escape the compilers.</summary>
    [Fact]
    public void EachBlock_HasAKnownLanguage() =>
        Assert.All(Page.All.SelectMany(static p => p.Blocks), static block =>
            Assert.Contains(block.Language, (string[])["csharp", "fsharp", "sh", "json", "sql", "text"])
        );

    [Fact]
    public void Cart_HasOneContractOnAllPages() =>
        Assert.Single(
            Page.All.SelectMany(static p => p.Text.Split("public interface ICart\n").Skip(1))
                .Select(static rest => rest[..rest.IndexOf('}', StringComparison.Ordinal)])
                .Distinct()
        );

    /// <summary>These examples also run, in the tests of those files.</summary>
    [Theory]
    [InlineData("README.md", "Console.ReadLine", "samples/QuickStart/Program.cs")]
    [InlineData(
        "docs/guides/fences.md",
        "GetDbTransaction",
        "tests/Default/Engines/EntityFrameworkCore/PostgreSqlFenceTests.cs"
    )]
    public void Example_IsInAFileThatRuns(string path, string word, string file)
    {
        CodeBlock block = Assert.Single(Page.Read(path).Blocks, b => b.Code.Contains(word, StringComparison.Ordinal));
        Assert.Contains(Unindented(block.Code), Unindented(Tree.Read(file)), StringComparison.Ordinal);

        static string Unindented(string code) =>
            string.Join(
                '\n',
                code.Split('\n').Where(static l => l is not ['#', ':', ..]).Select(static l => l.TrimStart())
            );
    }
}
