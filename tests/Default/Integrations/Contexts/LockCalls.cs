using Medallion.Threading;
using Paxtor.DistributedLock;

namespace Paxtor.Contexts.Tests;

/// <summary>Locks in all modes, their fences, and the interfaces of DistributedLock.</summary>
internal static class LockCalls
{
    public static void Make(BlockedCaller caller, PaxtorNode node, string folder)
    {
        Acquire(caller, node.Locks);
        LockOwner owner = node.Locks.CreateOwner();
        Acquire(caller, owner);
        caller.Call("ILocks.AcquireAsync", () => owner.AcquireAsync("kept"));
        caller.Call("LockOwner.DisposeAsync", owner.DisposeAsync);

        LockHandle held = caller.Call("ILocks.AcquireAsync", () => node.Locks.AcquireAsync("fence"));
        caller.Call("LockFenceExtensions.ThrowIfStaleAsync", () => node.Locks.ThrowIfStaleAsync(LockFence.Of(held)));
        caller.Read("PaxtorNode.ListLocksAsync", () => node.ListLocksAsync());
        Write(caller, held, Path.Combine(folder, "fenced"));
        Send(caller, held);
        caller.Call("LockHandle.DisposeAsync", held.DisposeAsync);
        Adapt(caller, new PaxtorSynchronizationProvider(node.Locks));
    }

    private static void Acquire(BlockedCaller caller, ILocks locks)
    {
        Release(caller.Call("ILocks.AcquireAsync", () => locks.AcquireAsync("a")));
        Release(caller.Call("ILocks.TryAcquireAsync", () => locks.TryAcquireAsync("a", Wait.Limit)));
        Release(caller.Call("ILocks.LockAsync", () => locks.LockAsync("a")).Handle);
        Release(caller.Call("ILocks.LockAllAsync", () => locks.LockAllAsync(["a", "b"])).Handle);
        Release(caller.Call("LockExtensions.AcquireAsync", () => locks.AcquireAsync("a", LockMode.Shared)));
        Release(
            caller.Call("LockExtensions.TryAcquireAsync", () => locks.TryAcquireAsync("a", LockMode.Shared, Wait.Limit))
        );
        Release(caller.Call("LockExtensions.AcquireAllAsync", () => locks.AcquireAllAsync(["a", "b"])));
        Release(
            caller.Call("LockExtensions.TryAcquireAllAsync", () => locks.TryAcquireAllAsync(["a", "b"], Wait.Limit))
        );
        caller.Call("ILocks.WhereIsAsync", () => locks.WhereIsAsync("a"));
        caller.Call("ILocks.GetQueueAsync", () => locks.GetQueueAsync("a"));
        LockHandle first = caller.Call("LockExtensions.AcquireAsync", Upgradeable);
        caller.Call("LockHandle.UpgradeAsync", () => first.UpgradeAsync());
        Release(first);
        LockHandle second = caller.Call("LockExtensions.AcquireAsync", Upgradeable);
        Assert.True(caller.Call("LockHandle.TryUpgradeAsync", () => second.TryUpgradeAsync(Wait.Limit)));
        Release(second);

        Task<LockHandle> Upgradeable() => locks.AcquireAsync("a", LockMode.Upgradeable);

        void Release(LockHandle? held) => caller.Call("LockHandle.DisposeAsync", held!.DisposeAsync);
    }

    private static void Write(BlockedCaller caller, LockHandle held, string file)
    {
        caller.Call("FencedFile.WriteAllTextAsync", () => FencedFile.WriteAllTextAsync(file, "text", held));
        caller.Call("FencedFile.WriteAllBytesAsync", () => FencedFile.WriteAllBytesAsync(file, new byte[9], held));
        caller.Call("FencedFile.WriteAsync", () => FencedFile.WriteAsync(file, Slowly, held));
        caller.Call("FencedFile.WriteAsync", () => FencedFile.WriteAsync(file, Slowly, held.Token));

        static Task Slowly(Stream stream, CancellationToken stop) => Task.Run(() => stream.WriteByte(1), stop);
    }

    private static void Send(BlockedCaller caller, LockHandle held)
    {
        const string Uri = "http://localhost/";
        using HttpClient http = new(new LocalHandler());
        using HttpRequestMessage request = new(HttpMethod.Get, Uri);
        caller.Call("FencedHttpExtensions.SendAsync", () => http.SendAsync(request, held));
        caller.Call("FencedHttpExtensions.PostAsync", () => http.PostAsync(Uri, null, held));
        caller.Call("FencedHttpExtensions.PutAsync", () => http.PutAsync(Uri, null, held));
        caller.Call("FencedHttpExtensions.PatchAsync", () => http.PatchAsync(Uri, null, held));
        caller.Call("FencedHttpExtensions.DeleteAsync", () => http.DeleteAsync(Uri, held));
    }

    private static void Adapt(BlockedCaller caller, PaxtorSynchronizationProvider provider)
    {
        const string Member = "DistributedLock";
        IDistributedLock single = provider.CreateLock("single");
        IDistributedSemaphore semaphore = provider.CreateSemaphore("semaphore", 2);
        IDistributedUpgradeableReaderWriterLock both = provider.CreateUpgradeableReaderWriterLock("both");
        Release(caller.Call(Member, () => single.AcquireAsync()));
        Release(caller.Call(Member, () => single.TryAcquireAsync(Wait.Limit)));
        Release(caller.Call(Member, () => semaphore.AcquireAsync()));
        Release(caller.Call(Member, () => both.AcquireReadLockAsync()));
        Release(caller.Call(Member, () => both.TryAcquireWriteLockAsync(Wait.Limit)));
        IDistributedLockUpgradeableHandle first = caller.Call(Member, () => both.AcquireUpgradeableReadLockAsync());
        caller.Call(Member, () => first.TryUpgradeToWriteLockAsync(Wait.Limit));
        Release(first);
        caller.Run(Member, () =>
        {
            single.Acquire().Dispose();
            semaphore.TryAcquire(Wait.Limit)!.Dispose();
            using IDistributedLockUpgradeableHandle second = both.AcquireUpgradeableReadLock();
            second.UpgradeToWriteLock();
        });

        void Release(IDistributedSynchronizationHandle? held) => caller.Call(Member, held!.DisposeAsync);
    }

    /// <summary>Answers on the thread pool, and opens no connection.</summary>
    private sealed class LocalHandler : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken stop) =>
            Task.Run(static () => new HttpResponseMessage(), stop);
    }
}
