using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

public sealed class NamesTests(MemoryNode node)
{
    [Fact]
    public async Task Locks_OfOneName_ExcludeEachOther_AndThoseOfILocks()
    {
        const string Name = "one name";
        using IDistributedSynchronizationHandle held = node.Provider.CreateLock(Name).Acquire();
        Assert.Null(node.Provider.CreateReaderWriterLock(Name).TryAcquireReadLock());
        Assert.Null(node.Provider.CreateReaderWriterLock(Name).TryAcquireWriteLock());
        Assert.Null(await node.Locks.TryAcquireAsync(Name));

        Assert.Equal(await node.Locks.WhereIsAsync(Name), held.GetLockHandle().Pid);

        // A semaphore is something else.
        using IDistributedSynchronizationHandle one = node.Provider.CreateSemaphore(Name, 1).Acquire();
        Assert.Null(await node.Locks.TryAcquireAsync(("semaphore", Name)));
    }

    [Fact]
    public void AnyString_IsAName_AndDifferentNamesAreDifferentLocks()
    {
        string long1 = new('a', 1000);
        string[] names =
        [
            "",
            " ",
            "a",
            "A",
            @"\\\\\/:*?",
            "a\0b",
            "ä",
            "a\u0308",
            "\ud800",
            "\udc00",
            "\ufffd",
            long1,
            long1 + "a",
            long1 + "b",
            new('ä', 1000),
            new string('ä', 999) + "\ud800",
            new('a', 1_000_000),
        ];
        List<IDistributedSynchronizationHandle?> held =
        [
            .. names.Select(n => node.Provider.CreateLock(n).TryAcquire()),
            .. names.Select(n => node.Provider.CreateSemaphore(n, 1).TryAcquire()),
        ];
        Assert.DoesNotContain(null, held);
        Assert.All(names, n => Assert.Null(node.Provider.CreateLock(n).TryAcquire()));
        held.ForEach(static h => h!.Dispose());
        Assert.Throws<ArgumentNullException>("name", () => node.Provider.CreateLock(null!));
        Assert.Throws<ArgumentNullException>("name", () => node.Provider.CreateReaderWriterLock(null!));
        Assert.Throws<ArgumentNullException>("name", () => node.Provider.CreateUpgradeableReaderWriterLock(null!));
    }

    /// <summary>Nodes of different versions must make the same keys.</summary>
    [Fact]
    public void Keys_StayAsTheyAre()
    {
        Assert.Equal("a", Names.ToKey("a"));
        Assert.Equal(new string('a', 1000), Names.ToKey(new string('a', 1000)));
        Assert.Equal(
            LockKey.Tuple(
                new string('a', 64),
                Convert.FromHexString("9385eb1d4534ddfca3e16662666491f9f61a23d640bf7170916d2172fd4ae658")
            ),
            Names.ToKey(new string('a', 1001))
        );
        Assert.Equal(LockKey.Tuple("semaphore", "a"), Names.ToSemaphoreKey("a"));
        Assert.Equal(
            LockKey.Tuple(
                "\ufffd",
                Convert.FromHexString("205022e3428b7c8276cf247b36e4e512db5651e5cb3472c253d9ee893a8ac750")
            ),
            Names.ToKey("\ud800")
        );
    }
}
