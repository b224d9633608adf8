using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Paxtor.Foundation.Unix;

/// <summary>The sockets of this process, whichever library has opened them.</summary>
internal static partial class OwnSockets
{
    private const int SocketLevel = 1;
    private const int PeerName = 28; // SO_PEERNAME. Unlike getpeername, it also answers while the socket connects.
    private const int BothDirections = 2;

    public static bool AreListed => OperatingSystem.IsLinux() && Directory.Exists("/proc/self/fd");

    /// <summary>Ends the connections to some ports as a failing network would. Their descriptors stay open.</summary>
    /// <returns>The number of connections.</returns>
    /// <exception cref="IOException">The descriptors cannot be listed.</exception>
    public static int ShutDown(int[] ports) => To(ports).Count(static socket => End(socket, BothDirections) == 0);

    public static IEnumerable<int> To(int[] ports) =>
        Directory
            .GetFileSystemEntries("/proc/self/fd")
            .Select(static path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture))
            .Where(socket => PeerPort(socket) is { } port && ports.Contains(port));

    private static int? PeerPort(int socket)
    {
        Span<byte> address = stackalloc byte[4]; // the family, where IPv4 is 2 and IPv6 is 10, and the port
        int length = address.Length;
        bool hasPeer = GetOption(socket, SocketLevel, PeerName, address, ref length) == 0;
        return hasPeer && BitConverter.ToUInt16(address) is 2 or 10
            ? BinaryPrimitives.ReadUInt16BigEndian(address[2..])
            : PortInPath(socket);
    }

    /// <summary>The Unix socket of PostgreSQL, or of a proxy for it, has the port in its name.</summary>
    private static int? PortInPath(int socket)
    {
        Span<byte> address = stackalloc byte[128];
        int length = address.Length;
        ReadOnlySpan<byte> path = GetPeer(socket, address, ref length) == 0 ? address[..length].TrimEnd((byte)0) : [];
        int at = path.LastIndexOf(".s.PGSQL."u8);
        return at > 0 && int.TryParse(path[(at + 9)..], CultureInfo.InvariantCulture, out int port) ? port : null;
    }

    [LibraryImport("libc", EntryPoint = "getpeername")]
    private static partial int GetPeer(int socket, Span<byte> address, ref int length);

    [LibraryImport("libc", EntryPoint = "getsockopt")]
    private static partial int GetOption(int socket, int level, int name, Span<byte> value, ref int length);

    [LibraryImport("libc", EntryPoint = "shutdown")]
    private static partial int End(int socket, int directions);
}
