using System.Net;
using System.Net.Sockets;
using Paxtor.Pool.Launching;
using Paxtor.Transport;

namespace Paxtor.Pool.WorkerMain;

/// <summary>
/// Checks that a starting worker can connect to its master. A machine's own name often means nothing on other hosts, or
/// resolves to 127.0.1.1. Then the address that the master's ssh connection comes from usually works. Behind NAT
/// or a firewall, only one of the <see cref="SshTunnels"/> does.
/// </summary>
internal static class MasterRoute
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Firewalls drop packets, so each start behind one waits this long. One packet may be lost in it.
    /// </summary>
    private static readonly TimeSpan BeforeTunnel = TimeSpan.FromSeconds(1.5);

    /// <summary>Finds an address of the master, and makes this process use it. Blocks.</summary>
    /// <param name="settings">The worker's settings.</param>
    /// <param name="sshConnection">The variable <c>SSH_CONNECTION</c>, which begins with the client's address.</param>
    /// <exception cref="PoolException">The master cannot be reached. The message names the addresses.</exception>
    public static void Find(WorkerSettings settings, string? sshConnection)
    {
        if (UsesTunnel(settings))
            return;
        string host = settings.Credentials.Host;
        int port = settings.Credentials.LifelinePort;
        TimeSpan timeout = settings is { MayTunnel: true, Tunnel: null } ? BeforeTunnel : ConnectTimeout;
        List<string> failures = [];
        if (Resolve(host, failures).Any(address => Answers(new IPEndPoint(address, port), timeout, failures)))
            return;
        if (Guess(settings, sshConnection) is not { } guess || !Answers(new IPEndPoint(guess, port), timeout, failures))
            throw new PoolException(
                $"The worker cannot connect to the master at {host}, port {port} "
                    + $"({string.Join("; ", failures.Distinct())}). {NoRoute.Remedy}"
                    + (settings.Tunnel is null ? "" : $" {NoRoute.TunnelRemedy}")
            );
        HostAddresses.Pin(host, guess);
    }

    private static bool UsesTunnel(WorkerSettings settings)
    {
        if (settings.Tunnel is not { } ports)
            return false;
        IPEndPoint node = new(IPAddress.Loopback, ports.Node);
        IPEndPoint lifeline = new(IPAddress.Loopback, ports.Lifeline);
        // sshd allows both ports or neither, and the master's node would log the probe as a failed handshake.
        if (!Answers(lifeline, ConnectTimeout, []))
            return false;
        HostAddresses.AddTunnel(settings.Credentials.Host, settings.Credentials.Port, node);
        HostAddresses.AddTunnel(settings.Credentials.Host, settings.Credentials.LifelinePort, lifeline);
        return true;
    }

    private static IPAddress[] Resolve(string host, List<string> failures)
    {
        try
        {
            return HostAddresses.Of(host);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            failures.Add($"the name does not resolve there: {e.Message}");
            return [];
        }
    }

    private static IPAddress? Guess(WorkerSettings settings, string? sshConnection)
    {
        if (!settings.MayGuessMaster)
            return null;
        if (settings.MasterProcess != 0)
            return IPAddress.Loopback;
        return IPAddress.TryParse(sshConnection?.Split(' ')[0], out IPAddress? address) ? address : null;
    }

    private static bool Answers(IPEndPoint endpoint, TimeSpan timeout, List<string> failures)
    {
        SocketError result = Connect(endpoint, timeout);
        if (result != SocketError.Success)
            failures.Add($"{endpoint}: {new SocketException((int)result).Message}");
        return result == SocketError.Success;
    }

    // Polled, because a timer could fire first on a busy machine although the connection is there.
    private static SocketError Connect(IPEndPoint endpoint, TimeSpan timeout)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            socket.Connect(endpoint);
            return SocketError.Success;
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // Windows reports a refusal only in the second list.
            List<Socket> connected = [socket!];
            List<Socket> failed = [socket!];
            Socket.Select(null, connected, failed, timeout);
            return connected.Count + failed.Count > 0
                ? (SocketError)(int)socket!.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!
                : SocketError.TimedOut;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
        finally
        {
            socket?.Dispose();
        }
    }
}
