namespace Paxtor;

/// <summary>A node of the cluster that has a session.</summary>
/// <param name="Name">The name of the node, <c>name@host</c>.</param>
/// <param name="Incarnation">The incarnation of the node, as in <see cref="Pid.Incarnation"/>.</param>
/// <param name="Endpoint">
/// The node's address, as <c>host:port</c>, or null if it does not listen and has only outgoing connections.
/// </param>
public sealed record ClusterMember(string Name, long Incarnation, string? Endpoint);
