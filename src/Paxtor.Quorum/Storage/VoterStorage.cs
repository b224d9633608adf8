using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The durable storage of a voter: identity, log and snapshots in one directory. <see cref="Open"/> recovers it. After
/// that an <see cref="ILogWorker"/> uses it through <see cref="LogWorkerSteps"/>. Not thread-safe.
/// </summary>
/// <remarks>
/// A crash at any time is safe, because of this order: first the snapshot is durable, then its mark in the log, and
/// only then older data is deleted. The log begins after the snapshot before the latest one. So if the latest one is
/// damaged, the older one and the log replace it. On a full disk the older one and that part of the log are deleted,
/// too.
/// </remarks>
internal sealed class VoterStorage : IDisposable
{
    /// <summary>Enough space for the identity and the key on any file system.</summary>
    private const long SmallFilesBytes = 1 << 20;

    private readonly IDisk disk;
    private readonly StorageOptions options;
    private WriteAheadLog? log;
    private SnapshotStore? snapshots;
    private ulong olderSnapshot;
    private long snapshotBytes;

    /// <summary>
    /// Whether recovery found that the latest snapshot is damaged, and no new one was marked since. Then the older one
    /// is still needed.
    /// </summary>
    private bool isNewestDamaged;

    private VoterStorage(IDisk disk, StorageOptions options, StoredIdentity identity)
    {
        this.disk = disk;
        this.options = options;
        Identity = identity;
    }

    /// <summary>The durable identity.</summary>
    public StoredIdentity Identity { get; private set; }

    /// <summary>The key of this data directory.</summary>
    public required MemberKey Key { get; init; }

    /// <summary>
    /// The recovered state; null if the voter was not <see cref="FormationState.Formed"/> when the storage was opened,
    /// and after <see cref="TakeRecovered"/>.
    /// </summary>
    public RecoveredState? Recovered { get; private set; }

    /// <summary>The log.</summary>
    /// <exception cref="InvalidOperationException">The voter has not formed.</exception>
    public WriteAheadLog Log => log ?? throw NotFormed();

    /// <summary>The snapshots.</summary>
    /// <exception cref="InvalidOperationException">The voter has not formed.</exception>
    public SnapshotStore Snapshots => snapshots ?? throw NotFormed();

    /// <summary>Whether the disk is full. Then only the latest snapshot and the log after it are kept.</summary>
    public bool IsShort { get; private set; }

    /// <summary>See <see cref="IDisk.FreeBytes"/>. Thread-safe.</summary>
    public long FreeBytes => disk.FreeBytes;

    /// <summary>The directory, for messages.</summary>
    public string Directory => disk.Directory;

    /// <summary>The clock for the pauses after a failed write.</summary>
    public TimeProvider Time => options.Time;

    /// <summary>
    /// The free space that the voter may need soon: some segments, as much log as the latest snapshot has, and then the
    /// next snapshot.
    /// </summary>
    public long NeededBytes => (4L * options.SegmentBytes) + (2 * snapshotBytes);

    /// <summary>See <see cref="StorageOptions.BackgroundStepBytes"/>.</summary>
    public int BackgroundStepBytes => options.BackgroundStepBytes;

    /// <summary>Whether there is a log.</summary>
    public bool IsFormed => log is not null;

    /// <summary>See <see cref="WriteAheadLog.Problem"/>. Null without a log.</summary>
    public Exception? LogProblem => log?.Problem;

    /// <summary>
    /// Returns <see cref="Recovered"/> and forgets it. Otherwise its snapshot and log segments, which can be twice the
    /// size of the store, would stay in memory for as long as the voter runs.
    /// </summary>
    public RecoveredState? TakeRecovered()
    {
        RecoveredState? taken = Recovered;
        Recovered = null;
        return taken;
    }

    /// <summary>
    /// Locks the directory, checks that it belongs to the configured node, and recovers its data. It reads everything
    /// before it writes, so a directory that it refuses is unchanged. A formed voter needs no free space.
    /// </summary>
    /// <param name="disk">The directory. It is disposed with the storage, also if this method throws.</param>
    /// <param name="options">The limits.</param>
    /// <param name="configured">The configured node and voters. Its cluster id and state are ignored.</param>
    /// <param name="check">Sees the identity that the voter will have, and may refuse it by throwing.</param>
    /// <exception cref="StorageInUseException">Another process uses the directory.</exception>
    /// <exception cref="StorageMismatchException">
    /// The directory belongs to another node, or was made for other voters.
    /// </exception>
    /// <exception cref="StorageDamagedException">Durable data is damaged or missing.</exception>
    /// <exception cref="IOException">The operating system reports an error.</exception>
    public static VoterStorage Open(
        IDisk disk,
        StorageOptions options,
        StoredIdentity configured,
        Action<StoredIdentity>? check = null
    )
    {
        VoterStorage? storage = null;
        try
        {
            options.Validate();
            Lock(disk, () => Read(disk, options, configured, check));
            if (DirectoryReplacement.FindNewIdentity(disk) is { } recovered)
                IdentityCheck.Require(disk.Directory, recovered, configured);

            // A file that a killed process renamed may not be durable yet. Recovery relies on it.
            disk.SyncDirectory();
            DirectoryReplacement.Finish(disk);
            Content found = Read(disk, options, configured, check);
            DirectoryReplacement.DeleteUnused(disk);
            foreach (string name in disk.List().Where(VoterFiles.IsTemporary))
                disk.Delete(name);

            // A directory of an older version, or of a removed member, cannot do without a new key.
            if (found.Key is null && disk.FreeBytes < SmallFilesBytes && disk.Exists(VoterFiles.Reserve))
                disk.Delete(VoterFiles.Reserve);
            List<string> notes = [];
            Adopt(disk, found, notes);
            storage = new VoterStorage(disk, options, found.Identity)
            {
                Key = found.Key ?? MemberKey.LoadOrCreate(disk, options.FillRandom),
            };
            if (found.Log is { } stored)
                storage.Recover(stored, notes);
            return storage;
        }
        catch
        {
            if (storage is not null)
                storage.Dispose();
            else
                disk.Dispose();
            throw;
        }
    }

    /// <summary>Locks a directory, but leaves no lock file in one that will be refused.</summary>
    /// <param name="disk">The directory.</param>
    /// <param name="refuse">Throws if the directory is refused. It must change nothing.</param>
    public static void Lock(IDisk disk, Action refuse)
    {
        try
        {
            if (disk.LockAddsFile && DirectoryReplacement.FindNewIdentity(disk) is null)
                refuse();
        }
        catch (Exception e) when (e is StorageException or IOException && !disk.LockAddsFile)
        {
            // Another process has begun to write meanwhile. The caller checks again under the lock.
        }

        disk.Lock();
    }

    /// <summary>Makes a change of identity durable. The change to formed first creates the log.</summary>
    public void SaveIdentity(StoredIdentity identity)
    {
        IdentityCheck.RequireStep(Identity, identity);
        if (identity.State == FormationState.Formed && log is null)
        {
            RemoveUnusedLog(disk);
            WriteAheadLog created = WriteAheadLog.Create(disk, options, identity.ClusterId, identity.NodeId);
            try
            {
                IdentityStore.Save(disk, identity);
            }
            catch
            {
                created.Dispose(); // it stays unused, and the next attempt replaces it
                throw;
            }

            log = created;
            snapshots = new SnapshotStore(disk, options, identity.ClusterId);
            snapshots.KeepReserve(Log.SegmentBytes);
        }
        else
        {
            IdentityStore.Save(disk, identity);
        }

        Identity = identity;
    }

    /// <summary>Makes a received snapshot durable. Then append the batch that has it.</summary>
    public void Install(SnapshotData snapshot)
    {
        if (snapshot.Meta.Index <= Log.MarkIndex)
            throw new InvalidOperationException(
                $"A snapshot of {snapshot.Meta.Index} is installed over one of {Log.MarkIndex}."
            );
        SnapshotWriter writer = Snapshots.Begin(snapshot);
        try
        {
            while (!writer.Step())
            {
                // Writes the whole snapshot.
            }
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            writer.Abort();
            throw;
        }
    }

    /// <summary>Deletes older data after the mark of a snapshot was synced.</summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="before">The index of the snapshot that was marked before it; 0 for none.</param>
    /// <param name="reset">Whether the mark made the earlier log void.</param>
    /// <param name="bytes">The length of the snapshot in bytes.</param>
    public void Marked(ulong index, ulong before, bool reset, long bytes)
    {
        snapshotBytes = Log.KeptFreeBytes = bytes;
        isNewestDamaged = false;

        // Without the log between them, the older snapshot cannot replace the newer one.
        KeepFrom(reset || IsShort ? index : before);
        Snapshots.KeepReserve(Log.SegmentBytes);
    }

    /// <summary>
    /// Sets whether the disk is full. If it is, the older snapshot and the log before the latest one are deleted. They
    /// are only for the case of damage, and the log can reuse the segments. All appended data must be durable.
    /// </summary>
    public void SetShort(bool value)
    {
        IsShort = value;
        if (value && !isNewestDamaged && Log.MarkIndex != olderSnapshot)
            KeepFrom(Log.MarkIndex);
    }

    /// <summary>Returns the name of a file that a member needs, and another program has removed; or null.</summary>
    /// <param name="all">Whether to check more than the file that is being written.</param>
    public string? FindLost(bool all) =>
        Identity.IsRemoved
            ? null
            : log?.FindLost(all) ?? (all && disk.HasLost(IdentityStore.Name) ? IdentityStore.Name : null);

    /// <summary>Begins to read the latest durable snapshot. Returns null if there is none.</summary>
    public SnapshotReader? BeginLoadNewest() =>
        Log.MarkIndex == 0 ? null : Snapshots.BeginLoad(Log.MarkIndex, Log.MarkTerm);

    /// <inheritdoc/>
    public void Dispose()
    {
        log?.Dispose();
        disk.Dispose();
    }

    /// <summary>Deletes the snapshots before a given one, except the latest, and the log before it.</summary>
    private void KeepFrom(ulong snapshot)
    {
        olderSnapshot = snapshot;
        Log.ReleaseBefore(snapshot + 1);
        try
        {
            Snapshots.KeepOnly([Log.MarkIndex, snapshot]);
        }
        catch (Exception e) when (RetryPause.MayPass(e))
        {
            // They do no harm. They are deleted after the next snapshot, or at the next start.
        }
    }

    /// <summary>Reads and checks the directory, and changes nothing.</summary>
    private static Content Read(
        IDisk disk,
        StorageOptions options,
        StoredIdentity configured,
        Action<StoredIdentity>? check
    )
    {
        StoredIdentity? stored = IdentityStore.Load(disk);
        bool isRemoved = stored is { IsRemoved: true };
        if (!isRemoved)
            RequireMatchingFiles(disk, stored);
        StoredIdentity identity;
        if (stored is { State: not FormationState.Empty } && !isRemoved)
        {
            IdentityCheck.Require(disk.Directory, stored, configured);
            identity = stored with { Voters = [.. stored.Voters.Select(f => Moved(f, configured.Voters))] };
        }
        else
        {
            identity = configured with
            {
                ClusterId = 0,
                State = FormationState.Empty,
                OnlyJoins = isRemoved || stored is { OnlyJoins: true },
            };
        }

        check?.Invoke(identity);
        return new Content(
            stored,
            identity,
            !isRemoved && disk.Exists(MemberKey.FileName) ? MemberKey.Load(disk) : null,
            identity.State == FormationState.Formed ? new StoredLog(disk, options, identity) : null
        );
    }

    /// <summary>Stores the identity with which the voter starts, if it differs from the stored one.</summary>
    private static void Adopt(IDisk disk, Content found, List<string> notes)
    {
        if (found.Stored is { IsRemoved: true } removed)
            MoveAside(disk, removed);
        else if (
            found.Stored is { } stored
            && stored.NodeName == found.Identity.NodeName
            && Addresses(stored).SequenceEqual(Addresses(found.Identity))
        )
            return;
        try
        {
            IdentityStore.Save(disk, found.Identity);
        }
        catch (IOException e) when (found.Identity.State == FormationState.Formed)
        {
            // Only addresses differ, as they always do at the first restart of a voter that joined later.
            notes.Add(
                $"The addresses in Paxtor:Quorum are used, but could not be stored; "
                    + $"this is retried at the next start. {e.Message}"
            );
        }

        static IEnumerable<(string, ulong, string)> Addresses(StoredIdentity identity) =>
            identity.Voters.Select(static v => (v.Name, v.Id, v.EndPoint));
    }

    /// <summary>
    /// Renames the files of a member that the cluster has removed. The directory is then like a new one. The identity
    /// is replaced afterwards, so that a crash only repeats this.
    /// </summary>
    private static void MoveAside(IDisk disk, StoredIdentity removed)
    {
        foreach (string name in disk.List())
        {
            if (
                name == MemberKey.FileName
                || WalFileNames.TryParse(name, out _)
                || SnapshotFormat.TryParse(name, out _, out _)
            )
                disk.Rename(name, $"removed-{removed.NodeId:x}-{name}");
        }

        disk.SyncDirectory();
    }

    private static void RequireMatchingFiles(IDisk disk, StoredIdentity? stored)
    {
        bool used = SnapshotStore.Exists(disk) || !IsLogUnused(disk);
        if (stored is null && (used || WalRecovery.Exists(disk)))
            throw new StorageDamagedException(
                disk.Directory,
                IdentityStore.Name,
                0,
                "the file is missing, but the directory contains other files of a voter"
            );
        if (stored is not null && stored.State != FormationState.Formed && used)
            throw new StorageDamagedException(
                disk.Directory,
                IdentityStore.Name,
                0,
                $"it records the voter as {stored.State}, but there is a log or snapshot that has been used"
            );
    }

    /// <summary>Returns a founder with the address that the settings have for it now.</summary>
    private static StoredVoter Moved(StoredVoter founder, IReadOnlyList<StoredVoter> configured) =>
        configured.FirstOrDefault(c => c.Name == founder.Name) is { } now
            ? founder with
            {
                EndPoint = now.EndPoint,
            }
            : founder;

    /// <summary>
    /// Whether there is no log, or only a first segment without records. A crash leaves such a segment between the
    /// creation of the log and the change of the identity to formed.
    /// </summary>
    private static bool IsLogUnused(IDisk disk)
    {
        var buffer = new byte[1 << 16];
        foreach (string name in disk.List())
        {
            if (!WalFileNames.TryParse(name, out ulong sequence))
                continue;
            if (sequence != 1)
                return false;
            using IDiskFile file = disk.Open(name);
            for (long at = WalFrame.SectorBytes; at < file.Length; )
            {
                int read = file.Read(at, buffer);
                if (buffer.AsSpan(0, read).ContainsAnyExcept((byte)0))
                    return false;
                at += Math.Max(read, 1);
            }
        }

        return true;
    }

    private static void RemoveUnusedLog(IDisk disk)
    {
        if (!IsLogUnused(disk))
            throw new InvalidOperationException("A voter that has not formed has a log that was used.");
        string first = WalFileNames.Segment(1);
        if (!disk.Exists(first))
            return;
        disk.Delete(first);
        disk.SyncDirectory();
    }

    private void Recover(StoredLog found, List<string> notes)
    {
        log = found.Wal.Continue(options, notes);
        snapshots = new SnapshotStore(disk, options, Identity.ClusterId);
        olderSnapshot = found.OlderSnapshot;
        isNewestDamaged = found.Damage is not null;

        // A snapshot that is newer than the mark was never used.
        if (found.Damage is null)
            snapshots.KeepOnly([log.MarkIndex, olderSnapshot]);
        else
            notes.Add(found.Damage);
        snapshotBytes = log.KeptFreeBytes = found.Snapshot?.LengthBytes ?? 0;
        snapshots.KeepReserve(Log.SegmentBytes);
        Recovered = new RecoveredState(found.Wal.Replay.HardState, found.Snapshot, found.Entries, notes);
    }

    private static InvalidOperationException NotFormed() => new("The voter has not formed: it has no log.");

    /// <summary>What a directory holds, and the identity with which the voter starts in it.</summary>
    private sealed record Content(StoredIdentity? Stored, StoredIdentity Identity, MemberKey? Key, StoredLog? Log);
}

/// <summary>The durable state of a voter.</summary>
/// <param name="HardState">Term and vote.</param>
/// <param name="Snapshot">The latest snapshot, or null.</param>
/// <param name="Entries">The entries after the snapshot, without gaps. Their data are slices of large buffers.</param>
/// <param name="Notes">
/// Sentences for the operator about the recovery, for example that the torn end of the log was cut.
/// </param>
internal sealed record RecoveredState(
    RaftHardState HardState,
    SnapshotData? Snapshot,
    ReadOnlyMemory<RaftEntry> Entries,
    IReadOnlyList<string> Notes
);

/// <summary>Compares the identity in a data directory with the configuration.</summary>
internal static class IdentityCheck
{
    /// <summary>
    /// Throws if the directory belongs to another node, or to a cluster that is being formed with other voters.
    /// Addresses may differ. Once a cluster is formed, its voters stand in its log, and the settings only say where to
    /// look for them.
    /// </summary>
    /// <exception cref="StorageMismatchException">The message names the directory and the setting.</exception>
    public static void Require(string directory, StoredIdentity stored, StoredIdentity configured)
    {
        if (stored.NodeName != configured.NodeName)
        {
            throw new StorageMismatchException(VoterRefusals.OtherNode(directory, stored, configured));
        }

        if (stored.State != FormationState.Formed && Describe(stored.Voters) != Describe(configured.Voters))
        {
            throw new StorageMismatchException(
                VoterRefusals.OtherQuorum(directory, Describe(stored.Voters), Describe(configured.Voters))
            );
        }
    }

    /// <summary>Throws if a change of identity is not a step of formation.</summary>
    public static void RequireStep(StoredIdentity from, StoredIdentity to)
    {
        if ((to.NodeId != from.NodeId && from.State != FormationState.Empty) || to.NodeName != from.NodeName)
            throw new InvalidOperationException("A directory never changes its node.");
        bool joinsOther =
            from.State == FormationState.Prepared && to is { State: FormationState.Empty, OnlyJoins: true };
        if (to.State < from.State && !joinsOther)
            throw new InvalidOperationException($"Formation does not go from {from.State} to {to.State}.");
        if ((to.State == FormationState.Empty) != (to.ClusterId == 0))
            throw new InvalidOperationException(
                "A cluster id goes with a promise or a formed cluster, and only with them."
            );
        if (from.State != FormationState.Empty && to.ClusterId != from.ClusterId && !joinsOther)
            throw new InvalidOperationException("A voter never changes its cluster.");
    }

    private static string Describe(IReadOnlyList<StoredVoter> voters) =>
        voters.Count == 0
            ? "(none)"
            : string.Join(", ", voters.OrderBy(static v => v.Id).Select(static v => $"'{v.Name}' (id {v.Id})"));
}
