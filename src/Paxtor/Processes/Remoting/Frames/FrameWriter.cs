using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Gives each thread a writer for frames, which are then copied into the buffer of a connection.</summary>
/// <remarks>
/// The writer is taken out while it is in use, because a serializer may run code that makes a call itself.
/// </remarks>
internal static class FrameWriter
{
    /// <summary>A larger buffer is not kept for the next frame.</summary>
    private const int KeptBytes = 64 * 1024;

    [ThreadStatic]
    private static ProtoWriter? spare;

    public static ProtoWriter Take()
    {
        ProtoWriter writer = spare ?? new ProtoWriter(512);
        spare = null;
        return writer;
    }

    /// <summary>Returns the writer. After an exception it need not be returned.</summary>
    public static void Return(ProtoWriter writer)
    {
        // Doubling and the size hints of serializers make a buffer longer than its frame.
        if (writer.Length > KeptBytes || writer.CapacityBytes > 4 * KeptBytes)
            return;
        writer.Clear();
        writer.LimitBytes = Array.MaxLength;
        spare = writer;
    }
}
