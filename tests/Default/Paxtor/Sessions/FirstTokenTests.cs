using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Testing.Stores;

namespace Paxtor.Tests.Sessions;

/// <summary>Where the fencing tokens of a new cluster begin.</summary>
public sealed class FirstTokenTests
{
    [Fact]
    public async Task NodeThatHasLostItsData_ContinuesAboveItsEarlierTokens()
    {
        long last = 0;
        for (int start = 0; start < 3; start++)
        {
            PaxtorOptions options = new()
            {
                Quorum = { PaxtorOptions.SingleQuorum },
                Durability = DurabilityMode.Memory,
            };
            await using PaxtorNode node = await PaxtorNode.StartAsync(options.Patient());
            for (int i = 0; i < 20; i++)
            {
                await using LockHandle held = await node.Locks.AcquireAsync("a").WaitAsync(Wait.Limit);
                Assert.InRange(held.Token, last + 1, (1L << 53) - 1);
                last = held.Token;
            }
        }
    }

    /// <summary>Such a session adds 0 to its revisions, so its next token would be below later sessions'.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task StoreGetsItsBase_OnlyOnce_AndNotWhileASessionExists(bool hasSession)
    {
        using SerialLoop loop = new(TimeProvider.System, seed: 1, static error => Assert.Fail(error.ToString()));
        MemoryStore store = new(loop);
        (TokenState first, TokenState second) = await loop.RunOnLoopAsync(async () =>
        {
            if (hasSession)
                await store.CommitAsync(
                    Transaction.Of(Operation.Put(SessionRecord.KeyOf(new LeaseId(1)), new byte[1]))
                );
            await TokenState.BeginAsync(store);
            TokenState begun = await TokenState.ReadAsync(store);
            await TokenState.BeginAsync(store);
            return (begun, await TokenState.ReadAsync(store));
        });
        Assert.Equal(hasSession, first.Base == 0);
        Assert.Equal(first, second);
    }
}
