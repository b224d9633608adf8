using System.Globalization;

namespace Paxtor.Etcd.Wire;

/// <summary>One gRPC call or stream on an <see cref="Http2Connection"/>.</summary>
/// <param name="method">The method.</param>
/// <param name="token">The user's token, or null.</param>
/// <param name="maxBytes">The limit of each message of the response.</param>
/// <param name="onMessage">Called with each message, on the thread that reads.</param>
/// <param name="onEnd">Called once, on any thread. The reply has no body.</param>
internal sealed class Http2Call(
    string method,
    string? token,
    int maxBytes,
    Action<byte[]> onMessage,
    Action<GrpcReply> onEnd
)
{
    private readonly byte[] header = new byte[GrpcFrame.HeaderBytes];

    /// <summary>The message that is being received; null while its header is.</summary>
    private byte[]? message;

    private int filled;
    private string httpStatus = "";

    public string Method => method;

    public string? Token => token;

    /// <summary>The failure of a response that is not gRPC, such as the error page of a load balancer.</summary>
    public string NoStatus => $"it responded without a gRPC status (HTTP {httpStatus})";

    /// <summary>Whether the request consists of one message.</summary>
    public bool IsUnary { get; init; }

    /// <summary>The connection that has taken the call. Its lock guards the properties below.</summary>
    public Http2Connection? Connection { get; set; }

    /// <summary>The id of the stream; 0 before its headers are sent.</summary>
    public int Id { get; set; }

    /// <summary>The framed messages to send.</summary>
    public Queue<byte[]> Outgoing { get; } = new();

    /// <summary>The number of bytes of the first of them that are sent.</summary>
    public int Offset { get; set; }

    /// <summary>The number of bytes that the server allows to be sent.</summary>
    public long Window { get; set; }

    /// <summary>The number of received bytes for which the server has not been given new room.</summary>
    public int Consumed { get; set; }

    /// <summary>Whether a byte of a message may have been sent.</summary>
    public bool Sent { get; set; }

    /// <summary>Sends a framed message. Thread-safe.</summary>
    public void Send(byte[] frame) => Connection?.Send(this, frame);

    /// <summary>Abandons the call. Thread-safe.</summary>
    public void Cancel() => Connection?.Cancel(this, Http2Connection.TimedOut);

    /// <summary>Reports the end. Only for the one who has removed the call from its connection.</summary>
    public void End(GrpcReply reply) => onEnd(reply);

    /// <summary>Takes the headers or trailers of the response.</summary>
    /// <returns>The reply, if the response ends with them.</returns>
    public GrpcReply Receive(Dictionary<string, string> headers)
    {
        httpStatus = headers.GetValueOrDefault(":status", httpStatus);
        if (message is not null || filled > 0)
            return GrpcReply.Broken("a frame is truncated", sent: true);
        if (
            httpStatus != "200"
            || !int.TryParse(headers.GetValueOrDefault("grpc-status"), CultureInfo.InvariantCulture, out int code)
        )
            return GrpcReply.Broken(NoStatus, sent: true);
        return GrpcReply.Of((GrpcCode)code, Uri.UnescapeDataString(headers.GetValueOrDefault("grpc-message", "")), []);
    }

    /// <summary>Takes a part of the response's content.</summary>
    /// <exception cref="GrpcTooLargeException">A message is longer than allowed.</exception>
    /// <exception cref="InvalidDataException">A message is compressed.</exception>
    public void Receive(ReadOnlySpan<byte> data)
    {
        while (!data.IsEmpty && httpStatus == "200")
        {
            byte[] target = message ?? header;
            int count = Math.Min(data.Length, target.Length - filled);
            data[..count].CopyTo(target.AsSpan(filled));
            data = data[count..];
            filled += count;
            if (message is null && filled == header.Length)
                (message, filled) = (GrpcFrame.Allocate(header, maxBytes), 0);
            if (message is { } whole && filled == whole.Length)
            {
                (message, filled) = (null, 0);
                onMessage(whole);
            }
        }
    }
}
