using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace Paxtor.Foundation.Unix;

/// <summary>The sockets of this process, whichever library has opened them.</summary>
/// <remarks>A peer is named by <see cref="NameOf"/>, or by the path to which its Unix socket is bound.</remarks>
internal static partial class OwnSockets
{
    private const int SocketLevel = 1;
    private const int PeerName = 28; // SO_PEERNAME. Unlike getpeername, it also answers while the socket connects.
    private const int BothDirections = 2;
    private const int UnixFamily = 1;
    private const int IPv4Family = 2;
    private const int IPv6Family = 10;

    public static bool AreListed => OperatingSystem.IsLinux() && Directory.Exists("/proc/self/fd");

    /// <summary>Names an IP peer. A dual-mode socket reaches the same IPv4 peer by a mapped address.</summary>
    public static string NameOf(IPAddress address, int port) =>
        new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, port).ToString();

    /// <summary>Ends the connections to some peers as a failing network would. Their descriptors stay open.</summary>
    /// <returns>The number of connections.</returns>
    /// <exception cref="IOException">The descriptors cannot be listed.</exception>
    public static int ShutDown(string[] peers)
    {
        int count = 0;
        foreach (int socket in To(peers))
        {
            int result = End(socket, BothDirections);
            if (result == 0)
                count++;
        }

        return count;
    }

    public static IEnumerable<int> To(string[] peers)
    {
        if (peers.Length == 0)
            return [];
        return Directory
            .GetFileSystemEntries("/proc/self/fd")
            .Select(static path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture))
            .Where(socket => PeerOf(socket) is { } peer && peers.Contains(peer, StringComparer.Ordinal));
    }

    private static string? PeerOf(int socket)
    {
        Span<byte> family = stackalloc byte[2];
        if (!TryReadPeer(socket, family))
            return null;
        return BitConverter.ToUInt16(family) switch
        {
            IPv4Family => IPv4PeerOf(socket),
            IPv6Family => IPv6PeerOf(socket),
            UnixFamily => PathOf(socket),
            _ => null,
        };
    }

    private static string? IPv4PeerOf(int socket)
    {
        Span<byte> peer = stackalloc byte[16]; // sockaddr_in
        if (!TryReadPeer(socket, peer))
            return null;
        return NameOf(new IPAddress(peer[4..8]), BinaryPrimitives.ReadUInt16BigEndian(peer[2..]));
    }

    private static string? IPv6PeerOf(int socket)
    {
        Span<byte> peer = stackalloc byte[28]; // sockaddr_in6
        if (!TryReadPeer(socket, peer))
            return null;
        IPAddress address = new(peer[8..24], scopeid: BitConverter.ToUInt32(peer[24..]));
        return NameOf(address, BinaryPrimitives.ReadUInt16BigEndian(peer[2..]));
    }

    /// <summary>An abstract name begins with a null character.</summary>
    private static string? PathOf(int socket)
    {
        Span<byte> peer = stackalloc byte[128]; // sockaddr_un
        int length = peer.Length;
        int result = GetPeer(socket, peer, ref length);
        return result == 0 ? Encoding.UTF8.GetString(peer[2..length]).TrimEnd('\0') : null;
    }

    /// <summary>Reads the start of the peer's address. Linux refuses a buffer that is longer than that.</summary>
    private static bool TryReadPeer(int socket, Span<byte> start)
    {
        int length = start.Length;
        return GetOption(socket, SocketLevel, PeerName, start, ref length) == 0;
    }

    [LibraryImport("libc", EntryPoint = "getpeername")]
    private static partial int GetPeer(int socket, Span<byte> address, ref int length);

    [LibraryImport("libc", EntryPoint = "getsockopt")]
    private static partial int GetOption(int socket, int level, int name, Span<byte> value, ref int length);

    [LibraryImport("libc", EntryPoint = "shutdown")]
    private static partial int End(int socket, int directions);
}
