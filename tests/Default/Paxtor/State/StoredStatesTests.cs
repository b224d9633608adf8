using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Tests.Processes.Remoting;

namespace Paxtor.Tests.State;

/// <summary>Changes of states from outside of their processes.</summary>
public sealed class StoredStatesTests
{
    private static readonly Schedule Weekly = Schedule.Every(TimeSpan.FromDays(7));

    [Fact]
    public async Task Reminder_MovesTheKeyThatWakesItsName()
    {
        await using Nodes nodes = await Nodes.StartAsync();
        StoredStates states = nodes["a"].Admin.States;
        StateAddress ada = new(LockKey.Tuple("ledger.v1", "ada"), IsSingleton: false);
        StateRecord record = new() { Reminders = [new ReminderRecord("weekly", Weekly, 1)], Start = new byte[1] };

        Assert.Null(await states.ChangeAsync(ada, _ => record));
        Assert.Equal([StateKeys.Wake(1, ada.Key)], await WakesAsync(nodes["a"]));
        Assert.Null(
            await states.ChangeAsync(ada, r => r! with { Reminders = [new ReminderRecord("weekly", Weekly, 2)] })
        );
        Assert.Equal([StateKeys.Wake(2, ada.Key)], await WakesAsync(nodes["a"]));
        Assert.Equal("weekly", Assert.Single((await states.FindAsync(ada))!.Reminders).Name);
        Assert.Null(await states.ChangeAsync(ada, static _ => null));
        Assert.Empty(await WakesAsync(nodes["a"]));
        Assert.Null(await states.FindAsync(ada));
    }

    [Fact]
    public async Task Singleton_KeepsItsState_WhileANodeHasItsLock()
    {
        await using Nodes nodes = await Nodes.StartAsync();
        StoredStates states = nodes["a"].Admin.States;
        StateAddress report = new("report", IsSingleton: true);
        StateRecord record = new() { Value = new byte[1] };
        LockHandle held = await nodes["b"].Locks.AcquireAsync("report");
        Assert.Equal(held.Pid, await states.ChangeAsync(report, _ => record));
        Assert.Null(await states.FindAsync(report));
        await held.DisposeAsync();
        Assert.Null(await states.ChangeAsync(report, _ => record));
        await using LockHandle next = await nodes["b"].Locks.AcquireAsync("report");
        StateInfo listed = Assert.Single(await states.ListAsync().ToListAsync());
        Assert.Equal((report, next.Pid, 1), (listed.Address, listed.Owner, listed.Record.Value!.Value.Length));
    }

    /// <summary>More than a response of the store holds, and more than a transaction reads.</summary>
    [Fact]
    public async Task List_HasAllStates()
    {
        await using Nodes nodes = await Nodes.StartAsync();
        StateRecord record = new() { Value = new byte[60_000] };
        await Parallel.ForAsync(0, 150, async (i, _) =>
            Assert.Null(
                await nodes["a"].Admin.States.ChangeAsync(new StateAddress(i, IsSingleton: i % 2 == 0), _ => record)
            )
        );
        List<StateInfo> all = await nodes["b"].Admin.States.ListAsync().ToListAsync();
        Assert.Equal(
            Enumerable.Range(0, 150).Select(static i => new StateAddress(i, IsSingleton: i % 2 == 0)).ToHashSet(),
            all.Select(static s => s.Address).ToHashSet()
        );
        Assert.Equal(150, all.Count);
    }

    private static async Task<StoreKey[]> WakesAsync(PaxtorNode node)
    {
        TransactionResult read = await node.OnStoreAsync(static s =>
            s.CommitAsync(Transaction.Of(Operation.Get(KeyRange.Prefix(StateKeys.Wakes))))
        );
        return [.. read.Results[0].Items.Select(static i => i.Key)];
    }
}
