using System.Net;
using System.Net.Sockets;
using Paxtor.Foundation.DotNetPrivate;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Pool;

namespace Paxtor.Transport;

/// <summary>
/// Completes socket operations on the event thread of .NET's sockets: those of handshakes, and all where there is no
/// <see cref="SocketPoller"/>. By default .NET queues each completion to the thread pool. If the pool is blocked, a node
/// would receive nothing for minutes.
/// </summary>
/// <remarks>
/// The sockets of the application use the same thread. So a completion only posts to the loop, or continues elsewhere
/// by <see cref="PoolSwitch"/>. .NET has a setting for the whole process
/// (DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS), but no public one for a single socket. On platforms without it, such
/// as Windows, completions need the thread pool.
/// <para>The process-wide setting is unsafe in an application: if any code blocks in a completion, all its sockets
/// stall. TLS handshakes can still have to wait for the thread pool.</para>
/// </remarks>
internal static class EventThread
{
    /// <summary>Whether sockets can complete without the thread pool on this platform.</summary>
    public static bool IsSupported { get; } = PrivateMembers.CanCompleteInline();

    /// <summary>Makes a socket complete on the event thread, if the platform allows it.</summary>
    public static void Use(Socket socket)
    {
        if (IsSupported)
            PrivateMembers.CompleteInline(socket.SafeHandle, value: true);
    }

    /// <summary>
    /// Posts a completion to the loop. The thread of <see cref="SocketPoller"/> or of the pool may run the loop at once.
    /// The event thread never does, because the sockets of the application would have to wait.
    /// </summary>
    public static void Post(EventLoop loop, LoopItem item)
    {
        if (SocketPoller.TryPost(loop, item))
            return;
        if (!IsSupported)
            loop.PostInline(item);
        else
            loop.Post(item);
    }

    /// <summary>Accepts a connection. Then continues on a thread that may be used for long work.</summary>
    /// <remarks>
    /// If a connection is already waiting, the thread does not change. Otherwise each connection would wait for the
    /// handshakes of the ones before it.
    /// </remarks>
    public static async ValueTask<Socket> AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        ValueTask<Socket> accept = listener.AcceptAsync(cancellationToken);
        if (accept.IsCompleted)
            return await accept.ConfigureAwait(false);
        try
        {
            return await accept.ConfigureAwait(false);
        }
        finally
        {
            await new PoolSwitch();
        }
    }

    /// <summary>Connects a socket. Then continues on a thread that may be used for long work.</summary>
    public static async Task ConnectAsync(Socket socket, EndPoint endpoint, CancellationToken cancellationToken)
    {
        Use(socket);
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await new PoolSwitch();
        }
    }
}
