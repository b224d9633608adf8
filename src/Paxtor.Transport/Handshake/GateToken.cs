using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Paxtor.Transport;

/// <summary>
/// Makes and checks the token that a dialer sends as the server name of its ClientHello. So the other node recognizes
/// members of the cluster before the expensive part of the TLS handshake. Thread-safe.
/// </summary>
/// <remarks>
/// The token does not authenticate. Without it, a connection only waits with those of strangers. It is valid for one
/// node, for some minutes, and once. So a recorded token is useless. It is one label of a host name, in lower-case hex:
/// 4 bytes of time (Unix seconds), 8 random bytes, and 16 bytes of an HMAC-SHA256 over both and the name of the other
/// node.
/// <para>The ClientHello carries tokens instead of the ids of secrets, so that an observer can neither recognize a
/// secret nor tell whether two clusters share one.</para>
/// </remarks>
internal sealed class GateToken(byte[] key, string localName, TimeProvider time)
{
    private const int TimeBytes = sizeof(uint);
    private const int SaidBytes = TimeBytes + sizeof(ulong);
    private const int MacBytes = 16;
    private const int Bytes = SaidBytes + MacBytes;
    private const int MaxRemembered = 100_000;

    /// <summary>The maximum difference between the clocks of two nodes.</summary>
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);

    private readonly Lock gate = new();
    private readonly RecentSet<ulong> used = new(Skew * 2, MaxRemembered, time);

    /// <summary>Makes a token for a connection to a node.</summary>
    public string Create(string target)
    {
        Span<byte> token = stackalloc byte[Bytes];
        BinaryPrimitives.WriteUInt32BigEndian(token, (uint)time.GetUtcNow().ToUnixTimeSeconds());
        RandomNumberGenerator.Fill(token[TimeBytes..SaidBytes]);
        Sign(token[..SaidBytes], target, token[SaidBytes..]);
        return Convert.ToHexStringLower(token);
    }

    /// <summary>Whether a token was made for this node with the same secret. It may be old, or used.</summary>
    public bool Knows(ReadOnlySpan<char> text) => TryRead(text, stackalloc byte[Bytes]);

    /// <summary>Whether a text is a valid token for this node. Each token is valid only once.</summary>
    public bool TryUse(ReadOnlySpan<char> text)
    {
        Span<byte> token = stackalloc byte[Bytes];
        if (!TryRead(text, token))
            return false;
        TimeSpan apart =
            time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32BigEndian(token));
        if (apart.Duration() > Skew)
            return false;
        lock (gate)
            return used.Add(BinaryPrimitives.ReadUInt64BigEndian(token[TimeBytes..]));
    }

    private bool TryRead(ReadOnlySpan<char> text, Span<byte> token)
    {
        if (
            text.Length != Bytes * 2
            || Convert.FromHexString(text, token, out _, out _) != System.Buffers.OperationStatus.Done
        )
            return false;
        Span<byte> expected = stackalloc byte[MacBytes];
        Sign(token[..SaidBytes], localName, expected);
        return CryptographicOperations.FixedTimeEquals(expected, token[SaidBytes..]);
    }

    private void Sign(ReadOnlySpan<byte> said, string target, Span<byte> mac)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key, [.. said, .. Encoding.UTF8.GetBytes(target)], hash);
        hash[..MacBytes].CopyTo(mac);
    }
}
