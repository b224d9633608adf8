using Paxtor.Pool.Jobs;
using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Values;

/// <summary>A map whose results are read slowly.</summary>
public sealed class SlowReaderTests
{
    private const int ResultBytes = 4_000_000;
    private static int ran;

    [Fact]
    [Trait("Run", "Full")]
    public async Task ResultsThatWait_AreBoundedInBytes()
    {
        int usual = (int)(MapResults<int, byte[]>.BytesMax / ResultBytes);
        int jobs = TestOptions.Scale(usual + 20, 200);
        await using JobNetwork network = await JobNetwork.StartAsync(workers: 2);
        IAsyncEnumerator<JobResult<int, byte[]>> results = network
            .Pool.MapAsync(Enumerable.Range(0, jobs), x => Make(x))
            .GetAsyncEnumerator();
        await using (results)
        {
            Assert.True(await results.MoveNextAsync());
            // The reader does nothing now. Jobs begin until the limit is reached, and then no more.
            await Wait.UntilAsync(() =>
                Volatile.Read(ref ran) >= usual - 8 && network.Dispatchers.All(static d => d.Runner.Queue.Unended == 0)
            );
            Assert.InRange(Volatile.Read(ref ran), usual - 8, usual + 8);
            int count = 1;
            while (await results.MoveNextAsync())
                count++;
            Assert.Equal(jobs, count);
        }
    }

    [Fact]
    public void Room_IsThereForSmallResults_AndForOneLargerThanTheLimit()
    {
        MapResults<int, int> results = new();
        Assert.True(results.HasRoom(running: 100));
        for (int i = 0; i < 100_000; i++)
            results.Add(Result(i), 100);
        Assert.True(results.HasRoom(running: 100));
        results.Add(Result(0), MapResults<int, int>.BytesMax);
        Assert.False(results.HasRoom(running: 0));
        for (int i = 0; i < 100_001; i++)
            Assert.True(results.TryTake(out _));
        Assert.False(results.TryTake(out _));
        Assert.True(results.HasRoom(running: 100));
    }

    internal static byte[] Make(int number)
    {
        Interlocked.Increment(ref ran);
        byte[] result = new byte[ResultBytes];
        result[0] = (byte)number;
        return result;
    }

    private static JobResult<int, int> Result(int index) => new(index, index, "w", 1, index, null);
}
