using Paxtor.Coordination;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Voter;
using Paxtor.Raft;

namespace Paxtor.Testing.Tests.Runs.Checks;

/// <summary>
/// Observes one incarnation of a voter, and reports to the checks of the run what it sees after every entry.
/// </summary>
internal sealed class VoterProbe : IWatchSink, ILeaseObserver
{
    private readonly RunState run;
    private readonly QuorumVoter voter;
    private ILeaseObserver? leases;
    private ulong applied;

    public VoterProbe(RunState run, SimulatedNode node, QuorumVoter voter)
    {
        this.run = run;
        this.voter = voter;
        Node = node;
        voter.Applied = OnApplied;
        Watch(1);
    }

    public SimulatedNode Node { get; }

    /// <summary>The last index that this incarnation has applied.</summary>
    public ulong Applied => applied;

    /// <summary>Called after every event.</summary>
    public void Look()
    {
        if (!ReferenceEquals(Node.Voter, voter) || voter.Raft is not { Role: RaftRole.Leader } raft)
            return;
        run.Leaders.Add(raft.Term, Node.Name);
    }

    bool IWatchSink.TryDeliver(StoreWatcher watcher, WatchBatch batch)
    {
        run.Changes.Add(Node.Name, batch.ToEvents());
        return true;
    }

    void IWatchSink.OnCompacted(StoreWatcher watcher, long compactedRevision) => Watch(compactedRevision + 1);

    void ILeaseObserver.OnLeaseGranted(LeaseRecord lease) => leases!.OnLeaseGranted(lease);

    void ILeaseObserver.OnLeaseEnded(LeaseRecord lease)
    {
        leases!.OnLeaseEnded(lease);
        run.Leases.Ended(new LeaseId(lease.Id));
    }

    void ILeaseObserver.OnLeasesReplaced() => leases!.OnLeasesReplaced();

    private void OnApplied(ulong index, ulong term)
    {
        StoreStateMachine machine = voter.Machine;
        if (!ReferenceEquals(machine.LeaseObserver, this))
        {
            leases = machine.LeaseObserver ?? throw new SimulationException($"{Node.Name} keeps no leases.");
            machine.LeaseObserver = this;
        }

        if (index <= applied)
            throw new SimulationException($"{Node.Name} applied entry {index} after entry {applied}.");
        applied = index;
        run.Counts.Add("entries applied");
        run.Applied.Add(Node.Name, index, term, machine.StateHash, machine.Revision);
    }

    /// <summary>From the start on, and as far back as the history goes: it may be short.</summary>
    private void Watch(long from)
    {
        WatchHub watches = voter.Machine.Watches;
        watches.Resume(watches.Open(KeyRange.Prefix(default), from, this, 0));
    }
}
