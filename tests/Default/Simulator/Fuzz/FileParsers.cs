using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Testing.Disks;

namespace Fuzz;

/// <summary>
/// The files of voters, on a disk in memory. Checksums would keep the fuzzer out of everything behind them, so most
/// inputs get right ones.
/// </summary>
internal static class FileParsers
{
    private const string Directory = "/voter";
    private static readonly StorageOptions Options = new()
    {
        SegmentBytes = 16 << 10,
        EntryBytesMax = 8 << 10,
        BackgroundStepBytes = 4 << 10,
    };
    private static readonly VoterAddress[] Voters = [new("v1@sim", "sim:1"), new("v2@sim", "sim:2")];
    private static readonly Id128 Cluster = new(5, 6);
    private static readonly StoredIdentity Identity = VoterIdentity.Configured(Voters[0].Name, Voters) with
    {
        ClusterId = Cluster,
        State = FormationState.Formed,
    };
    private static readonly RaftSnapshot Snapshot = new(1, 1, new RaftConfiguration([1, 2]));
    private static readonly SimulatedDisk Formed = Make(entries: 0);
    private static readonly SimulatedDisk Used = Make(entries: 60);
    private static readonly byte[] State =
    [
        .. new StoreStateMachine(new StoreStateMachineOptions()).Capture().Encode().SelectMany(static c => c.ToArray()),
    ];

    public static Parser[] All { get; } =
    [
        new("log", Log, Parser.Written(Records)) { ExtraBytes = 4 << 20, Mutations = 500 },
        new("damage", Damage, [0, 0, 0, 1, 0], [1, 1, 2, 200, 1], [2, 0, 7, 9, 0], [3, 0, 1, 0, 255])
        {
            ExtraBytes = 8 << 20,
            Mutations = 500,
        },
        new(
            "snapshot",
            SnapshotFile,
            WithHeader(
                SnapshotFormat.Header(new SnapshotData(Snapshot, [State]), Cluster)[SnapshotFormat.HeaderBytes..]
            )
        )
        {
            ExtraBytes = 4 << 20,
            Mutations = 500,
        },
        new("identity", IdentityFile, IdentityBody()) { ExtraBytes = 4 << 20, Mutations = 500 },
        new(
            "backup",
            Backup,
            WithHeader(
                Parser.Written(static w =>
                {
                    w.Int64(1, 1_700_000_000_000);
                    w.Int64(2, 1);
                    w.Bool(3, true);
                })
            )
        )
        {
            ExtraBytes = 4 << 20,
            Mutations = 500,
        },
    ];

    /// <summary>As the commands that read a voter's directory or a backup.</summary>
    private static void Guard(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is StorageException or WireFormatException)
        {
            // As in StorageErrors, and where a node starts.
        }
    }

    /// <summary>Any records, in a whole group at the end of a log.</summary>
    private static void Log(byte[] input)
    {
        SimulatedDisk disk = Formed.CopyDurable(new Random(1));
        WalSegmentReader segment = WalSegmentReader.Read(disk, 1, Cluster, Identity.NodeId, isLast: true);
        byte[] group = new byte[WalFrame.GroupBytes(input.Length)];
        if (group.Length > segment.Rest.Length)
            return;
        WalFrame.WriteGroup(group, input, segment.End, segment.Group + 1, segment.Group, segment.Chain, segment.Salt);
        Write(disk, segment.Name, segment.End, group);
        Guard(() => VoterDirectoryReader.Read(disk, Options));
    }

    /// <summary>
    /// A directory with some bytes of its files changed: file, sector, offset, value, and whether the sector's checksum
    /// is made right again.
    /// </summary>
    private static void Damage(byte[] input)
    {
        SimulatedDisk disk = Used.CopyDurable(new Random(1));
        IReadOnlyList<string> names = [.. disk.List().Where(static n => n != "reserve")];
        for (int at = 0; at + 5 <= input.Length && at < 100; at += 5)
        {
            string name = names[input[at] % names.Count];
            long offset = (input[at + 1] * 512L) + (input[at + 2] * 2) + (input[at + 4] & 1);
            if (offset >= disk.LengthOf(name))
                continue;
            Write(disk, name, offset, [input[at + 3]]);
            if ((input[at + 4] & 2) == 0 && WalFileNames.TryParse(name, out _))
                CorrectSector(disk, name, offset / 512 * 512);
            if ((input[at + 4] & 252) == 252)
                disk.Truncate(name, offset);
        }

        Guard(() => VoterDirectoryReader.Read(disk, Options));
    }

    private static void SnapshotFile(byte[] input)
    {
        SimulatedDisk disk = new(Directory, new Random(1));
        byte[] file = WithChecksums(input, "PXSN"u8);
        string name = SnapshotFormat.Name(Snapshot.Index, Snapshot.Term);
        disk.Create(name).Dispose();
        Write(disk, name, 0, file);
        Guard(() =>
            new StoreStateMachine(new StoreStateMachineOptions()).Restore(
                new SnapshotStore(disk, Options, Cluster).Load(Snapshot.Index, Snapshot.Term).Chunks
            )
        );
    }

    private static void IdentityFile(byte[] input)
    {
        SimulatedDisk disk = Formed.CopyDurable(new Random(1));
        byte[] file = SnapshotFormat.WithPrefix("PXID"u8, 1, input);
        disk.Delete(IdentityStore.Name);
        disk.Create(IdentityStore.Name).Dispose();
        Write(disk, IdentityStore.Name, 0, file);
        Guard(() => VoterDirectoryReader.Read(disk, Options));
        Guard(() => VoterStorage.Open(disk, Options, Identity).Dispose());
    }

    private static void Backup(byte[] input)
    {
        string path = Path.Combine(Parser.Scratch, $"paxtor-fuzz-{Environment.ProcessId}");
        File.WriteAllBytes(path, WithChecksums(input, "PXBK"u8));
        Guard(() =>
        {
            (_, _, IReadOnlyList<ReadOnlyMemory<byte>> state, bool hasSmallTokens) = BackupFile.Read(path);
            ClusterRestore.Begin(state, new RestoredTokens(DateTimeOffset.UnixEpoch.AddYears(57), 0, hasSmallTokens));
        });
        File.Delete(path);
    }

    private static SimulatedDisk Make(int entries)
    {
        SimulatedDisk disk = new(Directory, new Random(1));
        VoterDirectoryWriter.Make(
            disk,
            Options,
            Voters[0].Name,
            Voters,
            Cluster,
            new StoreStateMachine(new StoreStateMachineOptions()).Capture().Encode()
        );
        using VoterStorage storage = VoterStorage.Open(disk, Options, Identity);
        for (ulong index = 2; index < 2 + (ulong)entries; index++)
        {
            RaftEntry entry = new(index, 1, RaftEntryKind.Normal, Command($"key {index}"));
            int parts = 0;
            storage.Log.TryAppend(
                new RaftPersistBatch(index, new RaftHardState(1, 0), HardStateChanged: false, new[] { entry }, null),
                ref parts
            );
            storage.Log.Write();
            if (index % 5 != 0)
                storage.Log.Sync();
        }

        storage.Log.Sync();
        disk.SyncDirectory();
        return disk;
    }

    private static byte[] Command(string key) =>
        Parser.Written(writer =>
        {
            int mark = writer.BeginMessage(BatchProto.CommandField);
            StoreCodec.WriteTransaction(writer, Transaction.Of(Operation.Put(StoreKey.FromText(key), new byte[500])));
            writer.EndMessage(mark);
        });

    private static void Records(ProtoWriter writer)
    {
        WalRecords.WriteHardState(writer, new RaftHardState(2, 1));
        WalRecords.WriteEntry(writer, new RaftEntry(2, 2, RaftEntryKind.Normal, Command("k")));
        WalRecords.WriteEntry(writer, new RaftEntry(3, 2, RaftEntryKind.Empty, default));
        WalRecords.WriteEntry(writer, new RaftEntry(3, 3, RaftEntryKind.Normal, Command("l")));
    }

    private static byte[] IdentityBody()
    {
        using IDiskFile file = Formed.Open(IdentityStore.Name);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes[SnapshotFormat.HeaderBytes..];
    }

    /// <summary>An input of a file with a header and chunks: the length of the header, the header, the state.</summary>
    private static byte[] WithHeader(byte[] header) => [(byte)header.Length, .. header, .. State];

    private static byte[] WithChecksums(byte[] input, ReadOnlySpan<byte> magic)
    {
        int length = input.Length == 0 ? 0 : Math.Min(input[0], input.Length - 1);
        byte[] header = SnapshotFormat.WithPrefix(magic, 1, input.AsSpan(Math.Min(1, input.Length), length));
        uint crc = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(12));
        byte[] state = input[Math.Min(input.Length, 1 + length)..];
        try
        {
            state = SnapshotHash.Corrected(state);
        }
        catch (WireFormatException)
        {
            // It stays as it is.
        }

        MemoryStream file = new();
        file.Write(header);
        Span<byte> head = stackalloc byte[SnapshotFormat.ChunkHeaderBytes];
        foreach (
            byte[] chunk in state.Length == 0
                ? (byte[][])
                    [
                        [],
                    ]
                : [state, []]
        )
        {
            crc = chunk.Length == 0 ? crc : Crc32C.Append(crc, chunk);
            BinaryPrimitives.WriteInt32LittleEndian(head, chunk.Length);
            BinaryPrimitives.WriteUInt32LittleEndian(head[4..], crc);
            file.Write(head);
            file.Write(chunk);
        }

        return file.ToArray();
    }

    private static void CorrectSector(SimulatedDisk disk, string name, long sector)
    {
        byte[] bytes = new byte[512];
        using IDiskFile file = disk.Open(name);
        file.Read(sector, bytes);
        if (bytes[4] != 'P' || bytes[5] != 'X')
            return;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Of(bytes.AsSpan(4)));
        file.Write(sector, bytes);
    }

    private static void Write(SimulatedDisk disk, string name, long offset, ReadOnlySpan<byte> bytes)
    {
        using IDiskFile file = disk.Open(name);
        file.Write(offset, bytes);
        file.DataSync();
    }
}
