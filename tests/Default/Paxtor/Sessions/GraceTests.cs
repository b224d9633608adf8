using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Sessions;

public sealed class GraceTests
{
    private readonly FakeWorld world = new FakeWorld(options: new() { Grace = TimeSpan.FromSeconds(10) }).Ready();
    private readonly Asked held;
    private readonly Asked next;
    private int interruptions;

    public GraceTests()
    {
        world.A.Sessions.Interrupt = () => ++interruptions;
        held = world.A.Ask("k", new LockOptions { OnLost = OnLost.FailFast });
        world.Done(held);
        next = world.B.Ask("k");
        world.Run(0.1);
    }

    [Fact]
    public void SlowOwner_Survives_AndItsSuccessorFollowsAtOnce()
    {
        CutOff();
        world.A.Store.Connect();
        world.Run(8.4);
        Assert.NotNull(world.A.Sessions.Valid);
        Assert.False(next.IsDone);
        held.Release();
        world.Until(() => next.IsAcquired, seconds: 0.5);
        world.Run(30);
        Assert.Empty(world.A.FailFasts);
        Assert.Equal(0, interruptions);
    }

    [Fact]
    public void StuckOwner_IsInterrupted_AndThenTerminatedBeforeItsSuccessorStarts()
    {
        CutOff();
        world.Until(() => interruptions > 0);
        world.Run(1.5);
        Assert.Empty(world.A.FailFasts);
        world.Until(() => world.A.FailFasts.Count > 0);
        world.Run(0.5);
        Assert.False(next.IsDone);
        world.Until(() => next.IsAcquired, seconds: 0.5);
    }

    [Fact]
    public void StuckOwner_IsNotInterrupted_OnceTheNodeHasANewSession()
    {
        CutOff();
        world.A.Store.Connect();
        world.Until(() => world.A.FailFasts.Count > 0, seconds: 11);
        Assert.Equal(0, interruptions);
    }

    [Fact]
    public void InterruptionThatFails_IsRepeated()
    {
        world.A.Sessions.Interrupt = () => ++interruptions > 1 ? 1 : throw new IOException("Too many open files");
        CutOff();
        world.Until(() => interruptions > 1);
        held.Release();
        world.Until(() => next.IsAcquired);
        Assert.Empty(world.A.FailFasts);
    }

    [Fact]
    public void RevokedSession_HasNoGrace()
    {
        world.Data.Revoke(world.A.Sessions.Valid!.Lease);
        world.Run(0.35);
        Assert.Empty(world.A.FailFasts);
        world.Until(() => world.A.FailFasts.Count > 0, seconds: 0.15);
    }

    /// <summary>As in the pause after the promotion of a standby.</summary>
    [Fact]
    public void RevokedSession_KeepsItsGrace_WhileNoSessionBegins()
    {
        world.Data.Revoke(world.A.Sessions.Valid!.Lease);
        world.Until(() => held.Handle.Lost.IsCancellationRequested);
        world.A.Store.Disconnect(TimeSpan.Zero);
        world.Run(4);
        Assert.Empty(world.A.FailFasts);
        world.A.Store.Connect();
        world.Until(() => world.A.Sessions.Valid is not null);
        world.Until(() => world.A.FailFasts.Count > 0, seconds: 0.2);
    }

    private void CutOff()
    {
        world.A.Store.Disconnect(TimeSpan.FromSeconds(1));
        world.Until(() => held.Handle.Lost.IsCancellationRequested, seconds: 9);
    }
}
