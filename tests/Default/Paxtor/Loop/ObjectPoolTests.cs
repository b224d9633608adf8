using Paxtor.Foundation.ObjectPools;

namespace Paxtor.Tests.Loop;

public sealed class ObjectPoolTests
{
    [Fact]
    public void PooledObjects_UsedByManyThreads_AreNeverGivenOutTwice()
    {
        int reused = 0;
        Parallel.For(0, 400_000, _ =>
        {
            Thing? thing = (Thing?)SharedPool<int>.Rent();
            if (thing is not null)
                Interlocked.Increment(ref reused);
            thing ??= new Thing();
            Assert.Equal(1, Interlocked.Increment(ref thing.Users));
            Interlocked.Decrement(ref thing.Users);
            SharedPool<int>.Return(thing);
        });
        Assert.NotEqual(0, reused);
    }

    private sealed class Thing
    {
        internal int Users;
    }
}
