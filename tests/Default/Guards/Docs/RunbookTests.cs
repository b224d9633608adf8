using System.Text.RegularExpressions;

namespace Docs;

/// <summary>The runbook has an entry for each alert, and quotes what the product really says.</summary>
public sealed partial class RunbookTests
{
    private static readonly Page Runbook = Page.Read("docs/runbook.md");
    private static readonly string[] Entries = Runbook.Text.Split("\n## ")[1..];
    private static readonly string[] Titles = [.. Entries.Select(static e => e.Split('\n')[0])];

    [Fact]
    public void EachAlert_LinksToItsEntry()
    {
        string[] alerts = Tree.Read("deploy/helm/paxtor/files/alerts.yaml").Split("- alert: ")[1..];
        Assert.True(alerts.Length > 5);
        Assert.All(alerts, alert =>
        {
            string url = alert.Split("runbook_url: docs/")[1].Split('\n')[0];
            Assert.Contains(Titles, t => Link(t, "runbook.md").EndsWith($"({url})", StringComparison.Ordinal));
        });
    }

    [Fact]
    public void EachEntry_IsInTheIndex_AndSaysHowToCheckTheResult()
    {
        string index = Runbook.Text.Split("\n## ")[0];
        Assert.All(Titles, title => Assert.Contains(Link(title, ""), index, StringComparison.Ordinal));
        Assert.All(Entries, static entry => Assert.Contains("**Check:**", entry, StringComparison.Ordinal));
    }

    [Fact]
    public void QuotedMessages_AreInTheSource()
    {
        string source = Joint().Replace(string.Concat(Tree.Files("src", "*.cs").Select(File.ReadAllText)), "");
        string[] quotes = [.. Quote().Matches(Runbook.Prose).Select(static m => m.Groups[1].Value.Replace('\n', ' '))];
        Assert.True(quotes.Length > 20);
        Assert.Empty(quotes.Where(q => !source.Contains(q, StringComparison.Ordinal)).ToArray());
    }

    private static string Link(string title, string page) =>
        $"[{title}]({page}#{title.ToLowerInvariant().Replace(' ', '-')})";

    /// <summary>Text in quotation marks, but not a shell's <c>"$…"</c>.</summary>
    [GeneratedRegex("(?<=\\s)\"([^\"$][^\"]*)\"")]
    private static partial Regex Quote();

    /// <summary>Where a long literal continues on the next line.</summary>
    [GeneratedRegex("\"\\s+\\+ \\$?\"")]
    private static partial Regex Joint();
}
