using System.Runtime.InteropServices;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Watches the store's share for names, and warns of classes without an idle time-out. When that share or the smaller
/// one for states is almost used up, it chooses idle processes with a durable state that make room.
/// </summary>
/// <remarks>
/// Voters report how full their store is. Other engines do not. The size of an etcd database would not
/// help either: it is mostly history, which a release makes longer. There, the share is that of the embedded engine,
/// and only claims count, as if all nodes with a class had as many of its names as this one.
/// </remarks>
[OnLoop]
internal sealed class NameRoom(NameService service)
{
    /// <summary>The share where the engine reports none.</summary>
    private const long AssumedLimit = 384L << 20;

    /// <summary>The part of the share up to which voters let states grow. Claims count against it too.</summary>
    private const double StateShare = 2.0 / 3;

    /// <summary>
    /// The part of the share that claims keep beside states. Otherwise, in a store that a few large states fill, each
    /// process would exit after a short pause and free next to nothing.
    /// </summary>
    private const double KeptBesideStates = 0.01;

    /// <summary>The part of the share from which to warn.</summary>
    private const double WarnFrom = 0.4;

    /// <summary>The part of the share that names without a time-out must take to be worth a warning.</summary>
    private const double WarnOf = 0.05;

    private const double EvictFrom = 0.9;
    private const double EvictTo = 0.8;

    /// <summary>The size of a claim in the store, besides the names of its key, class and node.</summary>
    private const int ClaimOverheadBytes = 110;

    private static readonly TimeSpan WarningPause = TimeSpan.FromHours(1);

    /// <summary>The pause between two choices, in which the releases of the first show in the reports.</summary>
    private static readonly TimeSpan ChoicePause = TimeSpan.FromSeconds(5);

    /// <summary>The time after a use in which a process is not chosen.</summary>
    private static readonly TimeSpan ShortestIdle = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, ClassUse> classes = new(StringComparer.Ordinal);
    private Queue<(Activation Name, long UsedAt)> chosen = [];
    private (long Bytes, long Limit)? reported;

    /// <summary>The size of the claims of this node.</summary>
    private long ownBytes;
    private long? warnedAt;
    private long? loggedAt;
    private long? chosenAt;

    /// <summary>Whether <see cref="Check"/> may have something to do.</summary>
    public bool IsLow =>
        ownBytes > 0
        && (
            reported is var (bytes, limit)
                ? bytes >= limit * WarnFrom
                : ownBytes * (double)Math.Max(1, service.Members.All.Count) >= Limit * WarnFrom
        );

    /// <summary>The share where the engine reports none. For tests.</summary>
    public long Limit { get; set; } = AssumedLimit;

    private TimeProvider Time => service.Loop.Time;

    /// <summary>Takes the size of the store, and the size up to which it takes claims; 0 if that is unknown.</summary>
    public void Report(long bytes, long limit) => reported = limit > 0 ? (bytes, limit) : null;

    /// <summary>Counts a name that comes (1) or goes (-1).</summary>
    public void Count(Activation name, bool hasTimeout, int change)
    {
        ref ClassUse use = ref CollectionsMarshal.GetValueRefOrAddDefault(classes, name.Request.Class, out _);
        long bytes = change * ClaimBytes(name);
        ownBytes += bytes;
        use.Bytes += bytes;
        if (hasTimeout || name.Request.Restart == NameRestart.Permanent)
            return;
        use.UntimedBytes += bytes;
        use.UntimedNames += change;
    }

    /// <summary>Returns the error for a name whose claim does not fit into the store. Null when it may fit.</summary>
    public QuorumUnavailableException? ErrorIfFull(NamedProcessSpec spec) =>
        // The leader counts the whole request, which has the key seven times.
        reported is var (bytes, limit)
        && service.Store.HasQuorum
        && bytes + (8 * spec.Key.Encoded.Length) + 1024 > limit
            ? new QuorumUnavailableException(
                $"The actor {spec} was not started, because the store is full: it holds {bytes:N0} bytes, and accepts "
                    + $"actors up to {limit:N0}. Nothing was sent to it. Set NameOptions.IdleTimeout for classes with "
                    + "many keys, so that idle actors are deactivated. 'paxtor names' lists the active ones."
            )
            : null;

    /// <summary>Warns, and chooses processes, if the store is full enough for that.</summary>
    public void Check()
    {
        if (!IsLow)
            return;
        (long bytes, long limit) = reported ?? (InCluster(static (_, use) => use.Bytes), Limit);
        int percent = (int)Math.Min(100.0 * bytes / limit, 100);
        if (
            bytes >= limit * WarnFrom
            && HasPassed(warnedAt, WarningPause)
            && InCluster(static (_, use) => use.UntimedBytes) >= limit * WarnOf
        )
        {
            warnedAt = Time.GetTimestamp();
            (string name, ClassUse most) = classes.MaxBy(static c => c.Value.UntimedBytes);
            NameLogMessages.RoomIsLow(service.Log, percent, most.UntimedNames, name);
        }

        if (chosen.Count > 0 || !HasPassed(chosenAt, ChoicePause))
            return;
        long durable = InCluster((name, use) => MayBeChosen(name) ? use.Bytes : 0);
        double excess = Math.Max(
            Excess(bytes, limit, durable),
            reported is null ? 0 : Excess(bytes, limit * StateShare, durable - (limit * KeptBesideStates))
        );
        if (excess <= 0)
            return;
        chosenAt = Time.GetTimestamp();
        long own = classes.Sum(c => MayBeChosen(c.Key) ? c.Value.Bytes : 0);
        Choose((long)(excess * own / durable));
        if (chosen.Count > 0 && HasPassed(loggedAt, WarningPause))
        {
            loggedAt = chosenAt;
            NameLogMessages.MakesRoom(service.Log, percent, chosen.Peek().Name.Request.Class);
        }
    }

    /// <summary>Returns the next name that was chosen, and its last use at that time. Null for none.</summary>
    public (Activation Name, long UsedAt)? TakeChosen()
    {
        if (!chosen.TryDequeue(out (Activation, long) next))
            return null;
        if (chosen.Count == 0)
            chosen = [];
        return next;
    }

    /// <summary>Returns the size of the claims that the cluster should release to stay below a limit.</summary>
    /// <param name="bytes">The size of the store.</param>
    /// <param name="limit">The limit.</param>
    /// <param name="spare">The size of the claims that it can release.</param>
    /// <remarks>None if something else has filled the store. At the limit for names, no process could return.</remarks>
    private static double Excess(long bytes, double limit, double spare) =>
        bytes < limit * EvictFrom || bytes - spare >= limit ? 0 : Math.Min(bytes - (limit * EvictTo), spare);

    /// <summary>Chooses the least recently used processes, until their claims have a size.</summary>
    private void Choose(long bytes)
    {
        long latest = Time.GetTimestamp() - Time.ToTimestamp(ShortestIdle);
        HashSet<string> allowed = new(classes.Keys.Where(MayBeChosen), StringComparer.Ordinal);
        PriorityQueue<Activation, long> idle = new(
            service
                .Host.All.Where(n => n.UsedAt <= latest && allowed.Contains(n.Request.Class) && n.MayDeactivate)
                .Select(static n => (n, n.UsedAt))
        );
        while (bytes > 0 && idle.TryDequeue(out Activation? name, out long usedAt))
        {
            // References to a name with its own arguments need not say how to start it again.
            if (
                name.Request is { Restart: NameRestart.Permanent } or { Stays: true }
                || !(service.Idle.OptionOf(name.Request) is { } option ? option.Ticks > 0 : name.Request.IsOfClass)
            )
                continue;
            chosen.Enqueue((name, usedAt));
            bytes -= ClaimBytes(name);
        }
    }

    private bool MayBeChosen(string className) =>
        service.Runtime.Declarations.Find(className)
            is {
                Info.StateType: not null,
                Names: { Stays: false, Restart: NameRestart.Temporary, IdleTimeout: null or { Ticks: > 0 } }
            };

    /// <summary>Estimates a size in the whole cluster from its parts on this node.</summary>
    private long InCluster(Func<string, ClassUse, long> size) =>
        classes.Sum(c => size(c.Key, c.Value) * Math.Max(1, service.Members.All.Count(m => m.Declares(c.Key))));

    private bool HasPassed(long? since, TimeSpan time) => since is not { } at || Time.GetElapsedTime(at) >= time;

    private int ClaimBytes(Activation name) =>
        ClaimOverheadBytes + name.Key.Encoded.Length + name.Request.Class.Length + service.Node.Length;

    /// <summary>The claims of one class on this node: all, and the temporary ones without a time-out.</summary>
    private struct ClassUse
    {
        public long Bytes;
        public long UntimedBytes;
        public int UntimedNames;
    }
}
