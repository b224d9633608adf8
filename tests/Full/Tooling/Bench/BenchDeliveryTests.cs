using Paxtor.Bench.SignalR;

namespace Repository;

/// <summary>The SignalR benchmark counts a message only when all its recipients have received it, in order.</summary>
public sealed class BenchDeliveryTests
{
    private static readonly int[] Clients = [.. Enumerable.Range(0, Layout.Clients)];

    [Fact]
    public void Clients_AreSpreadEvenly_AndEachGroupOverAllInstances()
    {
        Assert.Equal([100, 100, 100], Clients.CountBy(Layout.InstanceOf).Select(static i => i.Value));
        Assert.All(Clients.GroupBy(Layout.GroupOf), static group =>
            Assert.Equal([3, 3, 4], group.CountBy(Layout.InstanceOf).Select(static i => i.Value).Order())
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Message_StaysInFlight_UntilItsLastRecipientHasIt(bool isBroadcast)
    {
        Deliveries deliveries = new(isBroadcast, window: 1);
        int slot = await deliveries.ReserveAsync();
        Task drained = deliveries.DrainAsync();
        foreach (int client in Clients[1..].Where(c => isBroadcast || Layout.GroupOf(c) == 0))
            deliveries.Add(client, number: 0, slot, sentAt: 0);
        Assert.Equal((1, false), (deliveries.Missing, drained.IsCompleted));
        deliveries.Add(client: 0, number: 0, slot, sentAt: 0);
        await drained;
    }

    [Theory]
    [InlineData(0, "Client 0 received message 0 instead of 300.")]
    [InlineData(600, "Client 0 received message 600 instead of 300.")]
    [InlineData(1, "Client 0 received message 1 of another group.")]
    public async Task RepeatedSkippedOrMisdirectedMessage_FailsTheRun(int second, string message)
    {
        Deliveries deliveries = new(isBroadcast: false, window: 1);
        int slot = await deliveries.ReserveAsync();
        deliveries.Add(client: 0, number: 0, slot, sentAt: 0);
        Assert.Equal(message, Assert.Throws<InvalidDataException>(() => deliveries.Add(0, second, slot, 0)).Message);
    }
}
