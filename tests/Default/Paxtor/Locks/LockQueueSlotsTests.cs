using Paxtor.Locks;

namespace Paxtor.Tests.Locks;

public sealed class LockQueueSlotsTests
{
    private readonly LockQueueSlots slots = new();

    [Fact]
    public void WithoutReuse_NoSlotComesTwice()
    {
        LockQueueSlots fresh = new(reuses: false);
        HashSet<long> ever = [fresh.Take("a")];
        for (int i = 0; i < 10; i++)
        {
            long slot = fresh.Take("a");
            Assert.True(ever.Add(slot));
            fresh.Return("a", slot, mayComeLate: i == 5);
        }
    }

    [Fact]
    public void Returned_ComesAgain()
    {
        long first = slots.Take("a");
        slots.Return("a", first, mayComeLate: false);
        Assert.Equal(first, slots.Take("a"));
        Assert.Equal(1, slots.Queues);
    }

    [Fact]
    public void Taken_AreNeverTwiceInOneQueue_AndStayFew()
    {
        Random random = new(7);
        HashSet<long> used = [];
        HashSet<long> ever = [];
        for (int i = 0; i < 10_000; i++)
        {
            if (used.Count < 20 && random.Next(2) == 0)
            {
                long number = slots.Take("a");
                Assert.True(used.Add(number));
                ever.Add(number);
            }
            else if (used.Count > 0)
            {
                long number = used.ElementAt(random.Next(used.Count));
                used.Remove(number);
                slots.Return("a", number, mayComeLate: false);
            }
        }

        Assert.True(ever.Count <= 20, $"{ever.Count} slots for at most 20 at a time");
    }

    [Fact]
    public void MayComeLate_NoNumberOfThatTimeComesAgain_InNoQueue()
    {
        long a = slots.Take("a"),
            b = slots.Take("b"),
            other = slots.Take("a");
        slots.Return("a", a, mayComeLate: true);
        slots.Return("b", b, mayComeLate: false);
        slots.Return("a", other, mayComeLate: false);
        long[] before = [a, b, other];
        long again = slots.Take("a");
        Assert.DoesNotContain(again, before);
        Assert.DoesNotContain(slots.Take("b"), before);

        // The slots of the new series are used again.
        slots.Return("a", again, mayComeLate: false);
        Assert.Equal(again, slots.Take("a"));
    }

    [Fact]
    public void NothingInUse_NothingIsKept()
    {
        for (int i = 0; i < 100; i++)
            slots.Return($"key {i}", slots.Take($"key {i}"), mayComeLate: i % 10 == 0);
        Assert.Equal(0, slots.Queues);
    }
}
