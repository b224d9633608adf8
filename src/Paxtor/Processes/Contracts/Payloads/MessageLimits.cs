using System.Diagnostics.CodeAnalysis;
using System.Text;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>The limits of what processes send to each other, and the errors beyond them.</summary>
internal static class MessageLimits
{
    /// <summary>The size of a frame, for values that are written before the connection is known.</summary>
    public const int FrameBytes = 16 << 20;

    /// <summary>The texts of a report that is sent whole. The rest of the frame is for its other fields.</summary>
    public const int ReportBytes = FrameBytes - (512 << 10);

    /// <summary>The part of a text that <see cref="Cut"/> keeps.</summary>
    public const int TextChars = 32 * 1024;

    /// <summary>The most specs and references that are written inside each other's start arguments.</summary>
    public const int SpecDepth = 1_000;

    /// <summary>A longer name fits into no value of the store.</summary>
    public const int ReminderNameChars = 1 << 20;

    /// <summary>
    /// Returns the limit for start arguments that stay on this node. Writing and reading them takes several copies,
    /// which must fit into the free heap.
    /// </summary>
    public static int LocalBytes()
    {
        long free = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes - GC.GetTotalMemory(forceFullCollection: false);
        return (int)Math.Clamp(free / 8, FrameBytes, Array.MaxLength);
    }

    /// <summary>Makes the exception for a message that is over the limit of its writer.</summary>
    /// <param name="what">The message, as the subject of a sentence.</param>
    /// <param name="writer">The writer.</param>
    public static LimitReachedException TooLarge(string what, ProtoWriter writer) =>
        new(
            $"{what} needs at least {writer.NeededBytes} bytes, but a message between nodes is limited to "
                + $"{writer.LimitBytes}. Send the data in several calls or stream items, or store it "
                + "elsewhere and send its address."
        );

    /// <summary>Writes a message that stays on this node, within the limit that it would have between nodes.</summary>
    /// <exception cref="LimitReachedException">It is too large.</exception>
    public static ProtoWriter Write<T>(
        string what,
        IPayloadSerializer serializer,
        T value,
        Action<PayloadWriter, T> write
    )
    {
        ProtoWriter writer = new(256) { LimitBytes = FrameBytes };
        try
        {
            write(new PayloadWriter(writer, serializer), value);
            writer.ThrowIfOverLimit();
            return writer;
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw TooLarge(what, writer);
        }
    }

    /// <summary>
    /// Shortens a long text, and appends its length. The margin keeps that length when a cut text is quoted.
    /// </summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Cut(string? text) =>
        text is { Length: > TextChars + 1024 } ? $"{text.AsSpan(0, TextChars)} … ({text.Length} characters)" : text;

    /// <summary>Returns the size of a text in UTF-8, or a lower bound if it is larger than a frame.</summary>
    public static long BytesOf(string? text) =>
        text is null ? 0
        : text.Length > FrameBytes ? text.Length
        : Encoding.UTF8.GetByteCount(text);

    /// <exception cref="ArgumentException">The name is null or empty.</exception>
    /// <exception cref="LimitReachedException">The name is too long.</exception>
    public static void CheckReminderName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name.Length > ReminderNameChars)
            throw new LimitReachedException(
                $"The reminder name has {name.Length} characters, but a state and its reminders are limited to "
                    + $"{ReminderNameChars} bytes in total. Use a short name, and keep the data in the state."
            );
    }
}
