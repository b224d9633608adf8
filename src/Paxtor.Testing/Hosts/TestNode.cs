using Paxtor.Foundation.Loop;
using Paxtor.Node;

namespace Paxtor.Testing.Hosts;

/// <summary>A running node of a <see cref="TestCluster"/>.</summary>
internal sealed class TestNode(string name, SerialLoop loop, MemoryNetwork network)
{
    public string Name => name;

    public SerialLoop Loop => loop;

    public MemoryNetwork Network => network;

    /// <summary>Its store. Null until the node has one.</summary>
    public TestStore? Store { get; set; }

    /// <summary>The node itself. Null until it has a store.</summary>
    public NodeRuntime? Runtime { get; set; }

    /// <summary>Ends the session of a node that no longer reaches the store.</summary>
    public void CutOff()
    {
        Store?.CutOff();
        Runtime?.LoseSession();
    }

    /// <summary>Ends the node as a crash does. Other nodes get its locks when their owners here are notified.</summary>
    public async Task KillAsync()
    {
        // A node that has only just got its lease owns nothing yet, and would keep the lease for ever.
        bool ownsNothing = Runtime?.Reporter.Status.SessionValid != true;
        // A crash gives no time to stop, so the test need not wait for code that ignores its token.
        Runtime?.Services?.Sessions.Valid?.GraceTicks = 0;
        CutOff();
        if (ownsNothing)
            Store?.End();
        if (Store is not null)
            await Store.WhenReleasedAsync().ConfigureAwait(false);
        if (Runtime is not null)
            await Runtime.Shutdown.KillAsync().ConfigureAwait(false);
    }
}
