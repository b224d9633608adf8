using System.Security.Cryptography;
using Paxtor.Coordination;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Tests.Storage;

/// <summary>A voter and its commands change only their own files, and none in a directory that they refuse.</summary>
public sealed class ForeignFilesTests : IDisposable
{
    private static readonly VoterAddress[] Voters = [new("a", "a:1"), new("b", "b:1"), new("c", "c:1")];
    private static readonly VoterAddress[] Moved = [.. Voters.Select(static v => new VoterAddress(v.Name, "moved:1"))];
    private static readonly string Snapshot = SnapshotFormat.Name(1, 1);
    private static readonly string Segment = WalFileNames.Segment(1);

    private static readonly string[] Leftovers =
    [
        "meta.tmp",
        "member.key.tmp",
        SnapshotFormat.Name(9, 1) + ".tmp",
        "replace.tmp",
        "new-meta.tmp",
        "new-" + Segment,
    ];

    private static readonly string[] Foreign =
    [
        "report.tmp",
        "meta.old.tmp",
        "snapshot-1.snap.tmp",
        "snapshot-0000000000000000_0000000000000009.snap",
        "wal-notes.tmp",
        "new-customers.csv",
        .. Enumerable.Range(0, 5).Select(static i => $"torn-page-{i}.bin"),
    ];

    private readonly TempFolder folder = new();

    public ForeignFilesTests()
    {
        IReadOnlyList<ReadOnlyMemory<byte>> state = InitialStateFromBackup
            .StateOf(7, [new KeyValue(StoreKey.FromText("job"), "done"u8.ToArray(), 7, 7, 1, default)])
            .Encode();
        VoterDirectoryWriter.Make(Disk(), StorageRun.Options, "a", Voters, StorageRun.Cluster, state);
        foreach (string name in Leftovers.Concat(Foreign))
            File.WriteAllText(folder[name], name);

        // A torn write, which a start copies and cuts.
        Spoil(Segment, 8192);
    }

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Start_DeletesItsOwnLeftovers_AndNothingElse()
    {
        using (VoterStorage storage = Open("a"))
            Assert.Contains("A copy is in", Assert.Single(storage.Recovered!.Notes), StringComparison.Ordinal);
        Assert.DoesNotContain(Leftovers, name => File.Exists(folder[name]));
        AssertForeignFilesAreKept();
    }

    [Fact]
    public void FileWithTheNameOfThePlan_IsNoPlan()
    {
        Open("a").Dispose();
        File.WriteAllText(folder["replace"], "old-\nreport.tmp");
        Open("a").Dispose();
        AssertChangesNothing(() => Assert.Throws<StorageException>(() => Recover("b", "c")));
        AssertForeignFilesAreKept();
    }

    [Fact]
    public void Recovery_MovesOnlyTheVotersFiles()
    {
        Recover("b", "c");
        AssertForeignFilesAreKept();
    }

    [Theory]
    [InlineData("other node")]
    [InlineData("no meta")]
    [InlineData("meta")]
    [InlineData("key")]
    [InlineData("log")]
    [InlineData("snapshot")]
    [InlineData("snapshot, no key")]
    [InlineData("check")]
    public void RefusedDirectory_IsUnchanged(string fault)
    {
        if (fault == "no meta")
            File.Delete(folder[IdentityStore.Name]);
        if (fault == "snapshot, no key")
            File.Delete(folder[MemberKey.FileName]);
        string? damaged = fault switch
        {
            "meta" => IdentityStore.Name,
            "key" => MemberKey.FileName,
            "log" => Segment,
            "snapshot" or "snapshot, no key" => Snapshot,
            _ => null,
        };
        if (damaged is not null)
            Spoil(damaged, 20);
        Action<StoredIdentity>? check = fault == "check" ? static _ => throw new StorageException("No.") : null;

        File.WriteAllText(folder["LOCK"], "of the last owner");
        AssertChangesNothing(Refused);
        File.Delete(folder["LOCK"]);
        AssertChangesNothing(Refused);

        void Refused() => Assert.ThrowsAny<StorageException>(() => Open(fault == "other node" ? "b" : "a", check));
    }

    [Fact]
    public void BackupAndRefusedRecovery_ChangeNothing()
    {
        AssertChangesNothing(() => VoterDirectoryReader.Read(folder.Path));
        AssertChangesNothing(() => Assert.Throws<StorageMismatchException>(() => Recover("b")));

        File.Delete(folder[IdentityStore.Name]);
        File.Delete(folder["LOCK"]);
        AssertChangesNothing(() => Assert.Throws<StorageException>(() => VoterDirectoryReader.Read(folder.Path)));
        AssertChangesNothing(() => Assert.Throws<StorageException>(() => Recover("b", "c")));
    }

    private PhysicalDisk Disk() => PhysicalDisk.OpenDirectory(folder.Path);

    private VoterStorage Open(string name, Action<StoredIdentity>? check = null) =>
        VoterStorage.Open(Disk(), StorageRun.Options, VoterIdentity.Configured(name, Moved), check);

    private void Recover(params string[] lost) =>
        ClusterRecovery.Make(Disk(), StorageRun.Options, lost, new RestoredTokens(DateTimeOffset.UnixEpoch, 0, true));

    private void Spoil(string name, int offset)
    {
        byte[] bytes = File.ReadAllBytes(folder[name]);
        bytes[offset] ^= 1;
        File.WriteAllBytes(folder[name], bytes);
    }

    private void AssertForeignFilesAreKept() =>
        Assert.Equal(Foreign, Foreign.Select(name => File.ReadAllText(folder[name])));

    private void AssertChangesNothing(Action action)
    {
        string[] before = Files();
        action();
        Assert.Equal(before, Files());

        string[] Files() =>
            [
                .. Directory
                    .GetFiles(folder.Path)
                    .Order(StringComparer.Ordinal)
                    .Select(static f =>
                        $"{Path.GetFileName(f)} {File.GetLastWriteTimeUtc(f):O} "
                        + Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(f)))
                    ),
            ];
    }
}
