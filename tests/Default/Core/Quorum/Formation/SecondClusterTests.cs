using Paxtor.Coordination;
using Paxtor.Quorum.Backup;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Tests.Membership;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;
using Paxtor.Testing.Disks;
using Paxtor.Transport;

namespace Paxtor.Quorum.Tests.Formation;

/// <summary>Settings that name voters of more than one cluster.</summary>
public sealed class SecondClusterTests
{
    private static readonly string[] Three = ["v1@sim", "v2@sim", "v3@sim"];
    private static readonly string[] Others = ["s1@sim", "s2@sim", "s3@sim"];
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(15);

    private readonly ClusterRun run = new(options: new SimulatedClusterOptions { Spares = 3 });

    public SecondClusterTests() => run.Cluster.OnVoterMade = static (_, _) => { }; // the states of clusters differ

    private SimulatedNode First => run.Cluster["v1@sim"];

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void KeptDirectoriesOfSingleNodes_GrantNothing_UntilOneIsLeft(int kept)
    {
        RunAsSingle(Three[..kept]);
        Start([.. Three, run.Client.Name]);
        run.For(Long);
        Assert.Null(run.Leader);
        Assert.DoesNotContain(run.Cluster.Nodes, static n => n.QuorumStore is { HasQuorum: true });
        Assert.All(Three[..kept], name => AssertProblem(name, "move their data directories aside"));

        foreach (string name in Three[1..kept])
            Empty(name);
        Start(Three[1..kept]);
        run.For(Long);
        new Operator(run).SetVoters(Three);
        Assert.Equal("v1@sim", run.Get(run.Client, "founder"));
        run.Until(() => Three.All(n => run.Cluster[n].Voter!.Status.Problem.Length == 0), "the problems to be over");
    }

    [Fact]
    public void KeptDirectoryOfASingleNode_Serves_OnlyWhenItHasHeardAllOthers()
    {
        RunAsSingle("v1@sim");
        Start("v1@sim", "v2@sim");
        run.For(Long);
        Assert.Null(run.Leader);
        AssertProblem("v1@sim", "has not heard from v3@sim");
        RawPeer direct = new(run, "x@sim");
        direct.Send(First, RawPeer.Put(1, "k"));
        run.Until(() => direct.Responses.Any(), "the answer");
        Assert.Equal(ResponseStatus.NoQuorum, direct.Responses.Single().Status);

        Start("v3@sim");
        run.Until(() => First.QuorumStore!.HasQuorum, "the first node to serve");
        run.Cluster["v3@sim"].Kill();
        run.For(Long);
        Assert.Equal("v1@sim", run.Get(First, "founder"));
    }

    [Fact]
    public void SoleVoter_FindsAnotherClusterLater_ItsOwnersLoseTheirLocks()
    {
        RunAsSingle("v1@sim");
        Start([.. Three, run.Client.Name]);
        LockHandle held = run.On(run.Client, _ => run.Client.Locks.AcquireAsync("k"));
        Empty("v2@sim");
        Configure("v2@sim", "v2@sim");
        Start("v2@sim");
        run.Until(() => held.Lost.IsCancellationRequested, "the loss of the lock");

        // The other cluster may only be cut off.
        run.Cluster["v2@sim"].Kill();
        run.For(Long);
        Assert.False(First.Voter!.Status.HasQuorum);
    }

    [Fact]
    public void ClusterThatWasShrunk_ServesWithItsOldSettings_WhileTheOthersAreGone()
    {
        Start(Three);
        new Operator(run).SetVoters("v1@sim");
        Kill(Three);
        Start("v1@sim", run.Client.Name);
        run.Until(() => run.Client.QuorumStore!.HasQuorum, "the client to follow");
        run.Put(run.Client, "k", "v");
        Assert.Equal("", First.Voter!.Status.Problem);
    }

    [Fact]
    public void RecoveredCluster_ServesBesideOneLostVoter_ButNotBesideAMajority()
    {
        Start(Three);
        run.WaitForLeader();
        run.For(Long);
        Kill(Three);
        ClusterRecovery.Make(
            First.Disk!,
            run.Cluster.StorageOptions,
            Three[1..],
            new RestoredTokens(new DateTimeOffset(2026, 12, 24, 3, 0, 0, TimeSpan.Zero), 0, HasSmallTokens: true)
        );
        First.Disk!.Kill();
        Start("v1@sim", "v2@sim", run.Client.Name);
        run.For(Long);
        LockHandle held = run.On(run.Client, _ => run.Client.Locks.AcquireAsync("k"));

        Start("v3@sim");
        run.Until(() => held.Lost.IsCancellationRequested, "the loss of the lock");
        Assert.False(First.Voter!.Status.HasQuorum);
    }

    [Theory]
    [InlineData("v2@sim", AccessRole.Member)]
    [InlineData("v2@sim", AccessRole.Viewer)]
    [InlineData("x@sim", AccessRole.Operator)]
    internal void StatusOfAnotherCluster_FromANodeThatCannotBeAConfiguredVoter_StopsNothing(
        string name,
        AccessRole role
    )
    {
        Start([.. Three, run.Client.Name]);
        new Operator(run).SetVoters("v1@sim");
        Kill(Three[1..]);
        run.Cluster.Fabric.AccessOf = node => node == name ? new PeerAccess(role) : PeerAccess.Full;
        VoterStatusFrame status = new()
        {
            ClusterId = 7,
            Role = VoterRole.Leader,
            HasQuorum = true,
        };
        new RawPeer(run, name).Send(First, CodecSamples.Written(status.Write));
        run.For(Long);
        run.Put(run.Client, "k", "v");
        run.Put(First, "k", "w");
    }

    [Theory]
    [InlineData("v1@sim v2@sim v3@sim", "")]
    [InlineData("v2@sim", "")]
    [InlineData(null, "v2@sim")]
    public void SingleNode_GetsOtherVoters_OnlyWhenItCannotFoundACluster(string? voters, string replacement)
    {
        MembershipCommand command = new()
        {
            Voters = voters?.Split(' '),
            Replaced = voters is null ? "v1@sim" : "",
            Replacement = replacement,
        };
        Configure("v1@sim", "v1@sim");
        Start(Three);
        run.For(Long);
        Operator operates = new(run);
        Assert.Contains("Paxtor:Found", operates.Command(command), StringComparison.Ordinal);
        Assert.Equal(["v1@sim"], operates.Look().Goal);

        First.Kill();
        First.MayFound = false;
        First.Start();
        run.For(Long);
        Assert.Null(operates.Command(command));
        operates.WaitUntilReached();
    }

    [Fact]
    public void GrownNode_IsGivenSingleAgain_WarnsOfIt()
    {
        Grow();
        First.Kill();
        Configure("v1@sim", "v1@sim");
        First.Start();
        run.For(Long);
        AssertProblem("v1@sim", "would bootstrap a second cluster");
        Assert.True(First.Voter!.Status.HasQuorum);
    }

    [Fact]
    public void GrownNode_FoundsAgain_NoClientFollowsIt_AndItStopsWhenItMeetsItsCluster()
    {
        Grow();
        Empty("v1@sim");
        Configure("v1@sim", "v1@sim");
        run.Cluster.Partition(["v1@sim", run.Client.Name], Three[1..]);
        Start("v1@sim", run.Client.Name);
        run.For(Long);
        Assert.False(run.Client.QuorumStore!.HasQuorum);

        run.Cluster.Heal();
        run.For(Long);
        Assert.Equal("v1@sim", run.Get(run.Client, "founder"));
        Assert.False(First.Voter!.Status.HasQuorum);
    }

    [Fact]
    public void Client_NamesHalfOfTwoClustersEach_FollowsNone()
    {
        StartTwoClusters();
        Configure(run.Client.Name, [.. Three, .. Others]);
        run.Client.Start();
        run.For(Long);
        Assert.Throws<NoQuorumException>(() => run.Put(run.Client, "k", "v"));
    }

    /// <summary>
    /// The settings of a cluster whose voters have changed may just be old, so silence is no objection.
    /// </summary>
    [Fact]
    public void Client_FollowsOneVoterWhileTheOthersAreSilent_StopsWhenTheyAnswerForAnotherCluster()
    {
        StartTwoClusters();
        Kill(Three);
        new Operator(run).SetVoters(Others);
        Configure(run.Client.Name, "s1@sim", "v1@sim", "v2@sim");
        run.Client.Start();
        LockHandle held = run.On(run.Client, _ => run.Client.Locks.AcquireAsync("k"));
        Start(Three);
        run.Until(() => held.Lost.IsCancellationRequested, "the loss of the lock");
        Assert.False(run.Client.QuorumStore!.HasQuorum);
    }

    private void StartTwoClusters()
    {
        foreach (string name in Others)
            Configure(name, Others);
        Start([.. Three, .. Others]);
        run.Until(() => run.Voters.All(static v => v.Voter!.Status.HasQuorum), "two clusters");
    }

    private void Grow()
    {
        RunAsSingle("v1@sim");
        Start(Three);
        run.For(Long);
        new Operator(run).SetVoters(Three);
    }

    /// <summary>Lets nodes found a cluster each, stops them, and corrects their settings.</summary>
    private void RunAsSingle(params string[] names)
    {
        foreach (string name in names)
        {
            Configure(name, name);
            Start(name);
            run.Put(run.Cluster[name], "founder", name);
            Kill(name);
            Configure(name, Three);
        }
    }

    private void AssertProblem(string name, string part) =>
        Assert.Contains(part, run.Cluster[name].Voter!.Status.Problem, StringComparison.Ordinal);

    private void Configure(string name, params string[] voters) =>
        run.Cluster[name].Quorum = run.Cluster.AddressesOf(voters);

    private void Empty(string name)
    {
        Kill(name);
        run.Cluster[name].ReplaceDisk(new SimulatedDisk($"/{name}", run.Simulation.CreateRandom()));
    }

    private void Start(params string[] names) => Array.ForEach(names, name => run.Cluster[name].Start());

    private void Kill(params string[] names) => Array.ForEach(names, name => run.Cluster[name].Kill());
}
