using System.Net;
using System.Net.Sockets;

namespace Paxtor.PostgreSql.Tests;

/// <summary>Passes connections on to a server, and cuts them in the middle of a request or an answer.</summary>
public sealed class CuttingProxy : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly int target;
    private readonly Func<bool> cuts;

    /// <param name="target">The port of the server.</param>
    /// <param name="cuts">
    /// Asked for each piece of data, in both directions. If it is true, the data is lost and the connection closed.
    /// </param>
    public CuttingProxy(int target, Func<bool> cuts)
    {
        this.target = target;
        this.cuts = cuts;
        listener.Start();
        _ = AcceptAsync();
    }

    public int Port => ((IPEndPoint)listener.LocalEndpoint).Port;

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            Socket client;
            try
            {
                client = await listener.AcceptSocketAsync();
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                return;
            }

            _ = ServeAsync(client);
        }
    }

    private async Task ServeAsync(Socket client)
    {
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using (client)
        {
            try
            {
                await server.ConnectAsync(IPAddress.Loopback, target);
                await Task.WhenAny(PassAsync(client, server), PassAsync(server, client));
            }
            catch (SocketException) { } // The server is away.
        }
    }

    private async Task PassAsync(Socket from, Socket to)
    {
        byte[] buffer = new byte[64 << 10];
        try
        {
            while (await from.ReceiveAsync(buffer) is > 0 and int count && !cuts())
                await to.SendAsync(buffer.AsMemory(0, count));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException) { } // The other side has ended it.
    }
}
