using System.Net;
using System.Net.Sockets;

namespace Paxtor.Transport;

/// <summary>The state of a <see cref="HandshakePlace"/>.</summary>
internal enum PlaceKind
{
    /// <summary>The connection counts as a stranger. A new one may replace it.</summary>
    Stranger,

    /// <summary>The connection counts as a member. It is not replaced.</summary>
    Member,

    /// <summary>The connection was replaced and closed.</summary>
    Lost,

    /// <summary>The handshake has ended.</summary>
    Left,
}

/// <summary>The place of an incoming connection in the <see cref="HandshakeGate"/>, until its handshake ends.</summary>
internal sealed class HandshakePlace(Socket socket)
{
    public Socket Socket => socket;

    /// <summary>The address of the peer; null if the connection is already closed.</summary>
    public EndPoint? Remote { get; } = SocketSettings.RemoteOf(socket);

    /// <summary>The address for the limits; see <see cref="HandshakeGate.KeyOf"/>.</summary>
    public IPAddress Address => field ??= HandshakeGate.KeyOf(Remote);

    /// <summary>Whether more than a few bytes had arrived when it was accepted.</summary>
    public bool HasSpoken { get; init; }

    /// <summary>The state. Only the gate changes it.</summary>
    public PlaceKind Kind { get; set; }

    /// <summary>The budget from which the TLS handshake was taken; null with a token.</summary>
    public HandshakeBudget? Budget { get; set; }
}

/// <summary>
/// Limits the TLS handshakes of connections without a token. Each takes about 2 ms of processor time. Successful ones
/// do not count, so members without tokens are hardly limited. Not thread-safe.
/// </summary>
internal sealed class HandshakeBudget(TimeProvider time)
{
    private const double PerSecond = 50;

    /// <summary>This number at once delays the handshakes of members by a tenth of a second.</summary>
    private const double Most = 50;

    /// <summary>The part that is reserved for addresses without a recent handshake.</summary>
    private const double KeptForNewcomers = 25;

    private const int MaxAddresses = 10_000;

    private readonly RecentSet<IPAddress> served = new(TimeSpan.FromSeconds(10), MaxAddresses, time);
    private double left = Most;
    private long countedAt = time.GetTimestamp();

    /// <summary>Takes a handshake from the budget. Returns false if there is none for this address.</summary>
    public bool TryTake(IPAddress address)
    {
        long now = time.GetTimestamp();
        left = Math.Min(Most, left + (time.GetElapsedTime(countedAt, now).TotalSeconds * PerSecond));
        countedAt = now;
        if (left < (served.Contains(address) ? KeptForNewcomers : 1))
            return false;
        left--;
        served.Add(address);
        return true;
    }

    /// <summary>Returns a handshake to the budget, because it succeeded.</summary>
    public void GiveBack() => left++;
}

/// <summary>
/// Keeps values for at least a time span, and at most about twice as long. After <paramref name="max"/> new values it
/// drops old ones earlier, to limit its size. Not thread-safe.
/// </summary>
internal sealed class RecentSet<T>(TimeSpan span, int max, TimeProvider time)
{
    private HashSet<T> recent = [];
    private HashSet<T> older = [];
    private long since = time.GetTimestamp();

    public bool Contains(T value)
    {
        Forget();
        return recent.Contains(value) || older.Contains(value);
    }

    /// <summary>Adds or renews a value. Returns true if it is new.</summary>
    public bool Add(T value)
    {
        Forget();
        return recent.Add(value) && !older.Contains(value);
    }

    private void Forget()
    {
        TimeSpan age = time.GetElapsedTime(since);
        if (age < span && recent.Count < max)
            return;
        (recent, older) = (older, recent);
        recent.Clear();
        if (age >= span * 2)
            older.Clear();
        since = time.GetTimestamp();
    }
}
