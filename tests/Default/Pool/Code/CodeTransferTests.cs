using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Pool.Code;
using Paxtor.Pool.Members;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Code;

/// <summary>What a master sends to a host that fetches its application.</summary>
public sealed class CodeTransferTests : IDisposable
{
    private static readonly byte[] Assembly = File.ReadAllBytes(typeof(WorkerPool).Assembly.Location);

    private readonly TempFolder folder = new();
    private readonly ManualTime time = new();
    private readonly List<PoolCopyProgress> reports = [];
    private readonly List<int> pieces = [];
    private readonly CodeSender sender;
    private int requests;

    public CodeTransferTests() =>
        sender = new CodeSender(
            new CopyProgress(time, NullLogger.Instance) { Observer = new CopyObserver(reports.Add) },
            time
        );

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Application_TravelsCompressed_WithOneGrowingSum()
    {
        await TransferAsync(new TestApplication(Assembly, Assembly[..100_000]));
        long total = Assembly.Length + 100_000;
        Assert.InRange(pieces.Sum(), 1, total / 2);
        Assert.InRange(reports.Count, 10, int.MaxValue);
        Assert.All(reports, r => Assert.Equal(total, r.TotalBytes));
        Assert.All(reports.Zip(reports.Skip(1)), static r => Assert.True(r.First.SentBytes <= r.Second.SentBytes));
        Assert.Equal((total, 0), (reports[^1].SentBytes, reports[^1].Hosts.Count));
    }

    [Fact]
    public async Task ManySmallFiles_NeedOneRequest_AndNoSecondWindow()
    {
        await TransferAsync(new TestApplication([.. Enumerable.Range(0, 300).Select(BitConverter.GetBytes)]));
        Assert.Equal(1, requests);
        Assert.InRange(pieces.Count, 1, Processes.StreamProducer.Window);
    }

    [Fact]
    public async Task EmptyEqualAndIncompressibleFiles_Arrive()
    {
        byte[] noise = new byte[PackedCode.BlockBytes + 1];
        new Random(1).NextBytes(noise);
        await TransferAsync(new TestApplication([], noise, new byte[2 * PackedCode.BlockBytes], noise, [1]));
        Assert.InRange(pieces.Sum(), noise.Length, noise.Length * 1.1);
    }

    [Fact]
    public async Task RebuiltApplication_SendsOnlyWhatChanged()
    {
        await TransferAsync(new TestApplication(Assembly, [1]));
        pieces.Clear();
        await TransferAsync(new TestApplication(Assembly, [2]));
        Assert.InRange(pieces.Sum(), 1, 20);
        await TransferAsync(new TestApplication(Assembly, [2]));
        Assert.Equal(2, requests);
    }

    [Theory]
    [InlineData(new byte[] { 1 })]
    [InlineData(new byte[] { 1, 3 })]
    public async Task FileThatChangedOnTheMaster_IsNamed(byte[] content)
    {
        ApplicationFiles files = new TestApplication([1, 2], [3]).WriteTo(folder["master"]);
        await File.WriteAllBytesAsync(files.Files[0].Path, content);
        JobCodeException error = await Assert.ThrowsAsync<JobCodeException>(() => BringAsync(files));
        Assert.Contains("0.dll has changed", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(folder["cache/files"]));
    }

    [Fact]
    public async Task ContentBeyondTheManifestsLength_IsNotWritten_AndGarbageIsRefused()
    {
        TestApplication app = new(new byte[10]);
        await Assert.ThrowsAsync<JobCodeException>(() => BringAsync([0xFF, 0xFF, 0xFF, 0xFF]));
        app.AssertComplete(await BringAsync(PackedCode.Pack(new byte[PackedCode.BlockBytes])));

        Task<IReadOnlyList<(CodeFile, string)>> BringAsync(byte[] piece) =>
            new CodeCache(folder.Path, time).BringTogetherAsync(
                "app",
                app.Files,
                (_, token) => PackedCode.UnpackAsync(new ReadOnlyMemory<byte>[] { piece }.ToAsyncEnumerable(), token),
                default
            );
    }

    [Fact]
    public async Task HostsThatFetchTogether_ShareTheBlocks_WhichAreDroppedAfterwards()
    {
        TestApplication app = new(Assembly[..100_000]);
        ApplicationFiles files = app.WriteTo(folder["master"]);
        await using (
            IAsyncEnumerator<ReadOnlyMemory<byte>> other = sender
                .SendAsync("b", files.Files, default)
                .GetAsyncEnumerator()
        )
        {
            await other.MoveNextAsync();
            File.Delete(files.Files[0].Path);
            app.AssertComplete(await BringAsync(files));
        }

        await Assert.ThrowsAsync<FileNotFoundException>(async () =>
            await sender.SendAsync("c", files.Files, default).CountAsync()
        );
    }

    // A file that has grown tells the two methods apart: only "pack" knows its length in the manifest.
    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("localhost", false)]
    public async Task Member_AsksForPackedCode_UnlessTheMasterIsOnItsHost(string host, bool packs)
    {
        await using LocalNetwork network = await LocalNetwork.StartAsync(JobPool.Declare);
        await network.Master.StartNamedAsync<MasterCodeProcess>(IMasterCode.Name, default);
        await using PoolNode member = await PoolNode.JoinAsync(
            network.Credentials,
            $"w@{host}",
            PoolRole.Worker,
            JobPool.Declare,
            NullLoggerFactory.Instance
        );
        await member.BecomeMemberAsync();
        TestApplication app = new(Assembly, [1]);
        ApplicationFiles files = network.Master.Application = app.WriteTo(folder["master"]);
        app.AssertComplete((await FetchAsync("first")).Files);

        await File.AppendAllTextAsync(files.Files[0].Path, "more");
        Exception? error = await Record.ExceptionAsync(() => FetchAsync("second"));
        Assert.Equal(packs ? null : typeof(JobCodeException), error?.GetType());

        Task<ApplicationFiles> FetchAsync(string cache) =>
            CodeFetcher
                .FetchAsync(member, new CodeCache(folder[cache], time), static all => all.Files)
                .WaitAsync(Wait.Limit);
    }

    private async Task TransferAsync(TestApplication app) =>
        app.AssertComplete(await BringAsync(app.WriteTo(folder["master"])));

    private Task<IReadOnlyList<(CodeFile File, string Path)>> BringAsync(ApplicationFiles files) =>
        new CodeCache(folder["cache"], time).BringTogetherAsync(
            files.Manifest.Hash,
            files.Manifest.Files,
            (hashes, token) =>
            {
                requests++;
                return PackedCode.UnpackAsync(
                    sender.SendAsync("a", [.. hashes.Select(files.Find)], token).Select(Count),
                    token
                );
            },
            default
        );

    private ReadOnlyMemory<byte> Count(ReadOnlyMemory<byte> piece)
    {
        pieces.Add(piece.Length);
        time.Advance(TimeSpan.FromSeconds(0.1));
        return piece;
    }
}
