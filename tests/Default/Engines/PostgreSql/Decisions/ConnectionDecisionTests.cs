using Paxtor.Coordination;
using Paxtor.Testing;
using static System.TimeSpan;

namespace Paxtor.PostgreSql.Tests.Decisions;

public sealed class ConnectionDecisionTests
{
    [Fact]
    public void Reconnects_BackOff_UntilACallIsAnswered()
    {
        ReconnectSchedule reconnects = new();
        foreach (int milliseconds in new[] { 0, 40, 80, 160, 320, 640, 1000, 1000 })
        {
            reconnects.OnCallEnded(wasConnected: true, isConnected: false, FailureKind.Unknown);
            Assert.Equal(FromMilliseconds(milliseconds), reconnects.Delay);
            reconnects.OnCallEnded(wasConnected: false, isConnected: true, failure: null);
        }

        reconnects.OnCallEnded(wasConnected: true, isConnected: false, FailureKind.Rejected);
        Assert.Equal(Zero, reconnects.Delay);
    }

    [Fact]
    public void SlowServer_GetsMoreTimeToConnect_UntilItHas()
    {
        ReconnectSchedule reconnects = new();
        foreach (int factor in new[] { 2, 4, 8, 8 })
        {
            reconnects.OnConnectTimedOut();
            reconnects.OnCallEnded(wasConnected: false, isConnected: false, FailureKind.Unknown);
            Assert.Equal(factor, reconnects.TimeoutFactor);
        }

        reconnects.OnCallEnded(wasConnected: false, isConnected: true, failure: null);
        Assert.Equal(1, reconnects.TimeoutFactor);
    }

    [Fact]
    public void Server_IsSilentAfterTheLimit_UntilAnyAnswer()
    {
        ManualTime time = new();
        ServerAnswers answers = new(time);
        answers.Record(failure: null);
        time.Advance(FromSeconds(1.5));
        Assert.Equal(FromSeconds(0.5), answers.CheckSilence(FromSeconds(2)));
        Assert.False(answers.IsSilent);
        time.Advance(FromSeconds(0.5));
        answers.CheckSilence(FromSeconds(2));
        Assert.True(answers.IsSilent);
        answers.Record(new CallFailure("full", FailureKind.Rejected));
        Assert.False(answers.IsSilent);
    }

    [Fact]
    public void Rejection_IsReportedForTenSeconds_DespiteOtherAnswers()
    {
        ManualTime time = new();
        ServerAnswers answers = new(time);
        answers.Record(new CallFailure("full", FailureKind.Rejected));
        time.Advance(FromSeconds(10));
        answers.Record(failure: null);
        Assert.Equal("full", answers.RecentRejection);
        time.Advance(FromSeconds(1));
        Assert.Null(answers.RecentRejection);
    }

    [Fact]
    public void Timeout_LeavesOnlyASentWriteUnknown_AndNothingToSendAgain()
    {
        Simulation simulation = new(seed: 1);
        SimulatedLoop loop = simulation.CreateLoop("node");
        RecordedRequest[] requests = [new(writes: true), new(writes: false), new(writes: true)];
        RequestQueue<RecordedRequest> queue = null!;
        loop.Post(
            all =>
            {
                queue = new(loop, FromSeconds(5), "late", static () => null);
                Array.ForEach(all, queue.Add);
                queue.InFlight = 2;
            },
            requests
        );
        simulation.RunFor(FromSeconds(4));
        Assert.All(requests, static request => Assert.Null(request.Error));

        simulation.RunFor(FromSeconds(2));
        Assert.IsType<OutcomeUnknownException>(requests[0].Error);
        Assert.IsType<NoQuorumException>(requests[1].Error);
        Assert.IsType<NoQuorumException>(requests[2].Error);
        Assert.Equal(2, queue.Count);
        queue.RemoveAnswered(0);
        Assert.Equal(0, queue.Count);
    }

    private sealed class RecordedRequest(bool writes) : Request
    {
        public StoreException? Error { get; private set; }

        public override bool Writes => writes;

        public override void Fail(StoreException error) => Error = error;
    }
}
