using System.Text.RegularExpressions;

namespace Repository;

/// <summary>What a reviewer should not have to look for.</summary>
public sealed partial class TidyTests
{
    private const int MaxLines = 800;
    private const int MaxLineLength = 120;

    [Fact]
    public void SourceFiles_AreShort()
    {
        string[] long_ =
        [
            .. Tree.Files("src", "*.cs").Where(static f => File.ReadLines(f).Count() > MaxLines).Select(Tree.Relative),
        ];
        Assert.Empty(long_);
    }

    [Fact]
    public void Folders_HaveAtMost35Files() =>
        Assert.DoesNotContain(Tree.Files("src", "*").CountBy(static f => Path.GetDirectoryName(f)!), static d =>
            d.Value > 35
        );

    [Fact]
    public void SourceLines_FitOnAScreen()
    {
        List<string> wide = [];
        foreach (string file in Tree.Files("src", "*.cs"))
        {
            bool isText = false;
            int number = 0;
            foreach (string line in File.ReadLines(file))
            {
                number++;
                if (line.Contains("\"\"\"", StringComparison.Ordinal))
                    isText = !isText;
                // Sentences for people are not counted: broken into pieces they could not be searched for.
                else if (!isText && Literal().Replace(line, string.Empty).Length > MaxLineLength)
                    wide.Add($"{Tree.Relative(file)}:{number}");
            }
        }

        Assert.Empty(wide);
    }

    [Fact]
    public void SourceFiles_HoldNoUnfinishedWork()
    {
        string[] found =
        [
            .. Grep("src", Unfinished()),
            .. Grep("tests", Unfinished()).Where(static f => !f.Contains("TidyTests", StringComparison.Ordinal)),
        ];
        Assert.Empty(found);
    }

    [Fact]
    public void Tests_NeverSleep()
    {
        // What the analyzers report stands in strings there.
        string[] found =
        [
            .. Grep("tests", Sleep())
                .Where(static f =>
                    !f.Contains("TidyTests", StringComparison.Ordinal)
                    && !f.Contains("tests/Full/Tooling/Generators/", StringComparison.Ordinal)
                ),
        ];
        Assert.Empty(found);
    }

    /// <summary>The kit has Signals, Wait.Limit and TempFolder. The worker programs do not use it.</summary>
    [Fact]
    public void Tests_UseTheKit() =>
        Assert.DoesNotContain(Grep("tests", OwnTool()), static f =>
            !f.StartsWith("tests/Kit/", StringComparison.Ordinal)
            && !f.StartsWith("tests/Workers/", StringComparison.Ordinal)
        );

    [Fact]
    public void Source_SwallowsNoException() => Assert.Empty(Grep("src", Swallowed()));

    [Theory]
    [InlineData("Unix", @"Import\(\s*""lib")]
    [InlineData("DotNetPrivate", @"UnsafeAccessor\(|GetField\(\s*""[ms]?_")]
    public void NativeImportsAndPrivateMembers_AreInTheirFolder(string folder, string pattern) =>
        Assert.All(Grep("src", new Regex(pattern)), found =>
            Assert.StartsWith($"src/Paxtor.Foundation/{folder}/", found, StringComparison.Ordinal)
        );

    [Fact]
    public void Namespaces_AreFileScoped() =>
        Assert.Empty(new[] { "src", "tests", "samples", "bench" }.SelectMany(static f => Grep(f, BlockNamespace())));

    [Fact]
    public void EveryProject_IsInTheSolution()
    {
        string solution = Tree.Read("Paxtor.slnx");
        string[] missing =
        [
            .. new[] { "src", "tests", "samples", "bench" }
                .Where(static f => Directory.Exists(Path.Combine(Tree.Root, f)))
                .SelectMany(static f => Tree.Files(f, "*.?sproj"))
                .Select(Tree.Relative)
                .Where(p => !solution.Contains($"\"{p}\"", StringComparison.Ordinal)),
        ];
        Assert.Empty(missing);
    }

    private static IEnumerable<string> Grep(string folder, Regex pattern) =>
        from f in Tree.Files(folder, "*.cs")
        from m in pattern.Matches(File.ReadAllText(f))
        select $"{Tree.Relative(f)}: {m.Value.Trim()}";

    [GeneratedRegex("^namespace [^;\n]+$", RegexOptions.Multiline)]
    private static partial Regex BlockNamespace();

    [GeneratedRegex(@"NotImplementedException|\bTODO\b|\bFIXME\b|\bHACK\b")]
    private static partial Regex Unfinished();

    [GeneratedRegex(@"""(?:[^""\\]|\\.)*""")]
    private static partial Regex Literal();

    [GeneratedRegex(@"Thread\.Sleep\(|Task\.Delay\([0-9T]|Skip\s*=\s*""")]
    private static partial Regex Sleep();

    [GeneratedRegex(
        @"EntryPoint = ""kill""|\b(extern|partial) int kill\(|\bTestTimeout\s*=|\.CreateTempSubdirectory\("
    )]
    private static partial Regex OwnTool();

    [GeneratedRegex(@"catch\s*(\(Exception[^)]*\))?\s*\{\s*\}")]
    private static partial Regex Swallowed();
}
