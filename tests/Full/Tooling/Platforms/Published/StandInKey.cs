using System.Security.Cryptography;

/// <summary>
/// Stands in for the ECDSA keys that Wine lacks, and that each node needs. Its public keys and signatures are mere
/// hashes, which anyone could forge.
/// </summary>
internal sealed class StandInKey : ECDsa
{
    private ECParameters key;

    public static new ECDsa Create() => new StandInKey();

    public static new ECDsa Create(ECCurve curve) =>
        Create(new ECParameters { Curve = curve, D = RandomNumberGenerator.GetBytes(32) });

    public static new ECDsa Create(ECParameters parameters)
    {
        StandInKey made = new();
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
