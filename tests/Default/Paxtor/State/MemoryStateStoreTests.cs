using Paxtor.Tests.States;

namespace Paxtor.Tests.State;

/// <summary>The store that other tests use is one.</summary>
public sealed class MemoryStateStoreTests : StateStoreConformance
{
    protected override IStateStore Store { get; } = new MemoryStateStore();
}
