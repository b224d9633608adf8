using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport;

/// <summary>The role that a node's credential grants it in the cluster.</summary>
internal enum AccessRole
{
    /// <summary>Has read-only access to the cluster's status, locks, actors, states and queued jobs.</summary>
    Viewer = 1,

    /// <summary>Can use locks, actors, singletons and job queues, but cannot vote.</summary>
    Member = 2,

    /// <summary>Has full access, including voting and raising fencing tokens.</summary>
    Operator = 3,
}

/// <summary>The permissions that a node's certificates grant: a role, and optional key prefixes.</summary>
/// <remarks>
/// <para>Permissions are enforced by the voters and by any node that receives a command, regardless of what the client
/// sends. PostgreSQL and etcd do not enforce them. A member cannot acquire or release a lock for another node, but it
/// can take over another node's virtual actor, because that is how actors move during a graceful shutdown.</para>
/// <para>For a tuple key, the first part must match a prefix. Prefixes also limit which scheduled jobs a member can
/// control, and by their names which job queues it can change or work on. They do not limit reads, starting actors
/// without a key, or calls by pid. Virtual actors with other keys are activated on other nodes.</para>
/// </remarks>
/// <param name="Role">The role.</param>
/// <param name="KeyPrefixes">
/// Restricts the node to modifying locks, virtual actors and states whose key is a string with one of these prefixes.
/// Null allows all keys.
/// </param>
internal sealed record PeerAccess(AccessRole Role, IReadOnlyList<string>? KeyPrefixes = null)
{
    internal const string RoleUri = "paxtor-role:";
    internal const string KeysUri = "paxtor-keys:";

    /// <summary>The operator role with access to all keys.</summary>
    public static PeerAccess Full { get; } = new(AccessRole.Operator);

    /// <summary>Returns a human-readable description of the permissions.</summary>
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
