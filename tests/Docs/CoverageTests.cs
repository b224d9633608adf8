using System.Text.RegularExpressions;

namespace Docs;

/// <summary>What documents name by its name alone exists: tests, and the types on the paths through the code.</summary>
public sealed partial class CoverageTests
{
    [Fact]
    public void TestsNamed_Exist()
    {
        string source = string.Concat(
            Tree.Files("tests", "*.cs").Concat(Tree.Files("tests", "*.fs")).Select(File.ReadAllText)
        );
        List<string> missing = [];
        foreach (Match name in Named().Matches(string.Concat(Page.All.Select(static p => p.Text))))
        {
            string[] parts = name.Groups[1].Value.Split('.');
            if (!Regex.IsMatch(source, $@"(?:class|type) {parts[0]}\b"))
                missing.Add(name.Groups[1].Value);
            else if (
                parts.Length > 1
                && !Regex.IsMatch(
                    source,
                    $@"[\s.]{Regex.Escape(parts[1]).Replace(@"\*", @"\w*", StringComparison.Ordinal)}\("
                )
            )
                missing.Add(name.Groups[1].Value);
        }

        Assert.Empty(missing);
    }

    [Fact]
    public void TypesAndFoldersOfTheArchitecture_Exist()
    {
        string[] folders =
        [
            .. Directory
                .GetDirectories(Path.Combine(Tree.Root, "src"), "*", SearchOption.AllDirectories)
                .Select(static f => Path.GetFileName(f)),
        ];
        string source = string.Concat(
            Tree.Files("src", "*.cs").Concat(Tree.Files("tests", "*.cs")).Select(File.ReadAllText)
        );
        string[] missing =
        [
            .. from Match name in Type().Matches(Tree.Read("docs/architecture.md"))
            let type = name.Groups[1].Value
            where !folders.Contains(type) && !Regex.IsMatch(source, $@"(?:class|struct|interface|enum|record) {type}\b")
            select type,
        ];
        Assert.Empty(missing);
    }

    [GeneratedRegex(@"`([A-Z]\w*[a-z]\w*)`")]
    private static partial Regex Type();

    [GeneratedRegex(@"`([A-Z]\w*(?:Tests|Stories|Conformance)(?:\.[\w*]+)?)`")]
    private static partial Regex Named();
}
