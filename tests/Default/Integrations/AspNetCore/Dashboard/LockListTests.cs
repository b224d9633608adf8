using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;

namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>Pages bring the entries of a queue in the order of their leases, not in that of the queue.</summary>
public sealed class LockListTests
{
    private static readonly LockQueueRecord[] Kinds =
    [
        new(),
        new() { IsStandby = true },
        new() { Mode = LockMode.Shared },
        new() { Mode = LockMode.Semaphore(2) },
        new() { Mode = LockMode.Upgradeable },
        new() { Mode = LockMode.Upgradeable, Upgrade = UpgradeStage.Waiting },
        new() { Mode = LockMode.Upgradeable, Upgrade = UpgradeStage.Exclusive },
    ];

    [Fact]
    public void AStandby_ThatIsReadBeforeTheOwner_IsNoWaiter()
    {
        Assert.Equal("0 waiting, owned by web0", Read([Kinds[0], Kinds[1]], [1, 0]));
        Assert.Equal("1 waiting, owned by web0", Read([Kinds[0], Kinds[0]], [1, 0]));
    }

    [Fact]
    public void AQueue_LooksTheSame_InWhateverOrderItIsRead()
    {
        foreach (LockQueueRecord[] queue in from a in Kinds from b in Kinds from c in Kinds select new[] { a, b, c })
            Assert.All<int[]>(
                [
                    [0, 2, 1],
                    [1, 0, 2],
                    [1, 2, 0],
                    [2, 0, 1],
                    [2, 1, 0],
                ],
                order => Assert.Equal(Read(queue, [0, 1, 2]), Read(queue, order))
            );
    }

    private static string Read(LockQueueRecord[] queue, int[] order)
    {
        LockList list = new();
        foreach (int i in order)
        {
            LeaseId lease = new(i + 1);
            StoreKey key = LockQueueKeys.EntryIn(LockQueueKeys.QueueOf("report"), lease, 0);
            byte[] record = (queue[i] with { Pid = new Pid($"web{i}", 1, 2) }).Encode(new ProtoWriter());
            list.Put(new KeyValue(key, record, i + 1, i + 1, 1, lease));
        }

        IEnumerable<string> owners = list.Sessions.Where(static s => s.Entries > 0).Select(static s => s.Node).Order();
        return $"{list.Waiting.Count} waiting, owned by {string.Join(", ", owners)}";
    }
}
