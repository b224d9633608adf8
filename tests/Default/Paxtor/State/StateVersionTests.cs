using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Tests.Processes.Remoting;
using Paxtor.Tests.Serialization;

namespace Paxtor.Tests.State;

/// <summary>States that another version of the program has saved.</summary>
public sealed class StateVersionTests
{
    [Fact]
    public async Task NewerProgram_ReadsOldStates_AndOlderNodesLeaveItsStatesAlone()
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a", configure: static o => o.Processes.AddClient<ILedger>("ledger.v1"));
        await nodes.AddAsync("b", configure: static o => o.Processes.Add<Ledger>());
        await nodes.SettleAsync();
        INames names = nodes["a"].Names;
        foreach (int key in Enumerable.Range(0, 10))
        {
            await names.Get<ILedger>(key).AddAsync("old");
            await names.Get<ILedger>(key).ExitAsync();
        }

        await nodes.AddAsync("c", configure: static o => o.Processes.Add<NewLedger>());
        await nodes.SettleAsync();
        int moved = 0;
        foreach (int key in Enumerable.Range(0, 10))
        {
            ILedger ledger = names.Get<ILedger>(key);
            bool isNew = (await ledger.SelfAsync()).Node == Nodes.NameOf("c");
            Assert.Equal(isNew ? ["old", "1 moved"] : ["old"], await ledger.ReadAsync());
            await ledger.AddAsync("more");
            await ledger.ExitAsync();
            if (!isNew)
                continue;
            moved++;
            // From now on, only the newer program starts it.
            foreach (int _ in Enumerable.Range(0, 3))
            {
                Assert.Equal(["old", "more", "1 moved"], await ledger.ReadAsync());
                await ledger.ExitAsync();
            }
        }

        Assert.InRange(moved, 1, 10);
    }

    [Fact]
    public async Task OnlyOlderNodesLeft_TheErrorNamesTheVersions()
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a", configure: static o => o.Processes.AddClient<ILedger>("ledger.v1"));
        await nodes.AddAsync("b", configure: static o => o.Processes.Add<NewLedger>());
        await nodes.SettleAsync();
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada");
        await ledger.AddAsync("new");
        await ledger.ExitAsync();
        await nodes["b"].DisposeAsync();
        await nodes.AddAsync("c", configure: static o => o.Processes.Add<Ledger>());
        ContractException error = await Assert.ThrowsAsync<ContractException>(async () => await ledger.ReadAsync());
        Assert.Contains(
            "has version 1, but ledger.v1 on c@localhost has StateVersion 0",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task StateThatCannotBeRead_FailsTheStart_AndIsNotReplaced()
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a", configure: static o => o.Processes.AddClient<ILedger>("ledger.v1"));
        await nodes.AddAsync("b", configure: static o => o.Processes.Add<Ledger>());
        await nodes.SettleAsync();
        ILedger ledger = nodes["a"].Names.Get<ILedger>("ada");
        await ledger.AddAsync("old");
        await ledger.ExitAsync();
        await nodes["b"].DisposeAsync();
        await nodes.AddAsync("c", configure: static o => o.Processes.Add<WrongLedger>());
        ProcessStartException error = await Assert.ThrowsAsync<ProcessStartException>(async () =>
            await ledger.ReadAsync()
        );
        Assert.Contains(
            "The stored state of (\"ledger.v1\", \"ada\") (version 0) cannot be read by Paxtor.Tests.State.WrongLedger",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("Path: $", error.Message, StringComparison.Ordinal);
        await nodes["c"].DisposeAsync();
        await nodes.AddAsync("d", configure: static o => o.Processes.Add<Ledger>());
        Assert.Equal(["old"], await ledger.ReadAsync());
    }

    [Fact]
    public void TypeWithExtensionData_GetsTheUnknownProperties()
    {
        Saves saves = new() { Stored = """{"Balance":100,"Owner":"ada"}""" };
        Assert.Equal(100, saves.Start<Open>().Value!.Rest!["Balance"].GetInt32());
        Assert.Empty(saves.Log.Lines);
    }

    private sealed record Open(string Owner)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; init; }
    }

    [Fact]
    public void ClassWithAState_NeedsAName()
    {
        ContractException error = Assert.Throws<ContractException>(() =>
            new Paxtor.Processes.ProcessDeclarations(new ProcessOptions().Add<NamelessLedger>())
        );
        Assert.Contains("give it a stable name with [Process(\"…\")]", error.Message, StringComparison.Ordinal);
    }
}
