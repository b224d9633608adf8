using Paxtor.Quorum.Tests.Membership;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Formation;

public sealed class FormationTests
{
    public static TheoryData<string> Orders => ["1 2 3", "1 3 2", "2 1 3", "2 3 1", "3 1 2", "3 2 1"];

    [Theory]
    [MemberData(nameof(Orders))]
    public void AnyOrderOfStarting_MinutesApart_Forms(string order)
    {
        ClusterRun run = new();
        foreach (string voter in order.Split(' '))
        {
            Assert.DoesNotContain(run.Voters, v => v.IsRunning && v.Voter!.Status.Role != VoterRole.Forming);
            run.Cluster[$"v{voter}@sim"].Start();
            run.For(TimeSpan.FromMinutes(1));
        }

        run.Cluster["c1@sim"].Start();
        run.WaitForLeader();
        run.Put(run.Client, "k", "v");
        Assert.Single(run.Voters.Select(v => v.Voter!.Status.ClusterId).Distinct());
    }

    [Fact]
    public void FormedCluster_WithAMajority_ServesAfterRestart()
    {
        ClusterRun run = ClusterRun.Started();
        run.Put(run.Client, "k", "v");
        foreach (SimulatedNode voter in run.Voters)
            voter.Kill(NodeEndKind.Machine);
        run.Cluster["v2@sim"].Start();
        run.Cluster["v3@sim"].Start();
        run.WaitForLeader();
        Assert.Equal("v", run.Get(run.Client, "k"));
    }

    [Fact]
    public void TwoOfThree_NeverFormAlone()
    {
        ClusterRun run = new();
        run.Cluster["v1@sim"].Start();
        run.Cluster["v3@sim"].Start();
        run.For(TimeSpan.FromMinutes(TestOptions.Scale(3, 10)));
        Assert.All(run.Voters.Where(static v => v.IsRunning), static v =>
            Assert.Equal(VoterRole.Forming, v.Voter!.Status.Role)
        );
        Assert.All(run.Voters.Where(static v => v.IsRunning), static v =>
            Assert.Equal((Id128)0, v.Voter!.Status.ClusterId)
        );
    }

    /// <summary>
    /// Crashes at random moments of the first second, each microsecond of which is a step of somebody's.
    /// </summary>
    [Fact]
    [Trait("Run", "Full")]
    public void CrashesAtAnyPoint_FormOneClusterAllTheSame()
    {
        for (int seed = 1; seed <= TestOptions.Scale(40, 150); seed++)
        {
            ClusterRun run = new(seed);
            Random chance = new(seed);
            run.Cluster.Start();
            HashSet<Id128> formed = [];
            run.Simulation.AfterEachEvent = () =>
            {
                foreach (SimulatedNode voter in run.Voters)
                {
                    if (voter.IsRunning && voter.Voter!.Raft is not null)
                        formed.Add(voter.Voter.Status.ClusterId);
                }

                formed.Remove(0);
            };
            for (int crash = 0; crash < 6; crash++)
            {
                run.For(TimeSpan.FromMicroseconds(chance.Next(1, 3000)));
                SimulatedNode victim = run.Cluster[$"v{chance.Next(1, 4)}@sim"];
                victim.Kill(chance.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
                run.For(TimeSpan.FromMicroseconds(chance.Next(1, 3000)));
                victim.Start();
            }

            run.Until(
                () => run.Leader is not null && run.Voters.All(static v => v.Voter!.Raft is not null),
                $"formation with seed {seed}"
            );
            run.For(TimeSpan.FromMilliseconds(10));
            Assert.Single(formed);
        }
    }

    /// <summary>
    /// One way between two voters stands still for longer than a problem may pass, while the third tells both of steps
    /// beyond it: what looks like a lost disk then is none, and the refusal is taken back.
    /// </summary>
    [Fact]
    [Trait("Run", "Full")]
    public void StepToldLate_IsRefusedForAWhile_AndThenNoMore()
    {
        int refused = 0;
        for (int seed = 1; seed <= 60; seed++)
        {
            ClusterRun run = new(seed);
            Random chance = new(seed);
            run.Cluster.Start();
            run.Until(() => run.Voters.Any(static v => v.Voter!.Status.ClusterId != 0), "the id to be drawn");
            run.For(TimeSpan.FromMicroseconds(chance.Next(1, 4000)));
            int from = chance.Next(3);
            run.Cluster.Block($"v{1 + from}@sim", $"v{1 + ((from + chance.Next(1, 3)) % 3)}@sim");
            run.For(TimeSpan.FromSeconds(3));
            refused += run.Voters.Any(static v => v.Voter!.Status.Problem.Length > 0) ? 1 : 0;
            run.Cluster.Heal();
            run.Until(
                () => run.Voters.All(static v => v.Voter!.Status is { HasQuorum: true, Problem: "" }),
                $"all to work together with seed {seed}"
            );
        }

        Assert.True(refused > 0, "No run made a voter look as if it had lost its disk.");
    }

    [Fact]
    public void WipedVoter_IsRefusedAndNamed_AndTheOthersServe()
    {
        ClusterRun run = ClusterRun.Started();
        SimulatedNode victim = run.Followers.First();
        run.Put(run.Client, "k", "v");
        victim.Kill();
        Wipe(run, victim);
        victim.Start();
        run.For(TimeSpan.FromSeconds(10));
        Assert.Equal(VoterRole.Forming, victim.Voter!.Status.Role);
        Assert.Contains($"{victim.Name} has lost its disk", victim.Voter.Status.Problem, StringComparison.Ordinal);
        Assert.Contains(
            $"'paxtor quorum replace {victim.Name}'",
            victim.Voter.Status.Problem,
            StringComparison.Ordinal
        );
        Assert.Contains(
            $"{victim.Name} has lost its disk",
            run.Leader!.Voter!.Status.Problem,
            StringComparison.Ordinal
        );
        Assert.Equal("v", run.Get(run.Client, "k"));
    }

    /// <summary>
    /// Whatever the third had come to when the other two lost their disks, and whoever is there first.
    /// </summary>
    [Fact]
    public void TwoWipedVotersOfThree_NeverForm()
    {
        for (int seed = 1; seed <= TestOptions.Scale(15, 60); seed++)
        {
            ClusterRun run = new(seed);
            Random chance = new(seed);
            run.Cluster.Start();
            SimulatedNode third = run.Cluster[$"v{1 + (seed % 3)}@sim"];
            SimulatedNode[] others = [.. run.Voters.Where(v => v != third)];

            // The third one stops as soon as one of the others can serve; often it has not formed itself by then.
            run.Until(() => others.Any(static v => v.Voter!.Raft is not null), "the first to form");
            third.Kill();
            run.Until(
                () =>
                    others.All(static v => v.Voter!.Raft is not null) || run.Simulation.Now > TimeSpan.FromSeconds(20),
                "the others to form"
            );
            foreach (SimulatedNode other in others)
            {
                other.Kill();
                Wipe(run, other);
            }

            foreach (SimulatedNode voter in run.Voters.OrderBy(_ => chance.Next()))
            {
                voter.Start();
                run.For(TimeSpan.FromMilliseconds(chance.Next(3000)));
            }

            run.For(TimeSpan.FromSeconds(20));
            Assert.All(others, static v => Assert.Null(v.Voter!.Raft));
            Assert.Null(run.Leader);
            Assert.Contains(run.Voters, static v =>
                v.Voter!.Status.Problem.Contains("has lost its disk", StringComparison.Ordinal)
            );
        }
    }

    [Fact]
    public void DiskOfAnotherCluster_IsRefusedNamingBoth()
    {
        ClusterRun run = ClusterRun.Started(seed: 1);
        ClusterRun other = ClusterRun.Started(seed: 2);
        foreach (SimulatedNode voter in run.Voters.Concat(other.Voters))
            voter.Kill();
        run.Cluster["v3@sim"].ReplaceDisk(other.Cluster["v3@sim"].Disk!);
        foreach (SimulatedNode voter in run.Voters)
            voter.Start();
        run.WaitForLeader();
        run.For(TimeSpan.FromSeconds(5));
        LocalVoterStatus stranger = run.Cluster["v3@sim"].Voter!.Status;
        Assert.Contains("belongs to cluster", stranger.Problem, StringComparison.Ordinal);
        Assert.False(stranger.HasQuorum);
        Assert.True(run.Leader!.Name is "v1@sim" or "v2@sim");
        Assert.Contains("v3@sim belongs to cluster", run.Leader.Voter!.Status.Problem, StringComparison.Ordinal);
    }

    /// <summary>
    /// The former voters never form a cluster with it. The identity that it drew for one must not keep it from the
    /// cluster that works.
    /// </summary>
    [Fact]
    public void WipedFounder_ThatBeganAClusterWithFormerVoters_JoinsTheOneThatWorks()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 3 });
        Operator operates = new(run);
        SimulatedNode wiped = run.Cluster["v1@sim"];
        SimulatedNode[] present = MoveToSpares(run, operates);
        Kill(run.Voters);
        Wipe(run, wiped);
        Start(Founders(run));
        run.Until(() => wiped.Voter!.Status.ClusterId != 0, "the wiped voter to draw the id of a cluster");
        Start(present);
        run.Until(() => operates.Look().Willing.Any(w => w.Name == wiped.Name), "the wiped voter to be willing");
        operates.SetVoters("s1@sim", "s2@sim", wiped.Name);
    }

    /// <summary>
    /// After the move the machines of the founders were set up again, with empty directories and the old settings. Then
    /// all nodes restart, the founders first. Two clusters would grant the same locks.
    /// </summary>
    [Fact]
    public void WipedFounders_ThatHeardOfACluster_FoundNoSecondOneAfterARestart()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 3 });
        Operator operates = new(run);
        run.Put(run.Client, "k", "v");
        SimulatedNode[] present = MoveToSpares(run, operates);
        foreach (SimulatedNode founder in Founders(run))
        {
            founder.Kill();
            Wipe(run, founder);
            founder.Start();
            run.Until(() => operates.Look().Willing.Any(w => w.Name == founder.Name), "the founder to be willing");
        }

        Kill(run.Voters);
        Start(Founders(run));
        run.For(TimeSpan.FromMinutes(1));
        Assert.All(Founders(run), static f => Assert.Equal((Id128)0, f.Voter!.Status.ClusterId));
        Start(present);
        run.WaitForLeader();
        Assert.Equal("v", run.Get(run.Client, "k"));
    }

    /// <summary>Only a cluster that works is a reason never to found another.</summary>
    [Fact]
    public void ForgottenDirectoryOfOneVoter_DelaysANewCluster_UntilItIsEmptied()
    {
        ClusterRun run = ClusterRun.Started();
        SimulatedNode forgotten = run.Cluster["v3@sim"];
        Kill(run.Voters);
        foreach (SimulatedNode other in run.Voters.Where(v => v != forgotten))
            Wipe(run, other);
        Start(run.Voters);
        run.For(TimeSpan.FromSeconds(10));
        Assert.Null(run.Leader);
        Kill(run.Voters);
        Wipe(run, forgotten);
        Start(run.Voters);
        run.WaitForLeader();
    }

    private static SimulatedNode[] Founders(ClusterRun run) =>
        [.. run.Voters.Where(static v => v.Name.StartsWith('v'))];

    private static SimulatedNode[] MoveToSpares(ClusterRun run, Operator operates)
    {
        operates.SetVoters("s1@sim", "s2@sim", "s3@sim");
        run.Until(() => Founders(run).All(static f => f.IsRemoved), "the news of the removal");
        return [.. run.Voters.Except(Founders(run))];
    }

    private static void Kill(IEnumerable<SimulatedNode> nodes)
    {
        foreach (SimulatedNode node in nodes)
            node.Kill();
    }

    private static void Start(IEnumerable<SimulatedNode> nodes)
    {
        foreach (SimulatedNode node in nodes)
            node.Start();
    }

    private static void Wipe(ClusterRun run, SimulatedNode voter) =>
        voter.ReplaceDisk(new SimulatedDisk($"/{voter.Name}", run.Simulation.CreateRandom()));
}
