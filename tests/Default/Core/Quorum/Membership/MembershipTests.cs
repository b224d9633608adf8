using Paxtor.Node;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Membership;

/// <summary>What an operator does to the voters of a cluster that works.</summary>
public sealed class MembershipTests
{
    [Fact]
    public void VoterThatLostItsDisk_GivesItsPlaceToItsNewDirectory()
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        SimulatedNode victim = run.Followers.First();
        run.Put(run.Client, "k", "v");
        victim.Kill();
        victim.ReplaceDisk(new SimulatedDisk($"/{victim.Name}", run.Simulation.CreateRandom()));
        victim.Start();
        run.For(TimeSpan.FromSeconds(3));
        Assert.Null(victim.Voter!.Raft);
        Assert.Null(operates.Command(new MembershipCommand { Replaced = victim.Name }));
        VoterLink link = run.Client.QuorumStore!.Voters.ToArray().Single(v => v.Name == victim.Name);
        run.Until(() => link.Status.HasQuorum, "the new directory to hear the leader");
        Assert.Equal("learner", VoterRoleNames.Of(link.Status));
        operates.WaitUntilReached();
        run.Until(() => link.Status is { HasQuorum: true, IsLearner: false }, "the status of a voter");
        Assert.Equal(["v1@sim", "v2@sim", "v3@sim"], operates.VoterNames());
        Assert.NotNull(victim.Voter!.Raft);
        run.Until(() => victim.Voter.Status.Problem.Length == 0, "the problem to be over");

        // It counts now: one of the others can fail.
        run.Followers.First(f => f != victim).Kill();
        run.WaitForLeader();
        Assert.Equal("v", run.Get(run.Client, "k"));
    }

    [Fact]
    public void FirstChange_WhileAVoterIsDown_KeepsItsPlace()
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        SimulatedNode away = run.Followers.First();
        away.Kill();
        run.For(TimeSpan.FromSeconds(3));
        Assert.Null(operates.Command(new MembershipCommand { ReadmitAfter = TimeSpan.FromHours(2) }));
        away.Start();
        run.For(TimeSpan.FromSeconds(5));
        run.Leader!.Kill();
        run.WaitForLeader();
        run.Put(run.Client, "k", "v");
        Assert.Equal(["v1@sim", "v2@sim", "v3@sim"], operates.VoterNames());
    }

    [Fact]
    public void ThreeVoters_BecomeFive_AndThreeAgain()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 2 });
        Operator operates = new(run);
        run.Put(run.Client, "k", "v");
        operates.SetVoters("v1@sim", "v2@sim", "v3@sim", "s1@sim", "s2@sim");
        Assert.Equal(2, operates.Look().Spare);
        operates.SetVoters("s1@sim", "s2@sim", "v3@sim");
        Assert.Equal("v", run.Get(run.Client, "k"));
        run.Until(() => run.Cluster["v1@sim"].IsRemoved && run.Cluster["v2@sim"].IsRemoved, "the news of the removal");
    }

    [Fact]
    public void AllVoters_MoveToNewNodes_AndOneThatLeftCanComeBack()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 3 });
        Operator operates = new(run);
        run.Put(run.Client, "k", "v");
        operates.SetVoters("s1@sim", "s2@sim", "s3@sim");
        SimulatedNode former = run.Cluster["v1@sim"];
        run.Until(() => former.IsRemoved, "the news of the removal");
        Assert.Equal("v", run.Get(run.Client, "k"));
        former.Kill();
        former.Start();
        run.Until(() => operates.Look().Willing.Any(static w => w.Name == "v1@sim"), "the former voter to be willing");
        operates.SetVoters("s1@sim", "s2@sim", "v1@sim");
    }

    /// <summary>
    /// It knows none of the present voters, so it cannot believe that it is removed. Each new list is one more message.
    /// </summary>
    [Fact]
    public void VoterThatWasAwayWhileAllOthersMoved_CausesNoEndlessMessages()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 3 });
        Operator operates = new(run);
        SimulatedNode away = run.Cluster["v3@sim"];
        away.Kill();
        operates.SetVoters("s1@sim", "s2@sim", "s3@sim");
        away.Start();
        run.Until(() => away.Voter!.Status.Problem.Length > 0, "the problem to be seen");
        long quiet = EventsOf10Seconds();
        operates.SetVoters("s1@sim", "s2@sim");
        Assert.InRange(EventsOf10Seconds(), 1, quiet * 3 / 2);

        long EventsOf10Seconds()
        {
            long before = run.Simulation.EventCount;
            run.For(TimeSpan.FromSeconds(10));
            return run.Simulation.EventCount - before;
        }
    }

    [Fact]
    public void WorkingVoter_IsReplacedOnlyByAnother()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 1 });
        Operator operates = new(run);
        Assert.Contains(
            "--by",
            operates.Command(new MembershipCommand { Replaced = "v2@sim" }),
            StringComparison.Ordinal
        );
        Assert.Null(operates.Command(new MembershipCommand { Replaced = "v2@sim", Replacement = "s1@sim" }));
        operates.WaitUntilReached();
        Assert.Equal(["s1@sim", "v1@sim", "v3@sim"], operates.VoterNames());
    }

    /// <summary>Otherwise its node would send it requests and watches, and get no answer.</summary>
    [Fact]
    public void RemovedVoter_HasNoQuorum()
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        SimulatedNode removed = run.Followers.First();
        operates.SetVoters([.. run.Voters.Select(static v => v.Name).Where(n => n != removed.Name)]);
        run.Until(() => removed.IsRemoved, "the news of the removal");
        run.For(TimeSpan.FromSeconds(1));
        Assert.False(removed.Voter!.Status.HasQuorum);
        Assert.Equal(VoterRole.Forming, removed.Voter.Status.Role);
    }

    [Fact]
    public void Replacement_IsCancelledByAnotherGoal()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 1 });
        Operator operates = new(run);
        run.WaitForLeader();
        string replaced = run.Followers.First().Name;
        Assert.Null(operates.Command(new MembershipCommand { Replaced = replaced, Replacement = "s1@sim" }));
        run.Cluster["s1@sim"].Kill();
        operates.SetVoters("v1@sim", "v2@sim", "v3@sim");
    }

    [Fact]
    public void NobodyButAVoter_Commands()
    {
        ClusterRun run = ClusterRun.Started();
        RawPeer stranger = new(run, "x@sim");
        stranger.Send(
            run.Leader!,
            RawPeer.Request(1, RequestOperation.ChangeMembers, w =>
                w.Raw(new MembershipCommand { Voters = ["v1@sim"], Signer = 1 }.ToBytes())
            )
        );
        run.Until(() => stranger.Responses.Any(), "the answer");
        Assert.Equal(ResponseStatus.Denied, stranger.Responses.First().Status);
        Assert.Contains("Only a voter", stranger.Responses.First().Message, StringComparison.Ordinal);
    }
}
