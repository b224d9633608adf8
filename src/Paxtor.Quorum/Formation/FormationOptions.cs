using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Formation;

/// <summary>The settings with which a voter founds or joins a cluster.</summary>
internal sealed record FormationOptions
{
    /// <summary>The name of this node.</summary>
    public required string Name { get; init; }

    /// <summary>The voters in the settings, in any order.</summary>
    public required IReadOnlyList<VoterAddress> Voters { get; init; }

    /// <summary>Returns the address at which other nodes reach this one; empty if there is none.</summary>
    public required Func<string> Endpoint { get; init; }

    /// <summary>The failure zone of this node; empty if it has none.</summary>
    public required string Zone { get; init; }

    /// <summary>Whether an empty data directory may found a cluster. If false, it can only join one.</summary>
    public required bool MayFound { get; init; }

    /// <summary>Whether this node would found a second cluster by itself, if it lost its data directory.</summary>
    public required bool FoundsAlone { get; init; }

    /// <summary>The key of the data directory. Without it, the node can be a founder, but not join later.</summary>
    public required MemberKey? Key { get; init; }
}
