namespace Paxtor.Processes;

/// <summary>Says how to make another node reachable. Its section of the configuration is not known here.</summary>
internal static class EndpointAdvice
{
    /// <summary>Names the endpoint of an unreachable node, which may have chosen it itself.</summary>
    public static string For(string? endpoint, string section) =>
        endpoint is null
            ? ""
            : $" If it is running, check that this node can connect to {endpoint}, or set Listen and the same "
                + $"SecretFile on both nodes (on this node, {section}:Listen and {section}:SecretFile).";

    /// <summary>Advises on a node that does not listen.</summary>
    /// <param name="node">That node.</param>
    /// <param name="section">The section of this node. Null if this node listens already.</param>
    public static string ToListen(string node, string? section) =>
        $"set {(section is null ? "" : $"{section}:Listen on this node, or ")}Paxtor:Listen on {node} "
        + "(Paxtor:NAME:Listen if that is a named node).";
}
