using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Repository;

/// <summary>The GitHub workflows, Dependabot, and the list of tests that run on Windows and macOS.</summary>
public sealed class WorkflowTests
{
    public static TheoryData<string> Workflows => [.. Tree.Files(".github/workflows", "*.yml").Select(Tree.Relative)];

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

    [Theory]
    [MemberData(nameof(Workflows))]
    public void OnlyJobsThatPublish_HaveCredentials(string file)
    {
        JsonNode workflow = Read(file);
        Assert.Equal("""{"contents":"read"}""", workflow["permissions"]!.ToJsonString());
        foreach ((string name, JsonNode? job) in workflow["jobs"]!.AsObject())
        {
            if (name is not ("publish" or "deploy"))
                Assert.DoesNotMatch("permissions|secrets", job!.ToJsonString());
            foreach (JsonNode? step in job!["steps"]?.AsArray() ?? [])
            {
                if (step!.At("uses")?.Split('@')[0] == "actions/checkout")
                    Assert.Equal("false", step!.At("with.persist-credentials"));
            }
        }
    }

    [Theory]
    [MemberData(nameof(Workflows))]
    public void Scripts_Exist(string file) =>
        Assert.All(Regex.Matches(Tree.Read(file), @"[\w./-]+\.sh\b"), static script =>
            Assert.True(File.Exists(Path.Combine(Tree.Root, script.Value)), script.Value)
        );

    [Fact]
    public void Release_PublishesAfterTheLongTier()
    {
        JsonNode release = Read(".github/workflows/release.yml");
        Assert.Contains("test", release.Find("jobs.publish.needs")!.AsArray().GetValues<string>());
        JsonNode test = Read(release.At("jobs.test.uses")!);
        Assert.Contains("|| github.ref_type == 'tag'", test.At("jobs.linux.env.LONG"), StringComparison.Ordinal);
    }

    [Fact]
    public void Dependabot_LeavesOnlyThePackagesThatFollowTheSdk()
    {
        IEnumerable<string?> dependencies = XElement
            .Parse(Tree.Read("Directory.Packages.props"))
            .Element("ItemGroup")!
            .Elements()
            .Select(static package => package.Attribute("Include")?.Value);
        JsonArray ignored = Read(".github/dependabot.yml").Find("updates.0.ignore")!.AsArray();

        Assert.Equal(
            dependencies,
            ignored
                .Where(static rule => rule!["update-types"] is null)
                .Select(static rule => rule!.At("dependency-name"))
        );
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

    private static JsonNode Read(string file) => Manifest.Parse(Tree.Read(file)).Values.Single();
}
