namespace Paxtor.Quorum.Wire;

/// <summary>The name and address of a voter.</summary>
/// <param name="Name">The name of the node, <c>name@host</c>. It must prove it in the handshake.</param>
/// <param name="Endpoint">The address for other nodes, <c>host:port</c>.</param>
internal sealed record VoterAddress(string Name, string Endpoint);
