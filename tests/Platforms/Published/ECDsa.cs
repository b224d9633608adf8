using System.Security.Cryptography;

namespace Paxtor.Quorum.Membership;

/// <summary>
/// Wine has no ECDSA keys, and each voter needs one. Compiled into a copy of Paxtor.Quorum, this class hides .NET's. Its
/// public keys and signatures are mere hashes, which anyone could forge.
/// </summary>
internal sealed class ECDsa : System.Security.Cryptography.ECDsa
{
    private ECParameters key;

    public static new ECDsa Create() => new();

    public static new ECDsa Create(ECParameters parameters)
    {
        ECDsa made = new();
        made.ImportParameters(parameters);
        return made;
    }

    public override void ImportParameters(ECParameters parameters)
    {
        KeySizeValue = 256;
        byte[]? secret = parameters.D?.ToArray();
        key = parameters with { D = secret };
        if (secret is not null)
            key.Q = new ECPoint { X = SHA256.HashData(secret), Y = SHA256.HashData(secret) };
    }

    public override ECParameters ExportParameters(bool includePrivateParameters) =>
        key with
        {
            D = includePrivateParameters ? key.D!.ToArray() : null,
        };

    public override byte[] SignHash(byte[] hash) => SHA512.HashData([.. key.Q.X!, .. hash]);

    public override bool VerifyHash(byte[] hash, byte[] signature) => SignHash(hash).AsSpan().SequenceEqual(signature);
}
