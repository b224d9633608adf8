using System.CommandLine;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary>Reads the values of options, and the environment variables that stand in for them.</summary>
internal static class Variables
{
    public const string Data = "PAXTOR_DATA";

    /// <summary>The values of variables that are not set, from <see cref="ProjectSettings"/>.</summary>
    public static Dictionary<string, string?> Defaults { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns a variable as it is, or null if it is blank. The node removes its padding.</summary>
    public static string? Read(string name) =>
        ReadExact(name) is { } value && TypedText.Unpad(value) is not null ? value : null;

    /// <summary>Returns a variable in which blanks count, or null if it is empty.</summary>
    /// <remarks>The first name in an environment file may begin with the file's byte order mark.</remarks>
    public static string? ReadExact(string name) =>
        (Environment.GetEnvironmentVariable(name) ?? Environment.GetEnvironmentVariable("\uFEFF" + name))
            is { Length: > 0 } value
            ? value
            : Defaults.GetValueOrDefault(name);

    /// <summary>Returns a variable without its padding, or null if it is blank.</summary>
    public static string? ReadClean(string name) => TypedText.Unpad(ReadExact(name));

    /// <summary>Returns a switch, or null if it is blank.</summary>
    /// <exception cref="PaxtorConfigurationException">It is neither true nor false.</exception>
    public static bool? ReadSwitch(string name) =>
        ReadClean(name)?.ToLowerInvariant() switch
        {
            null => null,
            "true" or "1" or "yes" or "on" => true,
            "false" or "0" or "no" or "off" => false,
            var text => throw new PaxtorConfigurationException($"{name} is '{text}'; expected true or false."),
        };

    /// <summary>Returns a required path without its padding: a script with Windows line endings appends a CR.</summary>
    public static string PathOf(string argument) => SettingText.CleanPath(argument) ?? argument;

    /// <summary>Returns a list from an option, or else from a variable.</summary>
    public static SettingOrigin? ReadList(ParseResult result, Option<string[]> option, string name) =>
        result.GetValue(option) is { Length: > 0 } given
            ? new SettingOrigin(SettingText.Split(given), $"{SettingOrigin.CommandLine} ({option.Name})")
        : Defaults.GetValueOrDefault(name) is { } own ? new SettingOrigin(SettingText.Split([own]), "the application")
        : Read(name) is { } text ? new SettingOrigin(SettingText.Split([text]), $"{SettingOrigin.Environment} ({name})")
        : null;
}
