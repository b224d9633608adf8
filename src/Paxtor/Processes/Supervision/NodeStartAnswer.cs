namespace Paxtor;

/// <summary>One node's result from <see cref="SupervisionExtensions.StartChildOnNodesAsync"/>.</summary>
/// <param name="Node">The node, <c>name@host</c>.</param>
/// <param name="Answer">The result of the start on that node.</param>
public sealed record NodeStartAnswer(string Node, StartAnswer Answer);
