using Paxtor.State;
using Paxtor.Tests.Processes.Remoting;
using Paxtor.Tests.States;

namespace Paxtor.Tests.State;

/// <summary>Named processes whose states are in an <see cref="IStateStore"/>.</summary>
public sealed class StateStoreTests
{
    private static readonly LockKey Ada = ("ledger.v1", "ada");

    [Fact]
    public async Task State_IsInTheStore_AndMayBeLarge()
    {
        MemoryStateStore store = new();
        await using Nodes nodes = await StartAsync(store, store);
        ILedger ledger = nodes["b"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        string large = new('x', 2_000_000);
        await ledger.AddAsync(large);
        await ledger.ExitAsync();
        Assert.Equal([large], await ledger.ReadAsync());
        await ledger.DeleteAsync();
        await ledger.ExitAsync();
        Assert.Empty(await ledger.ReadAsync());
        Assert.Equal(2, (await store.OpenAsync(Ada, long.MaxValue))!.Number);
    }

    /// <summary>It may have 16 MiB, and the process has it as an object.</summary>
    [Fact]
    public async Task BytesOfAState_AreNotKept()
    {
        MemoryStateStore store = new();
        ExternalState first = new(store, Ada, "ledger.v1", TimeProvider.System);
        await first.OpenAsync(1, CancellationToken.None);
        await first.SaveAsync(new byte[] { 1 }, 3, CancellationToken.None);
        ExternalState next = new(store, Ada, "ledger.v1", TimeProvider.System);
        await next.OpenAsync(2, CancellationToken.None);
        Assert.Equal([1], next.TakeValue()!.Value.ToArray());
        Assert.Null(next.Record.Value);
        Assert.Equal(3, next.Record.Version);
    }

    [Fact]
    public async Task LostAnswer_TheSameSaveIsRepeated()
    {
        MemoryStateStore store = new();
        await using Nodes nodes = await StartAsync(store, store);
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        int answers = 0;
        store.AfterSave = () =>
        {
            if (++answers < 3)
                throw new IOException("the connection was cut");
        };
        // The second copy is refused before it is sent. That says nothing of the first.
        store.BeforeSave = () =>
        {
            if (answers == 1 && store.BeforeSave is not null)
            {
                store.BeforeSave = null;
                throw new StateStoreException("too many connections");
            }
        };
        Assert.Equal(1, await ledger.AddAsync("one"));
        Assert.Equal(3, answers);
        Assert.Equal(2, await ledger.AddAsync("two"));
        Assert.Equal(2, (await store.OpenAsync(Ada, long.MaxValue))!.Number);
    }

    [Fact]
    public async Task RefusedSave_Throws_AndTheOldStateStands()
    {
        MemoryStateStore store = new();
        await using Nodes nodes = await StartAsync(store, store);
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await ledger.AddAsync("one");
        Pid before = await ledger.SelfAsync();
        store.BeforeSave = static () => throw new StateStoreException("the disk is full");
        CallFaultedException error = await Assert.ThrowsAsync<CallFaultedException>(async () =>
            await ledger.AddAsync("two")
        );
        Assert.Contains(
            "was not saved, and the previous state is unchanged: the disk is full",
            error.Message,
            StringComparison.Ordinal
        );
        store.BeforeSave = null;
        Assert.Equal(["one"], await ledger.ReadAsync());
        Assert.Equal(2, await ledger.AddAsync("three"));
        Assert.Equal(before, await ledger.SelfAsync());
    }

    [Fact]
    public async Task StateThatWasReplaced_EndsTheProcess()
    {
        MemoryStateStore store = new();
        await using Nodes nodes = await StartAsync(store, store);
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await ledger.AddAsync("one");
        const long greater = 1L << 52;
        await store.OpenAsync(Ada, greater);
        await Assert.ThrowsAsync<CallInterruptedException>(async () => await ledger.AddAsync("two"));
        // As after a change of the coordination store, whose tokens begin again.
        ProcessStartException error = await Assert.ThrowsAsync<ProcessStartException>(async () =>
            await ledger.ReadAsync()
        );
        Assert.Contains("paxtor tokens raise", error.Message, StringComparison.Ordinal);
        await nodes["a"].Admin.RaiseTokensAsync(greater);
        Assert.Equal(["one"], await ledger.ReadAsync());
    }

    [Fact]
    public async Task SmallState_MovesToTheStore_AndNodesWithoutTheStoreStartNoProcess()
    {
        MemoryStateStore store = new();
        string on = "a";
        await using Nodes nodes = await StartAsync(null, store, () => on);
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await ledger.AddAsync("small");
        await ledger.ExitAsync();
        on = "b";
        Assert.Equal(2, await ledger.AddAsync("large"));
        await ledger.ExitAsync();
        on = "a";
        Assert.Equal(["small", "large"], await ledger.ReadAsync());
        Assert.Equal(Nodes.NameOf("b"), (await ledger.SelfAsync()).Node);
        Assert.Equal(2, (await store.OpenAsync(Ada, long.MaxValue))!.Number);
    }

    [Fact]
    public async Task AnotherStore_StartsNoProcess()
    {
        MemoryStateStore store = new();
        await using Nodes nodes = await StartAsync(store, store);
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada", Deadlines.PatientCalls);
        await ledger.AddAsync("one");
        await ledger.ExitAsync();
        store.Id = "other";
        ledger = nodes["a"].Names.Get<ILedger>("ada", new CallOptions { Timeout = TimeSpan.FromSeconds(5) });
        ProcessException error = await Assert.ThrowsAnyAsync<ProcessException>(async () => await ledger.ReadAsync());
        Assert.Contains("are in the state store 'memory', but", error.Message, StringComparison.Ordinal);
        Assert.Contains("in 'other': set the same NameOptions.StateStore", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Starts two nodes, each with its own setting, and says on which of them processes start.</summary>
    private static async Task<Nodes> StartAsync(IStateStore? a, IStateStore? b, Func<string>? on = null)
    {
        Queue<IStateStore?> stores = new([a, b]);
        return await Nodes.StartAsync(o =>
            o.Processes.Add<Ledger>(n =>
            {
                n.StateStore = stores.Dequeue();
                if (on is not null)
                    n.Placement = all => all.FirstOrDefault(c => c.Member.Name == Nodes.NameOf(on())) ?? all[0];
            })
        );
    }
}
