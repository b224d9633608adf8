using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>
/// A lock's key and fencing token. Send it with a request or message, so that the receiver can reject a former owner.
/// </summary>
/// <param name="Key">The key of the lock. For several locks acquired at once, it is the list of their keys.</param>
/// <param name="Token">The fencing token of the owner.</param>
/// <remarks>
/// <see cref="ToString"/> and <see cref="Parse"/> convert it to and from text, such as <c>812 ("invoice", 42)</c>. The
/// text has only printable ASCII characters, so it can be a header of any protocol.
/// </remarks>
public readonly record struct LockFence(LockKey Key, long Token)
{
    /// <summary>The name of the HTTP header.</summary>
    public const string HeaderName = "Paxtor-Fence";

    /// <summary>Stands in the text before the list of several keys. A single key can be a list too.</summary>
    private const string All = "all ";

    /// <summary>Restores a fence from JSON. Public so that a <see cref="JsonSerializerContext"/> can call it.</summary>
    /// <param name="key">See <see cref="Key"/>.</param>
    /// <param name="token">See <see cref="Token"/>.</param>
    /// <param name="keys">See <see cref="Keys"/>. It only tells several locks from one whose key is a list.</param>
    [JsonConstructor]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LockFence(LockKey key, long token, IReadOnlyList<LockKey>? keys = null)
        : this(key, token) => IsOfSeveral = keys?.Count > 1;

    /// <summary>The key of each lock: several if they were acquired at once, otherwise one.</summary>
    public IReadOnlyList<LockKey> Keys =>
        IsOfSeveral && KeyText.Parts(Key.Encoded, KeyKind.List) is { Length: > 0 } keys ? keys : [Key];

    private bool IsOfSeveral { get; init; }

    /// <summary>Creates a fence from a held lock.</summary>
    /// <param name="held">The handle of the lock.</param>
    /// <remarks>
    /// Prefer this method to the constructor: it ensures that the next owner acquires the lock only after the fence has
    /// become invalid.
    /// </remarks>
    public static LockFence Of(LockHandle held)
    {
        ArgumentNullException.ThrowIfNull(held);
        held.UseFence();
        return new LockFence(held.Key, held.Token) { IsOfSeveral = held.Keys.Count > 1 };
    }

    /// <summary>Parses a fence in the format of <see cref="ToString"/>.</summary>
    /// <param name="text">The text.</param>
    /// <exception cref="FormatException">The text is not a valid fence.</exception>
    public static LockFence Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        int space = text.IndexOf(' ', StringComparison.Ordinal);
        if (
            space < 0
            || !long.TryParse(text.AsSpan(0, space), NumberStyles.None, CultureInfo.InvariantCulture, out long token)
            || token == 0
        )
            throw new FormatException(
                $"'{VisibleText.Line(text)}' is not a valid lock fence: expected a token and a key, "
                    + "such as 812 (\"invoice\", 42)."
            );
        string key = text[(space + 1)..];
        return key.StartsWith(All, StringComparison.Ordinal)
            ? new LockFence(LockKey.Parse(key[All.Length..]), token) { IsOfSeveral = true }
            : new LockFence(LockKey.Parse(key), token);
    }

    /// <summary>
    /// Tries to parse a fence in the format of <see cref="ToString"/>. ASP.NET Core calls this method to bind
    /// parameters with <c>[FromHeader(Name = LockFence.HeaderName)]</c>.
    /// </summary>
    /// <param name="text">The text.</param>
    /// <param name="fence">The fence, or the default value.</param>
    /// <returns>Whether the text is a valid fence.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out LockFence fence)
    {
        fence = default;
        if (text is null)
            return false;
        try
        {
            fence = Parse(text);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>Returns the token and the key as text, such as <c>812 ("invoice", 42)</c>.</summary>
    public override string ToString()
    {
        StringBuilder text = new();
        text.Append(CultureInfo.InvariantCulture, $"{Token} {(IsOfSeveral ? All : "")}");
        // Other characters than ASCII stand only between quotation marks, where the parser of keys reads \u.
        foreach (char c in Key.ToString())
        {
            if (char.IsAscii(c))
                text.Append(c);
            else
                text.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
        }

        return text.ToString();
    }
}
