using System.Buffers.Binary;

namespace Paxtor.Quorum;

/// <summary>An id of 128 bits, such as that of a cluster. Zero stands for none.</summary>
/// <remarks>
/// Not a <see cref="UInt128"/>, because ReadyToRun compiles no method that uses a class with such a field. The voter,
/// its log and the client would then start with unoptimized code.
/// </remarks>
/// <param name="High">The upper half.</param>
/// <param name="Low">The lower half.</param>
internal readonly record struct Id128(ulong High, ulong Low) : IFormattable
{
    public static implicit operator Id128(ulong low) => new(0, low);

    /// <summary>Reads 16 bytes, little-endian.</summary>
    public static Id128 Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]), BinaryPrimitives.ReadUInt64LittleEndian(bytes));

    /// <summary>Writes 16 bytes, little-endian.</summary>
    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Low);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], High);
    }

    /// <summary>Returns 32 hexadecimal digits.</summary>
    public override string ToString() => High.ToString("x16", null) + Low.ToString("x16", null);

    /// <summary>Returns 32 hexadecimal digits, whatever the format.</summary>
    public string ToString(string? format, IFormatProvider? formatProvider) => ToString();
}
