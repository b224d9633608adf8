using Paxtor.Quorum.Storage;
using Paxtor.Raft;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Storage;

/// <summary>The log starts small, and prepares its segments without holding up commits.</summary>
public sealed class SegmentGrowthTests
{
    private const int Small = 16 << 10;
    private const int Full = 256 << 10;

    private static readonly StorageOptions Growing = new()
    {
        FirstSegmentBytes = Small,
        SegmentBytes = Full,
        EntryBytesMax = 200 << 10,
        BackgroundStepBytes = 4 << 10,
    };

    private readonly SimulatedDisk disk = new("/data/growth", new Random(1));

    [Fact]
    public void NewVoter_WritesFourMebibytes()
    {
        VoterStorage storage = Form(new StorageOptions());
        Append(storage, 100);
        Assert.False(storage.Log.Background());
        Assert.InRange(disk.List().Sum(disk.LengthOf), 4 << 20, (4 << 20) + 4096);
    }

    [Fact]
    public void SegmentsAndReserve_GrowToTheirFullSize()
    {
        VoterStorage storage = Form(Growing);
        Assert.Equal(Small, disk.LengthOf(VoterFiles.Reserve));
        while (Segments().Length < 4)
            Append(storage, 3000);
        storage.GrowReserve();
        Assert.Equal([Small, 4 * Small, Full, Full], Segments());
        Assert.Equal(Growing.ReserveBytes, disk.LengthOf(VoterFiles.Reserve));
    }

    [Fact]
    public void Entry_LargerThanTheNextSegment_GetsOneThatHoldsIt()
    {
        VoterStorage storage = Form(Growing);
        for (int i = 0; i < 4; i++)
            Append(storage, 3000);
        Prepare(storage);
        Append(storage, Growing.EntryBytesMax);
        disk.Crash();
        Assert.Equal(Growing.EntryBytesMax, Open(Growing).Recovered!.Entries.Span[^1].Data.Length);
        Assert.Equal([Small, Full], Segments());
    }

    [Fact]
    public void NextSegment_IsPreparedAsTheCurrentOneFills_AndIsReadyAtItsHalf()
    {
        VoterStorage storage = Form(Growing with { FirstSegmentBytes = Full });
        while (storage.Log.WrittenBytes < Full / 2)
        {
            Append(storage, 1000);
            Assert.InRange(Prepare(storage), 0, 1);
        }

        Assert.Equal(Full, disk.LengthOf(WalFileNames.Spare));
    }

    [Fact]
    public void ReleasedSegment_IsReusedInsteadOfDeleted_SoThatNoSpaceIsAllocated()
    {
        VoterStorage storage = Form(Growing with { FirstSegmentBytes = Full });
        while (Segments().Length < 2 || !disk.Exists(WalFileNames.Spare))
        {
            Append(storage, 3000);
            Prepare(storage);
        }

        Release(storage);
        Prepare(storage);
        Assert.True(disk.Exists(WalFileNames.Segment(1)));
        while (!disk.Exists(WalFileNames.Segment(3)))
            Append(storage, 3000);
        Prepare(storage);
        Assert.False(disk.Exists(WalFileNames.Segment(1)));
        Assert.Equal(Full, disk.LengthOf(WalFileNames.Spare));
    }

    [Fact]
    public void FullDisk_BeforeTheSegmentsHaveGrown_LetsTheLogContinueInItsFiles()
    {
        VoterStorage storage = Form(Growing);
        while (Segments().Length < 2)
            Append(storage, 3000);
        disk.Faults.FreeBytes = 0;
        while (storage.Log.WrittenBytes < 2 * Full)
        {
            Append(storage, 3000);
            Release(storage);
            Prepare(storage);
        }

        Assert.All(Segments(), static bytes => Assert.InRange(bytes, Small, 4 * Small));
    }

    [Fact]
    public void ReleasedSegment_OnADiskThatFills_ReplacesAHalfMadeSpare()
    {
        VoterStorage storage = Form(Growing with { FirstSegmentBytes = Full });
        while (Segments().Length < 2 || !disk.Exists(WalFileNames.Spare))
        {
            Append(storage, 3000);
            Prepare(storage);
        }

        Assert.InRange(disk.LengthOf(WalFileNames.Spare), 1, Full / 2);
        Release(storage);
        Assert.True(storage.Log.Background(hasRoom: false));
        Assert.Equal(Full, disk.LengthOf(WalFileNames.Spare));
    }

    /// <summary>Earlier releases make every segment in its full size, and read those of any size.</summary>
    [Theory]
    [InlineData(Full, Small)]
    [InlineData(Small, Full)]
    public void Directory_OfAVersionWithOtherSizes_IsContinued(int before, int after)
    {
        VoterStorage storage = Form(Growing with { FirstSegmentBytes = before });
        while (storage.Log.WrittenBytes < before / 2)
            Append(storage, 3000);
        Prepare(storage);
        disk.Crash();
        storage = Open(Growing with { FirstSegmentBytes = after });
        while (Segments().Length < 2)
            Append(storage, 3000);
        disk.Crash();
        Assert.Equal((int)storage.Log.LastIndex, Open(Growing).Recovered!.Entries.Length);
        Assert.Equal([before, Full], Segments());
    }

    private static void Append(VoterStorage storage, int bytes)
    {
        RaftEntry[] entries = [new(storage.Log.LastIndex + 1, 1, RaftEntryKind.Normal, new byte[bytes])];
        storage.Log.Append(new RaftPersistBatch(1, new RaftHardState(1, 1), true, entries, null));
        storage.Log.Write();
        storage.Log.Sync();
    }

    /// <summary>Releases all older segments, as a snapshot does.</summary>
    private static void Release(VoterStorage storage)
    {
        Assert.True(storage.Log.TryAppendMark(storage.Log.LastIndex, 1, reset: false));
        storage.Log.Write();
        storage.Log.Sync();
        storage.Log.ReleaseBefore(storage.Log.LastIndex + 1);
    }

    /// <summary>Does the background work that is due, and returns the number of its steps.</summary>
    private static int Prepare(VoterStorage storage)
    {
        int steps = 0;
        while (storage.Log.Background(hasRoom: true))
            steps++;
        return steps;
    }

    private VoterStorage Open(StorageOptions options) => VoterStorage.Open(disk, options, StorageRun.Configured);

    private VoterStorage Form(StorageOptions options)
    {
        VoterStorage storage = Open(options);
        storage.SaveIdentity(StorageRun.Configured with { ClusterId = 5, State = FormationState.Formed });
        return storage;
    }

    private long[] Segments() =>
        [.. disk.List().Where(static n => WalFileNames.TryParse(n, out _)).Select(disk.LengthOf)];
}
