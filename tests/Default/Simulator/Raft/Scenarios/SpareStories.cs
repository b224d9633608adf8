using Paxtor.Raft.Tests.Harness;

namespace Paxtor.Raft.Tests.Scenarios;

/// <summary>Followers that a majority does not need get their entries less often.</summary>
public sealed class SpareStories
{
    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void A_bare_majority_commits_while_the_spares_pause(int voters)
    {
        var story = Paused(voters);
        story.Propose(1, "b");
        story.Settle();
        story.Applied(1, "a", "b");
        var written = Enumerable.Range(1, voters).Count(id => story[(ulong)id].LastIndex == story[1].LastIndex);
        Assert.Equal((voters / 2) + 1, written);
        story[1].ResumeSpares();
        story.Settle();
        story.AppliedEverywhere("a", "b");
    }

    [Fact]
    public void A_spare_takes_the_place_of_a_follower_that_stalls()
    {
        var story = Paused(voters: 3);
        story.Propose(1, "b");
        story.Settle();
        story.Isolate(story[2].LastIndex == story[1].LastIndex ? 2UL : 3UL);
        story.Propose(1, "c");
        story.Settle();
        story.Applied(1, "a", "b");
        story[1].ResumeSpares();
        story.Settle();
        story.Applied(1, "a", "b", "c");
        story.Propose(1, "d");
        story.Settle();
        story.Applied(1, "a", "b", "c", "d");
    }

    [Fact]
    public void A_heartbeat_ends_the_pause_at_the_latest()
    {
        var story = Paused(voters: 3);
        story.Propose(1, "b");
        story.Settle();
        story[1].Tick();
        story.Settle();
        story.AppliedEverywhere("a", "b");
    }

    [Theory]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void A_spare_that_is_to_lead_does_not_pause(ulong target)
    {
        var story = Paused(voters: 3);
        story.Propose(1, "b");
        story.Settle();
        Assert.True(story[1].TransferLeadership(target));
        story.Settle();
        Assert.Equal(RaftRole.Leader, story[target].Role);
    }

    private static Story Paused(int voters)
    {
        var story = new Story(voters: voters, tune: options => options with { PaceSpares = true });
        story.Elect(1);
        story[1].ResumeSpares();
        story.Propose(1, "a");
        story.Settle();
        story.AppliedEverywhere("a");
        Assert.True(story[1].SparesPause);
        return story;
    }
}
