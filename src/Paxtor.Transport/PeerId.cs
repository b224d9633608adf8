namespace Paxtor.Transport;

/// <summary>Identifies a peer within an <see cref="INetwork"/> by a small number, suitable as an array index.</summary>
/// <param name="Index">The zero-based index, assigned as peers become known. It may be reused for another peer.</param>
internal readonly record struct PeerId(int Index);
