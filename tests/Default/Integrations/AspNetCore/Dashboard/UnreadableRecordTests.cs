using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Names;

namespace Paxtor.AspNetCore.Tests.Dashboard;

public sealed class UnreadableRecordTests
{
    [Fact]
    public void Lists_CountWhatTheyCannotRead_UntilItIsDeleted()
    {
        AssertCounted(new LockList(), LockQueueKeys.EntryIn(LockQueueKeys.QueueOf("a"), new LeaseId(7), 0));
        AssertCounted(new LockList(), LockQueueKeys.All.Append("no key"));
        AssertCounted(new NameList(), NameKeys.TemporaryClaim("a"));
        AssertCounted(new NameList(), NameKeys.Spec("a"));
    }

    private static void AssertCounted(KeyList list, StoreKey key)
    {
        KeyValue item = new(key, new byte[] { 0xFF }, 1, 1, 1, default);
        list.Put(item);
        list.Put(item);
        Assert.Equal((0, 1), (list.Count, list.Unreadable));
        list.Delete(key);
        Assert.Equal(0, list.Unreadable);
    }
}
