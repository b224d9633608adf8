using Paxtor.Coordination;

namespace Paxtor.Etcd.Wire;

/// <summary>Maps the store's keys to etcd's keys, which begin with a prefix.</summary>
internal sealed class KeySpace
{
    private static readonly byte[] NoEnd = [0];
    private readonly byte[] prefix;

    /// <summary>The end of a range that includes the last key of the prefix.</summary>
    private readonly byte[] end;

    public KeySpace(ReadOnlySpan<byte> prefix)
    {
        this.prefix = prefix.ToArray();
        KeyRange all = KeyRange.Prefix(new StoreKey(this.prefix));
        end = all.IsUnbounded ? NoEnd : all.End.Span.ToArray();
    }

    /// <summary>The key in etcd, with the prefix.</summary>
    public byte[] Outer(StoreKey key)
    {
        byte[] outer = new byte[prefix.Length + key.Length];
        prefix.CopyTo(outer, 0);
        key.Span.CopyTo(outer.AsSpan(prefix.Length));
        return outer;
    }

    /// <summary>
    /// The end of a range in etcd: empty for one key, the end of the prefix for a range without an end.
    /// </summary>
    public byte[] OuterEnd(KeyRange range) =>
        range.IsSingle ? []
        : range.IsUnbounded ? end
        : Outer(range.End);

    /// <summary>The store's key, without the prefix.</summary>
    /// <exception cref="InvalidDataException">The key has another prefix, so the response belongs to another
    /// request.</exception>
    public StoreKey Inner(ReadOnlySpan<byte> outer) =>
        outer.StartsWith(prefix)
            ? StoreKey.Copy(outer[prefix.Length..])
            : throw new InvalidDataException("etcd returned a key outside of the prefix");

    /// <summary>A key that never exists: the prefix alone, since no store writes an empty key.</summary>
    public byte[] NoKey => prefix.Length > 0 ? prefix : NoEnd;

    /// <summary>Whether the bounds of a range exclude every key. etcd refuses to watch such a range.</summary>
    public static bool IsEmpty(KeyRange range) => !range.IsSingle && !range.IsUnbounded && range.End <= range.Start;
}
