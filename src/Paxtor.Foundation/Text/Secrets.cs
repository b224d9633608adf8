using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Paxtor.Foundation.Text;

/// <summary>
/// Keeps credentials out of errors and logs, which quote the values that they refuse. A credential is recognized by
/// its form, since it may have been pasted into any setting.
/// </summary>
internal static partial class Secrets
{
    public const string Mask = "***";

    /// <summary>Cuts a whole argument or variable off at its password, whose end need not be guessed then.</summary>
    public static string Cut(string value) =>
        PasswordStart().Match(value) is { Success: true } start ? value[..(start.Index + start.Length)] + Mask : value;

    [return: NotNullIfNotNull(nameof(text))]
    public static string? Redact(string? text) => text is null ? null : Credential().Replace(text, "${kept}" + Mask);

    /// <summary>Returns an inner exception, or null if it quotes a credential: its message cannot be changed.</summary>
    public static Exception? SafeCause(Exception? cause) =>
        cause is { InnerException: var next } && !Credential().IsMatch(cause.Message) && SafeCause(next) == next
            ? cause
            : null;

    /// <summary>Whether the name of a credential's file may be a password, which has no form to recognize.</summary>
    public static bool MayBePassword(string path) =>
        !Path.Exists(path)
        && !UsualPath().IsMatch(path)
        && !(Path.GetDirectoryName(path) is { Length: > 1 } directory && Directory.Exists(directory));

    // A password may contain any separator, so it extends to the last closing quote before the next opening one.
    // In a URL it is told from a port by the '@', or by its first character if a list was split at a comma in it.
    [GeneratedRegex(
        """
            (?<kept> px[sr]1_ ) [\w…-]{8,}
            | (?<kept> PRIVATE\ KEY----- ) [^'"]+
            | (?<kept> (password|pwd|psw|secret|accountkey|accesskey) \s* = ) (?!…)
                \s* ("[^"]*"|'[^']*')? .*? (?= ['"][:.,);]{0,3}(\s|$) (?![^'\n]*[^\s']'[:.,);]{0,3}(\s|$)) | $ )
            | (?<kept> ://? [^\s:/\[]* : ) ( \S{1,2048} | ((?<='\w+://\w+:)|(?!\d|port\b|\s)) [^'"\n]{1,256} ) (?=@)
            | (?<kept> :// [^\s:/\[]* : ) (?![\d\s:]|port\b) [^'"\n]+
            | (?<kept> https?:// ) [^\s:/'"]+ (?=@[^@\s]*(\s|$))
            """,
        RegexOptions.IgnorePatternWhitespace
            | RegexOptions.ExplicitCapture
            | RegexOptions.Multiline
            | RegexOptions.IgnoreCase
            | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex Credential();

    [GeneratedRegex(@"(?isn)(password|pwd|psw)\s*=|://[^:]*:(?=.*@)", RegexOptions.CultureInvariant, Timeout.Infinite)]
    public static partial Regex PasswordStart();

    [GeneratedRegex(
        @"^((~|\.\.?|[A-Za-z]:|/[a-z]+)[/\\][\w./\\ -]+|[\w./\\-]+\.(pem|key|crt|cer|crl|secret|txt))\z",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex UsualPath();
}
