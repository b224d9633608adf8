using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Transport;

namespace Paxtor.Testing.Hosts;

/// <summary>The engine of the nodes of a <see cref="TestCluster"/>.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="setting">The setting of the engine that this one replaces, so that its section is no error.</param>
internal sealed class TestEngine(TestCluster cluster, string setting) : StoreEngine
{
    public override string Name => "test cluster";

    internal override string Setting => setting;

    internal override TimeProvider Time => cluster.Time;

    internal override ulong IdOf(ICoordinationStore store) => (uint)cluster.GetHashCode();

    internal override void Check(string clusterName) => cluster.Check(clusterName);

    internal override ICoordinationStore CreateStore(StoreEngineContext context) => cluster.CreateStore(context);

    internal override INodeNetwork CreateNetwork(string name, long incarnation, SerialLoop loop) =>
        cluster.CreateNetwork(name, incarnation, loop);
}
