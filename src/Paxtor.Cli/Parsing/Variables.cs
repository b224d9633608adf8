using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Cli.Parsing;

/// <summary>Reads environment variables and paths, as environment files and scripts leave them.</summary>
internal static class Variables
{
    public const string Data = "PAXTOR_DATA";

    /// <summary>Returns a variable as it is, or null if it is blank. The node removes its padding.</summary>
    public static string? Read(string name)
    {
        string? value = ReadExact(name);
        return SettingText.IsSet(value) ? value : null;
    }

    /// <summary>Returns a variable in which blanks count, or null if it is empty.</summary>
    /// <remarks>The first name in an environment file may begin with the file's byte order mark.</remarks>
    public static string? ReadExact(string name)
    {
        string? value = Environment.GetEnvironmentVariable(name) ?? Environment.GetEnvironmentVariable("\uFEFF" + name);
        return string.IsNullOrEmpty(value) ? null : value;
    }

    /// <summary>Returns a variable without its padding, or null if it is blank.</summary>
    public static string? ReadClean(string name) => TypedText.Unpad(ReadExact(name));

    /// <summary>Returns a required path without its padding: a script with Windows line endings appends a CR.</summary>
    public static string PathOf(string argument) => SettingText.CleanPath(argument) ?? argument;
}
