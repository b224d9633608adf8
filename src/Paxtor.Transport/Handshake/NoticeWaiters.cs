using System.Net.Sockets;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>
/// Keeps the connections of other nodes that carry nothing but a notice, until it arrives. They do not belong to the
/// peers: a node has them beside its ordinary connection.
/// </summary>
/// <remarks>
/// A connection stays open when this node no longer accepts the credential that the other node has proven. That does no
/// harm, because the notice speaks only of the node that has prepared it.
/// </remarks>
internal sealed class NoticeWaiters(
    PeerTable table,
    WorkTracker work,
    TcpNetworkOptions options,
    CancellationToken stopping
)
{
    private int count;

    /// <summary>Waits for the notice of a node, in the background.</summary>
    /// <exception cref="HandshakeFailedException">There are too many such connections.</exception>
    public void Begin(HandshakeAttempt attempt, Hello hello)
    {
        // Two for each peer, because a node makes the next one before it closes the last.
        if (Interlocked.Increment(ref count) > options.MaxPeers * 2L)
        {
            Interlocked.Decrement(ref count);
            throw new HandshakeFailedException(
                new Refusal(RefusalCode.TooManyPeers, $"'{options.LocalName}' awaits crash notices of too many nodes"),
                byPeer: false
            );
        }

        (Socket socket, Stream stream) = attempt.Take();
        bool begun = work.Run(async () =>
        {
            try
            {
                using (socket)
                await using (stream.ConfigureAwait(false))
                    await WaitAsync(stream, hello).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref count);
            }
        });
        if (!begun)
        {
            socket.Dispose();
            stream.Dispose();
        }
    }

    private async Task WaitAsync(Stream stream, Hello hello)
    {
        try
        {
            // Without a buffer, an idle connection takes little memory.
            _ = await stream.ReadAsync(Memory<byte>.Empty, stopping).ConfigureAwait(false);
            using var timeout = new CancellationTokenSource(options.HandshakeTimeout, table.Loop.Time);
            HandshakeMessage message = await HandshakeStream.ReadAsync(stream, timeout.Token).ConfigureAwait(false);
            if (message.Notice is { } notice)
                table.Loop.Post(
                    static s => s.Table.OnNotice(s.Hello, s.Notice),
                    (Table: table, Hello: hello, Notice: notice)
                );
        }
        catch (HandshakeFailedException e)
        {
            table.Log.Dropped(hello.Node, e.Message);
        }
        catch (Exception e) when (TlsSocketTransport.IsBreak(e))
        {
            // The node no longer needs it, or its machine is gone.
        }
    }
}
