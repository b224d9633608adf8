namespace Paxtor.Tests.Locks;

/// <summary>
/// Tests that a listener to traces in another test would disturb. While one listens, each lock costs more bytes.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    public const string Name = "alone";
}
