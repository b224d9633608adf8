namespace Paxtor.Raft;

/// <summary>
/// The immutable membership of a Raft group. Voters form quorums; learners receive entries, but neither count in
/// elections nor become leader.
/// </summary>
internal sealed class RaftConfiguration : IEquatable<RaftConfiguration>
{
    /// <summary>The maximum number of members, voters and learners together.</summary>
    public const int MaxMembers = 64;

    private readonly ulong[] voters;
    private readonly ulong[] learners;

    /// <summary>Creates a configuration from voters, and optionally learners and data.</summary>
    /// <exception cref="ArgumentException">
    /// There is no voter, there are too many members, or an id is 0 or repeated.
    /// </exception>
    public RaftConfiguration(
        IEnumerable<ulong> voters,
        IEnumerable<ulong>? learners = null,
        ReadOnlyMemory<byte> data = default
    )
    {
        Data = data;
        this.voters = Sorted(voters);
        this.learners = Sorted(learners ?? []);
        if (this.voters.Length == 0)
            throw new ArgumentException("A configuration needs at least one voter.", nameof(voters));
        if (this.voters.Length + this.learners.Length > MaxMembers)
            throw new ArgumentException($"A configuration may have at most {MaxMembers} members.", nameof(voters));
        foreach (var id in this.learners)
        {
            if (IsVoter(id))
                throw new ArgumentException($"Node {id} is both voter and learner.", nameof(learners));
        }
    }

    /// <summary>The ids of the voters, in ascending order.</summary>
    public ReadOnlySpan<ulong> Voters => voters;

    /// <summary>The ids of the learners, in ascending order.</summary>
    public ReadOnlySpan<ulong> Learners => learners;

    /// <summary>
    /// The payload of the log entry that holds this configuration, in which the driver keeps details such as member
    /// addresses. It is opaque to the Raft core, and empty in a group's initial configuration.
    /// </summary>
    public ReadOnlyMemory<byte> Data { get; }

    /// <summary>The number of voters that form a quorum.</summary>
    public int QuorumSize => (voters.Length / 2) + 1;

    /// <summary>Determines whether a node is a voter.</summary>
    public bool IsVoter(ulong id) => Array.BinarySearch(voters, id) >= 0;

    /// <summary>Determines whether a node is a learner.</summary>
    public bool IsLearner(ulong id) => Array.BinarySearch(learners, id) >= 0;

    /// <summary>Determines whether a node is a voter or a learner.</summary>
    public bool IsMember(ulong id) => IsVoter(id) || IsLearner(id);

    /// <inheritdoc/>
    public bool Equals(RaftConfiguration? other) =>
        other is not null
        && Voters.SequenceEqual(other.Voters)
        && Learners.SequenceEqual(other.Learners)
        && Data.Span.SequenceEqual(other.Data.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RaftConfiguration);

    /// <inheritdoc/>
    public override int GetHashCode() => (voters.Length * 31) + learners.Length + (int)voters[0];

    /// <inheritdoc/>
    public override string ToString() =>
        learners.Length == 0
            ? $"voters {string.Join(',', voters)}"
            : $"voters {string.Join(',', voters)} learners {string.Join(',', learners)}";

    private static ulong[] Sorted(IEnumerable<ulong> ids)
    {
        var sorted = ids.ToArray();
        Array.Sort(sorted);
        for (var i = 0; i < sorted.Length; i++)
        {
            if (sorted[i] == 0)
                throw new ArgumentException("A node id must not be 0.", nameof(ids));
            if (i > 0 && sorted[i] == sorted[i - 1])
                throw new ArgumentException($"Node {sorted[i]} is listed twice.", nameof(ids));
        }

        return sorted;
    }
}
