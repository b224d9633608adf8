using Paxtor;
using Paxtor.Testing;

namespace Shop;

/// <summary>What a fake does when it is asked for a member that its release did not have.</summary>
public sealed class FakeTests
{
    private static readonly ProcessSpec Spec = ProcessSpec.For<Cart>();

    [Fact]
    public async Task Locks_TakeOneKeyOfASet_AndRefuseSeveral()
    {
        foreach (ILocks locks in new ILocks[] { new FirstLocks(), new FirstOwner() })
        {
            Assert.Equal(LockResult.NoQuorum, await locks.LockAllAsync(["a", "a"]));
            await Assert.ThrowsAsync<ArgumentException>(() => locks.LockAllAsync([]));
            Refuses(() => locks.LockAllAsync(["a", "b"]), $"{locks.GetType()} does not implement LockAllAsync");
        }
    }

    [Fact]
    public void Owner_NamesWhatItLacks()
    {
        ILocks first = new FirstOwner();
        ILocks second = new SecondOwner();

        Refuses(() => first.WhereIsAsync("a"), "WhereIsAsync");
        Refuses(() => first.GetQueueAsync("a"), "GetQueueAsync");
        Refuses(first.CreateOwner, "CreateOwner");
        Assert.Same(second, second.CreateOwner());
    }

    [Fact]
    public void Name_ReachesTheOverloadThatTheFakeHas()
    {
        INames first = new FirstNames();
        INames second = new SecondNames();
        INames neither = new Names();

        Assert.Equal(ProcessRef.Named("Temporary"), first.Name("a", Spec));
        Assert.Equal(ProcessRef.Named("Permanent"), first.Name("a", Spec, new() { Restart = NameRestart.Permanent }));
        Assert.Equal(
            ProcessRef.Named("Permanent-Fence"),
            second.Name("a", Spec, NameRestart.Permanent, new() { OnLost = OnLost.Fence })
        );
        Refuses(() => neither.Name("a", Spec), "Name");
        Refuses(() => neither.Name("a", Spec, NameRestart.Permanent), "Name");
    }

    [Fact]
    public async Task Names_LookUpAReferenceByItsKey()
    {
        await using TestCluster cluster = new();
        INames real = (await cluster.StartNodeAsync("a")).Names;
        INames names = new FirstNames();

        Assert.True(await names.IsAliveAsync(real.Name("alive", Spec)));
        Assert.False(await names.IsAliveAsync(real.Name("other", Spec)));
        Assert.Null(await names.LookupAsync(real.Name("other", Spec)));
        Refuses(() => names.LookupAsync(ProcessRef.Named("local")), "LookupAsync(ProcessRef)");
        Refuses(() => names.Get<ICart>("a"), "Get<TContract>");
        Refuses(() => names.LookupAsync<ICart>("a"), "Name<TContract>");
        Refuses(() => names.IsAliveAsync<ICart>("a"), "Name<TContract>");
        Refuses(() => names.RemoveAsync<ICart>("a"), "Name<TContract>");
    }

    [Fact]
    public void Pool_NamesWhatItLacks()
    {
        IPool pool = new FirstPool();

        Refuses(() => pool.DrainAsync("a"), "DrainAsync");
        Refuses(() => pool.MapAsync([1], price => Prices.DoubleSoonAsync(price)), "MapAsync");
    }

    private static void Refuses(Func<object> call, string text) =>
        Assert.Contains(text, Assert.Throws<NotSupportedException>(call).Message);
}
