using System.Collections.Concurrent;

namespace Paxtor.Transport;

/// <summary>
/// The present identities of this node for TLS: one for each of its secrets, the newest first, or one for its
/// certificate. None without TLS. Thread-safe.
/// </summary>
/// <remarks>
/// A dialer sends a <see cref="GateToken"/> for each of its secrets. The first one is for the secret that it uses. If
/// the listener does not have this secret but a later one, it ends the handshake, and the dialer uses its next secret.
/// So nodes work together as long as they share a secret.
/// </remarks>
internal sealed class TlsIdentities(IReadOnlyList<TlsIdentity> first) : IDisposable
{
    private const char Separator = '.';

    /// <summary>The most replaced identities that are kept. Older ones are left to the garbage collector.</summary>
    internal const int MaxRetired = 8;

    /// <summary>Replaced identities, disposed at the end: on Windows and macOS their keys are files.</summary>
    private readonly ConcurrentQueue<TlsIdentity> retired = new();
    private volatile IReadOnlyList<TlsIdentity> all = first;

    /// <summary>The identities at this moment.</summary>
    public IReadOnlyList<TlsIdentity> All => all;

    /// <summary>
    /// Uses others from now on. The old ones are not disposed yet, because a handshake may still use them.
    /// </summary>
    public void Replace(IReadOnlyList<TlsIdentity> others)
    {
        foreach (TlsIdentity identity in all.Where(static i => i.OwnsCertificate))
            retired.Enqueue(identity);
        while (retired.Count > MaxRetired)
            retired.TryDequeue(out _);
        all = others;
    }

    /// <summary>Whether a peer that has proven this would be accepted now, apart from dates.</summary>
    public bool Accept(PeerProof proof) => all.Any(identity => identity.Accepts(proof));

    /// <summary>Whether one of the peer's certificates was revoked.</summary>
    public bool HaveRevoked(PeerProof proof) => all.Any(identity => identity.HasRevoked(proof));

    /// <summary>Returns the server name that a dialer sends.</summary>
    /// <param name="untried">The identities that it has not tried yet, the one that it uses first.</param>
    /// <param name="target">The name of the node that is dialed.</param>
    public static string ServerName(IEnumerable<TlsIdentity> untried, string target) =>
        string.Join(Separator, untried.Select(identity => identity.Token?.Create(target) ?? "paxtor"));

    /// <summary>Chooses the identity with which this node answers a dialer.</summary>
    /// <param name="serverName">The server name that the dialer sent.</param>
    /// <param name="isMember">Whether the dialer has sent a valid token.</param>
    /// <returns>The identity. Null if the dialer must use its next secret.</returns>
    public TlsIdentity? Answer(string serverName, out bool isMember)
    {
        IReadOnlyList<TlsIdentity> present = all;
        isMember = false;
        bool isFirst = true;
        foreach (Range part in serverName.AsSpan().Split(Separator))
        {
            ReadOnlySpan<char> token = serverName.AsSpan(part);
            foreach (TlsIdentity identity in present)
            {
                if (identity.Token?.Knows(token) != true)
                    continue;
                isMember = isFirst && identity.Token.TryUse(token);
                return isFirst ? identity : null;
            }

            isFirst = false;
        }

        return present[0];
    }

    public void Dispose()
    {
        foreach (TlsIdentity identity in all.Concat(retired))
            identity.Dispose();
    }
}
