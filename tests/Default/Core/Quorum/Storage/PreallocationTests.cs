using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Storage;

/// <summary>The log takes its space before the disk can fill, and reuses it without holding up commits.</summary>
[Trait("Run", "Full")]
public sealed class PreallocationTests
{
    private const int Small = 16 << 10;
    private const int Full = 256 << 10;

    private static readonly StorageOptions Options = new()
    {
        SegmentBytes = Full,
        EntryBytesMax = 200 << 10,
        BackgroundStepBytes = 4 << 10,
    };

    private static readonly StorageOptions Large = new() { SegmentBytes = 12 << 20, EntryBytesMax = 3 << 20 };

    private readonly SimulatedDisk disk = new("/data/log", new Random(1));

    [Fact]
    public void NewVoter_AllocatesTwoSegmentsAndTheReserve_BeforeItsFirstEntry()
    {
        Prepare(Form(Options));
        Assert.Equal([Full], Segments());
        Assert.Equal(Full, disk.LengthOf(WalFileNames.Spare));
        Assert.Equal(Options.ReserveBytes, disk.LengthOf(VoterFiles.Reserve));
    }

    [Fact]
    public void ReusedSegment_IsZeroedAsTheCurrentOneFills_AndIsReadyAtItsHalf()
    {
        VoterStorage storage = Form(Options with { BackgroundStepBytes = 64 << 10 });
        while (Segments().Length < 2)
            Append(storage, 3000);
        Release(storage);
        for (long end = storage.Log.WrittenBytes + (Full / 2); storage.Log.WrittenBytes < end; )
        {
            Append(storage, 1000);
            Assert.InRange(Prepare(storage), 0, 1);
        }

        byte[] bytes = new byte[Full];
        using IDiskFile spare = disk.Open(WalFileNames.Spare);
        Assert.Equal(Full, spare.Read(0, bytes));
        Assert.False(bytes.AsSpan().ContainsAnyExcept((byte)0));
    }

    [Fact]
    public void ReleasedSegment_IsReusedInsteadOfDeleted_SoThatNoSpaceIsAllocated()
    {
        VoterStorage storage = Form(Options);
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
    public void ReleasedSegment_OnADiskThatFills_ReplacesAHalfMadeSpare()
    {
        VoterStorage storage = Form(Options);
        while (Segments().Length < 2)
            Append(storage, 3000);
        Assert.True(storage.Log.Background(hasRoom: true));
        Assert.InRange(disk.LengthOf(WalFileNames.Spare), 1, Full / 2);
        Release(storage);
        Assert.True(storage.Log.Background(hasRoom: false));
        Assert.Equal(Full, disk.LengthOf(WalFileNames.Spare));
    }

    /// <summary>One release began with small segments.</summary>
    [Fact]
    public void Directory_WithSmallerSegments_IsContinued()
    {
        VoterStorage storage = Form(Options with { SegmentBytes = Small, EntryBytesMax = 3000 });
        Append(storage, 3000);
        Prepare(storage);
        disk.Crash();
        storage = Open(Options);
        Prepare(storage);
        disk.Faults.FreeBytes = 0;
        while (Segments().Length < 2)
            Append(storage, 3000);
        disk.Crash();
        Assert.Equal((int)storage.Log.LastIndex, Open(Options).Recovered!.Entries.Length);
        Assert.Equal([Small, Full], Segments());
    }

    [Theory]
    [InlineData(7, 2)]
    [InlineData(16, 4)]
    [InlineData(25, 6)]
    [InlineData(26, 12)]
    public void NewVoter_SizesItsFilesToTheDisk_AndRunsInThem(int freeMiB, int segmentMiB)
    {
        disk.Faults.FreeBytes = (freeMiB << 20) + 4096;
        VoterStorage storage = Form(Large);
        Prepare(storage);
        Assert.Equal([segmentMiB << 20], Segments());
        Assert.Equal(segmentMiB << 20, disk.LengthOf(WalFileNames.Spare));
        disk.Faults.FreeBytes = 0;
        RunToSegment(storage, 3);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SmallSegments_ThatCannotGrow_AreReused(bool fillsWhileGrowing)
    {
        Prepare(Form(Large with { SegmentBytes = 2 << 20, EntryBytesMax = 1 << 20 }));
        disk.Crash();
        VoterStorage storage = Open(Large with { Time = new NoPauses() });
        if (fillsWhileGrowing)
            Assert.True(storage.Log.Background());
        disk.Faults.FreeBytes = 0;
        Prepare(storage);
        RunToSegment(storage, 4);
        Assert.Equal([2 << 20], Segments());
        disk.Faults.FreeBytes = null;
        RunToSegment(storage, 6);
        Assert.Equal(Large.SegmentBytes, Segments()[^1]);
    }

    [Fact]
    public void Record_LargerThanASmallSegment_GetsALongerOne()
    {
        disk.Faults.FreeBytes = 9 << 20;
        VoterStorage storage = Form(Large);
        Prepare(storage);
        Append(storage, Large.EntryBytesMax);
        disk.Crash();
        Assert.Equal(Large.EntryBytesMax, Open(Large).Recovered!.Entries.Span[0].Data.Length);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(11)]
    [InlineData(20)]
    public void Quota_ThatOnlyRefusedWritesReveal_IsFitted_AndLeavesRoomForSnapshots(int quotaMiB)
    {
        (disk.Faults.FreeBytes, disk.Faults.IsQuota) = (quotaMiB << 20, true);
        VoterStorage storage = Form(Large);
        Prepare(storage);
        RunToSegment(storage, 5);
        Assert.InRange(disk.Faults.FreeBytes.Value, 512 << 10, long.MaxValue);
        disk.Faults.FreeBytes = null;
        RunToSegment(storage, 7);
        Assert.Equal(Large.SegmentBytes, Segments()[^1]);
    }

    [Fact]
    public void Quota_ThatOthersExhaust_LeavesTheLogItsFiles()
    {
        (disk.Faults.FreeBytes, disk.Faults.IsQuota) = (11 << 20, true);
        VoterStorage storage = Form(Large with { Time = new NoPauses() });
        Prepare(storage);
        (disk.Faults.FreeBytes, disk.Faults.OthersTakeAll) = (0, true);
        RunToSegment(storage, 5);
    }

    [Fact]
    public void SmallLog_ThatNoSnapshotFrees_StopsAtThreeSegments()
    {
        disk.Faults.FreeBytes = 24 << 20;
        VoterStorage storage = Form(Large);
        Assert.Throws<Xunit.Sdk.TrueException>(() =>
        {
            for (int i = 0; i < 30; i++)
                Append(storage, 900_000);
        });
        Assert.Equal(3, Segments().Length);
    }

    [Fact]
    public void Entries_ThatNoSnapshotCoversYet_GetAThirdSmallSegment()
    {
        disk.Faults.FreeBytes = 16 << 20;
        VoterStorage storage = Form(Large);
        while (Segments().Length < 3)
        {
            Append(storage, 900_000);
            Prepare(storage);
        }

        disk.Crash();
        Assert.Equal((int)storage.Log.LastIndex, Open(Large).Recovered!.Entries.Length);
    }

    [Fact]
    public void ThirdSegment_ThatCannotFit_IsNotBegun()
    {
        disk.Faults.FreeBytes = 16 << 20;
        VoterStorage storage = Form(Large);
        while (Segments().Length < 2)
            Append(storage, 900_000);
        Assert.Equal(0, Prepare(storage));
        Assert.NotNull(storage.LogProblem);
    }

    private void RunToSegment(VoterStorage storage, ulong sequence)
    {
        while (!disk.Exists(WalFileNames.Segment(sequence)))
        {
            Append(storage, 900_000);
            Release(storage);
            Prepare(storage);
        }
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

    private sealed class NoPauses : TimeProvider
    {
        private long now;

        public override long GetTimestamp() => now += 60 * TimestampFrequency;
    }
}
