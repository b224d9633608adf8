using Microsoft.AspNetCore.SignalR.Protocol;
using Paxtor.Foundation.ObjectPools;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>Writes the frames of backplane.proto. Thread-safe.</summary>
internal static class FrameWriter
{
    /// <summary>A larger buffer is not kept for the next frame.</summary>
    private const int KeptBytes = 64 << 10;

    /// <summary>Returns a frame as a link sends it, beginning with <see cref="ProcessFrameKind.Backplane"/>.</summary>
    /// <exception cref="LimitReachedException">The frame is too large.</exception>
    public static byte[] Write<T>(T content, Action<ProtoWriter, T> write)
        where T : allows ref struct
    {
        ProtoWriter writer = (ProtoWriter?)SharedPool<PoolKey>.Rent() ?? new ProtoWriter();
        writer.LimitBytes = BackplaneLimits.MessageBytes;
        try
        {
            writer.Raw([(byte)ProcessFrameKind.Backplane]);
            write(writer, content);
            writer.ThrowIfOverLimit();
            return writer.Written.ToArray();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw new LimitReachedException(
                $"The SignalR message was not sent: it needs at least {writer.NeededBytes:N0} bytes, but the limit "
                    + $"between instances is {BackplaneLimits.MessageBytes:N0}, for all hub protocols together. Send "
                    + "the data in several messages, or let the client download it."
            );
        }
        finally
        {
            writer.Clear();
            if (writer.CapacityBytes <= KeptBytes)
                SharedPool<PoolKey>.Return(writer);
        }
    }

    /// <summary>Writes a hub message in one protocol, as a <see cref="PayloadProto"/>.</summary>
    public static void WritePayload(this ProtoWriter writer, int field, IHubProtocol protocol, HubMessage message)
    {
        int payload = writer.BeginMessage(field);
        writer.String(PayloadProto.ProtocolField, protocol.Name);
        int content = writer.BeginMessage(PayloadProto.ContentField);
        protocol.WriteMessage(message, writer);
        writer.EndMessage(content);
        writer.EndMessage(payload);
    }

    private readonly struct PoolKey;
}
