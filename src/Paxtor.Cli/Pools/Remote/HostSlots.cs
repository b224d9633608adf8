using System.Net.Sockets;
using System.Runtime.Versioning;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The slots of this worker. All workers of a map on one host have different numbers: each number is the name of a
/// socket, which the kernel gives to one process at a time, and frees when that exits. Thread-safe.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal static class HostSlots
{
    private static readonly PriorityQueue<ShellSlot, int> Free = new();
    private static readonly List<Socket> Claims = [];
    private static readonly SemaphoreSlim Allowed = new(ShellSlot.MaxCount);

    /// <summary>
    /// Returns the free slot with the lowest number. Waits if the limit of open files allows no more.
    /// </summary>
    public static ShellSlot Take(RemoteSettings settings, CancellationToken cancellationToken)
    {
        Allowed.Wait(cancellationToken);
        lock (Free)
        {
            for (int number = 1; Free.Count == 0; number++)
            {
                if (TryClaim($"\0paxtor-slot-{settings.Map}-{number}"))
                    return new ShellSlot(settings.Shell, number);
            }

            return Free.Dequeue();
        }
    }

    public static void Return(ShellSlot slot)
    {
        lock (Free)
            Free.Enqueue(slot, slot.Number);
        Allowed.Release();
    }

    private static bool TryClaim(string name)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(name));
            Claims.Add(socket);
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            return false;
        }
    }
}
