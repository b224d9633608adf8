using System.Diagnostics.CodeAnalysis;
using System.Text;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>
/// Removes what editors and environment files leave around the value of a setting: the carriage return of a Windows
/// line ending, blanks, a byte order mark, and the quotes that <c>docker --env-file</c> keeps.
/// </summary>
internal static class SettingText
{
    /// <summary>Whether a value has anything but padding.</summary>
    public static bool IsSet([NotNullWhen(true)] string? text) => TypedText.Unpad(text) is not null;

    /// <summary>Returns the addresses of a list, whose entries may hold several between commas or lines.</summary>
    public static string[] Split(IEnumerable<string?> entries) =>
        [
            .. entries
                .SelectMany(static e => TypedText.Unpad(e)?.Split(',', '\n') ?? [])
                .Select(TypedText.Unpad)
                .OfType<string>(),
        ];

    /// <summary>Returns a path without its padding, unless a file or directory really has the padded name.</summary>
    public static string? CleanPath(string? text) => Path.Exists(text) ? text : TypedText.Unpad(text);

    /// <summary>Returns a value for a message, with its invisible characters written as escapes.</summary>
    public static string Show(string text) =>
        VisibleText.Line(
            new StringBuilder(text).Replace("\r", @"\r").Replace("\n", @"\n").Replace("\t", @"\t").ToString()
        );
}
