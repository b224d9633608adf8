using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Paxtor.Transport.Tests;

/// <summary>
/// Attacks a port from several addresses of loopback until it is disposed: connections that are silent, that send a
/// ClientHello byte by byte, that send garbage, and that begin TLS without the secret. Each kind comes from two
/// addresses, which hold on to their last connections.
/// </summary>
internal sealed class Flood : IAsyncDisposable
{
    private const int HeldByEach = 100;

    private readonly CancellationTokenSource stopping = new();
    private readonly TaskCompletionSource filled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int port;
    private readonly int enough;
    private readonly Task attack;
    private int connections;

    /// <param name="port">The port to attack.</param>
    /// <param name="enough">Completes <see cref="Filled"/> after so many connections.</param>
    public Flood(int port, int enough)
    {
        Linux.Require("loopback addresses other than 127.0.0.1");
        this.port = port;
        this.enough = enough;
        Func<Socket, Task>[] kinds = [static _ => Task.CompletedTask, DripAsync, SendGarbageAsync, BeginTlsAsync];
        attack = Task.WhenAll(
            kinds
                .Concat(kinds)
                .Select((kind, i) => Task.Run(() => AttackAsync(IPAddress.Parse($"127.0.0.{i + 2}"), kind)))
        );
    }

    public Task Filled => filled.Task;

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await attack;
        stopping.Dispose();
    }

    private async Task AttackAsync(IPAddress from, Func<Socket, Task> attackOnce)
    {
        var held = new Queue<Socket>();
        while (!stopping.IsCancellationRequested)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            held.Enqueue(socket);
            try
            {
                socket.Bind(new IPEndPoint(from, 0));
                await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), stopping.Token);
                await attackOnce(socket);
            }
            catch (Exception e)
                when (e is IOException or SocketException or AuthenticationException or OperationCanceledException)
            {
                // The node hung up, as it should.
            }

            if (Interlocked.Increment(ref connections) >= enough)
                filled.TrySetResult();
            if (held.Count > HeldByEach)
                held.Dequeue().Dispose();
        }

        foreach (Socket socket in held)
            socket.Dispose();
    }

    /// <summary>The beginning of a TLS record whose end never comes.</summary>
    private static async Task DripAsync(Socket socket)
    {
        foreach (byte one in (byte[])[0x16, 0x03, 0x01, 0x02, 0x00, 0x01])
            await socket.SendAsync(new[] { one });
    }

    private static async Task SendGarbageAsync(Socket socket)
    {
        byte[] garbage = new byte[2000];
        new Random(5).NextBytes(garbage);
        await socket.SendAsync(garbage);
    }

    private async Task BeginTlsAsync(Socket socket)
    {
        await using var tls = new SslStream(new NetworkStream(socket, ownsSocket: false));
#pragma warning disable CA5359 // The stranger does not care whom it talks to.
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "paxtor",
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
        };
#pragma warning restore CA5359
        await tls.AuthenticateAsClientAsync(options, stopping.Token);
        await tls.ReadExactlyAsync(new byte[1], stopping.Token);
    }
}
