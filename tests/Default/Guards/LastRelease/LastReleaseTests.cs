using Docs;
using Microsoft.CodeAnalysis;

namespace LastRelease;

/// <summary>
/// The manual and the samples of the last release compile against today's libraries without a warning, except where
/// the changelog has the upgrade step.
/// </summary>
[Trait("Run", "Full")]
public sealed class LastReleaseTests
{
    private const string Changelog = "CHANGELOG.md";

    [Fact]
    public async Task CSharpOfTheManual_Compiles()
    {
        ReleasedFiles release = await ReleasedFiles.ReadAsync();
        Assert.Contains(release.Pages.SelectMany(static p => p.Blocks), static b => b.Language == "csharp");
        List<Diagnostic> problems = [];

        foreach (Page page in release.Pages)
            problems.AddRange(await CSharpExamples.ProblemsAsync(page, release[CSharpExamples.ContextFile]));

        AssertExcused(release, problems.Select(Failure.OfCSharp));
    }

    [Fact]
    public async Task CSharpSamples_Compile()
    {
        ReleasedFiles release = await ReleasedFiles.ReadAsync();
        Assert.NotEmpty(release.CSharpSamples.SelectMany(static files => files));
        List<Diagnostic> problems = [];

        foreach (IEnumerable<CodeBlock> files in release.CSharpSamples)
            problems.AddRange(await CSharpExamples.ProblemsAsync(files));

        AssertExcused(release, problems.Select(Failure.OfCSharp));
    }

    [Fact]
    public async Task FSharpOfTheManualAndTheSamples_Compiles()
    {
        ReleasedFiles release = await ReleasedFiles.ReadAsync();
        IEnumerable<CodeBlock> blocks = release.Pages.SelectMany(static p => p.Blocks).Concat(release.FSharpSamples);

        string[] problems = await FSharpExamples.ProblemsAsync(blocks);

        AssertExcused(release, problems.Select(line => Failure.OfFSharp(line, path => release[path])));
    }

    [Theory]
    [InlineData("PaxtorOptions options = new() { Gone = true };", "Gone")]
    [InlineData("await node.Locks.GoneAsync<int>(1);", "GoneAsync")]
    [InlineData("Console.WriteLine(typeof(Paxtor.Gone));", "Gone")]
    [InlineData("await locks.AcquireAsync(1);", "PAX030")]
    [InlineData("using Paxtor.JobQueues; sealed class Filter : IQueuedJobFilter;", "IQueuedJobFilter")]
    public async Task BrokenCSharp_IsReportedWithItsSubject(string code, string subject)
    {
        List<Diagnostic> problems = await CSharpExamples.ProblemsAsync(new Page("page.md", $"```csharp\n{code}\n```"));

        Assert.Equal(subject, Assert.Single(problems.Select(Failure.OfCSharp)).Subject);
    }

    [Fact]
    public async Task BrokenFSharp_IsReportedWithItsSubject()
    {
        Page page = new(
            "guides/page.md",
            "# Title\n\n```fsharp\nlet options = Paxtor.PaxtorOptions()\noptions.Gone()\n```"
        );

        string problem = Assert.Single(await FSharpExamples.ProblemsAsync(page.Blocks));

        Failure failure = Failure.OfFSharp(problem, path =>
            path == page.Path ? page.Text : throw new KeyNotFoundException(path)
        );
        Assert.Equal("Gone", failure.Subject);
    }

    [Theory]
    [InlineData("### Upgrade steps\n\n- **`PaxtorOptions.Gone` is removed.** Delete it.\n", true)]
    [InlineData("### Upgrade steps\n\n- **`Other` and\n  `Gone<T>()` are removed.**\n  Delete them.\n", true)]
    [InlineData("### Upgrade steps\n\n- **`Gone` is removed.**\n- **`Other` is removed.** Delete it.\n", false)]
    [InlineData("### Upgrade steps\n\n- **`Other` is removed.** Use `Gone`.\n", false)]
    [InlineData("### Upgrade steps\n\n- **`Gone.Member` and `GoneAsync` are removed.** Delete them.\n", false)]
    [InlineData("### Upgrade steps\n\n### Changed\n\n- **`Gone` is removed.** Delete it.\n", false)]
    [InlineData("", false)]
    public void Failure_IsExcusedOnlyByANewStepThatNamesItsSubject(string added, bool isExcused)
    {
        const string Released = "## 1.0.0\n\n### Upgrade steps\n\n- **`Gone` takes a token.** Pass one.\n";

        UpgradeSteps steps = new($"## Unreleased\n\n{added}\n{Released}", Released);

        Assert.Equal(isExcused, steps.Excuse(new Failure("Gone", "")));
    }

    private static void AssertExcused(ReleasedFiles release, IEnumerable<Failure> failures)
    {
        UpgradeSteps steps = new(Tree.Read(Changelog), release[Changelog]);
        Failure[] unexcused = [.. failures.Where(failure => !steps.Excuse(failure))];
        Assert.True(
            unexcused.Length == 0,
            "Code of the last release does not compile. Restore what it uses. If users gain by the break, add its "
                + $"upgrade step to {Changelog}, with the name in brackets in its bold first sentence.\n"
                + string.Join('\n', unexcused)
        );
    }
}
