using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The key of a member of the quorum, in the file <c>member.key</c> of its data directory. It proves the member's id to
/// the other members: who has only the cluster's secret cannot vote. Thread-safe.
/// </summary>
/// <remarks>
/// A new data directory gets a new key, so it is a new member. Counter-example if the member kept its id: A and B have
/// entry 7, C does not. B loses its disk and comes back as B, and A dies. The empty B votes for C, and entry 7 is lost.
/// </remarks>
internal sealed class MemberKey
{
    /// <summary>The name of the file.</summary>
    public const string FileName = "member.key";

    private static ReadOnlySpan<byte> Magic => "PXMK"u8;

    private readonly Lock gate = new();
    private readonly ECDsa key;
    private readonly byte[] publicKey;

    private MemberKey(ECDsa key)
    {
        this.key = key;
        publicKey = key.ExportSubjectPublicKeyInfo();
        Id = IdOf(publicKey);
    }

    /// <summary>The public key, as a SubjectPublicKeyInfo.</summary>
    public ReadOnlyMemory<byte> PublicKey => publicKey;

    /// <summary>The Raft id that belongs to the key. It is not 0, and no founder has it.</summary>
    public ulong Id { get; }

    /// <summary>Returns the Raft id that belongs to a public key.</summary>
    public static ulong IdOf(ReadOnlySpan<byte> publicKey)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(publicKey, hash);

        // 62 bits of the hash. The next bit is set, because the founders have small ids.
        return (BinaryPrimitives.ReadUInt64BigEndian(hash) >> 2) | (1UL << 62);
    }

    /// <summary>Reads the key of a directory, and makes one if there is none.</summary>
    /// <remarks>
    /// A directory of an older version has none. If a key was lost, the other members know the former one, and refuse
    /// this member. So a new key is always safe.
    /// </remarks>
    /// <param name="disk">The directory.</param>
    /// <param name="fillRandom">Fills a buffer with random bytes from a secure source.</param>
    /// <exception cref="StorageDamagedException">The file is damaged.</exception>
    public static MemberKey LoadOrCreate(IDisk disk, Action<Span<byte>> fillRandom)
    {
        if (disk.Exists(FileName))
            return Load(disk);
        ECDsa made = Create(fillRandom);
        byte[] body = made.ExportPkcs8PrivateKey();
        try
        {
            VoterFiles.Replace(disk, FileName, SnapshotFormat.WithPrefix(Magic, 1, body));
            return new MemberKey(made);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(body);
        }
    }

    /// <summary>Reads the key of a directory.</summary>
    /// <exception cref="StorageDamagedException">The file is damaged.</exception>
    public static MemberKey Load(IDisk disk)
    {
        using IDiskFile file = disk.Open(FileName);
        byte[] bytes = new byte[Math.Min(file.Length, 4096)];
        int length = file.Read(0, bytes);
        if (
            !SnapshotFormat.TryReadPrefix(bytes.AsSpan(0, length), Magic, out int bodyBytes)
            || bodyBytes != length - SnapshotFormat.HeaderBytes
            || !SnapshotFormat.IsWhole(bytes, bytes.AsSpan(SnapshotFormat.HeaderBytes, bodyBytes), 1)
        )
            throw new StorageDamagedException(VoterRefusals.DamagedKey(disk.Directory)) { File = FileName };
        ECDsa read = ECDsa.Create();
        read.ImportPkcs8PrivateKey(bytes.AsSpan(SnapshotFormat.HeaderBytes, bodyBytes), out _);
        return new MemberKey(read);
    }

    /// <summary>Signs data.</summary>
    public byte[] Sign(ReadOnlySpan<byte> data)
    {
        lock (gate)
            return key.SignData(data, HashAlgorithmName.SHA256);
    }

    /// <summary>Whether a signature was made with the private key of a public key.</summary>
    public static bool Verify(ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        try
        {
            using ECDsa verifier = ECDsa.Create();
            verifier.ImportSubjectPublicKeyInfo(publicKey, out _);
            return verifier.VerifyData(data, signature, HashAlgorithmName.SHA256);
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            return false; // the peer sent something that is no key, or a key on a curve that this system does not know
        }
    }

    private static ECDsa Create(Action<Span<byte>> fillRandom)
    {
        byte[] secret = new byte[32];
        while (true)
        {
            fillRandom(secret);
            secret[0] &= 0x7F; // below the order of the curve
            if (secret.AsSpan().IndexOfAnyExcept((byte)0) < 0)
                continue;
            ECDsa made = ECDsa.Create();
            made.ImportParameters(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = secret });
            CryptographicOperations.ZeroMemory(secret);
            return made;
        }
    }
}
