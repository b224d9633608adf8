using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>The errors of calls for which nodes have the wrong version of a class. No handler has run.</summary>
internal static class VersionErrors
{
    private const int MaxListed = 10;

    public static ContractException NoMethod(NamedProcessSpec spec, ContractMethod method, string[] nodes) =>
        new(
            $"No node can handle {method} for the actor {spec}: the class '{spec.Class}' lacks that method on "
                + $"{List(nodes)}. Deploy the version that has it before its callers. Otherwise check that the class "
                + "implements the contract, and that the method has the same name and kind (call, one-way or stream) "
                + "on all nodes."
        );

    public static ContractException NoReader(
        NamedProcessSpec spec,
        ContractMethod? method,
        string[] nodes,
        string problem
    ) =>
        new(
            $"No node can start the actor {spec}{(method is null ? "" : $" for {method}")}. The class '{spec.Class}' "
                + $"is on {List(nodes)}. {problem}"
        );

    public static ContractException CannotMove(NamedProcessSpec spec, ContractMethod method, string node, string why) =>
        new(
            $"The actor {spec} cannot handle {method}: it is active on {node}, where the class '{spec.Class}' lacks "
                + $"that method. It is not moved, because {why}"
        );

    public static ContractException NotMoved(NamedProcessSpec spec, ContractMethod method, string node) =>
        new(
            $"The actor {spec} did not move in time from {node}, where the class '{spec.Class}' lacks {method}. Look "
                + "for failed activations in the logs of the nodes that have the method."
        );

    public static string List(string[] names) =>
        string.Join(", ", names.Take(MaxListed))
        + (names.Length > MaxListed ? $" and {names.Length - MaxListed} more" : "");
}
