using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Testing.Stores;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class WaitingLocksTests : IDisposable
{
    private static readonly LeaseId Lease = new(1);

    private readonly SerialLoop loop = new(TimeProvider.System, 1, static e => throw e);

    public void Dispose() => loop.Dispose();

    /// <summary>The list counts its changes from zero when it is read again.</summary>
    [Fact]
    public async Task Deadlock_IsThatOfTheListThatWasReadAgain()
    {
        UnevenStore store = new(new MemoryStore(loop), new NoChance()) { EndsWatches = false };
        await loop.RunOnLoopAsync(async () =>
        {
            await store.GrantLeaseAsync(Lease, TimeSpan.FromHours(1));
            await ChangeAsync(store, "a", "b", exists: true);
        });
        using LiveIndex locks = new(store, LockQueueKeys.All, static () => new LockList(), new FastTime());
        using WaitingLocks waiting = new(store, locks, new FastTime());
        await FindAsync(waiting, "\"a\"");
        await loop.RunOnLoopAsync(async () =>
        {
            store.EndsWatches = true;
            await ChangeAsync(store, "a", "b", exists: false);
            await ChangeAsync(store, "x", "y", exists: true);
        });
        await FindAsync(waiting, "\"x\"");
    }

    private static Task FindAsync(WaitingLocks waiting, string key) =>
        Wait.UntilAsync(() => waiting.Graph.Deadlocks.Any(d => d.Members.Any(m => m.Has.Key.ToString() == key)));

    /// <summary>
    /// Makes a deadlock, or ends it: two processes that each have a lock, and wait for the other one.
    /// </summary>
    private static async ValueTask ChangeAsync(UnevenStore store, string first, string second, bool exists)
    {
        for (int slot = 0; slot < 2; slot++)
        {
            for (int process = 0; process < 2; process++)
            {
                StoreKey entry = LockQueueKeys.EntryIn(
                    LockQueueKeys.QueueOf(slot == process ? first : second),
                    Lease,
                    slot
                );
                LockQueueRecord record = new(new Pid("a@x", 1, process + 1), 1);
                await store.CommitAsync(
                    Transaction.Of(
                        exists ? Operation.Put(entry, record.Encode(new ProtoWriter()), Lease) : Operation.Delete(entry)
                    )
                );
            }
        }
    }

    /// <summary>Nothing comes late, and all watches end that may.</summary>
    private sealed class NoChance : Random
    {
        public override int Next(int maxValue) => 0;
    }
}
