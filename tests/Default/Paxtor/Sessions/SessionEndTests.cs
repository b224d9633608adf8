using Paxtor.Coordination;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Sessions;

/// <summary>When the next owner gets a lock of a session that has ended, for each cause.</summary>
public sealed class SessionEndTests
{
    private static readonly LockOptions FailFast = new() { OnLost = OnLost.FailFast };
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("raise")]
    [InlineData("leave")]
    [InlineData("expiry")]
    public void OwnerStopsInTime_TheNextOneFollowsAtOnce(string cause)
    {
        (FakeWorld world, Asked held, Asked next) = Lose(cause, new SessionOptions());
        world.Run(0.3);
        Assert.False(next.IsDone);
        held.Release();
        world.Until(() => next.IsAcquired, seconds: 0.5);
        world.Run(30);
        Assert.Empty(world.A.FailFasts);
    }

    [Theory]
    [InlineData("raise")]
    [InlineData("leave")]
    [InlineData("expiry")]
    public void OwnerNeverStops_TheNodeIsEndedAndTheLeaseExpires(string cause)
    {
        (FakeWorld world, _, Asked next) = Lose(cause, new SessionOptions());
        world.Until(() => world.A.FailFasts.Count > 0);
        // The end of a process takes time, so its lease must last longer.
        world.Run(0.5);
        Assert.False(next.IsDone);
        world.Until(() => next.IsAcquired);
    }

    [Fact]
    public void NodeLeaves_AndTheHandleIsDisposedAfterIt_TheProgramIsNotEnded()
    {
        (FakeWorld world, Asked held, Asked next) = Lose("leave", new SessionOptions());
        world.Run(3);
        Assert.False(next.IsDone);
        held.Release();
        world.Until(() => next.IsAcquired);
        Assert.Empty(world.A.FailFasts);
    }

    [Theory]
    [InlineData("raise")]
    [InlineData("expiry")]
    public void CrashDelay_OwnerIsInterrupted_TheNextOneWaitsForIt(string cause)
    {
        (FakeWorld world, Asked held, Asked next) = Lose(cause, new SessionOptions { CrashDelay = Delay });
        held.Release();
        TimeSpan stoppedAt = world.Simulation.Now;
        world.Done(next);
        Assert.InRange(next.AnsweredAt - stoppedAt, Delay, Delay + TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void CrashDelay_NodeLeaves_DoesNotApply()
    {
        (FakeWorld world, Asked held, Asked next) = Lose("leave", new SessionOptions { CrashDelay = Delay });
        held.Release();
        world.Until(() => next.IsAcquired, seconds: 0.5);
    }

    [Fact]
    public void CrashDelay_NodeIsNeverHeardOfAgain_CountsFromTheEndOfItsSession()
    {
        FakeWorld world = new FakeWorld(options: new SessionOptions { CrashDelay = Delay }).Ready();
        Asked held = world.A.Ask("k");
        world.Done(held);
        Asked next = world.B.Ask("k");
        world.A.Store.Disconnect(TimeSpan.FromSeconds(1));
        world.Until(() => held.Handle.Lost.IsCancellationRequested, seconds: 10);
        TimeSpan lostAt = world.Simulation.Now;
        world.Done(next);
        Assert.InRange(next.AnsweredAt - lostAt, Delay, Delay + TimeSpan.FromSeconds(2));
    }

    /// <summary>As a late copy of the request that created the key does, while the watch of the key lags.</summary>
    [Fact]
    public void KeyIsCreatedAgainAfterARaise_TheSessionEndsAllTheSame()
    {
        FakeWorld world = new FakeWorld(nodes: 1).Ready();
        Session session = world.A.Sessions.Valid!;
        world.Run(1);
        world.A.Store.Disconnect(TimeSpan.FromSeconds(2));
        world.Data.Commit(Transaction.Of(Operation.Delete(session.Key)));
        world.Data.Commit(Transaction.Of(Operation.Put(session.Key, session.Value, session.Lease)));
        world.Data.Compacted = world.Data.Revision;
        world.A.Store.Connect();
        world.Run(1);
        Assert.True(session.IsLost);
    }

    /// <summary>Runs until an owner with FailFast has got the lost signal. Another node waits for its lock.</summary>
    private static (FakeWorld World, Asked Held, Asked Next) Lose(string cause, SessionOptions options)
    {
        FakeWorld world = new FakeWorld(options: options).Ready();
        Asked held = world.A.Ask("k", FailFast);
        world.Done(held);
        Asked next = world.B.Ask("k");
        world.Run(0.1);
        if (cause == "raise")
            world.B.Run(() => TokenState.RaiseAsync(world.B.Store, 1_000_000));
        else if (cause == "leave")
            world.A.Loop.RunNow(() => LoopTasks.Run(world.A.Loop, world.A.Service.CloseAsync()));
        else
            world.A.Store.Disconnect(TimeSpan.FromSeconds(1));
        world.Until(() => held.Handle.Lost.IsCancellationRequested);
        world.A.Store.Connect();
        return (world, held, next);
    }
}
