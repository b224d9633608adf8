using System.Net;
using System.Net.Sockets;
using Paxtor.Foundation.Unix;

namespace Paxtor.Transport;

/// <summary>
/// Limits the cost of incoming connections that have not authenticated. So strangers cannot block members of the
/// cluster. Thread-safe.
/// </summary>
/// <remarks>
/// Each connection begins as a stranger. If there are too many strangers, a new one replaces the oldest connection of
/// the address with the most connections. With a <see cref="GateToken"/>, a connection counts as a member. Members have
/// a limit of their own, and are never replaced. Other connections may begin a TLS handshake as long as the budget
/// allows it. Addresses that have authenticated recently have a separate budget, because nodes with certificates of the
/// operator have no tokens.
/// </remarks>
internal sealed class HandshakeGate(int max, int maxPerAddress, TransportLogMessages log, TimeProvider time)
{
    private const int MaxKnownAddresses = 10_000;
    private const int MinRoom = 4;

    private readonly Lock gate = new();
    private readonly LinkedList<HandshakePlace> strangers = [];
    private readonly PlaceCounter strangerPlaces = new(max, maxPerAddress);
    private readonly PlaceCounter memberPlaces = new(max, maxPerAddress);
    private readonly RecentSet<IPAddress> known = new(TimeSpan.FromHours(12), MaxKnownAddresses, time);
    private readonly HandshakeBudget knownBudget = new(time);
    private readonly HandshakeBudget unknownBudget = new(time);

    public bool CountsFailures { get; init; } = true;

    /// <summary>The number of connections that count as strangers.</summary>
    public int Strangers
    {
        get
        {
            lock (gate)
                return strangerPlaces.Count;
        }
    }

    /// <summary>Admits a connection that was just accepted. If there are too many, closes others.</summary>
    public HandshakePlace Enter(Socket socket, int received = 0)
    {
        HandshakePlace place = new(socket) { HasSpoken = received >= 16 };
        int room = RoomBeside(socket);
        while (true)
        {
            HandshakePlace lost;
            string? limit;
            lock (gate)
            {
                limit = strangers.Count >= room ? "open files (ulimit -n)" : strangerPlaces.TryEnter(place.Address);
                if (limit is null)
                    return strangers.AddLast(place).Value;
                lost = strangerPlaces[place.Address] >= maxPerAddress ? Oldest(place.Address) : OldestOfBusiest();
                Remove(lost, PlaceKind.Lost);
            }

            if (CountsFailures)
                TransportMetrics.HandshakeFailures.Add(1);
            log.TooManyHandshakes(lost.Remote, limit);
            lost.Socket.Close(0);
        }
    }

    /// <summary>Decides whether a connection may begin a TLS handshake.</summary>
    /// <param name="place">The place of the connection.</param>
    /// <param name="hasToken">Whether the ClientHello had a valid <see cref="GateToken"/>.</param>
    /// <returns>Null if it may; otherwise the limit that is reached.</returns>
    public string? TryBeginTls(HandshakePlace place, bool hasToken)
    {
        lock (gate)
        {
            if (hasToken)
                return TryAdmit(place);
            HandshakeBudget budget = known.Contains(place.Address) ? knownBudget : unknownBudget;
            if (!budget.TryTake(place.Address))
                return "TLS handshakes with unauthenticated peers";
            place.Budget = budget;
            return null;
        }
    }

    /// <summary>Makes a connection that has authenticated a member, if it is not one.</summary>
    /// <returns>Null, or the limit that is reached.</returns>
    public string? TryProve(HandshakePlace place)
    {
        lock (gate)
        {
            known.Add(place.Address);
            return TryAdmit(place);
        }
    }

    /// <summary>Records the address of a member.</summary>
    public void Remember(IPAddress address)
    {
        lock (gate)
            known.Add(address);
    }

    /// <summary>Frees a place at the end of the handshake. More calls do nothing.</summary>
    public void Leave(HandshakePlace place)
    {
        lock (gate)
        {
            if (place.Kind == PlaceKind.Stranger)
                Remove(place, PlaceKind.Left);
            else if (place.Kind == PlaceKind.Member)
                memberPlaces.Leave(place.Address);
            place.Kind = place.Kind == PlaceKind.Lost ? PlaceKind.Lost : PlaceKind.Left;
        }
    }

    /// <summary>
    /// Returns the address for the limits. For IPv6 this is the /64 network, because a host often owns all of it.
    /// </summary>
    public static IPAddress KeyOf(EndPoint? remote)
    {
        if (remote is not IPEndPoint { Address: var address })
            return IPAddress.None;
        if (address.IsIPv4MappedToIPv6)
            return address.MapToIPv4();
        if (address.AddressFamily != AddressFamily.InterNetworkV6)
            return address;
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out _);
        bytes[8..].Clear();
        return new IPAddress(bytes);
    }

    /// <summary>
    /// Returns how many strangers may stay: a quarter of the descriptors above that of a new socket. It has got the
    /// lowest free one, so the room shrinks as the application, members and other ports use more.
    /// </summary>
    private static int RoomBeside(Socket socket) =>
        OperatingSystem.IsWindows()
            ? int.MaxValue
            : Math.Max(MinRoom, (Libc.MaxOpenFiles() - (int)socket.SafeHandle.DangerousGetHandle()) / 4);

    private string? TryAdmit(HandshakePlace place)
    {
        if (place.Kind == PlaceKind.Member)
            return null;
        if (place.Kind == PlaceKind.Lost)
            return "unauthenticated connections";
        if (memberPlaces.TryEnter(place.Address) is { } limit)
            return limit;
        Remove(place, PlaceKind.Member);
        place.Budget?.GiveBack();
        return null;
    }

    private void Remove(HandshakePlace place, PlaceKind kind)
    {
        strangers.Remove(place);
        strangerPlaces.Leave(place.Address);
        place.Kind = kind;
    }

    private HandshakePlace Oldest(IPAddress address) => strangers.First(p => p.Address.Equals(address));

    /// <summary>Returns the oldest connection of the address with the most connections.</summary>
    private HandshakePlace OldestOfBusiest()
    {
        // Of the more frequent kind, so a silent flood spares a peer whose first bytes came before its accept.
        bool mostSpoke = strangers.Count(static p => p.HasSpoken) * 2 > strangers.Count;
        return strangers.MaxBy(p => (strangerPlaces[p.Address], p.HasSpoken == mostSpoke))!;
    }
}

/// <summary>Counts connections, in total and for each remote address. Not thread-safe.</summary>
internal sealed class PlaceCounter(int max, int maxPerAddress)
{
    private readonly Dictionary<IPAddress, int> byAddress = [];

    /// <summary>The number of connections.</summary>
    public int Count { get; private set; }

    /// <summary>Returns the number of connections of an address.</summary>
    public int this[IPAddress address] => byAddress.GetValueOrDefault(address);

    /// <summary>Adds a connection. Returns null, or the limit that is reached.</summary>
    public string? TryEnter(IPAddress address)
    {
        int present = this[address];
        if (present >= maxPerAddress)
            return $"MaxPendingHandshakesPerAddress ({maxPerAddress})";
        if (Count >= max)
            return $"MaxPendingHandshakes ({max})";
        byAddress[address] = present + 1;
        Count++;
        return null;
    }

    public void Leave(IPAddress address)
    {
        Count--;
        if (--byAddress[address] == 0)
            byAddress.Remove(address);
    }
}
