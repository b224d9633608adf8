using System.Text.RegularExpressions;

namespace Paxtor.Tests;

/// <summary>A Markdown file of the checkout.</summary>
/// <param name="Path">Its path from the root.</param>
/// <param name="Text">Its content.</param>
public sealed partial record Page(string Path, string Text)
{
    private static readonly string[] Folders = ["docs", "src", "templates", "tests", "samples", "bench", "deploy"];

    /// <summary>All Markdown files.</summary>
    public static IEnumerable<Page> All =>
        Directory
            .GetFiles(Tree.Root, "*.md")
            .Concat(Folders.SelectMany(static f => Tree.Files(f, "*.md")))
            .Select(static f => Read(Tree.Relative(f)));

    /// <summary>The fenced code blocks, in order.</summary>
    public IEnumerable<CodeBlock> Blocks =>
        from Match block in Fenced().Matches(Text)
        let code = block.Groups[2]
        select new CodeBlock(Path, Text.AsSpan(0, code.Index).Count('\n') + 1, block.Groups[1].Value, code.Value);

    /// <summary>The text outside the code blocks.</summary>
    public string Prose => Fenced().Replace(Text, string.Empty);

    public static Page Read(string path) => new(path, Tree.Read(path));

    [GeneratedRegex(@"^ *```(\S*)\n(.*?)^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fenced();
}

/// <summary>A fenced code block, with the page and line at which its code starts.</summary>
public sealed record CodeBlock(string Path, int Line, string Language, string Code);
