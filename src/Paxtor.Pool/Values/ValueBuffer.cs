using Paxtor.Foundation.Wire;

namespace Paxtor.Pool.Values;

/// <summary>Collects the pieces of a large value.</summary>
/// <param name="length">The length that the sender says.</param>
internal sealed class ValueBuffer(int length)
{
    /// <summary>
    /// The memory that a length in a message can take. The length may be wrong, so more memory is taken only for values
    /// of which a part has come: at most <see cref="Factor"/> times that part.
    /// </summary>
    private const int TrustedBytesMax = 16 << 20;
    private const int Factor = 16;
    private readonly ProtoWriter bytes = new(Math.Clamp(length, 0, TrustedBytesMax)) { LimitBytes = length };

    /// <summary>The number of bytes that have come.</summary>
    public int Count => bytes.Length;

    public bool IsComplete => Count == length;

    public ReadOnlyMemory<byte> Bytes => bytes.WrittenMemory;

    /// <summary>Adds a piece.</summary>
    /// <returns>False if the value would be longer than its length.</returns>
    /// <exception cref="LimitReachedException">There is no memory for the value.</exception>
    public bool Add(ReadOnlySpan<byte> piece)
    {
        int left = length - Count;
        if (piece.Length > left)
            return false;
        try
        {
            if (Count >= TrustedBytesMax)
                bytes.GetSpan((int)Math.Min(left, Count * (long)Factor));
            bytes.Raw(piece);
            return true;
        }
        catch (OutOfMemoryException)
        {
            throw ValueMemory.Exhausted($"A value of {length} bytes");
        }
    }
}
