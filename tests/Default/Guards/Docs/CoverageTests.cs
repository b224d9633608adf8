using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Docs;

/// <summary>What documents name by its name alone exists: tests, and the types on the paths through the code.</summary>
public sealed partial class CoverageTests
{
    [Fact]
    public void TestsNamed_Exist()
    {
        string[] files = [.. Tree.Files("tests", "*.cs"), .. Tree.Files("tests", "*.fs")];
        HashSet<string> classes = NamesIn(files, Class());
        HashSet<string> methods = NamesIn(files, Method());
        Assert.Empty(
            from Match name in Named().Matches(string.Concat(Page.All.Select(static p => p.Text)))
            let parts = name.Groups[1].Value.Split('.')
            where
                !classes.Contains(parts[0])
                || parts.Length > 1
                    && !methods.Any(m => FileSystemName.MatchesSimpleExpression(parts[1], m, ignoreCase: false))
            select name.Value
        );
    }

    [Fact]
    public void TypesAndFoldersOfTheArchitecture_Exist()
    {
        HashSet<string> known =
        [
            .. Directory
                .GetDirectories(Path.Combine(Tree.Root, "src"), "*", SearchOption.AllDirectories)
                .Select(static f => Path.GetFileName(f)),
            .. NamesIn([.. Tree.Files("src", "*.cs"), .. Tree.Files("tests", "*.cs")], Declaration()),
        ];
        Assert.Empty(NamesIn([Path.Combine(Tree.Root, "docs/internals/architecture.md")], Type()).Except(known));
    }

    private static HashSet<string> NamesIn(string[] files, Regex pattern) =>
        [.. files.SelectMany(f => pattern.Matches(File.ReadAllText(f))).Select(static m => m.Groups[1].Value)];

    [GeneratedRegex(@"(?:class|type) ([A-Z]\w*)")]
    private static partial Regex Class();

    [GeneratedRegex(@"(?:void |Task |member _\.)(\w+)\(")]
    private static partial Regex Method();

    [GeneratedRegex(@"(?:class|struct|interface|enum|record) ([A-Z]\w*)")]
    private static partial Regex Declaration();

    [GeneratedRegex(@"`([A-Z]\w*[a-z]\w*)`")]
    private static partial Regex Type();

    [GeneratedRegex(@"`([A-Z]\w*(?:Tests|Stories|Conformance)(?:\.[\w*]+)?)`")]
    private static partial Regex Named();
}
