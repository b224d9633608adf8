using Paxtor.Coordination;

namespace Paxtor.Testing.Tests.Runs.Checks;

/// <summary>
/// A lease ends before its time to live only if its node has revoked it, or another node after the end of its process.
/// The time to live is reckoned in true time from the sending of the last renewal that was answered, and shortened by
/// the most that a leader's clock may run too fast. With a crash delay, a lease also outlives the last moment of its
/// session by that delay, unless its own node revokes it.
/// </summary>
internal sealed class LeaseLives(Simulation simulation, bool clocksKeepBound, long driftMax)
{
    private readonly Dictionary<LeaseId, TimeSpan> lastValid = [];
    private readonly Dictionary<LeaseId, SimulatedLoop> owners = [];
    private readonly Dictionary<LeaseId, (TimeSpan Sent, TimeSpan TimeToLive)> renewals = [];
    private readonly HashSet<LeaseId> revoked = [];
    private readonly Dictionary<LeaseId, TimeSpan> ended = [];

    /// <summary>How many leases ended by themselves.</summary>
    public int Expired { get; private set; }

    /// <summary>How many leases of a process that had ended were revoked by another node.</summary>
    public int EndedByOthers { get; private set; }

    /// <summary>See <see cref="PaxtorOptions.SessionCrashDelay"/>.</summary>
    public TimeSpan CrashDelay { get; init; }

    /// <summary>Called after every event.</summary>
    public void Look(SimulatedNode node)
    {
        if (CrashDelay > TimeSpan.Zero && node is { IsRunning: true, LockService.Sessions.Valid: { } session })
            lastValid[session.Lease] = simulation.Now;
    }

    /// <summary>A process asks for a lease.</summary>
    public void Asked(LeaseId lease, SimulatedLoop by) => owners[lease] = by;

    public void Renewed(LeaseId lease, TimeSpan sentAt, TimeSpan timeToLive)
    {
        if (!renewals.TryGetValue(lease, out (TimeSpan Sent, TimeSpan TimeToLive) last) || last.Sent < sentAt)
            renewals[lease] = (sentAt, timeToLive);
        // The answer may come after the end; what it promised counts all the same.
        if (ended.TryGetValue(lease, out TimeSpan end))
            CheckLife(lease, sentAt, timeToLive, end);
    }

    /// <summary>The store was put back to an earlier state without any lease.</summary>
    public void StoreRestored()
    {
        renewals.Clear();
        ended.Clear();
    }

    /// <summary>A process asks to revoke a lease: its own, or that of a process that has ended.</summary>
    public void RevokeAsked(LeaseId lease, SimulatedLoop by)
    {
        SimulatedLoop owner = owners[lease];
        if (owner != by && owner.IsAlive)
            throw new SimulationException($"{by.Name} revokes the lease {lease} of {owner.Name}, whose process lives.");
        if (owner == by)
            lastValid.Remove(lease);
        if (revoked.Add(lease) && owner != by)
            EndedByOthers++;
    }

    /// <summary>A lease is gone from the state of a voter.</summary>
    public void Ended(LeaseId lease)
    {
        if (lastValid.Remove(lease, out TimeSpan valid) && IsShorter(simulation.Now - valid, CrashDelay))
            throw new SimulationException(
                $"Lease {lease} ended {simulation.Now - valid} after its session was last valid; the crash delay is {CrashDelay}."
            );
        if (revoked.Contains(lease) || !renewals.Remove(lease, out (TimeSpan Sent, TimeSpan TimeToLive) last))
            return;
        Expired++;
        ended.TryAdd(lease, simulation.Now);
        CheckLife(lease, last.Sent, last.TimeToLive, simulation.Now);
    }

    private bool IsShorter(TimeSpan passed, TimeSpan promised) =>
        clocksKeepBound && passed < promised / (1 + (driftMax / 1_000_000.0));

    private void CheckLife(LeaseId lease, TimeSpan sent, TimeSpan timeToLive, TimeSpan end)
    {
        if (IsShorter(end - sent, timeToLive))
            throw new SimulationException(
                $"Lease {lease} ended {end - sent} after a renewal was sent that was answered; its time to live is {timeToLive}."
            );
    }
}
