using Paxtor.Tests.Processes.Remoting;

namespace Paxtor.Tests.State;

/// <summary>Named processes that find their state again.</summary>
public sealed class DurableStateTests
{
    [Fact]
    public async Task State_IsThere_WhenTheProcessStartsAgain()
    {
        await using Nodes nodes = await Nodes.StartAsync(static o => o.Processes.Add<Ledger>());
        ILedger ledger = nodes["b"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        Assert.Equal(1, await ledger.AddAsync("first"));
        Assert.Equal(2, await ledger.AddAsync("second"));
        Pid before = await ledger.SelfAsync();
        await ledger.ExitAsync();
        Assert.Equal(["first", "second"], await ledger.ReadAsync());
        Assert.NotEqual(before, await ledger.SelfAsync());
        Assert.Equal(1, await nodes["a"].Names.Get<ILedger>("eve", Deadlines.PatientCalls).AddAsync("other"));
    }

    [Fact]
    public async Task Deleted_IsGone_AndANewStateCanFollow()
    {
        await using Nodes nodes = await Nodes.StartAsync(static o => o.Processes.Add<Ledger>());
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await ledger.AddAsync("first");
        await ledger.DeleteAsync();
        Assert.Empty(await ledger.ReadAsync());
        await ledger.ExitAsync();
        Assert.Empty(await ledger.ReadAsync());
        Assert.Equal(1, await ledger.AddAsync("again"));
        await ledger.ExitAsync();
        Assert.Equal(["again"], await ledger.ReadAsync());
    }

    [Fact]
    public async Task HandlerThatThrows_KeepsWhatItHasSaved()
    {
        await using Nodes nodes = await Nodes.StartAsync(static o => o.Processes.Add<Ledger>());
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await Assert.ThrowsAsync<CallFaultedException>(async () => await ledger.AddAndThrowAsync("one"));
        Assert.Equal(["one"], await ledger.ReadAsync());
    }

    [Fact]
    public async Task SaveThatWouldUndoAnother_IsRefused()
    {
        await using Nodes nodes = await Nodes.StartAsync(static o => o.Processes.Add<Ledger>());
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        Processes.Board board = new();
        Task twice = ledger.AddTwiceAsync(board.Id).AsTask();
        await board.Saw("called");
        await nodes["a"]
            .OnStoreAsync(_ =>
            {
                board.Open("voter held");
                return ValueTask.FromResult(board.Pass("both begun").Wait(Wait.Limit));
            });
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(() => twice);
        Assert.Contains("Another save of this state is still in progress", error.Message, StringComparison.Ordinal);
        error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
        {
            await foreach (int _ in ledger.StreamAsync("two")) { }
        });
        Assert.Contains("A streaming method cannot save", error.Message, StringComparison.Ordinal);
        Assert.Equal([board.Id], await ledger.ReadAsync());
    }

    [Fact]
    public async Task StateThatIsTooLarge_IsRefused_AndTheOldOneStands()
    {
        await using Nodes nodes = await Nodes.StartAsync(static o =>
            o.Processes.Add<Ledger>(static n => n.MaxStateBytes = 100)
        );
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await ledger.AddAsync("small");
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await ledger.AddAsync(new string('x', 100))
        );
        Assert.Contains("The state of (\"ledger.v1\", \"ada\") is 1", error.Message, StringComparison.Ordinal);
        Assert.Equal(["small"], await ledger.ReadAsync());
    }

    [Fact]
    public async Task InMemory_ForATestWithoutACluster()
    {
        Ledger ledger = new(new DurableState<LedgerState>(), null!);
        Assert.Equal(1, await ledger.AddAsync("one"));
        Assert.Equal(2, await ledger.AddAsync("two"));
        await ledger.DeleteAsync();
        Assert.Empty(await ledger.ReadAsync());
    }
}
