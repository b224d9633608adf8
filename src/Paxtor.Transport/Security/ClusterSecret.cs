using System.Buffers;
using System.Buffers.Text;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Paxtor.Transport;

/// <summary>
/// The secret by which the nodes of a cluster authenticate, or a credential with a limited role that was derived from
/// it (<see cref="Derive"/>).
/// </summary>
/// <remarks>
/// The text of a secret is <c>pxs1_</c>, followed by base64url of 32 random bytes and the first four bytes of their
/// SHA-256. The text of a credential with a role is <c>pxr1_</c>, followed by the same of a key and its certificates.
/// The four bytes detect a damaged text. They also prevent the use of a password: an attacker on the network could
/// guess it, so only a random secret is safe.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClusterSecret
{
    private const string Prefix = "pxs1_";
    private const string RolePrefix = "pxr1_";
    private const int NewBytes = 32;
    private const int MinBytes = 16;
    private const int MaxBytes = 64;
    private const int MaxRoleBytes = 16 * 1024;
    private const int CheckBytes = 4;
    private const int GateKeyBytes = 32;
    private const int IdBytes = 4;

    /// <summary>The first TLS message of a node has room for the tokens of so many secrets.</summary>
    private const int MaxSecrets = 4;

    private readonly byte[] bytes;

    private ClusterSecret(byte[] bytes) => this.bytes = bytes;

    private ClusterSecret(RoleCredential credential, PeerAccess access)
    {
        bytes = credential.Encode();
        Credential = credential;
        Access = access;
    }

    /// <summary>The access of a node with this secret.</summary>
    public PeerAccess Access { get; } = PeerAccess.Full;

    /// <summary>The credential with a role; null if this is the secret itself.</summary>
    internal RoleCredential? Credential { get; }

    /// <summary>The random bytes of the secret.</summary>
    internal ReadOnlySpan<byte> Bytes =>
        Credential is null
            ? bytes
            : throw new InvalidOperationException("A role credential does not contain the cluster secret.");

    /// <summary>The key of <see cref="GateToken"/>. It only gives a connection its place in the queue.</summary>
    internal byte[] GateKey => Credential?.GateKey ?? DeriveKey(bytes, "gate key"u8, GateKeyBytes);

    /// <summary>
    /// A short name of the secret, for people. It is the same for each credential made from the secret, and tells
    /// nothing about it.
    /// </summary>
    internal string Id => Convert.ToHexStringLower(DeriveKey(GateKey, "id"u8, IdBytes));

    /// <summary>Makes a new secret of 256 random bits.</summary>
    public static ClusterSecret New() => new(RandomNumberGenerator.GetBytes(NewBytes));

    /// <summary>Makes a credential for nodes with limited access. The secret cannot be calculated from it.</summary>
    /// <param name="access">The access of nodes with the credential.</param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <exception cref="TransportException">This is a credential with a role, not the secret.</exception>
    /// <exception cref="ArgumentException">The role is undefined, or a key prefix or their list is empty.</exception>
    public ClusterSecret Derive(PeerAccess access, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(access);
        if (!Enum.IsDefined(access.Role))
            throw new ArgumentException(
                $"{access.Role} is not a role. Use Viewer, Member or Operator.",
                nameof(access)
            );
        if (access.KeyPrefixes is { } prefixes && (prefixes.Count == 0 || prefixes.Contains(string.Empty)))
            throw new ArgumentException(
                "The list of key prefixes is empty, or contains an empty prefix. Pass non-empty prefixes, or null for "
                    + "all keys.",
                nameof(access)
            );
        if (Credential is not null)
            throw new TransportException(
                $"This is the credential of a {Access}: other credentials can be created only from the cluster secret."
            );
        using ECDsa authority = AuthorityKey.Derive(this);
        return new ClusterSecret(
            RoleCredential.Create(authority, GateKey, access, (time ?? TimeProvider.System).GetUtcNow()),
            access
        );
    }

    /// <summary>Reads the text of a secret. White space around it is ignored.</summary>
    /// <param name="text">The text.</param>
    /// <exception cref="TransportException">
    /// The text was not made by <c>paxtor secret new</c>, or is damaged.
    /// </exception>
    public static ClusterSecret Parse(string text) =>
        TryParse(text, out ClusterSecret? secret, out string? error) ? secret : throw new TransportException(error);

    /// <summary>Reads the secrets of a node, one a line, the newest last. Empty lines are ignored.</summary>
    /// <param name="text">The text.</param>
    /// <exception cref="TransportException">
    /// A line was not made by <c>paxtor secret new</c>, or is damaged. There are too many, or they have different
    /// roles.
    /// </exception>
    public static IReadOnlyList<ClusterSecret> ParseAll(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        List<ClusterSecret> secrets = [];
        string[] lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (lines.Length > MaxSecrets)
            throw new TransportException(
                $"There are {lines.Length} secrets, but a node may have at most {MaxSecrets}: delete the oldest lines."
            );
        foreach (string line in lines.Distinct())
        {
            if (!TryParse(line, out ClusterSecret? secret, out string? error))
                throw new TransportException(
                    lines.Length == 1 ? error : $"Line {Array.IndexOf(lines, line) + 1} of {lines.Length}: {error}"
                );
            if (secrets is [{ Access: var first }, ..] && first.ToString() != secret.Access.ToString())
                throw new TransportException(
                    $"One line is the credential of a {first}, and another that of a {secret.Access}: a node can have "
                        + "only one role."
                );
            secrets.Add(secret);
        }

        return secrets.Count > 0 ? secrets : [Parse(text)];
    }

    /// <summary>Reads the text of a secret.</summary>
    /// <param name="text">The text.</param>
    /// <param name="secret">The secret.</param>
    /// <param name="error">The problem. It contains nothing of the text.</param>
    public static bool TryParse(
        string? text,
        [NotNullWhen(true)] out ClusterSecret? secret,
        [NotNullWhen(false)] out string? error
    )
    {
        secret = null;
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim();
        bool isRole = trimmed.StartsWith(RolePrefix, StringComparison.Ordinal);
        if (!isRole && !trimmed.StartsWith(Prefix, StringComparison.Ordinal))
        {
            error =
                $"The cluster secret must be generated by 'paxtor secret new'; it starts with '{Prefix}' or "
                + $"'{RolePrefix}'.";
            return false;
        }

        trimmed = trimmed[Prefix.Length..];
        byte[] decoded = new byte[(isRole ? MaxRoleBytes : MaxBytes) + CheckBytes];
        if (Base64Url.DecodeFromChars(trimmed, decoded, out _, out int count) != OperationStatus.Done)
        {
            error = "The cluster secret is damaged or too long: copy the complete secret again from its source.";
            return false;
        }

        int length = count - CheckBytes;
        if (length < MinBytes)
        {
            error =
                $"The cluster secret is too short: at least {MinBytes * 8} random bits are required. Generate one with "
                + "'paxtor secret new FILE' and copy all of it.";
            return false;
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(decoded.AsSpan(0, length), hash);
        if (!decoded.AsSpan(length, CheckBytes).SequenceEqual(hash[..CheckBytes]))
        {
            error =
                "The cluster secret is damaged: its checksum does not match. Copy the complete secret again from its "
                + "source.";
            return false;
        }

        if (isRole)
            return TryParseRole(decoded.AsSpan(0, length), out secret, out error);
        error = null;
        secret = new ClusterSecret(decoded.AsSpan(0, length).ToArray());
        return true;
    }

    /// <summary>The text of the secret, to be kept where only the nodes can read it.</summary>
    public string Reveal()
    {
        byte[] all = new byte[bytes.Length + CheckBytes];
        bytes.CopyTo(all, 0);
        SHA256.HashData(bytes).AsSpan(0, CheckBytes).CopyTo(all.AsSpan(bytes.Length));
        return (Credential is null ? Prefix : RolePrefix) + Base64Url.EncodeToString(all);
    }

    /// <summary>Returns a text without the secret, which is safe to log.</summary>
    public override string ToString() => (Credential is null ? Prefix : RolePrefix) + "…";

    /// <summary>Derives the key for one purpose.</summary>
    internal static byte[] DeriveKey(byte[] secret, ReadOnlySpan<byte> purpose, int length) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, length, "paxtor transport v1"u8.ToArray(), purpose.ToArray());

    private static bool TryParseRole(
        ReadOnlySpan<byte> data,
        [NotNullWhen(true)] out ClusterSecret? secret,
        [NotNullWhen(false)] out string? error
    )
    {
        secret = null;
        error = null;
        if (RoleCredential.Decode(data) is not { } credential)
            error =
                "The credential contains no key and certificates: create one with "
                + "'paxtor secret new --role … --from …' and copy all of it.";
        else if (credential.ReadAccess() is not { } access)
            error = "The credential has a role that this version does not know: use the version that created it.";
        else
            secret = new ClusterSecret(credential, access);
        return secret is not null;
    }
}
