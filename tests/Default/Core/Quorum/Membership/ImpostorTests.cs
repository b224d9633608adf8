using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Testing;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Membership;

/// <summary>A node that has the cluster's secret and not the key of a voter.</summary>
public sealed class ImpostorTests
{
    private const string Down = "v3@sim";

    public enum Claim
    {
        NoKey,
        OwnKey,
        ReplayedProof,
        NoId,
        Promised,
        TrueKey,
    }

    /// <summary>The last case shows that the message would count, if the node had the key.</summary>
    [Theory]
    [InlineData(Claim.NoKey)]
    [InlineData(Claim.OwnKey)]
    [InlineData(Claim.ReplayedProof)]
    [InlineData(Claim.NoId)]
    [InlineData(Claim.Promised)]
    [InlineData(Claim.TrueKey)]
    public void NameOfAVoterThatIsDown_GivesNoVote(Claim claim)
    {
        ClusterRun run = ClusterRun.Started();
        FormationFrame recorded = Record(run, run.Cluster[Down]);
        MemberKey key = run.Cluster[Down].Storage!.Key;
        run.Cluster[Down].Kill();
        SimulatedNode voter = run.WaitForLeader();
        RawPeer impostor = new(run, Down);
        FormationFrame frame = recorded with { PublicKey = default, Proof = default };
        frame = claim switch
        {
            Claim.OwnKey => impostor.Prove(voter, NewKey(), frame),
            Claim.ReplayedProof => recorded,
            Claim.NoId => frame with { MemberId = 0 },
            Claim.Promised => frame with { MemberId = 0, State = FormationState.Promised },
            Claim.TrueKey => impostor.Prove(voter, key, frame),
            _ => frame,
        };
        ulong term = voter.Voter!.Status.Term;
        impostor.Send(voter, CodecSamples.Written(frame.Write), Vote(voter), Goodbye());
        run.For(TimeSpan.FromSeconds(3));
        Assert.Equal(0, impostor.Disconnects);
        if (claim == Claim.TrueKey)
        {
            Assert.True(voter.Voter.Status.Term >= 1000);
            return;
        }

        Assert.Equal(term, voter.Voter.Status.Term);
        run.Put(run.Client, "k", "v");
        if (claim == Claim.Promised)
            return; // like a voter that did not see the end of the formation; it is no problem, and has no vote
        Assert.Contains("does not have the key", voter.Voter.Status.Problem, StringComparison.Ordinal);
        Assert.Contains(Told(impostor), static f =>
            f.Refusal.Contains("does not have the key", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void OwnFrame_SentBackToAVoter_ProvesNothing()
    {
        ClusterRun run = ClusterRun.Started();
        run.Cluster[Down].Kill();
        SimulatedNode voter = run.WaitForLeader();
        RawPeer mirror = new(run, Down);
        run.Until(() => Told(mirror).Any(), "the answer");
        FormationFrame own = Told(mirror).Last();
        ulong term = voter.Voter!.Status.Term;
        mirror.Send(voter, CodecSamples.Written((own with { Name = Down }).Write), Vote(voter));
        run.For(TimeSpan.FromSeconds(3));
        Assert.Equal(term, voter.Voter.Status.Term);
    }

    [Fact]
    public void NewsOfARemoval_CountsOnlyFromAMember()
    {
        ClusterRun run = ClusterRun.Started();
        FormationFrame recorded = Record(run, run.Cluster[Down]);
        run.Cluster[Down].Kill();
        run.WaitForLeader();
        RawPeer impostor = new(run, Down);
        foreach (SimulatedNode voter in run.Voters.Where(static v => v.IsRunning))
        {
            FormationFrame frame = impostor.Prove(voter, NewKey(), recorded) with
            {
                IsRemoved = true,
                AppliedIndex = long.MaxValue,
                AppliedTerm = long.MaxValue,
            };
            impostor.Send(voter, CodecSamples.Written(frame.Write));
        }

        run.For(TimeSpan.FromSeconds(3));
        Assert.All(run.Voters, static v => Assert.False(v.IsRemoved));
        run.Put(run.Client, "k", "v");
    }

    /// <summary>
    /// The list in the invitation is as good as one of a real leader. Only the cluster is another one.
    /// </summary>
    [Theory]
    [InlineData("x@sim")]
    [InlineData(Down)]
    public void InvitationIntoAnotherCluster_IsIgnored(string name)
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 1 });
        Operator operates = new(run);
        run.Cluster[Down].Kill();
        run.WaitForLeader();
        SimulatedNode willing = run.Cluster["s1@sim"];
        RawPeer impostor = new(run, name);
        MemberKey key = NewKey();
        QuorumMembers list = new()
        {
            Level = 1,
            Members =
            [
                new QuorumMember(key.Id, name, "sim:1") { IsVoter = true, PublicKey = key.PublicKey },
                new QuorumMember(willing.Storage!.Key.Id, willing.Name, "sim:1"),
            ],
        };
        FormationFrame frame = new()
        {
            Name = name,
            ClusterId = 7,
            State = FormationState.Formed,
            MemberId = key.Id,
            Invitation = list.ToBytes(),
        };
        impostor.Send(willing, CodecSamples.Written(impostor.Prove(willing, key, frame).Write));
        run.For(TimeSpan.FromSeconds(3));
        Assert.Equal(FormationState.Empty, willing.Storage.Identity.State);
        Assert.Contains("invites s1@sim into cluster", willing.Voter!.Status.Problem, StringComparison.Ordinal);
        operates.SetVoters("v1@sim", "v2@sim", "s1@sim");
    }

    [Fact]
    public void WillingNode_WithAKeyThatItCannotProve_IsNotWilling()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 1 });
        Operator operates = new(run);
        FormationFrame other = Record(run, run.Cluster["s1@sim"]);
        RawPeer thief = new(run, "x@sim");
        foreach (SimulatedNode voter in run.Voters.Where(static v => v.Name != "s1@sim"))
            thief.Send(voter, CodecSamples.Written((other with { Name = "x@sim" }).Write));
        run.For(TimeSpan.FromSeconds(1));
        Assert.Equal(["s1@sim"], operates.Look().Willing.Select(static w => w.Name));
        Assert.Contains(
            "x@sim",
            operates.Command(new MembershipCommand { Voters = ["v1@sim", "x@sim"] }),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Commands_AreTakenOnlyFromAVoter_AndOnce()
    {
        const string refusal = "Only a voter may change the membership";
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 2 });
        Operator operates = new(run);
        SimulatedNode removed = run.Cluster["v1@sim"];
        (ulong Id, MemberKey Key) former = (removed.Storage!.Identity.NodeId, removed.Storage.Key);
        MembershipCommand first = Signed(former.Id, former.Key);
        Assert.Equal(ResponseStatus.Ok, operates.Send(first).Status);
        Refused("has changed since", first);
        operates.SetVoters("v2@sim", "v3@sim", "s1@sim");

        // A node that never gets its copy stays a learner.
        SimulatedNode learner = run.Cluster["s2@sim"];
        Assert.Null(operates.Command(new MembershipCommand { Voters = ["v2@sim", "v3@sim", "s1@sim", "s2@sim"] }));
        run.Until(() => learner.Voter!.Raft is not null, "the learner to join");
        MemberKey learning = learner.Storage!.Key;
        learner.Kill();
        run.For(TimeSpan.FromSeconds(3));
        Assert.False(operates.Look().List.Find(learning.Id)!.IsVoter);

        SimulatedNode voter = run.Cluster["v2@sim"];
        (ulong Id, MemberKey Key) present = (voter.Storage!.Identity.NodeId, voter.Storage.Key);
        Refused(refusal, Signed(former.Id, former.Key));
        Refused(refusal, Signed(learning.Id, learning));
        Refused(refusal, Signed(present.Id, former.Key));
        Refused(refusal, Signed(present.Id, present.Key) with { Signature = default });
        Refused(refusal, Signed(present.Id, present.Key) with { Voters = ["v2@sim"] });
        Assert.Equal(ResponseStatus.Ok, operates.Send(Signed(present.Id, present.Key)).Status);

        MembershipCommand Signed(ulong id, MemberKey key)
        {
            MembershipCommand command = new()
            {
                SeenIndex = operates.Look().Index,
                ReadmitAfter = TimeSpan.FromHours(1),
                Signer = id,
            };
            Id128 cluster = run.Leader!.Storage!.Identity.ClusterId;
            return command with { Signature = key.Sign(MemberProof.Of(cluster, command)) };
        }

        void Refused(string why, MembershipCommand command)
        {
            (ResponseStatus status, string? message) = operates.Send(command);
            Assert.Equal(why == refusal ? ResponseStatus.Denied : ResponseStatus.Invalid, status);
            Assert.Contains(why, message, StringComparison.Ordinal);
        }
    }

    /// <summary>
    /// The voters have no keys of each other, as after an update or a restored backup. Until the first list of members,
    /// one of them may go back to a version without keys.
    /// </summary>
    [Fact]
    public void VotersWithoutKnownKeys_DemandThemFromTheFirstListOn()
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        foreach (SimulatedNode voter in run.Voters)
        {
            voter.Kill();
            StoredIdentity identity = IdentityStore.Load(voter.Disk!)!;
            Assert.Equal(2, identity.Voters.Count(static v => !v.PublicKey.IsEmpty));
            StoredVoter[] without = [.. identity.Voters.Select(static v => v with { PublicKey = default })];
            IdentityStore.Save(voter.Disk!, identity with { Voters = without });
        }

        RestartWithNewKey("v1@sim");
        Assert.All(run.Voters, static v => Assert.Empty(v.Voter!.Status.Problem ?? ""));
        Assert.Null(operates.Command(new MembershipCommand { Voters = ["v1@sim", "v2@sim", "v3@sim"] }));
        operates.WaitUntilReached();
        RestartWithNewKey("v1@sim");
        Assert.Contains("does not have the key", run.Leader!.Voter!.Status.Problem, StringComparison.Ordinal);

        void RestartWithNewKey(string name)
        {
            foreach (SimulatedNode voter in run.Voters.Where(v => v.IsRunning && v.Name == name))
                voter.Kill();
            run.Cluster[name].Disk!.Delete(MemberKey.FileName);
            foreach (SimulatedNode voter in run.Voters.Where(static v => !v.IsRunning))
                voter.Start();
            run.For(TimeSpan.FromSeconds(5));
            run.WaitForLeader();
        }
    }

    [Fact]
    public void VoterThatLostItsKey_IsRefusedAndKeepsItsConnections_UntilItIsReplaced()
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        SimulatedNode victim = run.Followers.First();
        victim.Kill();
        run.WaitForLeader();
        victim.Disk!.Delete(MemberKey.FileName);
        victim.Start();
        run.For(TimeSpan.FromSeconds(5));
        Assert.Contains("member.key", victim.Voter!.Status.Problem, StringComparison.Ordinal);
        Assert.Contains($"replace {victim.Name}", run.Leader!.Voter!.Status.Problem, StringComparison.Ordinal);
        long breaks = run.Cluster.Fabric.Breaks;
        run.For(TimeSpan.FromSeconds(20));
        Assert.Equal(breaks, run.Cluster.Fabric.Breaks);
        run.Put(run.Client, "k", "v");

        victim.Kill();
        victim.ReplaceDisk(new SimulatedDisk($"/{victim.Name}", run.Simulation.CreateRandom()));
        victim.Start();
        run.For(TimeSpan.FromSeconds(3));
        Assert.Null(operates.Command(new MembershipCommand { Replaced = victim.Name }));
        operates.WaitUntilReached();
    }

    [Fact]
    public void VoterThatIsAlone_ContinuesWithANewKey()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Voters = 1, Spares = 2 });
        Operator operates = new(run);
        Assert.Null(operates.Command(new MembershipCommand { Voters = ["v1@sim"] }));
        SimulatedNode alone = run.Leader!;
        alone.Kill();
        alone.Disk!.Delete(MemberKey.FileName);
        alone.MayFound = false; // otherwise it gets no other voters
        alone.Start();
        run.WaitForLeader();
        operates.SetVoters("v1@sim", "s1@sim", "s2@sim");
    }

    private static MemberKey NewKey() =>
        MemberKey.LoadOrCreate(
            new SimulatedDisk("/impostor", new Random(1)),
            System.Security.Cryptography.RandomNumberGenerator.Fill
        );

    /// <summary>Lets a node introduce itself to another one that may well have the secret.</summary>
    private static FormationFrame Record(ClusterRun run, SimulatedNode node)
    {
        RawPeer recorder = new(run, "recorder@sim");
        recorder.Send(node, CodecSamples.Written(new FormationFrame { Name = "recorder@sim" }.Write));
        run.Until(() => Told(recorder).Any(), "the answer");
        return Told(recorder).Last();
    }

    private static IEnumerable<FormationFrame> Told(RawPeer peer) =>
        peer
            .Received.Where(static r => r.Frame[0] == (byte)FrameKind.Formation)
            .Select(static r => FormationFrame.Read(r.Frame.AsSpan(1)));

    private static byte[] Vote(SimulatedNode to) =>
        CodecSamples.Of(
            new RaftMessage
            {
                Type = RaftMessageType.Vote,
                From = 3,
                To = to.Voter!.Raft!.Id,
                Term = 1000,
                LogIndex = 1000,
                LogTerm = 999,
                Transfer = true,
            }
        );

    private static byte[] Goodbye() => CodecSamples.Written(static w => new GoodbyeFrame { Reason = "bye" }.Write(w));
}
