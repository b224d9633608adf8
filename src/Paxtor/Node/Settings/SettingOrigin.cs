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

    /// <summary>An ambiguity that is an error only with <see cref="PaxtorOptions.Strict"/>, or null.</summary>
    public string? Tolerated { get; init; }

    /// <summary>The list as .NET merges it by index, if that is longer. For use where this one cannot work.</summary>
    public SettingOrigin? Merged { get; init; }

    /// <summary>Returns the origin of a list, which code may have changed since it was read.</summary>
    public static SettingOrigin Of(IList<string> list, SettingOrigin? read) =>
        read is not null && list.SequenceEqual(read.Entries) ? read
        : read is { Entries.Count: > 0 } && read.Entries.All(list.Contains)
            ? read with
            {
                Entries = [.. list],
                Source = $"{read.Source} and {Code}",
            }
        : new SettingOrigin([.. list], Code);

    /// <summary>Makes these entries the content of a list.</summary>
    /// <returns>This origin, to be kept with the list.</returns>
    public SettingOrigin Fill(IList<string> list)
    {
        list.Clear();
        foreach (string entry in Entries)
            list.Add(entry);
        return this;
    }
}
