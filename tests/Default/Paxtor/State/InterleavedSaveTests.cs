using Paxtor.Testing;

namespace Paxtor.Tests.State;

[ProcessContract("score")]
public interface IScore
{
    ValueTask SetAsync(int points);

    ValueTask<int> AddAsync();

    Task ResetAsync();
}

public sealed class InterleavedSaveTests
{
    private const string Warning = "is fully interleaved";

    [Fact]
    public async Task Save_IsLoggedOnce_BeforeAnyCallFails()
    {
        await using TestCluster cluster = new();
        TestLog log = new();
        PaxtorNode node = await cluster.StartNodeAsync("a", static o => o.Processes.Add<Score>().Add<Ledger>(), log);
        await node.Names.Get<ILedger>("ada").AddAsync("one");
        Assert.Equal(1, await node.Names.Get<IScore>("ada").AddAsync());
        await node.Names.Get<IScore>("ada").ResetAsync();
        Assert.False(log.Has(Warning), log.ToString());

        await node.Names.Get<IScore>("ada").SetAsync(1);
        await node.Names.Get<IScore>("bob").SetAsync(2);
        Assert.Equal(1, log.CountOf($"score {Warning}"));
    }

    [Fact]
    public async Task ConcurrentDeletions_AllSucceed()
    {
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync("a", static o => o.Processes.Add<Score>());
        IScore score = node.Names.Get<IScore>("ada");
        await score.SetAsync(7);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => score.ResetAsync()));
        Assert.Equal(1, await score.AddAsync());
    }

    [Process("score", FullyInterleaved = true)]
    public sealed class Score(DurableState<int> state) : IScore, IProcessStart
    {
        public ValueTask OnStartAsync(CancellationToken cancellationToken) => state.SaveAsync(state.Value);

        public ValueTask SetAsync(int points) => state.SaveAsync(points);

        public ValueTask<int> AddAsync() => state.UpdateAsync(static points => points + 1);

        public Task ResetAsync() => state.DeleteAsync().AsTask();
    }
}
