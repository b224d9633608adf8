using System.Text.RegularExpressions;

namespace Repository;

/// <summary>The limit for a file also holds for a class that <c>partial</c> spreads over several.</summary>
public sealed partial class ClassSizeTests
{
    private const int MaxLines = 800;

    /// <summary>
    /// The classes above the limit, with their lines. None may grow, and none may be added: give a part of the class
    /// and its state a class of its own.
    /// </summary>
    private static readonly Dictionary<string, int> Large = new(StringComparer.Ordinal)
    {
        ["Paxtor.Raft.RaftNode"] = 1536,
    };

    [Fact]
    public void Classes_AreShort_OrDoNotGrow()
    {
        Dictionary<string, int> sizes = (
            from file in Tree.Files("src", "*.cs")
            let code = File.ReadAllText(file)
            from Match slice in Slice().Matches(code)
            group slice.Value.AsSpan().Count('\n') by $"{Namespace().Match(code).Groups[1]}.{slice.Groups[1]}"
        ).ToDictionary(static slices => slices.Key, static slices => slices.Sum(), StringComparer.Ordinal);

        string[] wrong =
        [
            .. from size in sizes
            let limit = Large.GetValueOrDefault(size.Key, MaxLines)
            where size.Value > limit
            select $"{size.Key} has {size.Value} lines, and may have {limit}",
            .. from name in Large.Keys
            where sizes.GetValueOrDefault(name) <= MaxLines
            select $"{name} is not large: remove it from the list",
        ];
        Assert.True(wrong.Length == 0, string.Join('\n', wrong));
    }

    /// <summary>A top-level part of a type, from its head to its closing brace.</summary>
    [GeneratedRegex(
        @"^(?:[a-z]+ )*partial (?:[a-z]+ )+([A-Z]\w*)[^{;]*\{\r?\n.*?^\}\r?\n",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Slice();

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
