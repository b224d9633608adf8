using Paxtor.Locks;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>
/// An owner of a lock in a random run. It works until it releases the lock. So it often goes on for a while after it is
/// notified that the lock is lost.
/// </summary>
internal sealed class RandomOwner(FakeNode node, LockHold hold, OnLost onLost)
{
    /// <summary>The time that a node needs, after a pause, to run the timers that were due meanwhile.</summary>
    private static readonly TimeSpan WakeUp = TimeSpan.FromMilliseconds(20);

    private readonly Session? session = hold.IsHeld ? node.Sessions.Valid : null;
    private readonly int endsOfNode = node.FailFasts.Count;

    public FakeNode Node => node;

    public LockHold Hold => hold;

    public bool IsReleased { get; set; }

    /// <summary>
    /// Whether no other owner may have the lock now: this one holds it, or works on and has
    /// <see cref="OnLost.FailFast"/>.
    /// </summary>
    public bool Excludes => !IsReleased && (hold.IsHeld || (onLost == OnLost.FailFast && MustStopFirst));

    /// <summary>
    /// Whether the next owner must wait for the end of this one, or of its node. No clock can promise that if the node
    /// is paused, or if an operator ends the session.
    /// </summary>
    private bool MustStopFirst =>
        session is { Loss: not SessionLoss.LeaseGone }
        && node.FailFasts.Count == endsOfNode
        && node.Simulation.Now.Ticks > node.Loop.PausedUntilTicks + WakeUp.Ticks;
}
