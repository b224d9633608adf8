using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;
using Paxtor.Transport;

namespace Paxtor.Tests.Sessions;

public sealed class ProtocolCheckTests
{
    private const int Current = NodeProtocol.Current;
    private static readonly LeaseId Other = new(long.MaxValue);

    private readonly FakeWorld world = new(nodes: 0);

    [Theory]
    [InlineData(Current - 1)]
    [InlineData(Current)]
    [InlineData(Current + 1)]
    public void ProtocolOneApart_IsAccepted(int protocol)
    {
        Put(Other, protocol);
        FakeNode node = Start();
        world.Run(1);
        Assert.NotNull(node.Sessions.Valid);
        Assert.Equal(Current, SessionRecord.Decode(node.Sessions.Valid.Value).Protocol);
    }

    [Theory]
    [InlineData(Current - 2, 0)]
    [InlineData(Current + 2, 0)]
    [InlineData(Current + 2, ProtocolCheck.FirstKeys * 7)]
    public void ProtocolTwoApart_KeepsTheNodeOut_UntilItsSessionEnds(int protocol, int fitting)
    {
        for (int i = 1; i <= fitting; i++)
            Put(new LeaseId(i), Current);
        Put(Other, protocol);
        FakeNode node = Start();
        Asked refused = node.Ask("k");
        world.Done(refused);
        string message = Assert.IsType<AccessDeniedException>(refused.Error).Message;
        Assert.Contains($"'other@test' uses protocol {protocol}, but 'n1@test' uses protocol {Current}", message);
        Assert.Contains(NodeProtocol.Remedy, message);
        Assert.Equal(message, node.Sessions.ProtocolProblem);
        Assert.Equal(fitting + 1, world.Data.Leases.Count());

        world.Data.Revoke(Other);
        world.Until(() => node.Sessions.Valid is not null, seconds: 2);
        Asked granted = node.Ask("k");
        world.Done(granted);
        Assert.True(granted.IsAcquired);
        Assert.Null(node.Sessions.ProtocolProblem);
    }

    [Fact]
    public void SessionOfAStoppedNode_OnlyDelaysRequests()
    {
        Put(Other, Current - 2, TimeSpan.FromSeconds(10));
        FakeNode node = Start();
        Asked asked = node.Ask("k");
        world.Run(5);
        Assert.Contains("'other@test'", node.Sessions.ProtocolProblem);
        world.Done(asked);
        Assert.True(asked.IsAcquired);
    }

    [Fact]
    public void NodeThatWinsTheRaceOfTwoStarts_KeepsTheOtherOut()
    {
        FakeNode node = Start();
        // The last moment: the node has its lease, and has not written its session.
        node.Store.Faults = transaction =>
        {
            if (transaction is not null && !world.Data.Leases.Contains(Other))
                Put(Other, Current + 2);
            return Fault.None;
        };
        world.Run(5);
        Assert.Null(node.Sessions.Valid);
        Assert.Equal([Other], world.Data.Leases);
    }

    [Fact]
    public void NodeThatLosesItsSession_IsCheckedAgain()
    {
        FakeNode node = Start();
        world.Run(1);
        Session first = node.Sessions.Valid!;
        Put(Other, Current + 2);
        world.Run(60);
        Assert.Same(first, node.Sessions.Valid);
        world.Data.Revoke(first.Lease);
        world.Until(() => node.Sessions.ProtocolProblem is not null);
        Assert.Null(node.Sessions.Valid);
    }

    [Fact]
    public void RefusedNode_Stops()
    {
        Put(Other, Current + 2);
        FakeNode node = Start();
        world.Until(() => node.Sessions.ProtocolProblem is not null);
        node.Run(node.Sessions.CloseAsync);
        Assert.Equal([Other], world.Data.Leases);
    }

    [Fact]
    public void KeysThatAreNoSessions_KeepNoNodeOut()
    {
        byte[] record = new SessionRecord("other@test", 1) { Protocol = Current + 2 }.Encode();
        world.Data.Grant(Other, TimeSpan.FromHours(1));
        world.Data.Commit(
            Transaction.Of(
                Operation.Put(SessionRecord.Prefix.Append("no lease"), record),
                Operation.Put(SessionRecord.KeyOf(Other), new byte[] { 0xff }, Other)
            )
        );
        FakeNode node = Start();
        world.Run(1);
        Assert.NotNull(node.Sessions.Valid);
    }

    [Fact]
    public void RecordWithoutANumber_IsOfProtocol2()
    {
        ProtoWriter writer = new();
        new SessionProto("other@test", 1, classes: new byte[8]).Write(writer);
        Assert.Equal(2, SessionRecord.Decode(writer.Written).Protocol);
    }

    private FakeNode Start() => new(world.Simulation, world.Data, "n1@test");

    private void Put(LeaseId lease, int protocol, TimeSpan? timeToLive = null)
    {
        byte[] record = new SessionRecord("other@test", 1) { Protocol = protocol }.Encode();
        world.Data.Grant(lease, timeToLive ?? TimeSpan.FromHours(1));
        world.Data.Commit(Transaction.Of(Operation.Put(SessionRecord.KeyOf(lease), record, lease)));
    }
}
