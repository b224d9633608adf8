using Microsoft.Extensions.DependencyInjection;
using Paxtor.Processes;

namespace Paxtor.Tests.Processes.Chains;

public sealed class CallTimeoutTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TheProxysOptionsComeFirst_ThenTheMethod_TheContract_AndTheNode(bool isSpread)
    {
        await using Shop shop = await Shop.StartAsync(isSpread, static s => s.AddProcess<Sleeper>());
        PaxtorNode node = shop.Node;
        await Wait.UntilAsync(() => node.Processes.Members.Count == (isSpread ? 2 : 1));
        Pid pid = await node.Processes.StartAsync(
            ProcessSpec.For<Sleeper>(),
            new StartOptions { Node = node.Processes.Members[^1].Name, Timeout = Wait.Limit }
        );
        ITimed timed = node.Processes.Get<ITimed>(pid);
        Task endless = timed.EndlessAsync(TestContext.Current.CancellationToken);
        (Task Call, string Limit)[] calls =
        [
            (node.Processes.Get<IUntimed>(pid).WaitAsync(), $"{Wait.Limit.TotalSeconds} s (Processes:CallTimeout)"),
            (timed.WaitAsync(), "600 s ([CallTimeout])"),
            (timed.LongAsync(), "5400 s ([CallTimeout])"),
            (timed.InheritedAsync(), "900 s ([CallTimeout])"),
            (
                node.Processes.Get<ITimed>(pid, new CallOptions { Timeout = TimeSpan.FromMinutes(20) }).LongAsync(),
                "1200 s (CallOptions.Timeout)"
            ),
        ];
        await Wait.UntilAsync(async () =>
        {
            await shop.Cluster.AdvanceAsync(TimeSpan.FromHours(2));
            return calls.All(static c => c.Call.IsCompleted);
        });
        foreach ((Task call, string limit) in calls)
            Assert.Contains(
                $"within {limit}",
                (await Assert.ThrowsAsync<TimeoutException>(() => call)).Message,
                StringComparison.Ordinal
            );
        Assert.False(endless.IsCompleted);
    }

    [Theory]
    [InlineData(typeof(IWithoutUnit), "IWithoutUnit has [CallTimeout(\"30\")]: expected a time above zero with a unit")]
    [InlineData(typeof(IAmbiguous), "IAmbiguous.WaitAsync has [CallTimeout(\"00:30\")]")]
    [InlineData(typeof(IInterleavedMessage), "IInterleavedMessage.Tell is marked [AlwaysInterleave], but is a one-way")]
    public void AnAttributeThatCannotWork_IsRefused(Type contract, string message) =>
        Assert.StartsWith(
            message,
            Assert.Throws<ContractException>(() => ContractCatalog.Get(contract)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void AnAttributeOnTheMethodOfAClass_IsRefused() =>
        Assert.Contains(
            "Misplaced.WaitAsync is marked [Reentrant], which has no effect",
            Assert
                .Throws<ContractException>(static () => new ProcessDeclarations(new ProcessOptions().Add<Misplaced>()))
                .Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task ANodesTimeout_OfZeroOrOfDays_IsRefused(int days) =>
        Assert.Contains(
            "Paxtor:Processes:CallTimeout",
            (
                await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
                    TestNode.StartAsync(o => o.Processes.CallTimeout = TimeSpan.FromDays(days))
                )
            ).Message,
            StringComparison.Ordinal
        );
}

[ProcessContract]
internal interface IUntimed
{
    Task WaitAsync();
}

[CallTimeout("15 min")]
internal interface ITimedBase
{
    Task InheritedAsync();
}

[ProcessContract]
[CallTimeout("00:10:00")]
internal interface ITimed : ITimedBase
{
    Task WaitAsync();

    [CallTimeout("1h30m")]
    Task LongAsync();

    [CallTimeout("infinite")]
    Task EndlessAsync(CancellationToken cancellationToken);
}

internal sealed class Sleeper : ITimed, IUntimed
{
    public Task WaitAsync() => Task.CompletedTask;

    public Task LongAsync() => Task.CompletedTask;

    public Task InheritedAsync() => Task.CompletedTask;

    public Task EndlessAsync(CancellationToken cancellationToken) =>
        new TaskCompletionSource().Task.WaitAsync(cancellationToken);
}

[ProcessContract]
[CallTimeout("30")]
internal interface IWithoutUnit;

[ProcessContract]
internal interface IAmbiguous
{
    [CallTimeout("00:30")]
    Task WaitAsync();
}

[ProcessContract]
internal interface IInterleavedMessage
{
    [AlwaysInterleave]
    void Tell();
}

internal sealed class Misplaced : IUntimed
{
    [Reentrant]
    public Task WaitAsync() => Task.CompletedTask;
}
