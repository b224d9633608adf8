using System.Text.RegularExpressions;

namespace Repository;

/// <summary>The GitHub workflows, and the list of tests that they run on Windows and macOS.</summary>
public sealed class WorkflowTests
{
    [Fact]
    [Trait("Run", "Long")]
    public async Task Workflows_PassActionlint()
    {
        string[] workflows = [.. Tree.Files(".github/workflows", "*.yml")];
        Assert.NotEmpty(workflows);
        string actionlint = Path.Combine(await Fetched.CondaAsync("actionlint"), "actionlint");
        (int code, string output, string errors) = await ChildProcess.RunAsync(actionlint, workflows);
        Assert.True(code == 0, output + errors);
    }

    /// <summary>The test program ignores unknown classes, so a renamed one would silently not run.</summary>
    [Fact]
    public void PortableTests_Exist()
    {
        string[][] lines =
        [
            .. Tree.Read("tests/portable.txt")
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(static line => line[0] != '#')
                .Select(static line => line.Split(' ')),
        ];
        Assert.NotEmpty(lines);
        foreach (string[] words in lines)
        {
            string code = string.Concat(Tree.Files($"tests/Default/{words[0]}", "*.cs").Select(File.ReadAllText));
            Assert.All(words[1..], name => Assert.True(Regex.IsMatch(code, $@"\bsealed class {name}\b"), name));
        }
    }
}
