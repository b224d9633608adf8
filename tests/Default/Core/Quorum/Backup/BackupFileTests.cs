using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;

namespace Paxtor.Quorum.Tests.Backup;

/// <summary>
/// Backups and snapshots with right checksums that make no sense. The fuzzer found them (tests/Default/Simulator/Fuzz).
/// </summary>
public sealed class BackupFileTests
{
    [Fact]
    public void Backup_TakenAtATimeThatThereIsNot_IsRefused()
    {
        byte[] body = Convert.FromHexString("08FFFFFFFFFFFFFF7F");
        byte[] file = SnapshotFormat.WithPrefix("PXBK"u8, 1, body);
        using TempFolder folder = new();
        string path = folder["backup"];
        File.WriteAllBytes(path, file);
        Assert.Contains(
            "its timestamp is out of range",
            Assert.Throws<StorageException>(() => BackupFile.Read(path)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void SnapshotHeader_WithoutVoters_IsMalformed() =>
        Assert.Throws<WireFormatException>(static () => SnapshotFormat.ReadHeaderBody([0x18, 1]));

    [Fact]
    public void TokensAboveTheGreatestNumber_AreRefused()
    {
        IReadOnlyList<ReadOnlyMemory<byte>> state = new StoreStateMachine(new StoreStateMachineOptions())
            .Capture()
            .Encode();
        Assert.Throws<StorageException>(() =>
            ClusterRestore.Begin(
                state,
                new RestoredTokens(DateTimeOffset.UnixEpoch.AddYears(57), long.MaxValue, HasSmallTokens: true)
            )
        );
    }
}
