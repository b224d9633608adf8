using Paxtor.Tests.Names;

namespace Paxtor.Tests.Locks;

/// <summary>Locks in all modes over the embedded quorum.</summary>
public sealed class QuorumLockTests : LockConformance
{
    private readonly int port = OwnPorts.Take();

    protected override void Configure(PaxtorOptions options, string name) =>
        QuorumNameTests.Configure(options, name, port, null);
}
