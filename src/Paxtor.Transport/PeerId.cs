using System.ComponentModel;

namespace Paxtor.Transport;

/// <summary>
/// The number of a peer in an <see cref="INetwork"/>. It is small, so it can be the index of an array.
/// </summary>
/// <param name="Index">The number, from zero, in the order in which peers became known.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct PeerId(int Index);
