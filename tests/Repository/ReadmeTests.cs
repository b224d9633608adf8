using System.Text.RegularExpressions;

namespace Repository;

/// <summary>Programs in documents are those that the build compiles.</summary>
public sealed partial class ReadmeTests
{
    [Fact]
    public void FirstProgram_IsTheQuickStartSample()
    {
        string readme = Tree.Read("README.md");
        const string begin = "```csharp\n";
        int start = readme.IndexOf(begin, StringComparison.Ordinal) + begin.Length;
        string program = readme[start..readme.IndexOf("```", start, StringComparison.Ordinal)];
        Assert.Equal(Tree.Read("samples/QuickStart/Program.cs"), program);
    }

    /// <summary>Each example of the guide is a part of a test that runs.</summary>
    [Theory]
    [InlineData("docs/testing.md", "tests/Samples")]
    [InlineData("src/Paxtor.Testing/README.md", "tests/Samples")]
    public void Examples_AreInTheTests(string document, string folder)
    {
        string[] tests = [.. Tree.Files(folder, "*.cs").Select(static f => WithoutIndentation(File.ReadAllText(f)))];
        string[] examples =
        [
            .. Example().Matches(Tree.Read(document)).Select(static m => WithoutIndentation(m.Groups[1].Value)),
        ];
        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(tests, t => t.Contains(example, StringComparison.Ordinal)));
    }

    [Fact]
    public void GuardedTransactionOfEntityFramework_IsInTheTests()
    {
        Match example = Assert.Single(Example().Matches(Tree.Read("docs/fences.md")), static m =>
            m.Value.Contains("GetDbTransaction", StringComparison.Ordinal)
        );
        Assert.Contains(
            WithoutIndentation("{\n" + example.Groups[1].Value + "}"),
            WithoutIndentation(Tree.Read("tests/Paxtor.EntityFrameworkCore/PostgreSqlFenceTests.cs")),
            StringComparison.Ordinal
        );
    }

    private static string WithoutIndentation(string code) =>
        string.Join('\n', code.Split('\n').Select(static line => line.TrimStart()));

    [GeneratedRegex("```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}
