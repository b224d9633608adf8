using static Paxtor.Raft.RaftInvariantException;

namespace Paxtor.Raft;

/// <summary>Questions about all followers of a leader.</summary>
internal static class FollowerSet
{
    public static FollowerProgress? Find(this FollowerProgress[] followers, ulong id)
    {
        foreach (var follower in followers)
        {
            if (follower.Id == id)
                return follower;
        }

        return null;
    }

    /// <summary>Fills a span with the leader's own value and that of each other voter.</summary>
    public static void CollectFromVoters(
        this FollowerProgress[] followers,
        Span<ulong> values,
        ulong own,
        Func<FollowerProgress, ulong> value
    )
    {
        var count = 0;
        values[count++] = own;
        foreach (var follower in followers)
        {
            if (!follower.IsLearner)
                values[count++] = value(follower);
        }

        Require(count == values.Length, "Every voter is counted once.");
    }

    /// <summary>Whether the leader and faster followers make a majority without a voter that replicates.</summary>
    public static bool IsSpare(this FollowerProgress[] followers, FollowerProgress follower, int majority)
    {
        var faster = 1;
        foreach (var other in followers)
        {
            var isAhead =
                other.Match > follower.Match
                || (other.Match == follower.Match && other.MatchOrder < follower.MatchOrder);
            if (isAhead && Counts(other))
                faster++;
        }

        return Counts(follower) && faster >= majority;
    }

    private static bool Counts(FollowerProgress follower) =>
        follower is { IsLearner: false, State: RaftPeerState.Replicate };
}
