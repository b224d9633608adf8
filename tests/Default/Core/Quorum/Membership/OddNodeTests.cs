using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;
using Paxtor.Testing.Disks;

namespace Paxtor.Quorum.Tests.Membership;

/// <summary>Nodes that tell odd things of themselves, or have an odd data directory. They must end no voter.</summary>
public sealed class OddNodeTests
{
    [Theory]
    [InlineData("10.0.0.1:4700", true)]
    [InlineData("[::1]:4700", true)]
    [InlineData("paxtor-0.paxtor:4700", true)]
    [InlineData("", false)]
    [InlineData("nonsense", false)]
    [InlineData("*:4700", false)]
    [InlineData("paxtor-0:0", false)]
    [InlineData("a:1,b:2", false)]
    [InlineData("[:1", false)]
    public void OnlyAnAddressWithHostAndPort_IsDialed(string endpoint, bool isDialed) =>
        Assert.Equal(isDialed, VoterDialer.CanDial(endpoint));

    [Theory]
    [InlineData("")]
    [InlineData("nonsense")]
    public void WillingNode_ThatOthersCannotDial_IsNotTaken(string endpoint)
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        RawPeer odd = new(run, "x@sim");
        Introduce(run, odd, NewKey(), new FormationFrame { Name = "x@sim", Endpoint = endpoint });
        Assert.Empty(operates.Look().Willing);
        Assert.Contains("x@sim", operates.Command(new MembershipCommand { Voters = ["v1@sim", "x@sim"] }));
        Introduce(run, odd, NewKey(), new FormationFrame { Name = "x@sim", Endpoint = "x:1" });
        Assert.Single(operates.Look().Willing);
    }

    [Fact]
    public void Member_ThatTellsAMalformedAddress_KeepsTheRecordedOne()
    {
        ClusterRun run = ClusterRun.Started();
        Operator operates = new(run);
        operates.SetVoters("v1@sim", "v2@sim", "v3@sim");
        SimulatedNode victim = run.Followers.First();
        (MemberKey key, StoredIdentity identity) = (victim.Storage!.Key, victim.Storage.Identity);
        string recorded = operates.Look().List.Find(victim.Name)!.Endpoint;
        victim.Kill();
        RawPeer odd = new(run, victim.Name);
        FormationFrame frame = new()
        {
            Name = victim.Name,
            State = FormationState.Formed,
            ClusterId = identity.ClusterId,
            MemberId = identity.NodeId,
            Zone = "told",
            Endpoint = "nonsense",
        };
        Introduce(run, odd, key, frame);
        QuorumMember member = operates.Look().List.Find(victim.Name)!;
        Assert.Equal(("told", recorded), (member.Zone, member.Endpoint));
    }

    /// <summary>As when a machine is made from the image of another one. Both would vote under one id.</summary>
    [Fact]
    public void CopyOfAnEmptyDirectory_IsNoSecondMember()
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Spares = 2 });
        Operator operates = new(run);
        (SimulatedNode original, SimulatedNode copy) = (run.Cluster["s1@sim"], run.Cluster["s2@sim"]);
        copy.Kill();
        SimulatedDisk disk = new("/copy", run.Simulation.CreateRandom());
        using (IDiskFile from = original.Disk!.Open(MemberKey.FileName))
        using (IDiskFile to = disk.Create(MemberKey.FileName))
        {
            byte[] bytes = new byte[from.Length];
            from.Read(0, bytes);
            to.Write(0, bytes);
            to.DataSync();
        }

        disk.SyncDirectory();
        copy.ReplaceDisk(disk);
        copy.Start();
        run.For(TimeSpan.FromSeconds(2));
        Assert.Equal(original.Storage!.Key.Id, copy.Storage!.Key.Id);
        string[] all = ["v1@sim", "v2@sim", "v3@sim", "s1@sim", "s2@sim"];
        Assert.Null(operates.Command(new MembershipCommand { Voters = all }));
        run.Until(() => original.Voter!.Raft is not null, "the original to join");
        run.For(TimeSpan.FromSeconds(5));
        Assert.Null(copy.Voter!.Raft);
        Assert.Contains("s2@sim", operates.Look().WaitsFor, StringComparison.Ordinal);
        operates.SetVoters("v1@sim", "v2@sim", "s1@sim");
    }

    /// <summary>Linux and Windows report an unknown curve by another exception than a damaged key.</summary>
    [Fact]
    public void KeyOnAnUnknownCurve_ProvesNothing()
    {
        MemberKey key = NewKey();
        byte[] odd = key.PublicKey.ToArray();
        odd[22] = 0x7F; // the last byte of the curve's number
        Assert.False(MemberKey.Verify(odd, [1], key.Sign([1])));
        Assert.True(MemberKey.Verify(key.PublicKey.Span, [1], key.Sign([1])));
    }

    private static void Introduce(ClusterRun run, RawPeer peer, MemberKey key, FormationFrame frame)
    {
        foreach (SimulatedNode voter in run.Voters.Where(static v => v.IsRunning))
            peer.Send(voter, CodecSamples.Written(peer.Prove(voter, key, frame).Write));
        run.For(TimeSpan.FromSeconds(2));
    }

    private static MemberKey NewKey() =>
        MemberKey.LoadOrCreate(
            new SimulatedDisk("/odd", new Random(1)),
            System.Security.Cryptography.RandomNumberGenerator.Fill
        );
}
