using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Npgsql;
using Paxtor.Foundation.Unix;

namespace Paxtor.PostgreSql;

/// <summary>Where one host of the connection string is, and whether it answers the node. Thread-safe.</summary>
/// <remarks>
/// This is not the node's quorum: a server that is full, is a standby or denies the login still answers, and may serve
/// the application.
/// </remarks>
internal sealed partial class ServerContact(string host, int port, TimeProvider time, ILogger log)
{
    /// <summary>Longer than the lock timeout of the routines, after which a blocked server answers.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(2);

    private volatile string[] peers = [];
    private long waitingSince;

    /// <summary>The server's names for <see cref="OwnSockets"/>. Empty until it is located.</summary>
    public string[] Peers => peers;

    public bool IsSilent
    {
        get
        {
            long since = Volatile.Read(ref waitingSince);
            return since != 0 && time.GetElapsedTime(since) >= SilenceLimit;
        }
    }

    /// <summary>Whether an attempt to connect was rejected, as opposed to unanswered.</summary>
    public static bool IsAnswer(Exception error) =>
        error is PostgresException
        || error.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused };

    /// <summary>Notes that a request is sent. The silence counts from the first one since the last answer.</summary>
    public void BeginWait() => Interlocked.CompareExchange(ref waitingSince, time.GetTimestamp(), 0);

    public void EndWait() => Volatile.Write(ref waitingSince, 0);

    /// <summary>Finds the <see cref="Peers"/> in the background, since Npgsql does not reveal the address.</summary>
    /// <remarks>Call it when the server has answered. During an outage, the name may fail or lead elsewhere.</remarks>
    public async Task LocateAsync()
    {
        if (ConnectionText.IsSocket(host))
        {
            string folder = host.StartsWith('@') ? $"\0{host[1..]}" : Path.GetFullPath(host);
            peers = [Path.Join(folder, $".s.PGSQL.{port}")];
        }
        else if (IPAddress.TryParse(host, out IPAddress? address))
            peers = [OwnSockets.NameOf(address, port)];
        else
        {
            try
            {
                IPAddress[] addresses = await Dns.GetHostAddressesAsync(host).ConfigureAwait(false);
                peers = Array.ConvertAll(addresses, found => OwnSockets.NameOf(found, port));
            }
            catch (SocketException e)
            {
                LogNotLocated(log, host, e.Message);
            }
        }
    }

    [LoggerMessage(EventId = 962, Level = LogLevel.Debug, Message = "The addresses of {Host} are unknown: {Reason}")]
    private static partial void LogNotLocated(ILogger log, string host, string reason);
}
