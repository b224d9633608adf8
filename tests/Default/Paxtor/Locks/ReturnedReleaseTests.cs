using Paxtor.Quorum.Membership;
using Paxtor.Testing;

namespace Paxtor.Tests.Locks;

/// <summary>Once a release has returned, another node finds the lock free, also while the leader hands over.</summary>
[Trait("Run", "Full")]
public sealed class ReturnedReleaseTests
{
    private const int Seeds = 12;

    [Fact]
    public void The_leader_stops() => Check(locks: 300, static run => run.After(5, run.Leader.Leave));

    [Fact]
    public void The_leader_is_removed() => Check(locks: 300, static run => run.RemoveLeader());

    [Fact]
    public void The_leader_stops_before_its_slow_disk_has_the_release() => Check(locks: 1, static run =>
        {
            run.Leader.Disk!.Faults.SyncDelay = TimeSpan.FromMilliseconds(300);
            run.After(20, () => run.Leader.Loop!.RunNow(() => run.Leader.Voter!.Leave(static () => { })));
        });

    [Fact]
    public void The_leader_crashes_before_it_gets_the_release() => Check(locks: 2, static run => run.Leader.Kill());

    private static void Check(int locks, Action<Run> disturb) => Assert.All(Enumerable.Range(1, Seeds), seed =>
        {
            Run run = new(seed, locks);
            disturb(run);
            run.ReleaseAll();
        });

    private sealed class Run
    {
        private readonly SimulatedCluster cluster;
        private LockHandle[] held = [];

        public Run(int seed, int locks)
        {
            cluster = new SimulatedCluster(new Simulation(seed), new SimulatedClusterOptions { HasActors = false });
            cluster.Start();
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(4));
            Finish(Owner.Run(async () => held = await Task.WhenAll(Enumerable.Range(0, locks).Select(AcquireAsync))));
            Leader = cluster[Owner.QuorumStore!.LeaderName];

            Task<LockHandle> AcquireAsync(int key) =>
                Owner.Locks.AcquireAsync(key, key % 4 == 1 ? LockMode.Shared : LockMode.Exclusive);
        }

        public SimulatedNode Leader { get; }

        private SimulatedNode Owner => cluster["c1@sim"];

        private SimulatedNode Reader => cluster["c2@sim"];

        public void After(double milliseconds, Action action) =>
            cluster.Simulation.After(TimeSpan.FromMilliseconds(milliseconds), action);

        public void RemoveLeader() =>
            _ = Reader.Run(async () =>
            {
                MembershipCommand command = new()
                {
                    SeenIndex = (await Reader.QuorumStore!.ExchangeMembersAsync(null)).Index,
                    Signer = Leader.Voter!.Raft!.Id,
                    Voters = [.. cluster.Nodes.Where(n => n.Votes && n != Leader).Select(static n => n.Name)],
                };
                byte[] signature = Leader.Storage!.Key.Sign(MemberProof.Of(Leader.Storage.Identity.ClusterId, command));
                await Reader.QuorumStore.ExchangeMembersAsync(command with { Signature = signature });
            });

        public void ReleaseAll()
        {
            List<Task> reads = [];
            foreach (LockHandle handle in held)
            {
                _ = Owner.Run(async () =>
                {
                    await handle.DisposeAsync();
                    reads.Add(Reader.Run(async () => Assert.Null(await Reader.Locks.WhereIsAsync(handle.Key))));
                });
                cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(0.7));
            }

            cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
            Assert.Equal(held.Length, reads.Count);
            Finish(Task.WhenAll(reads));
            Assert.NotEqual(Leader.Name, Owner.QuorumStore!.LeaderName);
        }

        private void Finish(Task task)
        {
            Assert.True(cluster.Simulation.RunUntil(() => task.IsCompleted, TimeSpan.FromSeconds(10)));
            Assert.True(task.IsCompletedSuccessfully, task.Exception?.Message);
        }
    }
}
