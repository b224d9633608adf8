namespace Paxtor.Node;

/// <summary>A cluster as its voters report it, for <c>paxtor status --json</c> and the dashboard.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="ClusterId">Its id. Null while it is not formed.</param>
/// <param name="HasQuorum">Whether a majority of the voters works together.</param>
/// <param name="Health">The state in words.</param>
/// <param name="Leader">The leader. Null if there is none.</param>
/// <param name="Term">The greatest term.</param>
/// <param name="Revision">The greatest revision.</param>
/// <param name="Sessions">The number of sessions, from the voter with the greatest revision.</param>
/// <param name="Voters">Each voter.</param>
internal sealed record ClusterView(
    string Cluster,
    string? ClusterId,
    bool HasQuorum,
    string Health,
    string? Leader,
    long Term,
    long Revision,
    int Sessions,
    IReadOnlyList<PaxtorVoterStatus> Voters
)
{
    /// <summary>Which nodes accept which secret or authority. Empty without a quorum.</summary>
    public IReadOnlyList<CredentialUse> Credentials { get; init; } = [];

    /// <summary>Whether the voters work in more than one cluster.</summary>
    public bool IsSplit { get; init; }

    public static ClusterView Of(string cluster, IReadOnlyList<PaxtorVoterStatus> voters)
    {
        int majority = (voters.Count / 2) + 1;
        // A voter that works with the others may still report a problem, such as one of another voter.
        int healthy = voters.Count(static v => v.IsHealthy);
        bool hasProblem = voters.Any(static v => v.Problem is not null);
        int reached = voters.Count(static v => v.IsReached);
        PaxtorVoterStatus? newest = voters.Where(static v => v.IsReached).MaxBy(static v => v.Revision);
        PaxtorVoterStatus? leading = voters.Where(static v => v.HasQuorum).MaxBy(static v => v.Term);
        // A directory of another cluster that has no leader grants nothing.
        int clusters = voters
            .Where(static v => v is { Leader: not null, ClusterId: not null })
            .DistinctBy(static v => v.ClusterId, StringComparer.Ordinal)
            .Count();
        string health = (healthy >= majority, leading) switch
        {
            _ when clusters > 1 => $"SPLIT BRAIN: the voters belong to {clusters} clusters",
            (true, _) when healthy == voters.Count && !hasProblem => $"all {voters.Count} voters healthy",
            (true, _) => $"quorum of {healthy} of {voters.Count} voters; {healthy - majority} more may fail",
            (false, not null) => $"a quorum, of which only {healthy} of {voters.Count} voters are reached from here",
            _ when voters.Any(static v => v is { IsReached: true, ClusterId: null }) =>
                $"not formed yet: the first formation needs all {voters.Count} voters, {reached} reached",
            _ => $"NO QUORUM: {majority} of {voters.Count} voters are needed, {reached} reached, {healthy} healthy",
        };
        return new ClusterView(
            cluster,
            (leading ?? voters.FirstOrDefault(static v => v.ClusterId is not null))?.ClusterId,
            leading is not null,
            health,
            leading?.Leader,
            voters.Count == 0 ? 0 : voters.Max(static v => v.Term),
            newest?.Revision ?? 0,
            newest?.Sessions ?? 0,
            voters
        )
        {
            IsSplit = clusters > 1,
        };
    }
}
