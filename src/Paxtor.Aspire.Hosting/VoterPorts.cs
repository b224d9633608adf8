using System.Net;
using System.Net.Sockets;

namespace Paxtor.Aspire.Hosting;

/// <summary>
/// Free ports for the voters. They stay the same for a run of the AppHost, because running projects know them.
/// </summary>
internal sealed class VoterPorts : IDisposable
{
    private readonly List<Socket> reserved = [];
    private readonly int[] ports;

    /// <exception cref="SocketException">No port is free.</exception>
    public VoterPorts(int count)
    {
        ports = new int[count];
        try
        {
            for (int i = 0; i < count; i++)
            {
                reserved.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                reserved[i].Bind(new IPEndPoint(IPAddress.Loopback, 0));
                ports[i] = ((IPEndPoint)reserved[i].LocalEndPoint!).Port;
            }
        }
        catch (SocketException)
        {
            Dispose();
            throw;
        }

        // Only Linux lets a voter listen beside a socket that is merely bound, and then gives the port to nobody else.
        if (!OperatingSystem.IsLinux())
            Dispose();
    }

    public int Count => ports.Length;

    /// <summary>The setting <c>Quorum</c>.</summary>
    public string Quorum => string.Join(',', ports.Select(static (port, i) => $"{NameOf(i)}:{port}"));

    /// <summary>The node name of a voter. It has no port in it, so the data fits the ports of any run.</summary>
    public static string NameOf(int index) => $"v{index + 1}@{IPAddress.Loopback}";

    public string EndpointOf(int index) => $"{IPAddress.Loopback}:{ports[index]}";

    public void Dispose() => reserved.ForEach(static socket => socket.Dispose());
}
