using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>The settings of a <see cref="QuorumVoter"/>.</summary>
internal sealed record QuorumVoterOptions
{
    /// <summary>The name of this node.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The voters in the settings, in any order. They found the cluster. Once it is formed, they only say where to look
    /// for it. A single voter forms its cluster at once.
    /// </summary>
    public required IReadOnlyList<VoterAddress> Voters { get; init; }

    /// <summary>
    /// Returns the address at which other nodes reach this one; empty if there is none. Called on the loop, after the
    /// start of the network, because that may choose the port.
    /// </summary>
    public Func<string> Endpoint { get; init; } = static () => "";

    /// <summary>The failure zone of this node, such as a data center; empty if it has none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>
    /// Whether an empty data directory may found a cluster. If false, it can only join one. Default true.
    /// </summary>
    public bool MayFound { get; init; } = true;

    /// <summary>
    /// Whether a node that starts again belongs to a new cluster anyway, as in a pool. Default false.
    /// </summary>
    public bool EndsWithItsVoter { get; init; }

    /// <summary>Whether this node would found a second cluster by itself, if it lost its data directory.</summary>
    public bool FoundsAlone => MayFound && !EndsWithItsVoter && Voters is [var only] && only.Name == Name;

    /// <summary>The key of the data directory. Without it, the node can be a founder, but not join later.</summary>
    public MemberKey? Key { get; init; }

    /// <summary>
    /// The time between heartbeats of a leader. It is <see cref="TicksPerHeartbeat"/> ticks of the core. Default 100
    /// ms.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The longest election time-out. After this time without a leader, plus up to a quarter at random, a voter
    /// campaigns; in a calm cluster already after <see cref="CalmElectionTicks"/>. After this time without a quorum, a
    /// leader steps down. Default 800 ms.
    /// </summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromMilliseconds(800);

    /// <summary>
    /// The maximum time that a request waits for a leader. Then it is answered with "no quorum". Default 1.5 s.
    /// </summary>
    public TimeSpan LeaderWait { get; init; } = TimeSpan.FromMilliseconds(1_500);

    /// <summary>
    /// The time between two <see cref="Wire.VoterStatusFrame"/> if the status does not change. Default 500 ms.
    /// </summary>
    public TimeSpan StatusInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The limits of a request. They must be the same on every voter.</summary>
    public StoreLimits Limits { get; init; } = new();

    /// <summary>
    /// The maximum number of unanswered requests of a connection. A connection between voters may have ten times as
    /// many. Default 8,192.
    /// </summary>
    public int MaxRequestsPerConnection { get; init; } = 8_192;

    /// <summary>The maximum number of unanswered requests of all connections. Default 65,536.</summary>
    public int MaxRequests { get; init; } = 65_536;

    /// <summary>
    /// The maximum size of the commands in a log entry. A larger command gets an entry of its own. Default 1 MiB.
    /// </summary>
    public int MaxBatchBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The maximum size of an entry, as in <see cref="Storage.StorageOptions.EntryBytesMax"/>. Default 16 MiB.
    /// </summary>
    public int EntryBytesMax { get; init; } = 16 << 20;

    /// <summary>
    /// The maximum size of the proposed data that is not committed. Beyond it, writes are refused as overloaded. The
    /// same limit applies separately to requests that wait for a leader, to forwarded requests, and to reads. Default
    /// 64 MiB.
    /// </summary>
    public long MaxUncommittedBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The maximum number of watches of a connection. Default 131,072: more than a node may have lock acquisitions by
    /// default.
    /// </summary>
    public int MaxWatchesPerConnection { get; init; } = 1 << 17;

    /// <summary>The maximum number of leases. Default 100,000.</summary>
    public int MaxLeases { get; init; } = 100_000;

    /// <summary>
    /// The maximum number of keys that are deleted at one revision when a lease ends. If it has more, they are deleted
    /// in several steps, and other requests are handled between them. Default 1,000, which takes a few milliseconds.
    /// </summary>
    public int LeaseKeysPerStep { get; init; } = 1_000;

    /// <summary>
    /// The maximum size of all keys and values, plus 64 bytes for each key. Beyond it, puts are refused, those of
    /// some keys earlier (<see cref="StoreShares"/>). Without this limit the state could become larger than
    /// <see cref="SnapshotBytesMax"/>, and no voter could continue. At most half of that, because proposed commands are
    /// added to the store later. Default 512 MiB.
    /// </summary>
    public long StoreBytesMax { get; init; } = DefaultStoreBytesMax;

    /// <summary>The limit of this voter's heap; see <see cref="MemoryCapacity"/>. Default: none.</summary>
    public long HeapBytes { get; init; } = long.MaxValue;

    /// <summary>The default of <see cref="StoreBytesMax"/>.</summary>
    public const long DefaultStoreBytesMax = 512 << 20;

    /// <summary>The requests that peers may make if they are not operators. Default: only reads.</summary>
    public IStoreAccess Access { get; init; } = new OperatorsOnly();

    /// <summary>The log of important changes and denied requests.</summary>
    public ILogger AuditLog { get; init; } = NullLogger.Instance;

    /// <summary>
    /// The history that is kept for watches. The size of a response is limited by <see cref="Limits"/>, not by these
    /// settings.
    /// </summary>
    public StoreStateMachineOptions Machine { get; init; } = new();

    /// <summary>The default of <see cref="SnapshotEntries"/>.</summary>
    public const int DefaultSnapshotEntries = 100_000;

    /// <summary>
    /// The number of entries since the last snapshot after which the next one is taken, if the log has grown as much as
    /// the store. Default 100,000.
    /// </summary>
    public int SnapshotEntries { get; init; } = DefaultSnapshotEntries;

    /// <summary>
    /// The approximate part of a snapshot that is encoded between two writes of the log. The log waits for it, so it
    /// should take less than a millisecond. Default 256 KiB.
    /// </summary>
    public int SnapshotStepBytes { get; init; } = 256 << 10;

    /// <summary>
    /// The size of the entries since the last snapshot after which the next one is taken, if the log has grown as much
    /// as the store. Default 64 MiB.
    /// </summary>
    public long SnapshotBytes { get; init; } = 64 << 20;

    /// <summary>
    /// Whether snapshots omit the watch history, and are logged only for debugging, so that they can be frequent. After
    /// a restart, a lagging node then rereads its keys.
    /// </summary>
    public bool HasLightSnapshots { get; init; }

    /// <summary>
    /// The entries that stay in memory below a snapshot, for followers that are a little behind. Default 1,024.
    /// </summary>
    public int SnapshotTailEntries { get; init; } = 1_024;

    /// <summary>The maximum data of a snapshot in a frame. Default 256 KiB.</summary>
    public int SnapshotChunkBytes { get; init; } = 256 << 10;

    /// <summary>The maximum size of a snapshot from another voter. Default 1 GiB.</summary>
    public long SnapshotBytesMax { get; init; } = 1L << 30;

    /// <summary>
    /// The ticks of the core in a heartbeat interval. The core gets all of them at its end, except on a voter that is
    /// about to campaign: there, milliseconds decide which voter campaigns first.
    /// </summary>
    internal const int TicksPerHeartbeat = 10;

    /// <summary>
    /// The time after an election in which a voter that runs reports the new term. After it, requests that were sent to
    /// a silent one are abandoned.
    /// </summary>
    internal static readonly TimeSpan LeftBehindAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>The election time-out in ticks.</summary>
    internal int ElectionTicks =>
        (int)Math.Max(2 * TicksPerHeartbeat, Math.Round(ElectionTimeout / HeartbeatInterval * TicksPerHeartbeat));

    /// <summary>The election time-out in ticks where no node was late for some minutes: four heartbeats.</summary>
    internal int CalmElectionTicks => Math.Min(4 * TicksPerHeartbeat, ElectionTicks);

    /// <summary>Returns the settings for founding or joining a cluster.</summary>
    public FormationOptions ForFormation() =>
        new()
        {
            Name = Name,
            Voters = Voters,
            Endpoint = Endpoint,
            Zone = Zone,
            MayFound = MayFound,
            FoundsAlone = FoundsAlone,
            Key = Key,
        };

    /// <summary>Throws if a setting is out of range, or contradicts another.</summary>
    /// <exception cref="ArgumentException">The message names the setting.</exception>
    public void Validate()
    {
        Check(Voters.Count is >= 1 and <= 9, nameof(Voters), "must list 1 to 9 voters");
        Check(
            Voters.Select(v => v.Name).Distinct(StringComparer.Ordinal).Count() == Voters.Count,
            nameof(Voters),
            "must not list a voter twice"
        );
        Check(HeartbeatInterval >= TimeSpan.FromMilliseconds(1), nameof(HeartbeatInterval), "must be at least 1 ms");
        Check(
            ElectionTimeout >= 2 * HeartbeatInterval,
            nameof(ElectionTimeout),
            "must be at least twice HeartbeatInterval"
        );
        Check(LeaderWait >= TimeSpan.Zero, nameof(LeaderWait), "must not be negative");
        Check(StatusInterval >= HeartbeatInterval, nameof(StatusInterval), "must be at least HeartbeatInterval");
        Check(MaxRequestsPerConnection >= 1, nameof(MaxRequestsPerConnection), "must be at least 1");
        Check(MaxRequests >= 1, nameof(MaxRequests), "must be at least 1");
        Check(MaxBatchBytes >= 1, nameof(MaxBatchBytes), "must be at least 1");
        Check(
            EntryBytesMax >= (long)Math.Max(MaxBatchBytes, Limits.MaxRequestBytes) + 64,
            nameof(EntryBytesMax),
            "must exceed MaxBatchBytes and the largest request by 64"
        );
        Check(MaxUncommittedBytes >= 1, nameof(MaxUncommittedBytes), "must be at least 1");
        Check(MaxWatchesPerConnection >= 1, nameof(MaxWatchesPerConnection), "must be at least 1");
        Check(MaxLeases >= 1, nameof(MaxLeases), "must be at least 1");
        Check(LeaseKeysPerStep >= 1, nameof(LeaseKeysPerStep), "must be at least 1");
        Check(
            StoreBytesMax >= 1 && StoreBytesMax <= SnapshotBytesMax / 2,
            nameof(StoreBytesMax),
            "must be positive, and at most half of SnapshotBytesMax"
        );
        Check(SnapshotEntries >= 1, nameof(SnapshotEntries), "must be at least 1");
        Check(SnapshotStepBytes >= 1, nameof(SnapshotStepBytes), "must be at least 1");
        Check(SnapshotBytes >= 1, nameof(SnapshotBytes), "must be at least 1");
        Check(SnapshotTailEntries >= 0, nameof(SnapshotTailEntries), "must not be negative");
        Check(SnapshotChunkBytes >= 1, nameof(SnapshotChunkBytes), "must be at least 1");
        Check(SnapshotBytesMax >= 1, nameof(SnapshotBytesMax), "must be at least 1");
    }

    private static void Check(bool holds, string name, string sentence)
    {
        if (!holds)
            throw new ArgumentException($"{nameof(QuorumVoterOptions)}.{name} {sentence}.", name);
    }
}
