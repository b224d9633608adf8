using System.Runtime.InteropServices;

namespace Paxtor.Quorum.Voter;

/// <summary>The origins of the commands in a proposed entry, in their order.</summary>
internal sealed class WriteBatch
{
    private readonly List<RequestOrigin> origins = [];

    /// <summary>The index of the entry.</summary>
    public ulong Index { get; set; }

    /// <summary>The term of the entry.</summary>
    public ulong Term { get; set; }

    /// <summary>The timestamp of the proposal.</summary>
    public long ProposedAt { get; set; }

    /// <summary>The earliest deadline of the requests.</summary>
    public long FirstDeadline { get; set; } = long.MaxValue;

    /// <summary>The number of commands that are from <see cref="Voter.LeaseCommands"/>.</summary>
    public int LeaseCommands { get; set; }

    /// <summary>Whether a client was told that later requests will see its request.</summary>
    public bool IsTold { get; set; }

    /// <summary>The number of requests whose clients were told so, or do not want to hear it.</summary>
    public int Told { get; set; }

    /// <summary>The origin of each command of the entry.</summary>
    public Span<RequestOrigin> Origins => CollectionsMarshal.AsSpan(origins);

    public void Add(in RequestOrigin origin)
    {
        origins.Add(origin);
        if (origin.Connection is not null)
            FirstDeadline = Math.Min(FirstDeadline, origin.Deadline);
    }
}
