using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary>What a <see cref="StateArgument"/> has found.</summary>
internal sealed record StateTarget(KeySearch Search, bool IsExact, bool IsSingleton)
{
    public StateAddress Given => new(Search.Given, IsSingleton);

    /// <summary>See <see cref="KeySearch.Take"/>.</summary>
    public StateAddress Take() => new(Search.Take(), IsSingleton);
}
