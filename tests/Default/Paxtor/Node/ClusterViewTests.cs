using Paxtor.Node;

namespace Paxtor.Tests.Node;

public sealed class ClusterViewTests
{
    private static readonly PaxtorVoterStatus Gone = new()
    {
        Name = "n3@h",
        Endpoint = "h:3",
        IsReached = false,
        Role = "",
    };

    [Fact]
    public void VotersThatReportAProblem_CountAllTheSame()
    {
        ClusterView view = ClusterView.Of(
            "c",
            [
                Working("n1@h", "leader", "n3@h has lost its data"),
                Working("n2@h", "follower", "n3@h has lost its data"),
                Gone,
            ]
        );
        Assert.True(view.HasQuorum);
        Assert.Equal("quorum of 2 of 3 voters; 0 more may fail", view.Health);
    }

    [Fact]
    public void AllWork_OnlyWithoutAProblemTheyAreHealthy()
    {
        Assert.Equal(
            "all 2 voters healthy",
            ClusterView.Of("c", [Working("n1@h", "leader"), Working("n2@h", "follower")]).Health
        );
        Assert.Equal(
            "quorum of 2 of 2 voters; 0 more may fail",
            ClusterView.Of("c", [Working("n1@h", "leader"), Working("n2@h", "follower", "p")]).Health
        );
    }

    [Fact]
    public void Learner_IsNoHealthyVoter()
    {
        PaxtorVoterStatus[] two = [Working("n1@h", "leader"), Working("n2@h", "follower")];
        ClusterView view = ClusterView.Of("c", [.. two, Working("n3@h", "learner")]);
        Assert.Equal("quorum of 2 of 3 voters; 0 more may fail", view.Health);
    }

    [Fact]
    public void OneIsReached_ThatKnowsAQuorum()
    {
        ClusterView view = ClusterView.Of("c", [Working("n1@h", "leader"), Gone, Gone]);
        Assert.Equal("a quorum, of which only 1 of 3 voters are reached from here", view.Health);
    }

    [Fact]
    public void VoterOfAnotherCluster_IsASplitBrain_IfItHasALeader()
    {
        PaxtorVoterStatus other = Working("n3@h", "leader") with { ClusterId = "2", HasQuorum = false };
        PaxtorVoterStatus[] two = [Working("n1@h", "leader"), Working("n2@h", "follower")];
        ClusterView view = ClusterView.Of("c", [other, .. two]);
        Assert.Equal((true, "1"), (view.IsSplit, view.ClusterId));
        Assert.Equal("SPLIT BRAIN: the voters belong to 2 clusters", view.Health);
        Assert.False(ClusterView.Of("c", [other with { Role = "candidate", Leader = null }, .. two]).IsSplit);
    }

    private static PaxtorVoterStatus Working(string name, string role, string? problem = null) =>
        new()
        {
            Name = name,
            Endpoint = "h:1",
            IsReached = true,
            Role = role,
            Leader = "n1@h",
            HasQuorum = true,
            Term = 2,
            ClusterId = "1",
            Problem = problem,
        };
}
