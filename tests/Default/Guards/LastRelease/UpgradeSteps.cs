using System.Text.RegularExpressions;

namespace LastRelease;

/// <summary>
/// The upgrade steps that the changelog has gained since a release. A step is an item under "### Upgrade steps". It
/// begins with a bold sentence, which names in backticks what has changed.
/// </summary>
internal sealed partial class UpgradeSteps(string changelog, string releasedChangelog)
{
    private readonly HashSet<string> subjects =
    [
        .. from sentence in BoldSentences(changelog).Except(BoldSentences(releasedChangelog))
        from Match code in Code().Matches(sentence)
        select Failure.SubjectOf(code.Value),
    ];

    public bool Excuse(Failure failure) => failure.Subject.Length > 0 && subjects.Contains(failure.Subject);

    private static IEnumerable<string> BoldSentences(string text) =>
        from Match section in Section().Matches(text)
        from Match step in Step().Matches(section.Value)
        select step.Groups[1].Value;

    [GeneratedRegex(@"^### Upgrade steps\n.*?(?=^#{2,3} |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Section();

    /// <summary>The bold sentence alone is no step: the remedy must follow.</summary>
    [GeneratedRegex(@"^- \*\*([^*]+)\*\*(?: |\n  )\S", RegexOptions.Multiline)]
    private static partial Regex Step();

    [GeneratedRegex("`[^`]+`")]
    private static partial Regex Code();
}
