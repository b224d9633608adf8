namespace Paxtor.Serialization;

/// <summary>Marks a proxy. Its <c>Equals</c> compares actors, and its fields lead to the node, not to data.</summary>
internal interface IActorReference;
