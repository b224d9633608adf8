using System.Net.Sockets;

namespace Paxtor.Transport;

/// <summary>
/// Lets the operating system detect a dead peer. The pings do that too, so an option that the system lacks is left out:
/// Wine, Windows before 10 1709 and some sandboxes have only a part of them.
/// </summary>
/// <param name="options">The settings of the network.</param>
/// <param name="log">Says once which options are left out.</param>
internal sealed class KeepAlive(TcpNetworkOptions options, TransportLogMessages log)
{
    private const int LinuxTcpLevel = 6;
    private const int LinuxTcpUserTimeout = 18;

    private Option[]? supported;

    /// <summary>Sets the options that the system has. Thread-safe.</summary>
    /// <exception cref="SocketException">The connection is broken.</exception>
    public void Apply(Socket socket)
    {
        foreach (Option option in Volatile.Read(ref supported) ?? FindSupported())
            option.Set(socket);
    }

    /// <summary>
    /// Tries each option on an unused socket. On a connection, a missing option cannot be told from a reset by the
    /// peer, and .NET takes most errors for a disconnection.
    /// </summary>
    private Option[] FindSupported()
    {
        List<Option> found = [];
        List<string> missing = [];
        foreach (Option option in Wanted())
        {
            using Socket trial = new(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                option.Set(trial);
                found.Add(option);
            }
            catch (SocketException e)
            {
                missing.Add($"{option.Name} ({e.SocketErrorCode})");
            }
        }

        Option[] result = [.. found];
        if (Interlocked.CompareExchange(ref supported, result, null) is null && missing.Count > 0)
            log.NoKeepAlive(string.Join(", ", missing));
        return result;
    }

    private List<Option> Wanted()
    {
        int seconds = Math.Max(1, (int)options.PingInterval.TotalSeconds);
        List<Option> wanted =
        [
            new("SO_KEEPALIVE", static s => s.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, 1)),
            OfTcp("TCP_KEEPIDLE", SocketOptionName.TcpKeepAliveTime, seconds),
            OfTcp("TCP_KEEPINTVL", SocketOptionName.TcpKeepAliveInterval, seconds),
            OfTcp("TCP_KEEPCNT", SocketOptionName.TcpKeepAliveRetryCount, 3),
        ];
        // The time-out would also close the connection to a paused peer, once its buffer is full.
        if (OperatingSystem.IsLinux() && !options.HasPausingPeers)
        {
            // There are no keep-alives while data is unacknowledged. This time-out (RFC 5482) is for that case.
            byte[] limit = BitConverter.GetBytes((int)Math.Clamp(options.DeadAfter.TotalMilliseconds, 1, int.MaxValue));
            wanted.Add(new("TCP_USER_TIMEOUT", s => s.SetRawSocketOption(LinuxTcpLevel, LinuxTcpUserTimeout, limit)));
        }

        return wanted;

        static Option OfTcp(string name, SocketOptionName option, int value) =>
            new(name, socket => socket.SetSocketOption(SocketOptionLevel.Tcp, option, value));
    }

    private sealed record Option(string Name, Action<Socket> Set);
}
