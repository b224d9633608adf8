using System.Net.Sockets;
using System.Text.Json;
using Paxtor.Pools;

namespace Paxtor.Cli.Pools;

/// <summary>Sends requests to a pool that runs on this machine.</summary>
internal static class PoolClient
{
    private const int MaxLine = 1 << 20;
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web);

    /// <summary>Sends a request, and waits for the reply.</summary>
    /// <returns>Null if no pool runs there.</returns>
    public static async Task<PoolAnswer?> AskAsync(
        PoolSocket socket,
        PoolRequest request,
        CancellationToken cancellationToken
    )
    {
        using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await client.ConnectAsync(socket.EndPoint, cancellationToken).ConfigureAwait(false);
            NetworkStream stream = new(client, ownsSocket: false);
            await using (stream.ConfigureAwait(false))
            {
                await WriteAsync(stream, request, cancellationToken).ConfigureAwait(false);
                return await ReadAsync<PoolAnswer>(stream, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return null;
        }
    }

    public static async Task WriteAsync<T>(Stream stream, T value, CancellationToken cancellationToken)
    {
        await stream
            .WriteAsync((byte[])[.. JsonSerializer.SerializeToUtf8Bytes(value, Format), (byte)'\n'], cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Reads a line of JSON. Returns the default value if the other side has closed, or has sent a longer line than
    /// allowed.
    /// </summary>
    public static async Task<T?> ReadAsync<T>(Stream stream, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[4096];
        int length = 0;
        while (true)
        {
            int read = await stream.ReadAsync(buffer.AsMemory(length), cancellationToken).ConfigureAwait(false);
            if (read == 0)
                return default;
            length += read;
            int end = buffer.AsSpan(0, length).IndexOf((byte)'\n');
            if (end >= 0)
                return JsonSerializer.Deserialize<T>(buffer.AsSpan(0, end), Format);
            if (length == MaxLine)
                return default;
            if (length == buffer.Length)
                Array.Resize(ref buffer, Math.Min(MaxLine, buffer.Length * 2));
        }
    }
}

/// <summary>A request of <c>paxtor pool</c> to a running pool: one line of JSON. The reply is one line, too.</summary>
/// <param name="Verb"><see cref="Status"/>, <see cref="Stop"/>, <see cref="Attach"/> or <see cref="Drain"/>.</param>
/// <param name="Node">The node to attach or to drain.</param>
internal sealed record PoolRequest(string Verb, string? Node = null)
{
    public const string Status = "status";
    public const string Stop = "stop";
    public const string Attach = "attach";
    public const string Drain = "drain";
}

/// <summary>The reply to a <see cref="PoolRequest"/>.</summary>
/// <param name="Error">The reason of a failure. Null on success.</param>
/// <param name="View">The pool, for <see cref="PoolRequest.Status"/>.</param>
/// <param name="Attached">Whether the node was attached by this request, or earlier.</param>
/// <param name="IsStarting">Whether the pool is still starting, and serves no requests yet.</param>
internal sealed record PoolAnswer(
    string? Error = null,
    PoolView? View = null,
    AttachResult? Attached = null,
    bool IsStarting = false
);
