using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Storage;

/// <summary>The real thread, on a real directory where the file system matters.</summary>
public sealed class LogThreadTests : IDisposable
{
    private static readonly StorageOptions Options = new()
    {
        SegmentBytes = 256 << 10,
        EntryBytesMax = 64 << 10,
        BackgroundStepBytes = 64 << 10,
    };
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Thread_OnARealDirectory_CommitsInGroupsAndEverythingComesBack()
    {
        const int batches = 3000;
        var events = new Events();
        var path = Path.Combine(folder.Path, "deep", "er");
        using (
            VoterStorage storage = VoterStorage.Open(
                PhysicalDisk.OpenDirectory(path, directIO: true),
                Options,
                StorageRun.Configured
            )
        )
        using (var thread = new LogThread(storage, events))
        {
            thread.SaveIdentity(StorageRun.Configured with { ClusterId = 7, State = FormationState.Formed });
            events.Wait(e => e.Identity == FormationState.Formed);
            for (int i = 1; i <= batches; i++)
            {
                thread.Enqueue(Batch((ulong)i));
                if (i == batches / 2)
                {
                    events.Wait(e => e.Last == batches / 2);
                    thread.SaveSnapshot(
                        new SnapshotData(
                            new RaftSnapshot(1000, 1, new RaftConfiguration([1, 2, 3])),
                            [new byte[300_000]]
                        )
                    );
                }
            }

            events.Wait(e => e.Last == batches && e.Snapshot == 1000);
            thread.LoadSnapshot();
            events.Wait(e => e.Loaded is { Meta.Index: 1000, LengthBytes: 300_000 });
            Assert.True(events.Reports < batches, "Waiting batches share one sync.");
        }

        Assert.Null(events.Error);
        using VoterStorage again = VoterStorage.Open(PhysicalDisk.OpenDirectory(path), Options, StorageRun.Configured);
        Assert.Equal(new RaftHardState(1, 1), again.Recovered!.HardState);
        Assert.Equal(1000ul, again.Recovered.Snapshot!.Meta.Index);
        Assert.Empty(again.Recovered.Notes);
        ReadOnlySpan<RaftEntry> entries = again.Recovered.Entries.Span;
        Assert.Equal(batches - 1000, entries.Length);
        for (int i = 0; i < entries.Length; i++)
        {
            ulong index = (ulong)(1001 + i);
            Assert.Equal(index, entries[i].Index);
            Assert.True(entries[i].Data.Span.SequenceEqual(StorageModel.DataOf(index, 1, 200)));
        }
    }

    [Fact]
    public void Thread_WhoseDiskFails_SaysSoOnceAndAcknowledgesNothingMore()
    {
        for (int operation = 0; operation < 12; operation++)
        {
            var disk = new SimulatedDisk("/data/t", new Random(operation));
            var events = new Events();
            using VoterStorage storage = VoterStorage.Open(disk, Options, StorageRun.Configured);
            storage.SaveIdentity(StorageRun.Configured with { ClusterId = 7, State = FormationState.Formed });
            while (storage.Log.Background())
            {
                // A fault of the spare segment would only be retried.
            }

            disk.Faults.FailAfterOperations = operation;
            ulong sequence = 0;
            using (var thread = new LogThread(storage, events))
            {
                while (events.Error is null && sequence < 100)
                {
                    thread.Enqueue(Batch(++sequence));
                    events.Wait(e => e.Last == sequence || e.Error is not null);
                }

                ulong last = events.Last;
                thread.Enqueue(Batch(++sequence));
                thread.Dispose();
                Assert.Equal(last, events.Last);
            }

            Assert.Equal(1, events.Errors);
            Assert.IsType<IOException>(events.Error);
            disk.Crash();
            using VoterStorage again = VoterStorage.Open(disk, Options, StorageRun.Configured);
            Assert.True(again.Log.LastIndex >= events.Last);
        }
    }

    [Fact]
    public void Dispose_FinishesWhatIsQueuedAndConfirmsIt()
    {
        var disk = new SimulatedDisk("/data/d", new Random(1));
        var events = new Events();
        using VoterStorage storage = VoterStorage.Open(disk, Options, StorageRun.Configured);
        storage.SaveIdentity(StorageRun.Configured with { ClusterId = 7, State = FormationState.Formed });
        using (var thread = new LogThread(storage, events))
        {
            for (ulong i = 1; i <= 200; i++)
                thread.Enqueue(Batch(i));
        }

        Assert.Equal(200ul, events.Last);
        disk.Crash();
        (string name, int from, _) = BitRotTests.LastGroup(disk);
        using (IDiskFile file = disk.Open(name))
        {
            var bytes = new byte[file.Length];
            file.Read(0, bytes);
            Assert.True(WalFrame.TryReadHeader(bytes, from, out WalFrame.Header header));
            Assert.Equal((0, header.Group - 1), (header.BodyBytes, header.Synced));
        }

        using VoterStorage again = VoterStorage.Open(disk, Options, StorageRun.Configured);
        Assert.Equal(200ul, again.Log.LastIndex);
    }

    [Theory]
    [InlineData("directory", true)]
    [InlineData("copy", true)]
    [InlineData("log", false)]
    [InlineData("meta", false)]
    public void Thread_WhoseFilesAreGone_AcknowledgesNothingMore_AndSaysWhy(string loss, bool writes)
    {
        Linux.Require("inodes, and open files that can be deleted");
        var events = new Events();
        using VoterStorage storage = Form();
        using var thread = new LogThread(storage, events);
        thread.Enqueue(Batch(1));
        events.Wait(static e => e.Last == 1);
        string log = folder[WalFileNames.Segment(1)];
        if (loss == "directory")
            folder.Dispose();
        else if (loss == "copy")
            new FileInfo(log).CopyTo(folder["copy"]).MoveTo(log, overwrite: true);
        else
            File.Delete(loss == "log" ? log : folder[IdentityStore.Name]);

        if (writes)
            thread.Enqueue(Batch(2));
        events.Wait(static e => e.Last > 1 || e.Error is not null);
        Assert.Equal(1ul, events.Last);
        Assert.Contains($"{folder.Path}, or its file", events.Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Thread_WhoseDirectoryIsDeletedBeforeFormation_SaysSo_AndBlamesNoFullDisk()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Needs open files that can be deleted.");
        var events = new Events();
        using var storage = VoterStorage.Open(PhysicalDisk.OpenDirectory(folder.Path), Options, StorageRun.Configured);
        using var thread = new LogThread(storage, events);
        folder.Dispose();
        thread.SaveIdentity(StorageRun.Configured with { ClusterId = 7, State = FormationState.Formed });
        events.Wait(static e => e.Room.IsFull || e.Error is not null);
        Assert.False(events.Room.IsFull);
        Assert.Contains("was deleted", events.Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Thread_WhoseDiskWasFullBeforeFormation_ReportsItsRecovery()
    {
        var events = new Events();
        Testing.Disks.SimulatedDisk disk = new("/data", new Random(1));
        using var storage = VoterStorage.Open(disk, Options, StorageRun.Configured);
        disk.Faults.FreeBytes = 0;
        using var thread = new LogThread(storage, events);
        thread.SaveIdentity(StorageRun.Configured with { ClusterId = 7, State = FormationState.Prepared });
        events.Wait(static e => e.Room.IsFull);
        disk.Faults.FreeBytes = null;
        events.Wait(static e => !e.Room.IsFull);
        Assert.Null(events.Error);
    }

    [Fact]
    public void Thread_OfANodeThatStops_FinishesInADeletedDirectory_AndLogsItOnce()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Needs open files that can be deleted.");
        using TestLog log = new();
        var events = new Events();
        using VoterStorage storage = Form();
        using var thread = new LogThread(storage, events, log);
        thread.BeginStop();
        folder.Dispose();
        thread.Enqueue(Batch(1));
        events.Wait(static e => e.Last == 1 || e.Error is not null);
        thread.Enqueue(Batch(2));
        thread.Dispose();
        Assert.Contains(folder.Path, Assert.Single(log.Lines), StringComparison.Ordinal);
        Assert.Null(events.Error);
    }

    private VoterStorage Form()
    {
        var storage = VoterStorage.Open(PhysicalDisk.OpenDirectory(folder.Path), Options, StorageRun.Configured);
        storage.SaveIdentity(StorageRun.Configured with { ClusterId = 7, State = FormationState.Formed });

        // Creates the spare segment now, so that no file appears while the directory is being deleted.
        Assert.True(storage.Log.Background());
        return storage;
    }

    private static PersistBatch Batch(ulong index)
    {
        RaftEntry[] entries = [new(index, 1, RaftEntryKind.Normal, StorageModel.DataOf(index, 1, 200))];
        return new PersistBatch(new RaftPersistBatch(index, new RaftHardState(1, 1), index == 1, entries, null));
    }

    private sealed class Events : ILogWorkerEvents
    {
        private readonly object gate = new();

        public ulong Last { get; private set; }

        public int Reports { get; private set; }

        public ulong Snapshot { get; private set; }

        public SnapshotData? Loaded { get; private set; }

        public FormationState Identity { get; private set; }

        public Exception? Error { get; private set; }

        public int Refusals { get; private set; }

        public DiskRoom Room { get; private set; } = DiskRoom.Enough;

        public int Errors { get; private set; }

        public void Wait(Func<Events, bool> condition)
        {
            lock (gate)
            {
                while (!condition(this))
                    Assert.True(
                        Monitor.Wait(gate, Paxtor.Tests.Wait.Limit),
                        $"Nothing happened; last {Last}, error {Error}"
                    );
            }
        }

        public void Persisted(ulong sequence) =>
            Report(() =>
            {
                Assert.True(sequence > Last);
                Last = sequence;
                Reports++;
            });

        public void SnapshotSaved(ulong index) => Report(() => Snapshot = index);

        public void SnapshotRefused(Exception error) => Report(() => Refusals++);

        public void RoomChanged(DiskRoom room) => Report(() => Room = room);

        public void SnapshotLoaded(SnapshotData? snapshot) => Report(() => Loaded = snapshot);

        public void SnapshotUnreadable(Exception error) => Report(() => Error = error);

        public void IdentitySaved(StoredIdentity identity) => Report(() => Identity = identity.State);

        public void Fatal(Exception error) =>
            Report(() =>
            {
                Error = error;
                Errors++;
            });

        private void Report(Action change)
        {
            lock (gate)
            {
                change();
                Monitor.PulseAll(gate);
            }
        }
    }
}
