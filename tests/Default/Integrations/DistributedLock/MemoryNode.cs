using Paxtor.DistributedLock.Tests;

[assembly: AssemblyFixture(typeof(MemoryNode))]

namespace Paxtor.DistributedLock.Tests;

/// <summary>A node that is the whole quorum, with its data in memory. The tests share one.</summary>
public sealed class MemoryNode : IAsyncLifetime
{
    /// <summary>The time limit of a wait. It is generous, because the machine may be busy.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private PaxtorNode? node;

    /// <summary>The locks of the node.</summary>
    public ILocks Locks => node!.Locks;

    /// <summary>What the tests are about.</summary>
    public PaxtorSynchronizationProvider Provider => new(Locks);

    /// <summary>Starts a node for one test.</summary>
    public static async Task<MemoryNode> StartAsync(Action<PaxtorOptions>? configure = null)
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Name = "one@here",
            Durability = DurabilityMode.Memory,
            Quorum = { PaxtorOptions.SingleQuorum },
        }.Patient();
        configure?.Invoke(options);
        return new MemoryNode { node = await PaxtorNode.StartAsync(options) };
    }

    /// <inheritdoc/>
    public async ValueTask InitializeAsync() => node = (await StartAsync()).node;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => node!.DisposeAsync();
}
