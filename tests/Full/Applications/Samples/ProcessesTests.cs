using Paxtor;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class ProcessesTests
{
    [Fact]
    public async Task AnAccount_RefusesWhatItsOwnerDoesNotHave()
    {
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync(configure: static options => options.Processes.Add<Account>());
        Pid pid = await node.Processes.StartAsync(ProcessSpec.For<Account>("Ada", 100m));
        IAccount account = node.Processes.Get<IAccount>(pid);

        await Assert.ThrowsAsync<CallFaultedException>(async () => await account.WithdrawAsync(101m));
        Assert.Equal(0m, await account.WithdrawAsync(100m));
    }
}
