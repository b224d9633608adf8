using System.Buffers.Binary;
using System.Text;

namespace Paxtor.Pool.Lifelines;

/// <summary>
/// The bytes on a lifeline, a separate connection between a worker and its master. The worker sends the length of
/// its name (1 byte), its name, and its incarnation (8 bytes). Then it sends regular beats, and at last a farewell. The
/// master replies to each beat.
/// </summary>
internal static class LifelineFormat
{
    public const byte Beat = (byte)'b';
    public const byte Farewell = (byte)'e';
    public const byte Kept = (byte)'k';

    /// <summary>The node is not a member any more, and must end at once.</summary>
    public const byte Struck = (byte)'x';

    private const int MaxName = 255;

    public static byte[] Hello(string name, long incarnation)
    {
        byte[] text = Encoding.UTF8.GetBytes(name);
        byte[] number = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(number, incarnation);
        return text.Length <= MaxName
            ? [(byte)text.Length, .. text, .. number]
            : throw new InvalidOperationException($"A node name can have at most {MaxName} bytes.");
    }

    /// <summary>Reads a name and an incarnation. Null if the other end is closed.</summary>
    public static (string Name, long Incarnation)? ReadHello(Stream stream)
    {
        int length = stream.ReadByte();
        if (length <= 0)
            return null;
        byte[] rest = new byte[length + sizeof(long)];
        if (stream.ReadAtLeast(rest, rest.Length, throwOnEndOfStream: false) < rest.Length)
            return null;
        return (Encoding.UTF8.GetString(rest, 0, length), BinaryPrimitives.ReadInt64LittleEndian(rest.AsSpan(length)));
    }
}
