using Paxtor.Transport;

namespace Paxtor;

/// <summary>Checks which keys of locks and names a credential may change.</summary>
internal static class KeyAccess
{
    /// <summary>Checks a key.</summary>
    /// <param name="access">The access of a node.</param>
    /// <param name="node">The node's name, for the message.</param>
    /// <param name="key">The key of a lock or a name.</param>
    /// <returns>Null when it is allowed. Otherwise the error, which names the credential that is needed.</returns>
    public static string? Refuse(PeerAccess access, string node, LockKey key)
    {
        if (access.Role == AccessRole.Viewer)
            return ViewerOnlyReads(node);
        if (
            access.KeyPrefixes is not { } prefixes
            || (
                KeyText.LeadingText(key.Encoded) is { } text
                && prefixes.Any(p => text.StartsWith(p, StringComparison.Ordinal))
            )
        )
            return null;
        return $"'{node}' has the credential of a {access}, which does not cover {key}. Use a credential whose "
            + "prefixes cover the key, or a member credential without prefixes.";
    }

    /// <summary>The error of a viewer that tries to change something.</summary>
    public static string ViewerOnlyReads(string node) =>
        $"'{node}' has the credential of a viewer, which is read-only. Use a member credential, or an operator "
        + "credential for operations that members may not perform.";
}
