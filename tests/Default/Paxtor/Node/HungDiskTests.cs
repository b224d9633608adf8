using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Storage;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

public sealed class HungDiskTests
{
    [Fact]
    public async Task Dispose_DiskThatNeverAnswers_EndsAfterTheStopTimeout_AndClosesTheDirectoryOnceItAnswers()
    {
        TestLog log = new();
        HungDisk disk = new();
        PaxtorOptions options = new()
        {
            Name = "n1@127.0.0.1",
            Quorum = { PaxtorOptions.SingleQuorum },
            StopTimeout = TimeSpan.FromMilliseconds(50),
        };
        options.Durability = DurabilityMode.Memory;
        NodeSettings settings = NodeSettings.Read(options);
        NodeFailure failure = new(settings.Name, static _ => { }, TimeSpan.FromSeconds(1), log);
        VoterStorage storage = VoterStorage.Open(
            disk,
            new StorageOptions(),
            VoterIdentity.Configured(settings.Name, settings.Voters)
        );
        using SerialLoop loop = new(TimeProvider.System, 1, failure.Report);
        await using TcpNetwork network = new(
            loop,
            new TcpNetworkOptions { LocalName = settings.Name, Incarnation = 1 },
            NullLogger.Instance
        );
        EmbeddedEngine engine = new(settings, storage, failure, log);
        disk.Hang();
        await loop.RunOnLoopAsync(() =>
        {
            engine.CreateStore(loop, network);
            engine.Voter!.Start();
        });
        await disk.Hung.WaitAsync(Wait.Limit);

        await engine.CloseAsync().AsTask().WaitAsync(Wait.Limit);
        Assert.Contains(log.Lines, static line => line.Contains("has not responded", StringComparison.Ordinal));
        Assert.False(disk.Closed.IsCompleted);

        disk.Answer();
        await disk.Closed.WaitAsync(Wait.Limit);
    }

    /// <summary>
    /// A disk whose syncs never return while it hangs, as of a network file system whose server is gone.
    /// </summary>
    private sealed class HungDisk : IDisk
    {
        private readonly MemoryDisk disk = new();
        private readonly ManualResetEvent answers = new(initialState: true);
        private readonly TaskCompletionSource hung = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Hung => hung.Task;

        public Task Closed => closed.Task;

        public string Directory => disk.Directory;

        public long FreeBytes => disk.FreeBytes;

        public void Hang() => answers.Reset();

        public void Answer() => answers.Set();

        public void Lock() => disk.Lock();

        public IReadOnlyList<string> List() => disk.List();

        public bool Exists(string name) => disk.Exists(name);

        public IDiskFile Create(string name) => disk.Create(name);

        public IDiskFile Open(string name) => disk.Open(name);

        public void Delete(string name) => disk.Delete(name);

        public void Rename(string from, string to) => disk.Rename(from, to);

        public void SyncDirectory()
        {
            if (!answers.WaitOne(0))
                hung.TrySetResult();
            answers.WaitOne();
            disk.SyncDirectory();
        }

        public void Dispose()
        {
            disk.Dispose();
            answers.Dispose();
            closed.TrySetResult();
        }
    }
}
