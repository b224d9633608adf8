using System.Net;
using System.Net.Sockets;

namespace Paxtor.Tests;

/// <summary>
/// Finds ports for servers that are started later, and perhaps again. A port that the system chooses may have another
/// user by then: a program that asks for any port, or an outgoing connection made while a killed server is away. These
/// ports are below the range of the system, and each belongs to this process until it ends.
/// </summary>
public static class OwnPorts
{
    private const int First = 15_000;
    private const int Count = 17_000;

    private static readonly Lock Gate = new();

    /// <summary>
    /// The file with one byte for each port. The process that has the port locks the byte. The file is never closed,
    /// because that would release all locks of the process.
    /// </summary>
    private static readonly FileStream Owners = new(
        Path.Combine(Path.GetTempPath(), $"paxtor-test-ports-{Environment.UserName}"),
        FileMode.OpenOrCreate,
        FileAccess.ReadWrite,
        FileShare.ReadWrite | FileShare.Delete,
        bufferSize: 0
    );

    private static readonly HashSet<int> Taken = [];
    private static int next = Random.Shared.Next(Count);

    /// <summary>Returns an unused port.</summary>
    public static int Take() => Take(1)[0];

    /// <summary>Returns unused ports.</summary>
    public static int[] Take(int count)
    {
        lock (Gate)
        {
            int[] ports = new int[count];
            for (int found = 0, tried = 0; found < count; tried++)
            {
                if (tried > Count)
                    throw new InvalidOperationException("No port is free.");
                int port = First + (next++ % Count);
                if (!Taken.Contains(port) && TryOwn(port) && IsFree(port))
                    ports[found++] = port;
                Taken.Add(port);
            }

            return ports;
        }
    }

    private static bool TryOwn(int port)
    {
        if (OperatingSystem.IsMacOS())
            return true; // There are no locks of single bytes.
        try
        {
            Owners.Lock(port, 1);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static bool IsFree(int port)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Any, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
