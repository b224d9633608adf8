using Paxtor.Foundation.Text;
using Paxtor.Quorum.Storage;

namespace Paxtor.Node;

/// <summary>Finds the directory that <see cref="PaxtorOptions.DataDirectory"/> means.</summary>
/// <remarks>
/// Padding is not part of the path (<see cref="SettingText"/>). But a directory with the padded name may hold a voter's
/// data, because earlier versions take the setting literally. Starting empty next to it would bootstrap a new cluster.
/// </remarks>
internal static class DataDirectorySetting
{
    /// <summary>Returns the directory, or null if the setting is blank.</summary>
    /// <param name="setting">The name of the setting, for messages.</param>
    /// <param name="text">Its value.</param>
    /// <param name="warnings">Gets a warning if the directory has a padded name.</param>
    /// <exception cref="PaxtorConfigurationException">It is not clear which directory has the node's data.</exception>
    public static string? Read(string setting, string? text, List<string>? warnings = null)
    {
        if (text is null || TypedText.Unpad(text) is not { } clean)
            return null;
        if (text != clean && HoldsData(text) && !AreSame(text, clean))
        {
            if (HoldsData(clean))
                throw new PaxtorConfigurationException(
                    $"{setting} is '{SettingText.Show(text)}', and both this directory and '{clean}' hold a voter's "
                        + "data. Move the obsolete one away: the node last wrote to the one with the newer files."
                );
            warnings?.Add(
                $"{setting} is '{SettingText.Show(text)}', and the data is in a directory with exactly this name. Stop the node and rename the directory to '{clean}'."
            );
            return text;
        }

        // It is not opened, because it may be an old copy. A voter that starts from one forgets its votes.
        if (!HoldsData(clean) && PaddedNames(clean).FirstOrDefault(HoldsData) is { } padded)
            throw new PaxtorConfigurationException(
                $"{setting} '{clean}' holds no data, but '{SettingText.Show(padded)}' does, and its name differs only "
                    + "in spaces, quotes or invisible characters. If that is this node's current data, rename it to "
                    + $"'{clean}'. Otherwise move it away."
            );
        return clean;
    }

    private static bool HoldsData(string directory) => File.Exists(Path.Join(directory, IdentityStore.Name));

    /// <summary>
    /// Whether two paths lead to one directory: by a link, or on Windows, which ignores final blanks.
    /// </summary>
    private static bool AreSame(string first, string second)
    {
        return Directory.Exists(second) && Target(first) == Target(second);

        static string Target(string path)
        {
            DirectoryInfo directory = new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
            return Path.TrimEndingDirectorySeparator(
                (directory.ResolveLinkTarget(returnFinalTarget: true) ?? directory).FullName
            );
        }
    }

    /// <summary>Returns the directories that padded forms of a path may have created.</summary>
    /// <remarks>Not the path itself, which a host that starts at the same time may have filled meanwhile.</remarks>
    internal static IEnumerable<string> PaddedNames(string clean)
    {
        string path = Path.TrimEndingDirectorySeparator(clean);
        string parent = Path.GetDirectoryName(path) is { Length: > 0 } named ? named : ".";

        // Padding in front makes a path relative, and padding behind a final slash names a subdirectory.
        string[] fronts = [$"\"{clean}\"", $"\"{clean}\"\r", $"'{clean}'", $"'{clean}'\r", $" {clean}", $" {clean}\r"];
        return [.. Children(parent, Path.GetFileName(path)), .. Children(path, null), .. fronts];
    }

    private static IEnumerable<string> Children(string directory, string? cleanName) =>
        Directory.Exists(directory)
            ? Directory
                .EnumerateDirectories(directory, "*", new EnumerationOptions { AttributesToSkip = FileAttributes.None })
                .Where(child => Path.GetFileName(child) != cleanName)
                .Where(child => TypedText.Unpad(Path.GetFileName(child)) == cleanName)
            : [];
}
