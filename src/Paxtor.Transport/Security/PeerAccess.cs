using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport;

/// <summary>The role of a node in the cluster. Its credential proves it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AccessRole
{
    /// <summary>May only read: status, locks and names.</summary>
    Viewer = 1,

    /// <summary>May use locks, names and processes, but not vote.</summary>
    Member = 2,

    /// <summary>May do everything, such as vote and raise fencing tokens.</summary>
    Operator = 3,
}

/// <summary>The access of a node. Its certificates prove it.</summary>
/// <remarks>
/// <para>The voters enforce the access, whatever the client sends, and so does a node that receives a command. etcd
/// does not enforce it. A member cannot acquire or release a lock for another node, but it can take over a virtual
/// actor from one, because that is how actors move at a shutdown.</para>
/// <para>For a tuple key, the first part must have one of the prefixes. Prefixes limit neither reads, nor starting
/// actors without a key, nor calls by pid. Virtual actors with other keys are activated on other nodes.</para>
/// </remarks>
/// <param name="Role">The role.</param>
/// <param name="KeyPrefixes">
/// The node may change only locks and names whose key is a text with one of these prefixes. Null for all keys.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PeerAccess(AccessRole Role, IReadOnlyList<string>? KeyPrefixes = null)
{
    internal const string RoleUri = "paxtor-role:";
    internal const string KeysUri = "paxtor-keys:";

    /// <summary>The access of an operator to all keys.</summary>
    public static PeerAccess Full { get; } = new(AccessRole.Operator);

    /// <summary>Returns the access in words, for messages.</summary>
    public override string ToString() =>
        KeyPrefixes is null
            ? NameOf(Role)
            : $"{NameOf(Role)} of the keys {string.Join(", ", KeyPrefixes.Select(static p => $"{p}…"))}";

    /// <summary>Returns the name of a role.</summary>
    internal static string NameOf(AccessRole role) => role.ToString().ToLowerInvariant();

    /// <summary>
    /// Reads the access from a chain of certificates, the root first. A certificate can only reduce the access that
    /// those above it allow. One without a role does not change it. One with keys reduces it to that of a member.
    /// </summary>
    /// <returns>
    /// The access; null if a certificate has a limit that this version does not know, or if two contradict each other.
    /// </returns>
    internal static PeerAccess? Of(IEnumerable<X509Certificate2> certificates)
    {
        PeerAccess access = Full;
        foreach (X509Certificate2 certificate in certificates)
        {
            if (CertificateNames.Uris(certificate) is not { } uris)
                return null;
            List<string>? prefixes = null;
            foreach (string uri in uris)
            {
                // The scheme of a URI has no case.
                if (uri.StartsWith(RoleUri, StringComparison.OrdinalIgnoreCase))
                {
                    if (RoleOf(uri.AsSpan(RoleUri.Length)) is not { } role)
                        return null;
                    if (role < access.Role)
                        access = access with { Role = role };
                }
                else if (uri.StartsWith(KeysUri, StringComparison.OrdinalIgnoreCase))
                {
                    (prefixes ??= []).Add(Uri.UnescapeDataString(uri[KeysUri.Length..]));
                }
                else if (uri.StartsWith("paxtor-", StringComparison.OrdinalIgnoreCase))
                {
                    // A limit of a later version, or a misspelt one.
                    return null;
                }
            }

            if (prefixes is null)
                continue;
            prefixes = Both(access.KeyPrefixes, prefixes);
            if (prefixes.Count == 0)
                return null;
            access = new PeerAccess(access.Role == AccessRole.Operator ? AccessRole.Member : access.Role, prefixes);
        }

        return access;
    }

    /// <summary>Returns the prefixes of all keys that begin with a prefix of both lists.</summary>
    private static List<string> Both(IReadOnlyList<string>? above, List<string> below) =>
        above is null
            ? below
            :
            [
                .. below.Where(b => above.Any(a => b.StartsWith(a, StringComparison.Ordinal))),
                .. above.Where(a => below.Any(b => a.StartsWith(b, StringComparison.Ordinal) && a != b)),
            ];

    private static AccessRole? RoleOf(ReadOnlySpan<char> name) =>
        name switch
        {
            "viewer" => AccessRole.Viewer,
            "member" => AccessRole.Member,
            "operator" => AccessRole.Operator,
            _ => null,
        };
}
