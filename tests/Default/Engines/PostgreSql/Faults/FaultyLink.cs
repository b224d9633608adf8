using System.Net;
using System.Net.Sockets;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>The network between nodes and their server, as a proxy.</summary>
internal sealed class FaultyLink : IDisposable
{
    private readonly Lock gate = new();
    private readonly TcpListener listener;
    private readonly HashSet<Connection> connections = [];
    private volatile Mode mode;
    private volatile Trap? trap;
    private volatile int target;

    /// <param name="target">The port of the server.</param>
    /// <param name="address">Where to listen, if not at a free port of 127.0.0.1.</param>
    public FaultyLink(int target, IPEndPoint? address = null)
    {
        this.target = target;
        Port = address?.Port ?? OwnPorts.Take();
        listener = new TcpListener(address?.Address ?? IPAddress.Loopback, Port);
        listener.Start();
        _ = AcceptAsync();
    }

    private enum Mode
    {
        Pass,
        Refuse,
        Swallow,
    }

    public int Port { get; }

    public string ConnectionString => PostgreSqlServer.ConnectionStringOf(Port);

    /// <summary>The number of connections that were ever made.</summary>
    public int Accepted { get; private set; }

    /// <summary>Lets new connections go to another server, as a change of DNS does.</summary>
    public void Redirect(int port) => target = port;

    /// <summary>Closes all connections, and each new one at once.</summary>
    public void Refuse()
    {
        lock (gate)
        {
            mode = Mode.Refuse;
            foreach (Connection connection in connections.ToArray())
                connection.Close();
        }
    }

    /// <summary>Drops all data. Neither side learns that, or that the other has closed its connection.</summary>
    public void Swallow()
    {
        lock (gate)
        {
            mode = Mode.Swallow;
            foreach (Connection connection in connections)
                connection.IsDead = true;
        }
    }

    /// <summary>Lets new connections work. Swallowed ones stay dead, as behind a firewall that has lost its state.</summary>
    public void Heal() => mode = Mode.Pass;

    /// <summary>Waits for a request with a marker, passes it on without its last bytes, and then swallows all.</summary>
    /// <remarks>Its answer is never read, as by a paused client.</remarks>
    public Task FreezeAsync(byte[] marker, int withheld)
    {
        Trap set = new(marker, withheld, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        trap = set;
        return set.Sprung.Task.WaitAsync(Wait.Limit);
    }

    public void Dispose()
    {
        listener.Dispose();
        Refuse();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            try
            {
                _ = ServeAsync(new Connection(await listener.AcceptSocketAsync()));
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException or InvalidOperationException)
            {
                return; // Disposed.
            }
        }
    }

    private async Task ServeAsync(Connection connection)
    {
        lock (gate)
        {
            Accepted++;
            connection.IsDead = mode == Mode.Swallow;
            if (mode == Mode.Refuse)
            {
                connection.Close();
                return;
            }

            connections.Add(connection);
        }

        try
        {
            if (!connection.IsDead)
            {
                await connection.Server.ConnectAsync(IPAddress.Loopback, target);
                await await Task.WhenAny(
                    PassAsync(connection, isRequest: true),
                    PassAsync(connection, isRequest: false)
                );
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The server is away, or one side has reset the connection.
        }

        lock (gate)
        {
            if (!connection.IsDead && connections.Remove(connection))
                connection.Close();
        }
    }

    private async Task PassAsync(Connection connection, bool isRequest)
    {
        (Socket from, Socket to) = isRequest
            ? (connection.Client, connection.Server)
            : (connection.Server, connection.Client);
        byte[] buffer = new byte[64 << 10];
        while (await from.ReceiveAsync(buffer) is > 0 and int count && !connection.IsDead)
        {
            if (isRequest && trap is { } set && buffer.AsSpan(0, count).IndexOf(set.Marker) >= 0)
            {
                trap = null;
                Swallow();
                await to.SendAsync(buffer.AsMemory(0, count - set.Withheld));
                set.Sprung.SetResult();
                return;
            }

            await to.SendAsync(buffer.AsMemory(0, count));
        }
    }

    private sealed record Trap(byte[] Marker, int Withheld, TaskCompletionSource Sprung);

    private sealed class Connection
    {
        private volatile bool isDead;

        public Connection(Socket client)
        {
            Client = client;
            Client.NoDelay = true;
        }

        public Socket Client { get; }

        /// <summary>With a fixed buffer, which an unread answer soon fills.</summary>
        public Socket Server { get; } =
            new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
            {
                NoDelay = true,
                ReceiveBufferSize = 128 << 10,
            };

        public bool IsDead
        {
            get => isDead;
            set => isDead = value;
        }

        public void Close()
        {
            Client.Dispose();
            Server.Dispose();
        }
    }
}
