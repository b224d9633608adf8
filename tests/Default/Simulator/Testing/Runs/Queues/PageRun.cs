namespace Paxtor.Testing.Tests.Runs.Queues;

/// <summary>
/// Nodes read queues in pages of a few entries. While a reader's node does so, the upgradeable owner becomes exclusive
/// and the writer that stood before the reader is cancelled. The reader must wait for the owner's release.
/// </summary>
internal sealed class PageRun(int seed) : QueueRun(seed)
{
    protected override void Round(LockKey key)
    {
        foreach (SimulatedNode node in Cluster.Nodes)
            node.LockService!.Views.PageKeys = Random.Next(1, 3);
        SimulatedNode home = AnyNode();
        SimulatedNode away = AnyNode();
        LockHandle owner = null!;
        Finish(home.Run(async () => owner = await AcquireAsync(home, key, LockMode.Upgradeable, default)));

        using CancellationTokenSource cancelOthers = new();
        using CancellationTokenSource cancelWriter = new();
        List<Task> waiters = [];
        for (int i = Random.Next(30); i >= 0; i--)
        {
            SimulatedNode node = Random.Next(4) == 0 ? AnyNode() : home;
            waiters.Add(
                i > 0
                    ? Wait(node, key, LockMode.Upgradeable, cancelOthers.Token)
                    : Wait(node, key, LockMode.Exclusive, cancelWriter.Token)
            );
        }

        Cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(200));
        Finish(home.Run(UpgradeAsync), away.Run(ReadAsync));
        Finish([.. waiters]);

        async Task UpgradeAsync()
        {
            await home.Delay(UpTo(20));
            await owner.UpgradeAsync();
            await home.Delay(UpTo(2));
            Cancel(cancelWriter);
            await home.Delay(TimeSpan.FromMilliseconds(300));
            Counts.Add("upgrades");
            Cancel(cancelOthers);
            await owner.DisposeAsync();
        }

        async Task ReadAsync()
        {
            LockHandle reader = await AcquireAsync(away, key, LockMode.Shared, default);
            bool isBesideWriter = owner.IsHeld && owner.Mode == LockMode.Exclusive;
            await reader.DisposeAsync();
            if (isBesideWriter)
                throw new SimulationException($"Two owners: the reader {reader.Pid} and the upgraded {owner.Pid}.");
        }
    }

    /// <summary>Not <c>CancelAsync</c>, which would leave the simulation for the thread pool.</summary>
    private static void Cancel(CancellationTokenSource source) => source.Cancel();

    private static async Task<LockHandle> AcquireAsync(
        SimulatedNode node,
        LockKey key,
        LockMode mode,
        CancellationToken cancellationToken
    ) => (await node.Locks.LockAsync(key, new LockOptions { Mode = mode }, cancellationToken)).Handle!;

    private Task Wait(SimulatedNode node, LockKey key, LockMode mode, CancellationToken cancellationToken) =>
        node.Run(async () =>
        {
            try
            {
                await (await AcquireAsync(node, key, mode, cancellationToken)).DisposeAsync();
            }
            catch (OperationCanceledException)
            {
                Counts.Add("waiters cancelled");
            }
        });
}
