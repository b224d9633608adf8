using System.Text;
using Paxtor.Coordination;
using Paxtor.Tests.Differential;

namespace Paxtor.PostgreSql.Tests.Differential;

/// <summary>
/// Makes random steps on keys around and beyond the 2,000 bytes that the index holds. The index orders longer keys with
/// the same beginning by their hash, so only the store's own sorting and filtering put them right.
/// </summary>
internal sealed class LongKeySteps : RandomSteps
{
    private const int Indexed = 2_000;

    /// <summary>Random letters, which PostgreSQL cannot compress to fit into an index.</summary>
    private static readonly string Letters =
        "k" + new Random(1).GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJ", 4_095);

    private static readonly int[] Stems = [4_093, 2_700, Indexed + 30, Indexed, Indexed - 1, Indexed - 2];

    private readonly StoreKey[] keys;

    public LongKeySteps(Random random)
        : base(random)
    {
        keys = [.. Enumerable.Range(0, 28).Select(_ => Fresh()), Stem(1), Stem(1).Append([0xFF])];
    }

    public override string Shorten(string text) =>
        Stems.Aggregate(text, static (t, n) => t.Replace(Letters[..n], $"<{n}>", StringComparison.Ordinal));

    /// <summary>Some are fresh, so that bounds also lie between the keys.</summary>
    protected override StoreKey Key() => Random.Next(8) == 0 ? Fresh() : keys[Random.Next(keys.Length)];

    protected override StoreKey Prefix()
    {
        StoreKey key = Key();
        return StoreKey.Copy(key.Span[..Math.Max(1, key.Length - Random.Next(4))]);
    }

    private static StoreKey Stem(int length) => new(Encoding.ASCII.GetBytes(Letters, 0, length));

    private StoreKey Fresh() =>
        Stem(Stems[Random.Next(Stems.Length)]).Append(Random.GetItems<byte>([0, 1, (byte)'~', 0xFF], Random.Next(4)));
}
