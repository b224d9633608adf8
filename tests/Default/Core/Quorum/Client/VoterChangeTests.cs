using Paxtor.Quorum.Client;
using Paxtor.Quorum.Tests.Client.Kit;
using Paxtor.Transport;

namespace Paxtor.Quorum.Tests.Client;

/// <summary>A client whose cluster changes its voters.</summary>
public sealed class VoterChangeTests
{
    private static readonly string[] NewVoters = ["n4@d", "n5@e", "n6@f"];

    private readonly ClientKit kit = new();

    private IEnumerable<string> Dialed => kit.Network.Dialed.Keys.Order(StringComparer.Ordinal);

    [Fact]
    public void Status_NewerList_DialsTheNewVotersAndUsesThem()
    {
        FakeVoter added = kit.AddVoter("n4@d");
        kit.Healthy();
        kit.Voters[0].SayStatus(leader: true, membersIndex: 9, voters: ["n1@a", "n2@b", "n4@d"]);
        Assert.Equal(["n1@a", "n2@b", "n3@c", "n4@d"], Dialed);
        Assert.Equal(["n1@a", "n2@b", "n4@d"], Listed());
        added.Connect();
        added.SayStatus(leader: true, term: 2, membersIndex: 9);
        kit.Put("a");
        Assert.Single(added.Requests);
    }

    /// <summary>
    /// All addresses may change at once. Then the list has the old ones, and the settings the new ones.
    /// </summary>
    [Fact]
    public void Status_ListHasAnotherAddressThanTheSettings_BothAreTried()
    {
        kit.Healthy();
        Assert.Equal("10.0.0.1:4700", kit.Network.Dialed["n2@b"]);
        kit.Voters[0].SayStatus(leader: true, membersIndex: 9, voters: ["n1@a", "n2@b", "n4@d"]);
        Assert.Equal("n2.b:4700,10.0.0.1:4700", kit.Network.Dialed["n2@b"]);
        Assert.Equal("n4.d:4700", kit.Network.Dialed["n4@d"]);
    }

    [Fact]
    public void Status_OlderList_ChangesNothing()
    {
        kit.Healthy();
        kit.Voters[0].SayStatus(leader: true, membersIndex: 9, voters: ["n1@a", "n2@b", "n4@d"]);
        kit.Voters[1].SayStatus(membersIndex: 8, voters: ["n1@a", "n2@b", "n5@e"]);
        Assert.Equal(["n1@a", "n2@b", "n4@d"], Listed());
    }

    [Fact]
    public void Status_ListOfAnotherCluster_ChangesNothing()
    {
        kit.Healthy();
        kit.Voters[1].ClusterId = 8;
        kit.Voters[1].SayStatus(membersIndex: 9, voters: NewVoters);
        Assert.Equal(["n1@a", "n2@b", "n3@c"], Listed());
        Assert.Equal(["n1@a", "n2@b", "n3@c"], Dialed);
        Assert.False(kit.Store.MeetsOnlyAnotherCluster);
        kit.Voters[0].Disconnect();
        kit.Voters[2].Disconnect();
        Assert.True(kit.Store.MeetsOnlyAnotherCluster);
    }

    [Fact]
    public void Voter_LeftTheList_AnswersItsCallsAndIsNotDialedAgain()
    {
        kit.Healthy();
        Outcome<Coordination.TransactionResult> put = kit.Put("a");
        kit.Voters[1].SayStatus(membersIndex: 9, voters: ["n2@b", "n3@c", "n4@d"]);
        kit.Voters[0].Answer(Assert.Single(kit.Voters[0].Requests));
        kit.Run(5);
        Assert.NotNull(put.Result);
        kit.Voters[0].Disconnect();
        Assert.Equal(["n2@b", "n3@c", "n4@d"], Dialed);
    }

    [Fact]
    public void Watch_VoterLeftTheList_GoesOnOnAnother()
    {
        kit.Healthy();
        WatchLog log = new(() => kit.Loop.IsCurrent);
        kit.OnLoop(() =>
            kit.Store.Watch(
                new Coordination.WatchRequest(Coordination.KeyRange.Prefix(Coordination.StoreKey.FromText("a")), 1),
                log
            )
        );
        kit.Run(5);
        Assert.Single(kit.Voters[0].Watches);
        kit.Voters[1].SayStatus(membersIndex: 9, voters: ["n2@b", "n3@c", "n4@d"]);
        kit.Voters[0].Disconnect();
        kit.Run(5);
        Assert.Single(kit.Voters[1].Watches.Concat(kit.Voters[2].Watches));
    }

    [Fact]
    public void Seeds_NoneVotesAnyMore_TellWhereTheVotersAre()
    {
        FakeVoter[] voters = [.. NewVoters.Select(kit.AddVoter)];
        kit.Voters[1].Connect();
        kit.Voters[1].ClusterId = 0; // it has an empty directory, and its own client has told it the list
        kit.Voters[1].SayStatus(hasQuorum: false, membersIndex: 9, voters: NewVoters);
        Assert.Equal(["n1@a", "n2@b", "n3@c", .. NewVoters], Dialed);
        voters[0].Connect();
        voters[0].SayStatus(leader: true, membersIndex: 9, voters: NewVoters);
        Assert.True(kit.Store.HasQuorum);
        Assert.Equal(NewVoters, Listed());
        Assert.Equal(["n2@b", .. NewVoters], Dialed);
    }

    /// <summary>The network lets a node with fewer rights take a name that it does not know as a voter's.</summary>
    [Fact]
    public void Connected_NodeWithFewerRightsHasTheNameOfAVoter_IsNotBelieved()
    {
        kit.Healthy();
        kit.Voters[0].Disconnect();
        kit.Network.Access = new PeerAccess(AccessRole.Member);
        kit.Voters[0].Connect();
        kit.Voters[0].SayStatus(leader: true, term: 9);
        kit.Put("a");
        Assert.Empty(kit.Voters[0].Requests);
    }

    [Fact]
    public void Quorum_IsLost_LooksAtTheSeedsAgain()
    {
        FakeVoter[] voters = [.. NewVoters.Select(kit.AddVoter)];
        kit.Voters[0].Connect();
        kit.Voters[0].SayStatus(leader: true, membersIndex: 9, voters: NewVoters);
        voters[0].Connect();
        voters[0].SayStatus(leader: true, membersIndex: 9, voters: NewVoters);
        kit.Voters[0].Disconnect();
        Assert.Equal(NewVoters, Dialed);
        voters[0].Disconnect();
        Assert.Equal(["n1@a", "n2@b", "n3@c", .. NewVoters], Dialed);
    }

    private IEnumerable<string> Listed() =>
        kit.Store.Voters.ToArray().Where(static v => v.IsListed).Select(static v => v.Name);
}
