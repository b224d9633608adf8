using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>Releases locks at random in a random run, as an operator may.</summary>
internal sealed class RandomOperator(FakeWorld world, Random random)
{
    /// <summary>The number of entries that were released.</summary>
    public int Releases { get; private set; }

    /// <summary>An operator releases the lock of an owner, or removes a request that waits.</summary>
    public void Release()
    {
        KeyValue[] entries = world.LockEntries;
        if (entries.Length == 0)
            return;
        // The oldest entry is probably that of an owner.
        KeyValue entry =
            random.Next(2) == 0 ? entries.MinBy(static e => e.CreateRevision)! : entries[random.Next(entries.Length)];
        LockKey key = LockQueueKeys.LockOf(entry.Key)!.Value;
        string owner = LockQueueRecord.Decode(entry).Pid.Node;
        FakeNode node = Array.Find(world.Nodes, n => n.Loop.Name == owner)!;
        node.Loop.Post(
            static s => LoopTasks.Run(s.Node.Loop, s.Operator.ReleaseAsync(s.Node, s.Key, s.Token)),
            (Operator: this, Node: node, Key: key, Token: entry.CreateRevision)
        );
        // The session may be lost while the owner stops.
        if (random.Next(2) == 0)
            world.Simulation.After(TimeSpan.FromSeconds(random.NextDouble() * 0.3), () => LoseSession(node));
    }

    private static void LoseSession(FakeNode node)
    {
        if (!node.Loop.IsPaused && node.Sessions.Valid is { } session)
            node.Loop.RunNow(() => node.Watchdog.Lose(session, SessionLoss.Expired));
    }

    private async ValueTask ReleaseAsync(FakeNode node, LockKey key, long token) =>
        Releases += await node.Service.RevokeAsync(key, token, "operator@test").ConfigureAwait(false) ? 1 : 0;
}
