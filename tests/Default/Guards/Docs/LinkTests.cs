using System.Text.RegularExpressions;

namespace Docs;

/// <summary>Links into the checkout have a target, whether in a page, a message, a comment or a script.</summary>
public sealed partial class LinkTests
{
    private static readonly string[] Folders = ["src", "tests", "samples", "templates", "bench", "deploy"];
    private static readonly string[] Extensions = [".cs", ".fs", ".js", ".sh", ".py", ".yaml", ".service", ".props"];

    [Fact]
    public void LinksOfPages_HaveATarget() =>
        Assert.Empty(
            from page in Page.All
            from target in Targets(page)
            where !Exists(target)
            select $"{page.Path}: {target}"
        );

    [Fact]
    public void PagesNamedInCodeAndPackages_Exist() =>
        Assert.Empty(
            from file in Folders.SelectMany(static f => Tree.Files(f, "*"))
            where Extensions.Contains(Path.GetExtension(file)) || Path.GetFileName(file) == "README.md"
            from Match name in PageName().Matches(File.ReadAllText(file))
            where !Exists(name.Value)
            select $"{Tree.Relative(file)}: {name.Value}"
        );

    [Fact]
    public void HelpLinksOfAnalyzers_LeadToTheirRuleAndSeverity() =>
        Assert.All(CSharpExamples.Analyzers.SelectMany(static a => a.SupportedDiagnostics), static rule =>
        {
            Assert.True(Exists(rule.HelpLinkUri), rule.HelpLinkUri);
            string page = Tree.Read(rule.HelpLinkUri.Split('#')[0]);
            Assert.Contains($"## {rule.Id}\n\n{rule.DefaultSeverity}: ", page, StringComparison.Ordinal);
        });

    [Fact]
    public void EachPageOfTheManual_IsInTheReadme_AndInTheSitesContents()
    {
        string[] pages = [.. Tree.Files("docs", "*.md").Select(Tree.Relative)];
        Assert.Empty(pages.Except(Targets(Page.Read("README.md"))));
        Assert.All(pages, static page =>
            Assert.Contains($"href: {page["docs/".Length..]}\n", Tree.Read("docs/toc.yml"), StringComparison.Ordinal)
        );
    }

    [Fact]
    public void EachImage_IsOnAPage() =>
        Assert.Empty(
            Tree.Files("docs/images", "*")
                .Where(static f => Path.GetExtension(f) != ".py")
                .Select(Tree.Relative)
                .Except(Page.All.SelectMany(Targets))
        );

    /// <summary>The links and images of a page, as paths from the root with their anchors.</summary>
    private static IEnumerable<string> Targets(Page page) =>
        from Match link in Link().Matches(page.Prose)
        let target = link.Groups["target"].Value
        where !target.Contains("://", StringComparison.Ordinal)
        select target.StartsWith('#')
            ? page.Path + target
            : Tree.Relative(Path.GetFullPath(Path.Combine(Tree.Root, page.Path, "..", target)));

    private static bool Exists(string target)
    {
        string[] parts = target.Split('#');
        return Path.Exists(Path.Combine(Tree.Root, parts[0]))
            && (parts.Length == 1 || Anchors(Page.Read(parts[0])).Contains(parts[1], StringComparer.Ordinal));
    }

    /// <summary>The anchors that GitHub makes of the headings.</summary>
    private static IEnumerable<string> Anchors(Page page) =>
        from Match heading in Heading().Matches(page.Prose)
        select NotInAnchor().Replace(heading.Groups[1].Value, string.Empty).Replace(' ', '-').ToLowerInvariant();

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)|\bsrc(?:set)?=""(?<target>[^""]+)""")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<![\w/])(?:docs|bench|tests)/[\w/-]+\.md(?:#[\w-]+)?")]
    private static partial Regex PageName();

    [GeneratedRegex(@"^#+ (.*\S)", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchor();
}
