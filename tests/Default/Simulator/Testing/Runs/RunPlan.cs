using Paxtor.Quorum.Storage;

namespace Paxtor.Testing.Tests.Runs;

/// <summary>What one run is made of, all decided by its seed.</summary>
internal sealed record RunPlan
{
    private RunPlan(int seed) => Seed = seed;

    public int Seed { get; }

    public required SimulatedClusterOptions Cluster { get; init; }

    /// <summary>How long faults happen, in true time.</summary>
    public required TimeSpan SafetyPhase { get; init; }

    /// <summary>The mean pause between two faults.</summary>
    public required TimeSpan FaultPause { get; init; }

    /// <summary>
    /// Whether clocks keep the bound that the session's margin allows for. When not, two nodes may believe they own one
    /// lock, and only the fencing tokens keep the guarded resource from harm.
    /// </summary>
    public required bool ClocksKeepBound { get; init; }

    /// <summary>The most that a clock may run too fast or too slow, in millionths.</summary>
    public required long DriftMax { get; init; }

    /// <summary>Whether single consensus frames are lost, doubled and reordered.</summary>
    public required bool DisturbsConsensus { get; init; }

    /// <summary>Nodes start within this time.</summary>
    public required TimeSpan StartSpread { get; init; }

    /// <summary>When faults begin; mostly after the cluster has formed, sometimes at once.</summary>
    public required TimeSpan FaultsFrom { get; init; }

    /// <summary>Whether voters run workloads too.</summary>
    public required bool VotersWork { get; init; }

    /// <summary>How long a sync takes on every disk that is not slower by a fault.</summary>
    public required TimeSpan SyncDelay { get; init; }

    /// <summary>How logs are laid out. Small segments are soon full, which counts while disks are.</summary>
    public required StorageOptions Storage { get; init; }

    /// <summary>When a backup is taken, which is restored to a new cluster some time later; null for never.</summary>
    public required TimeSpan? BackupAt { get; init; }

    /// <summary>Whether an operator changes the voters all the time.</summary>
    public bool ChangesVoters { get; private init; }

    /// <summary>Whether an operator raises the tokens, releases locks and shuts nodes down all the time.</summary>
    public bool HasOperator { get; private init; }

    /// <summary>See <see cref="PaxtorOptions.SessionCrashDelay"/>.</summary>
    public TimeSpan CrashDelay { get; private init; }

    /// <summary>See <see cref="PaxtorOptions.SessionGrace"/>. Every second node has it.</summary>
    public TimeSpan Grace { get; private init; }

    public required int LockKeys { get; init; }

    public required int WorkersPerNode { get; init; }

    /// <summary>How long a voter's loop is busy for each key that it writes or deletes; mostly zero.</summary>
    public required TimeSpan TimePerKey { get; init; }

    /// <summary>The most data of a snapshot in one frame: often so little that faults fall between the parts.</summary>
    public required int SnapshotChunkBytes { get; init; }

    /// <summary>Whether snapshots go in many parts.</summary>
    public bool SplitsSnapshots => SnapshotChunkBytes < 256 << 10;

    /// <summary>How many changes voters keep for watches: often so few that those who lag behind miss some.</summary>
    public required int HistoryChanges { get; init; }

    /// <summary>
    /// Whether clients also ask for locks in other modes than exclusively, and for several at once; in one seed of two.
    /// </summary>
    public bool MixesLocks => Seed % 2 == 1;

    /// <summary>Whether nodes share a singleton; always with an operator, else in one seed of three.</summary>
    public bool RunsSingleton => HasOperator || Seed % 3 == 0;

    /// <summary>
    /// How many keys a lease gives up at once when it ends; in one seed of two fewer than most sessions have.
    /// </summary>
    public int LeaseKeysPerStep => Seed % 2 == 0 ? 1 + (Seed % 5) : 1_000;

    /// <summary>Whether no leader leads for long; in one seed of seven.</summary>
    public bool HasRestlessLeaders => Seed % 7 == 0;

    /// <summary>Whether owners of locks are killed again and again; in one seed of eleven.</summary>
    public bool CrashesOwners => Seed % 11 == 0;

    /// <summary>How the notices of killed nodes arrive in the runs of a seed.</summary>
    public static CrashNoticeDelivery NoticesOf(int seed) =>
        (seed / 4 % 3) switch
        {
            0 => CrashNoticeDelivery.Never,
            1 => CrashNoticeDelivery.AtOnce,
            _ => CrashNoticeDelivery.Unreliable,
        };

    /// <summary>Makes the plan of a seed in which an operator also changes the voters.</summary>
    public static RunPlan WithMembers(int seed)
    {
        RunPlan plan = Of(seed);
        return plan with
        {
            ChangesVoters = true,
            BackupAt = null,
            Cluster = plan.Cluster with { Voters = 3, Spares = 1 + (seed % 3) },
        };
    }

    /// <summary>Makes the plan of a seed in which an operator gives commands. One in three has a crash delay.</summary>
    public static RunPlan WithOperator(int seed)
    {
        RunPlan plan = Of(seed);
        return plan with
        {
            HasOperator = true,
            // A backup knows nothing of a later raise of the tokens.
            BackupAt = null,
            Grace = seed % 5 < 2 ? plan.Cluster.SessionTimeToLive : TimeSpan.Zero,
            CrashDelay = seed % 3 == 1 ? plan.Cluster.SessionTimeToLive * 1.5 : TimeSpan.Zero,
            Cluster = plan.Cluster with { HasActors = true },
        };
    }

    public static RunPlan Of(int seed)
    {
        var random = new Random(unchecked((seed * 7919) + 13));
        int timeToLive = random.Next(3) switch
        {
            0 => 3,
            1 => 5,
            _ => 10,
        };
        double margin = timeToLive == 10 ? 1 : 0.5;
        // A holder counts T - m on its clock, the leader T on its own: no overlap while x < m / (2T - m). The rest is
        // for reaction.
        long bound = (long)(0.6 * margin / ((2 * timeToLive) - margin) * 1_000_000);
        bool keep = random.Next(5) != 0;
        return new RunPlan(seed)
        {
            Cluster = new SimulatedClusterOptions
            {
                HasActors = false,
                Voters = random.Next(4) == 0 ? 5 : 3,
                Clients = random.Next(2, 4),
                SessionTimeToLive = TimeSpan.FromSeconds(timeToLive),
                SessionMargin = TimeSpan.FromSeconds(margin),
                SnapshotEntries = random.Next(3) == 0 ? 20 : 200,
                SnapshotTailEntries = random.Next(2) * 20,
                CrashNotices = NoticesOf(seed),
            },
            SafetyPhase = TimeSpan.FromSeconds(random.Next(20, 50)),
            FaultPause = TimeSpan.FromSeconds(0.5 + (random.NextDouble() * 4)),
            ClocksKeepBound = keep,
            DriftMax = keep ? bound : 300_000,
            DisturbsConsensus = random.Next(2) == 0,
            StartSpread = TimeSpan.FromSeconds(random.NextDouble() * 3),
            FaultsFrom = random.Next(4) == 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(5),
            VotersWork = random.Next(2) == 0,
            SyncDelay = TimeSpan.FromMilliseconds(Math.Pow(10, (random.NextDouble() * 2.5) - 1)),
            Storage =
                seed % 2 == 0
                    ? new StorageOptions
                    {
                        SegmentBytes = 256 << 10,
                        EntryBytesMax = 128 << 10,
                        BackgroundStepBytes = 64 << 10,
                    }
                    : new StorageOptions
                    {
                        SegmentBytes = 64 << 10,
                        EntryBytesMax = 48 << 10,
                        BackgroundStepBytes = 16 << 10,
                    },
            BackupAt = random.Next(6) == 0 ? TimeSpan.FromSeconds(8 + (random.NextDouble() * 6)) : null,
            LockKeys = random.Next(4) == 0 ? 8 : random.Next(1, 4),
            WorkersPerNode = random.Next(1, 6),
            TimePerKey =
                random.Next(4) == 0
                    ? TimeSpan.FromMicroseconds(Math.Pow(10, 1.3 + (random.NextDouble() * 1.7)))
                    : TimeSpan.Zero,
            SnapshotChunkBytes = random.Next(3) == 0 ? 256 << random.Next(5) : 256 << 10,
            HistoryChanges = random.Next(3) == 0 ? 4 << random.Next(7) : 65_536,
        };
    }
}
