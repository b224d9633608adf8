namespace Paxtor.Node;

/// <summary>The value of a setting that is a text or a list, and where it comes from.</summary>
/// <param name="Entries">The entries as they were read.</param>
/// <param name="Source">The source, such as the name of a file or <c>the environment</c>.</param>
/// <param name="Warning">What happened to the entries of another source, if that may be a surprise.</param>
internal sealed record SettingOrigin(IReadOnlyList<string> Entries, string Source, string? Warning = null)
{
    public const string Code = "code";
    public const string CommandLine = "the command line";
    public const string Environment = "the environment";
}
