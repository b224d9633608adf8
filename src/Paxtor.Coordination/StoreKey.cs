using System.Diagnostics;
using System.Text;

namespace Paxtor.Coordination;

/// <summary>
/// A key in the store: a byte sequence, ordered lexicographically. Keys in requests must not be empty.
/// </summary>
[DebuggerDisplay("{ToString()}")]
internal readonly struct StoreKey : IEquatable<StoreKey>, IComparable<StoreKey>
{
    private readonly byte[]? bytes;

    /// <summary>Creates a key that wraps an array without copying it.</summary>
    /// <param name="bytes">The bytes, which must not be modified afterwards.</param>
    public StoreKey(byte[] bytes) => this.bytes = bytes;

    /// <summary>The bytes of the key, as a span.</summary>
    public ReadOnlySpan<byte> Span => bytes;

    /// <summary>The bytes of the key, as a memory region.</summary>
    public ReadOnlyMemory<byte> Memory => bytes;

    /// <summary>The number of bytes.</summary>
    public int Length => bytes?.Length ?? 0;

    /// <summary>Whether the key has no bytes.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>Creates a key from the UTF-8 encoding of a string.</summary>
    /// <param name="text">The text.</param>
    public static StoreKey FromText(string text) => new(Encoding.UTF8.GetBytes(text));

    /// <summary>Creates a key from a copy of the bytes.</summary>
    /// <param name="bytes">The bytes.</param>
    public static StoreKey Copy(ReadOnlySpan<byte> bytes) => new(bytes.ToArray());

    /// <summary>Returns a new key with the given bytes appended.</summary>
    /// <param name="suffix">The bytes.</param>
    public StoreKey Append(ReadOnlySpan<byte> suffix)
    {
        byte[] joined = new byte[Length + suffix.Length];
        Span.CopyTo(joined);
        suffix.CopyTo(joined.AsSpan(Length));
        return new StoreKey(joined);
    }

    /// <summary>Returns a new key with the UTF-8 encoding of a string appended.</summary>
    /// <param name="suffix">The text.</param>
    public StoreKey Append(string suffix) => Append(Encoding.UTF8.GetBytes(suffix));

    /// <inheritdoc/>
    public bool Equals(StoreKey other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is StoreKey other && Equals(other);

    /// <summary>Returns a hash code that is stable across nodes and restarts.</summary>
    public override int GetHashCode()
    {
        uint hash = 2166136261;
        foreach (byte b in Span)
            hash = (hash ^ b) * 16777619;
        return (int)hash;
    }

    /// <inheritdoc/>
    public int CompareTo(StoreKey other) => Span.SequenceCompareTo(other.Span);

    /// <summary>
    /// Returns the key as text, escaping backslashes and all bytes outside printable ASCII as <c>\xNN</c>.
    /// </summary>
    public override string ToString()
    {
        StringBuilder text = new(Length);
        foreach (byte b in Span)
        {
            if (b is >= 0x20 and < 0x7F and not (byte)'\\')
                text.Append((char)b);
            else
                text.Append("\\x").Append(b.ToString("x2"));
        }

        return text.ToString();
    }

    /// <summary>Determines whether two keys are equal.</summary>
    public static bool operator ==(StoreKey left, StoreKey right) => left.Equals(right);

    /// <summary>Determines whether two keys differ.</summary>
    public static bool operator !=(StoreKey left, StoreKey right) => !left.Equals(right);

    /// <summary>Determines whether the left key sorts before the right key.</summary>
    public static bool operator <(StoreKey left, StoreKey right) => left.CompareTo(right) < 0;

    /// <summary>Determines whether the left key sorts after the right key.</summary>
    public static bool operator >(StoreKey left, StoreKey right) => left.CompareTo(right) > 0;

    /// <summary>Determines whether the left key sorts before or equals the right key.</summary>
    public static bool operator <=(StoreKey left, StoreKey right) => left.CompareTo(right) <= 0;

    /// <summary>Determines whether the left key sorts after or equals the right key.</summary>
    public static bool operator >=(StoreKey left, StoreKey right) => left.CompareTo(right) >= 0;
}
