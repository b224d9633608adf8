using Paxtor.Raft;

namespace Paxtor.Testing.Tests.Runs.Faults;

/// <summary>
/// In one seed of four, disks take 30 ms to 3 s a write for some seconds: mostly the leader's, so that it hands over
/// amid the other faults, and sometimes all. Its random numbers are its own, so that it changes no other seed.
/// </summary>
internal sealed class SlowDiskFaults(RunState run)
{
    private readonly Random random = new(unchecked((run.Plan.Seed * 104_729) + 7));

    public void Begin()
    {
        if (run.Plan.Seed % 8 is 3 or 6)
            Later(Happen);
    }

    private void Later(Action action) =>
        run.Simulation.After(TimeSpan.FromSeconds(1 + (7 * random.NextDouble())), action);

    private void Happen()
    {
        if (run.Finishing)
            return;
        bool all = random.Next(5) == 0;
        SimulatedNode[] slow =
        [
            .. run.Cluster.Nodes.Where(n => n.Voter?.Raft is { } raft && (all || raft.Role == RaftRole.Leader)),
        ];
        run.Counts.Add(all ? "faults: all disks slow" : "faults: slow disks of leaders");
        Delay(slow, TimeSpan.FromMilliseconds(30 * Math.Pow(100, random.NextDouble())));
        Later(() =>
        {
            run.Counts.Add("slow disks reported", slow.Count(static n => n.Voter?.DiskProblem is not null));
            Delay(slow, TimeSpan.Zero);
            Later(Happen);
        });
    }

    private static void Delay(SimulatedNode[] voters, TimeSpan delay)
    {
        foreach (SimulatedNode voter in voters)
            voter.Disk!.Faults.WriteDelay = delay;
    }
}
