using Paxtor.Foundation.Wire;
using Paxtor.Pool.Values;
using Paxtor.Processes;

namespace Paxtor.Pool.Tests.Values;

/// <summary>The large arguments on a worker: fetched once, and kept within a limit.</summary>
public sealed class ReceivedValuesTests
{
    private const string Origin = "m@h";
    private readonly Dictionary<Guid, LargeValue> sent = [];
    private readonly ReceivedValues received;
    private TaskCompletionSource go = new();
    private int fetches;

    public ReceivedValuesTests()
    {
        received = new ReceivedValues(FetchAsync, bytesMax: 25_000);
        go.SetResult();
    }

    [Fact]
    public async Task ConcurrentJobs_ShareAFetch_AndLaterOnesHaveTheValue()
    {
        ValueReference table = Send(1, isShared: true);
        go = new TaskCompletionSource();
        Task<ReceivedValue>[] takes = [.. Enumerable.Range(0, 10).Select(_ => TakeAsync(table))];
        go.SetResult();
        ReceivedValue[] values = await Task.WhenAll(takes);
        Assert.Single(values.Distinct());
        Array.ForEach(values, received.Return);
        received.Return(await TakeAsync(table));
        Assert.Equal((1, 1), (fetches, received.Count));
        Assert.Equal(
            10_000,
            ((byte[])values[0].Read(ArgumentCodec.For(typeof(byte[])), new JsonPayloadSerializer(), false)!).Length
        );
    }

    [Fact]
    public async Task ValueOfOneJob_IsDropped_AndKeptWhenItComesAgain()
    {
        ValueReference value = Send(1, isShared: false);
        received.Return(await TakeAsync(value));
        Assert.Equal((1, 0), (fetches, received.Count));
        received.Return(await TakeAsync(value));
        received.Return(await TakeAsync(value));
        Assert.Equal((2, 1), (fetches, received.Count));
    }

    [Fact]
    public async Task KeptValues_AboveTheLimit_AreDropped_TheOldestFirst()
    {
        ValueReference[] tables = [.. Enumerable.Range(0, 3).Select(i => Send(i, isShared: true))];
        received.Return(await TakeAsync(tables[0]));
        received.Return(await TakeAsync(tables[1]));
        received.Return(await TakeAsync(tables[0]));
        Assert.Equal((2, 2), (fetches, received.Count));
        received.Return(await TakeAsync(tables[2]));
        Assert.Equal((3, 2), (fetches, received.Count));
        received.Return(await TakeAsync(tables[0]));
        Assert.Equal(3, fetches);
        // It is larger than the limit, and the next job has it still.
        ValueReference large = Send(9, isShared: true, 100_000);
        received.Return(await TakeAsync(large));
        received.Return(await TakeAsync(large));
        Assert.Equal((4, 1), (fetches, received.Count));
    }

    [Fact]
    public async Task FetchThatFails_FailsTheJobsThatWait_AndTheNextOneTriesAgain()
    {
        ValueReference table = Send(1, isShared: true);
        LargeValue value = sent[table.Hash];
        sent.Remove(table.Hash);
        await Assert.ThrowsAsync<KeyNotFoundException>(() => TakeAsync(table));
        Assert.Equal(0, received.Count);
        sent[table.Hash] = value;
        await Assert.ThrowsAsync<WireFormatException>(() => TakeAsync(table with { Length = table.Length - 1 }));
        await Assert.ThrowsAsync<WireFormatException>(() => TakeAsync(table with { Length = int.MaxValue }));
        received.Return(await TakeAsync(table));
        Assert.Equal((4, 1), (fetches, received.Count));
    }

    [Fact]
    public async Task JobThatEndsMeanwhile_LeavesTheValueToTheOthers()
    {
        ValueReference table = Send(1, isShared: true);
        go = new TaskCompletionSource();
        using CancellationTokenSource source = new();
        Task<ReceivedValue> first = received.TakeAsync(Origin, table, source.Token).AsTask();
        Task<ReceivedValue> second = TakeAsync(table);
        await source.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        go.SetResult();
        received.Return(await second);
        Assert.Equal(1, fetches);
    }

    private Task<ReceivedValue> TakeAsync(ValueReference reference) =>
        received.TakeAsync(Origin, reference, CancellationToken.None).AsTask();

    private ValueReference Send(int number, bool isShared, int length = 10_000)
    {
        ProtoWriter writer = new();
        byte[] bytes = new byte[length];
        bytes[0] = (byte)number;
        writer.BytesAlways(2, bytes);
        LargeValue value = new(writer.WrittenMemory, isReceiver: false, isShared);
        sent[value.Reference.Hash] = value;
        return value.Reference;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> FetchAsync(string origin, Guid hash)
    {
        Interlocked.Increment(ref fetches);
        await go.Task;
        ReadOnlyMemory<byte> bytes = sent[hash].Bytes;
        yield return bytes[..5_000];
        yield return bytes[5_000..];
    }
}
