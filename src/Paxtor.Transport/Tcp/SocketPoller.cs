using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Unix;

namespace Paxtor.Transport;

/// <summary>
/// Waits for the sockets between nodes, on one thread for the whole OS process, and runs a node's loop there. So a
/// frame that arrives at an idle node wakes one thread. With the thread pool it would be two, and the pool's threads
/// also spin before they sleep. Only on Linux; elsewhere sockets complete on the <see cref="EventThread"/>.
/// </summary>
/// <remarks>
/// The thread runs one loop at a time, and polls between its turns. What arrives for another node of the process
/// meanwhile is run by the thread pool. The sockets of the application are not affected, because .NET has a thread of
/// its own for them.
/// </remarks>
internal sealed class SocketPoller
{
    private const int MaxEvents = 64;
    private const int Add = 1;
    private const int Delete = 2;
    private const uint In = 1;
    private const uint Out = 4;
    private const uint Broken = 0x8 | 0x10 | 0x2000; // an error, or the end of one or both directions
    private const uint EdgeTriggered = 1u << 31;

    /// <summary>The offset of the id in an event: the struct is packed on x64 only.</summary>
    private static readonly int IdOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int EventBytes = IdOffset + sizeof(ulong);
    private static readonly SocketPoller? Shared = TryCreate();
    private static readonly SharedThread Thread = new("Paxtor sockets", static () => Shared!.Run());

    [ThreadStatic]
    private static SocketPoller? current;

    // Handles, so that they are closed if Paxtor unloads. Writing to the bell, an eventfd, ends a wait.
    private readonly SafeFileHandle epoll = new(Libc.EpollCreate(Libc.CloseOnExec), ownsHandle: true);
    private readonly SafeFileHandle bell = new(Libc.CreateEvent(0, Libc.CloseOnExec), ownsHandle: true);
    private readonly ConcurrentDictionary<ulong, PolledSocket> sockets = new();
    private int[] otherPorts = [];
    private ulong lastId;

    /// <summary>The loop that the thread runs now; null if it waits.</summary>
    private SerialLoop? loop;

    private int Port => (int)epoll.DangerousGetHandle();

    /// <summary>
    /// Posts a completion to the loop of its node. If the loop is idle, the thread of the poller runs it next.
    /// </summary>
    /// <returns>False if the calling thread is not that of the poller.</returns>
    public static bool TryPost(EventLoop loop, LoopItem item)
    {
        if (current is not { } poller)
            return false;
        if (loop is not SerialLoop serial || (poller.loop is { } runs && runs != serial))
            loop.Post(item);
        else if (serial.Push(item))
            poller.loop = serial;
        return true;
    }

    /// <summary>Begins to wait for a socket. Thread-safe.</summary>
    /// <returns>The id for <see cref="Remove"/>; 0 if .NET must wait for the socket.</returns>
    public static ulong TryAdd(Socket socket, PolledSocket polled)
    {
        if (Shared is not { } poller)
            return 0;
        ulong id = Interlocked.Increment(ref poller.lastId);
        poller.sockets[id] = polled;
        try
        {
            Thread.Wake();
            socket.Blocking = false;
            if (poller.Register(socket.SafeHandle, id))
            {
                poller.RemoveFromOthers(socket);
                return id;
            }

            // The limit of the system for such registrations is reached.
            socket.Blocking = true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OutOfMemoryException)
        {
            // It is closed already, which its first operation reports, or the system allows no more threads.
        }

        Remove(id);
        return 0;
    }

    /// <summary>Ends the wait. Thread-safe.</summary>
    public static void Remove(ulong id)
    {
        if (Shared is { } poller && poller.sockets.TryRemove(id, out _) && poller.sockets.IsEmpty)
            _ = Libc.Write(poller.bell, BitConverter.GetBytes(1L), sizeof(long));
    }

    private static SocketPoller? TryCreate()
    {
        if (
            !OperatingSystem.IsLinux()
            || RuntimeInformation.ProcessArchitecture is not (Architecture.X64 or Architecture.Arm64)
        )
            return null;
        SocketPoller poller = new();
        return poller.Register(poller.bell, id: 0) ? poller : null;
    }

    private bool Register(SafeHandle handle, ulong id)
    {
        Span<byte> registration = stackalloc byte[EventBytes];
        MemoryMarshal.Write(registration, In | Out | Broken | EdgeTriggered);
        MemoryMarshal.Write(registration[IdOffset..], id);
        return Libc.EpollControl(Port, Add, handle, ref registration[0]) == 0;
    }

    private int Run()
    {
        current = this;
        byte[] events = GC.AllocateArray<byte>(MaxEvents * EventBytes, pinned: true);
        while (loop is not null || !sockets.IsEmpty)
        {
            int count = Libc.EpollWait(Port, ref events[0], MaxEvents, loop is null ? -1 : 0);
            if (count < 0 && Marshal.GetLastPInvokeError() is int error and not Libc.Interrupted)
                throw new SocketException(error);
            Handle(events, count);
        }

        return Timeout.Infinite;
    }

    /// <summary>
    /// Reports the events to their sockets, and runs one turn of the loop. A method of its own, since the variables of
    /// <see cref="Run"/> would keep a disposed node alive while the thread waits.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Handle(byte[] events, int count)
    {
        for (int i = 0; i < count; i++)
        {
            ReadOnlySpan<byte> each = events.AsSpan(i * EventBytes, EventBytes);
            uint kinds = MemoryMarshal.Read<uint>(each);
            if (sockets.TryGetValue(MemoryMarshal.Read<ulong>(each[IdOffset..]), out PolledSocket? socket))
                socket.OnReady((kinds & In) != 0, (kinds & Out) != 0, (kinds & Broken) != 0);
        }

        if (loop is { } runs && !runs.RunOnce())
            loop = null;
    }

    /// <summary>
    /// Ends the registration that .NET has made during the handshake. Otherwise each frame would also wake .NET's event
    /// thread, for nothing. .NET has no method for it, so all event ports of the process are tried; only one has the
    /// socket. If none is found, nothing is lost but that time.
    /// </summary>
    private void RemoveFromOthers(Socket socket)
    {
        if (otherPorts.Length == 0)
            otherPorts = Array.FindAll(FindPorts(), other => other != Port);
        byte unused = 0;
        foreach (int other in otherPorts)
        {
            if (Libc.EpollControl(other, Delete, socket.SafeHandle, ref unused) == 0)
                return;
        }
    }

    private static int[] FindPorts()
    {
        try
        {
            // Descriptors may be closed meanwhile. Then they have no target.
            return
            [
                .. Directory
                    .GetFiles("/proc/self/fd")
                    .Where(static path => new FileInfo(path).LinkTarget == "anon_inode:[eventpoll]")
                    .Select(static path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture)),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
