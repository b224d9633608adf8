using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Transport;

/// <summary>Validates node names (<c>name@host</c>) and cluster names.</summary>
internal static class NodeName
{
    /// <summary>The maximum length of a cluster name, and of the part of a node name before the <c>@</c>.</summary>
    public const int MaxNameChars = 64;

    /// <summary>The maximum length of the host part of a node name, as in DNS.</summary>
    public const int MaxHostChars = 253;

    private static readonly SearchValues<char> NameChars = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."
    );

    private static readonly SearchValues<char> HostChars = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.:"
    );

    /// <summary>Determines whether a string is a valid node name of the form <c>name@host</c>.</summary>
    /// <param name="text">The string to validate.</param>
    /// <remarks>
    /// The name has 1 to 64 characters, and the host 1 to 253. Both consist of ASCII letters, digits and <c>-_.</c>,
    /// and the host may also contain colons.
    /// </remarks>
    public static bool IsValid([NotNullWhen(true)] string? text)
    {
        int at = text?.IndexOf('@') ?? -1;
        if (at < 0)
            return false;
        ReadOnlySpan<char> name = text.AsSpan(0, at);
        ReadOnlySpan<char> host = text.AsSpan(at + 1);
        return name.Length is > 0 and <= MaxNameChars
            && !name.ContainsAnyExcept(NameChars)
            && host.Length is > 0 and <= MaxHostChars
            && !host.ContainsAnyExcept(HostChars);
    }

    /// <summary>
    /// Determines whether a string is a valid cluster name: 1 to 64 ASCII letters, digits and <c>-_.</c>.
    /// </summary>
    /// <param name="text">The string to validate.</param>
    public static bool IsValidCluster([NotNullWhen(true)] string? text) =>
        text is { Length: > 0 and <= MaxNameChars } && !text.AsSpan().ContainsAnyExcept(NameChars);

    /// <summary>Returns the part of a node name after the <c>@</c>.</summary>
    /// <param name="name">A valid node name.</param>
    public static string HostOf(string name) => name[(name.IndexOf('@') + 1)..];
}
